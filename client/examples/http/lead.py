"""Does a short step of the leader's work again and again while this process leads: lead.py HTTP_SOCK"""
import json
import signal
import sys
import time
from http.client import HTTPConnection, HTTPResponse
from socket import AF_UNIX, socket

CLOCK_BOOTTIME = 7  # Some builds of Python lack time.CLOCK_BOOTTIME.


def post(path: str) -> HTTPResponse:
    node = HTTPConnection("localhost")
    node.sock = socket(AF_UNIX)
    node.sock.connect(sys.argv[1])
    node.request("POST", path)
    return node.getresponse()


def main() -> None:
    stop_signals: list[int] = []  # Not a threading.Event: its set() takes a lock, which can hang a handler.
    for number in signal.SIGTERM, signal.SIGINT:
        signal.signal(number, lambda received, _: stop_signals.append(received))
    token, secret, done = 0, "", 0
    for line in post("/lead/jobs"):
        news = json.loads(line)
        if news.get("event") == "joined":
            secret = news.get("secret", "")
        elif news.get("event") == "granted":
            token = news["token"]
        elif news.get("event") == "revoke":
            token = 0  # First stop, then say so.
            post(f"/lead/jobs/stopped?token={news['token']}&secret={secret}")
        if stop_signals:  # A line comes at least every second.
            post(f"/lead/jobs/stopped?secret={secret}" + (f"&token={token}&status=143" if token else ""))
            sys.exit()
        if news.get("token") == token and news["clock_ns"] > done:  # A revoke may be behind the lines of the last step.
            if news["clock_ns"] <= time.clock_gettime_ns(CLOCK_BOOTTIME) < news["valid_until_ns"]:
                print("a short step with token", token, flush=True)
                done = time.clock_gettime_ns(CLOCK_BOOTTIME)
    sys.exit(f"The session is over. The node said last: {line.decode()}")


if __name__ == "__main__":  # A pool of processes imports this file again.
    main()
