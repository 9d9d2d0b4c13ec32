#!/usr/bin/env python3
"""The input and output of a Raft node. Copy this file, and fill in the two handlers of Node.

    ./schism maelstrom raft --bin my_raft.py

docs/how-to/test-your-own-raft.md lists the messages, and what to write in each stage.
"""
import json
import os
import queue
import sys
import threading
import time

TICK = 0.02  # seconds between calls of on_tick


class Node:
    """One thread calls all methods, so they need no locks. They must not block."""

    def __init__(self, node_id, node_ids):
        self.id = node_id
        self.peers = [other for other in node_ids if other != node_id]

    def on_message(self, src, body):
        """Handles a message from a peer or a client. body["type"] says which one it is."""

    def on_tick(self):
        """Runs the timers. Compare time.monotonic() with your deadlines here."""

    def send(self, dest, body):
        print(json.dumps({"src": self.id, "dest": dest, "body": body}), flush=True)

    def reply(self, client, request, body):
        self.send(client, {**body, "in_reply_to": request["msg_id"]})

    def debug(self, *values):
        """Writes to nodes/NAME/output.log in the run's directory. Standard output is for messages only."""
        print(*values, file=sys.stderr, flush=True)


def read_input(inbox):
    for line in sys.stdin:
        inbox.put(json.loads(line))
    os._exit(0)


def main():
    inbox = queue.Queue()
    threading.Thread(target=read_input, args=(inbox,), daemon=True).start()
    init = inbox.get()
    node = Node(init["body"]["node_id"], init["body"]["node_ids"])
    node.reply(init["src"], init["body"], {"type": "init_ok"})
    next_tick = time.monotonic()
    while True:
        try:
            message = inbox.get(timeout=max(0, next_tick - time.monotonic()))
        except queue.Empty:
            next_tick = time.monotonic() + TICK
            node.on_tick()
        else:
            node.on_message(message["src"], message["body"])


if __name__ == "__main__":
    main()
