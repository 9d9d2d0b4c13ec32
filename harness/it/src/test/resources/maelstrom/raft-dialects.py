#!/usr/bin/env python3
"""A correct Raft without persistence. Each argument makes a choice that the lab must not mistake for a bug.

    ids       responses name their request, and carry no index
    threads   a thread for each message, so that responses overtake each other
    silent    requests of earlier terms get no response, and the index in a response has an unusual name
    single    one entry per append
    ticks     the leader replicates and commits only on its timer
    pre-vote  pre-votes, which a node refuses while it has a leader
    nulls     null for the index and the term of no entry
    slow      the timeouts of Maelstrom's tutorial
    fast      the timeouts of the paper
"""
import json
import random
import sys
import threading
import time

choices = set(sys.argv[1:])
HEARTBEAT, TIMEOUT = (1, 2) if "slow" in choices else (0.05, 0.15) if "fast" in choices else (0.15, 0.6)
MATCH = "upTo" if "silent" in choices else "matchIndex"
NONE = None if "nulls" in choices else -1
state_lock, output_lock = threading.Lock(), threading.Lock()


def to_wire(index):
    return NONE if index < 0 else index


def from_wire(index):
    return -1 if index is None else index


class Node:
    def __init__(self, me, names):
        self.me, self.peers = me, [name for name in names if name != me]
        self.term, self.vote, self.log, self.commit = 0, None, [], -1
        self.role, self.heard, self.last_id = "follower", 0, 0
        self.values, self.calls, self.outbox = {}, {}, []
        self.reset_timer()

    def reset_timer(self):
        self.deadline = time.monotonic() + TIMEOUT * (1 + random.random())

    def term_at(self, index):
        return self.log[index]["term"] if index >= 0 else -1

    def is_majority(self, others):
        return 2 * (others + 1) > len(self.peers) + 1

    def call(self, peer, body):
        if "ids" in choices:
            self.last_id += 1
            body["msg_id"] = self.last_id
            self.calls[self.last_id] = body
        self.outbox.append((peer, body))

    def reply(self, request, body):
        if "msg_id" in request["body"]:
            body["in_reply_to"] = request["body"]["msg_id"]
        self.outbox.append((request["src"], body))

    def tick(self):
        if time.monotonic() < self.deadline:
            return
        if self.role == "leader":
            self.deadline = time.monotonic() + HEARTBEAT
            self.advance()
            for peer in self.peers:
                self.replicate(peer)
        else:
            self.campaign("PreVote" if "pre-vote" in choices else "RequestVote")

    def campaign(self, kind):
        self.role, self.votes, last = kind, set(), len(self.log) - 1
        if kind == "RequestVote":
            self.term, self.vote = self.term + 1, self.me
        self.reset_timer()
        for peer in self.peers:
            self.call(peer, {"type": kind, "term": self.term, "lastLogIndex": to_wire(last),
                             "lastLogTerm": to_wire(self.term_at(last))})

    def replicate(self, peer):
        prev = self.next[peer] - 1
        self.call(peer, {"type": "AppendEntries", "term": self.term, "attempt": 1, "prevLogIndex": to_wire(prev),
                         "prevLogTerm": to_wire(self.term_at(prev)), "leaderCommit": to_wire(self.commit),
                         "entries": self.log[prev + 1:prev + 2 if "single" in choices else None]})

    def advance(self):
        for index in range(self.commit + 1, len(self.log)):
            if self.term_at(index) == self.term and self.is_majority(sum(m >= index for m in self.match.values())):
                self.apply(index)

    def apply(self, index):
        while self.commit < index:
            self.commit += 1
            request = self.log[self.commit]["request"]
            key = request["body"]["key"]
            if request["body"]["type"] == "write":
                self.values[key], response = request["body"]["value"], {"type": "write_ok"}
            else:
                response = {"type": "read_ok", "value": self.values.get(key)}
            if request["dest"] == self.me:
                self.reply(request, response)

    def receive(self, message):
        peer, body = message["src"], message["body"]
        kind = body["type"]
        if kind in ("read", "write"):
            self.on_client(message)
            return
        if body["term"] > self.term:
            if self.role == "leader":
                self.reset_timer()
            self.term, self.vote, self.role = body["term"], None, "follower"
        current = body["term"] == self.term
        if kind.endswith("Reply"):
            request = self.calls.pop(body.get("in_reply_to"), {})
            if current and ("ids" not in choices or request.get("term") == self.term):
                self.on_reply(peer, body, request)
        elif current or "silent" not in choices:
            handle = self.on_append if kind == "AppendEntries" else self.on_vote
            fields = handle(peer, body) if current else {"success": False}
            self.reply(message, {"type": kind + "Reply", "term": self.term, **fields})

    def on_client(self, message):
        if self.role != "leader":
            self.reply(message, {"type": "error", "code": 11})
            return
        self.log.append({"term": self.term, "request": message})
        if "ticks" not in choices:
            self.deadline = 0

    def on_vote(self, peer, body):
        last = len(self.log) - 1
        granted = (from_wire(body["lastLogTerm"]), from_wire(body["lastLogIndex"])) >= (self.term_at(last), last)
        if body["type"] == "PreVote":
            return {"success": granted and self.role != "leader" and time.monotonic() - self.heard > TIMEOUT}
        if granted and self.vote in (None, peer):
            self.vote = peer
            self.reset_timer()
            return {"success": True}
        return {"success": False}

    def on_append(self, peer, body):
        self.role, self.heard, prev = "follower", time.monotonic(), from_wire(body["prevLogIndex"])
        self.reset_timer()
        if prev >= len(self.log) or self.term_at(prev) != from_wire(body["prevLogTerm"]):
            return {"success": False}
        for index, entry in enumerate(body["entries"], prev + 1):
            if index >= len(self.log) or self.term_at(index) != entry["term"]:
                self.log[index:] = [entry]
        end = prev + len(body["entries"])
        self.apply(min(from_wire(body["leaderCommit"]), end))
        return {"success": True} if "ids" in choices else {"success": True, MATCH: end}

    def on_reply(self, peer, body, request):
        if body["type"] == self.role + "Reply" and body["success"]:
            self.votes.add(peer)
            if self.is_majority(len(self.votes)) and self.role == "PreVote":
                self.campaign("RequestVote")
            elif self.is_majority(len(self.votes)):
                self.role, self.deadline = "leader", 0
                self.next, self.match = dict.fromkeys(self.peers, len(self.log)), dict.fromkeys(self.peers, -1)
        elif body["type"] == "AppendEntriesReply" and self.role == "leader":
            before = self.next[peer]
            if body["success"]:
                end = from_wire(request["prevLogIndex"]) + len(request["entries"]) if request else body[MATCH]
                self.match[peer] = max(self.match[peer], end)
            self.next[peer] = max(self.match[peer] + 1, 0 if body["success"] else before - 1)
            if "ticks" not in choices:
                self.advance()
                if before != self.next[peer] < len(self.log):
                    self.replicate(peer)


def step(action, *arguments):
    with state_lock:
        action(*arguments)
        node.tick()
        outbox, node.outbox = node.outbox, []
        if "threads" not in choices:
            flush(outbox)
            return
    time.sleep(random.random() / 200)
    flush(outbox)


def flush(outbox):
    with output_lock:
        for dest, body in outbox:
            print(json.dumps({"src": node.me, "dest": dest, "body": body}), flush=True)


def run_timer():
    while True:
        time.sleep(max(0, min(HEARTBEAT, node.deadline - time.monotonic())))
        step(node.tick)


init = json.loads(sys.stdin.readline())
node = Node(init["body"]["node_id"], init["body"]["node_ids"])
step(node.reply, init, {"type": "init_ok"})
threading.Thread(target=run_timer, daemon=True).start()
for line in sys.stdin:
    if "threads" in choices:
        threading.Thread(target=step, args=(node.receive, json.loads(line)), daemon=True).start()
    else:
        step(node.receive, json.loads(line))
