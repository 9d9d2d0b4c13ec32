"""restricted-kernel.py COMMAND...: runs a command to which seccomp denies sock_diag, mounts and ptrace."""
import ctypes
import errno
import os
import platform
import socket
import struct
import sys

SOCKET, MOUNT, PTRACE = {"x86_64": (41, 165, 101), "aarch64": (198, 40, 117)}[platform.machine()]
NETLINK_SOCK_DIAG = 4
LOAD, JUMP_IF_EQUAL, RETURN = 0x20, 0x15, 0x06
NUMBER, FIRST_ARGUMENT, THIRD_ARGUMENT = 0, 16, 32  # offsets in struct seccomp_data
DENY, ALLOW = 0x50000 | errno.EPERM, 0x7FFF0000
PR_SET_SECCOMP, PR_SET_NO_NEW_PRIVS, SECCOMP_MODE_FILTER = 22, 38, 2

# An operation, the instructions to skip if true and if false, and an operand.
FILTER = [
    (LOAD, 0, 0, NUMBER),
    (JUMP_IF_EQUAL, 6, 0, MOUNT),
    (JUMP_IF_EQUAL, 5, 0, PTRACE),
    (JUMP_IF_EQUAL, 0, 5, SOCKET),
    (LOAD, 0, 0, FIRST_ARGUMENT),
    (JUMP_IF_EQUAL, 0, 3, socket.AF_NETLINK),
    (LOAD, 0, 0, THIRD_ARGUMENT),
    (JUMP_IF_EQUAL, 0, 1, NETLINK_SOCK_DIAG),
    (RETURN, 0, 0, DENY),
    (RETURN, 0, 0, ALLOW),
]


def prctl(*arguments):
    if ctypes.CDLL(None, use_errno=True).prctl(*map(ctypes.c_ulong, arguments)) != 0:
        raise OSError(ctypes.get_errno(), "cannot install the seccomp filter")


code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *instruction) for instruction in FILTER))
program = ctypes.create_string_buffer(struct.pack("HP", len(FILTER), ctypes.addressof(code)))
prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, ctypes.addressof(program), 0, 0)
os.execvp(sys.argv[1], sys.argv[1:])
