#!/usr/bin/env python3
"""A node for the workload broadcast: every message reaches every node, also after a partition.

    ./schism test --system maelstrom --binary docs/examples/broadcast.py --workload broadcast

With `--arg forgetful` it sends each message to its neighbours once and never again. Without faults nobody notices.
"""
import json
import sys
import threading
import time

forgetful = "forgetful" in sys.argv
lock = threading.RLock()
me = None
neighbours = []
messages = set()
confirmed = {}  # what each neighbour is known to have


def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def reply(request, **body):
    send(request["src"], in_reply_to=request["body"]["msg_id"], **body)


def tell_neighbours():
    """Sends each neighbour what it may not have yet."""
    while True:
        time.sleep(0.1)
        with lock:
            for neighbour in neighbours:
                missing = messages - confirmed[neighbour]
                if missing:
                    send(neighbour, type="gossip", messages=sorted(missing))
                    if forgetful:
                        confirmed[neighbour] |= missing


threading.Thread(target=tell_neighbours, daemon=True).start()
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    with lock:
        if body["type"] == "init":
            me = body["node_id"]
            reply(request, type="init_ok")
        elif body["type"] == "topology":
            neighbours = body["topology"][me]
            confirmed = {neighbour: set() for neighbour in neighbours}
            reply(request, type="topology_ok")
        elif body["type"] == "broadcast":
            messages.add(body["message"])
            reply(request, type="broadcast_ok")
        elif body["type"] == "read":
            reply(request, type="read_ok", messages=sorted(messages))
        elif body["type"] == "gossip":
            messages.update(body["messages"])
            confirmed[request["src"]].update(body["messages"])
            send(request["src"], type="gossip_ok", messages=body["messages"])
        elif body["type"] == "gossip_ok":
            confirmed[request["src"]].update(body["messages"])
