#!/usr/bin/env python3
"""The client of HeartbeatNode."""
import json, socket, sys


def handle(type, key=None, **body):
    global address, timeout
    if type == "describe":
        return {"workloads": [{"name": "set"}]}
    if type == "init":
        address, timeout = (body["host"], body["port"]), body["timeout_ms"] / 1000
        return {}
    with socket.create_connection(address, timeout) as node:
        node.sendall(f"{type} {key} {body.get('element')}\n".encode())
        response = node.makefile().readline().split()
    if not response:
        raise OSError("the connection was closed")
    if response[0] == "unavailable":
        return {"type": "error", "code": 11, "text": "no leader"}
    return {"value": [int(element) for element in response[1:]]} if type == "read" else {}


for request in map(json.loads, sys.stdin):
    try:
        response = handle(**request)
    except OSError as error:
        response = {"type": "error", "code": 0, "text": str(error)}
    print(json.dumps({"type": request["type"] + "_ok", "in_reply_to": request["msg_id"], **response}), flush=True)
