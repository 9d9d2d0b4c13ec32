#!/usr/bin/env python3
"""The client of MirrorNode."""
import json, socket, sys


def call(request):
    with socket.create_connection(address, timeout) as node:
        node.sendall(f"all {request}\n".encode())
        status, _, rest = node.makefile().readline().partition(" ")
    if status != "ok":
        raise OSError(rest.strip() or "the connection was closed")
    return rest


def handle(type, key=None, **body):
    global address, timeout
    if type == "describe":
        return {"workloads": [{"name": "set"}]}
    if type == "init":
        address, timeout = (body["host"], body["port"]), body["timeout_ms"] / 1000
        return {}
    if type == "add":
        call(f"add {key} {body['element']}")
        return {}
    return {"value": sorted(set(map(int, call(f"read {key}").split())))}


for request in map(json.loads, sys.stdin):
    try:
        response = handle(**request)
    except OSError as error:
        response = {"type": "error", "code": 13, "text": str(error)}
    print(json.dumps({"type": request["type"] + "_ok", "in_reply_to": request["msg_id"], **response}), flush=True)
