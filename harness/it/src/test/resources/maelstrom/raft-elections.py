#!/usr/bin/env python3
"""A Raft node that implements only stage 1 of the lab's guide, on examples/raft-skeleton.py."""
import json
import os
import queue
import random
import sys
import threading
import time

TICK = 0.02  # seconds between calls of on_tick


class Node:
    """One thread calls all methods, so they need no locks. They must not block."""

    def __init__(self, node_id, node_ids):
        self.id = node_id
        self.peers = [other for other in node_ids if other != node_id]
        self.term, self.vote, self.role, self.voters = 0, None, "follower", set()
        self.restart_timer()

    def restart_timer(self):
        self.deadline = time.monotonic() + random.uniform(0.5, 1.0)

    def on_message(self, src, body):
        kind = body["type"]
        if "term" not in body:
            return
        if body["term"] > self.term:
            if self.role == "leader":
                self.restart_timer()
            self.term, self.vote, self.role = body["term"], None, "follower"
        current = body["term"] == self.term
        if kind == "request_vote":
            granted = current and self.vote in (None, src)
            if granted:
                self.vote = src
                self.restart_timer()
            self.send(src, {"type": "request_vote_response", "term": self.term, "vote_granted": granted})
        elif kind == "append_entries":
            if current:
                self.role = "follower"
                self.restart_timer()
            self.send(src, {"type": "append_entries_response", "term": self.term, "success": current})
        elif kind == "request_vote_response" and current and self.role == "candidate" and body["vote_granted"]:
            self.voters.add(src)
            if 2 * len(self.voters) > len(self.peers) + 1:
                self.role = "leader"
                self.heartbeat()

    def heartbeat(self):
        self.deadline = time.monotonic() + 0.1
        for peer in self.peers:
            self.send(peer, {"type": "append_entries", "term": self.term})

    def on_tick(self):
        if time.monotonic() < self.deadline:
            return
        if self.role == "leader":
            self.heartbeat()
            return
        self.term, self.vote, self.role, self.voters = self.term + 1, self.id, "candidate", {self.id}
        self.restart_timer()
        for peer in self.peers:
            self.send(peer, {"type": "request_vote", "term": self.term})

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
