#!/usr/bin/env python3
"""A node for the broadcast workload: every message reaches every node, even after a partition.

    ./schism test --system maelstrom --binary examples/broadcast.py --workload broadcast

`--arg forgetful` enables a seeded bug: messages are sent once and never retried. It only shows under faults.
"""
import json
import sys
import threading
import time

forgetful = "forgetful" in sys.argv
lock = threading.RLock()
node_id = None
neighbours = []
messages = set()
acknowledged = {}  # messages that each neighbour is known to have


def send(dest, **body):
    print(json.dumps({"src": node_id, "dest": dest, "body": body}), flush=True)


def reply(request, **body):
    send(request["src"], in_reply_to=request["body"]["msg_id"], **body)


def gossip():
    """Periodically sends each neighbour the messages that it has not acknowledged."""
    while True:
        time.sleep(0.1)
        with lock:
            for neighbour in neighbours:
                missing = messages - acknowledged[neighbour]
                if missing:
                    send(neighbour, type="gossip", messages=sorted(missing))
                    if forgetful:
                        acknowledged[neighbour] |= missing


threading.Thread(target=gossip, daemon=True).start()
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    with lock:
        if body["type"] == "init":
            node_id = body["node_id"]
            reply(request, type="init_ok")
        elif body["type"] == "topology":
            neighbours = body["topology"][node_id]
            acknowledged = {neighbour: set() for neighbour in neighbours}
            reply(request, type="topology_ok")
        elif body["type"] == "broadcast":
            messages.add(body["message"])
            reply(request, type="broadcast_ok")
        elif body["type"] == "read":
            reply(request, type="read_ok", messages=sorted(messages))
        elif body["type"] == "gossip":
            messages.update(body["messages"])
            acknowledged[request["src"]].update(body["messages"])
            send(request["src"], type="gossip_ok", messages=body["messages"])
        elif body["type"] == "gossip_ok":
            acknowledged[request["src"]].update(body["messages"])
