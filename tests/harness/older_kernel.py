"""Runs a program as on a kernel, or in a sandbox, that lacks system calls: older_kernel.py ERROR FIRST PROGRAM...

All calls from the number FIRST on fail with ERROR, such as ENOSYS. Since Linux 5.1, each new call has the next number,
and the same one on all architectures.
"""

import ctypes
import errno
import os
import struct
import sys

AFTER_5_0 = 424  # pidfd_send_signal; pidfd_open and clone3 are among the next.
AFTER_5_3 = 436  # close_range

_LOAD_NUMBER, _JUMP_IF_AT_LEAST, _RETURN = 0x20, 0x35, 0x06
_FAIL, _ALLOW = 0x00050000, 0x7FFF0000
_PR_SET_SECCOMP, _PR_SET_NO_NEW_PRIVS, _MODE_FILTER = 22, 38, 2


def without_calls_from(first: int, error: str = "ENOSYS") -> list[str]:
    """Put this before a command."""
    return [sys.executable, "-IS", __file__, error, str(first)]


def _install_filter(first: int, error: int) -> None:
    steps = [(_LOAD_NUMBER, 0, 0, 0), (_JUMP_IF_AT_LEAST, 0, 1, first), (_RETURN, 0, 0, _FAIL | error),
             (_RETURN, 0, 0, _ALLOW)]
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
    program = ctypes.create_string_buffer(struct.pack("HP", len(steps), ctypes.addressof(code)))
    libc = ctypes.CDLL(None)
    if libc.prctl(_PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) or libc.prctl(_PR_SET_SECCOMP, _MODE_FILTER, program, 0, 0):
        sys.exit("this kernel has no seccomp filters")


if __name__ == "__main__":
    _install_filter(int(sys.argv[2]), getattr(errno, sys.argv[1]))
    os.execvp(sys.argv[3], sys.argv[3:])
