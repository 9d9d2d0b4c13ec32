#!/usr/bin/env python3
"""Measures the message throughput of the harness: two echo nodes send peer other 500 messages per response."""

import json
import sys

burst = b""
for line in sys.stdin.buffer:
    if b'"flood"' in line:
        continue
    request = json.loads(line)
    body = request["body"]
    if body["type"] == "init":
        node = body["node_id"]
        other = next(peer for peer in body["node_ids"] if peer != node)
        message = {"src": node, "dest": other, "body": {"type": "flood"}}
        burst = (json.dumps(message) + "\n").encode() * 500
    response = {"src": request["dest"], "dest": request["src"],
              "body": {**body, "type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}}
    sys.stdout.buffer.write((json.dumps(response) + "\n").encode() + (burst if body["type"] == "echo" else b""))
    sys.stdout.buffer.flush()
