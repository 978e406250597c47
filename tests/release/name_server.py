"""name_server.py ADDRESS NAME=ADDRESS...: a DNS server on that address, which knows only these IPv4 addresses."""

import socket
import struct
import sys

HEADER_SIZE = 12
TYPE_A, ANSWERED, NO_SUCH_NAME = 1, 0x8580, 3


def answer(query: bytes, addresses: dict[str, str]) -> bytes:
    labels, at = [], HEADER_SIZE
    while size := query[at]:
        labels.append(query[at + 1:at + 1 + size].decode())
        at += 1 + size
    address = addresses.get(".".join(labels))
    record = b""
    if address and int.from_bytes(query[at + 1:at + 3]) == TYPE_A:
        record = struct.pack("!HHHIH", 0xC000 | HEADER_SIZE, TYPE_A, 1, 0, 4) + socket.inet_aton(address)
    flags = ANSWERED if address else ANSWERED | NO_SUCH_NAME
    return query[:2] + struct.pack("!5H", flags, 1, bool(record), 0, 0) + query[HEADER_SIZE:at + 5] + record


def serve(own_address: str, *pairs: str) -> None:
    addresses = dict(pair.split("=") for pair in pairs)
    with socket.socket(type=socket.SOCK_DGRAM) as server:
        server.bind((own_address, 53))
        while True:
            query, caller = server.recvfrom(512)
            server.sendto(answer(query, addresses), caller)


if __name__ == "__main__":
    serve(*sys.argv[1:])
