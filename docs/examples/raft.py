#!/usr/bin/env python3
"""Raft in one file: a linearizable key-value store for the workload lin-kv.

    ./schism test --system maelstrom --binary docs/examples/raft.py --workload lin-kv --nodes 3

It follows "In Search of an Understandable Consensus Algorithm" by Ongaro and Ousterhout; the section numbers are those of the
extended version. Left out: snapshots (section 7) and changes of membership (section 6).

Each of these arguments switches one mistake on. Which faults does it take until a client notices?

    --arg stale-reads   the leader answers reads from its own memory and asks nobody
    --arg eager         the leader answers as soon as it has written an entry, without a majority
    --arg forgetful     nothing is written to disk, so a node that was killed forgets what it promised
    --arg twice         a request that arrives twice is carried out twice
"""
import json
import os
import queue
import random
import sys
import threading
import time

HEARTBEAT = 0.1
ELECTION = (0.5, 1.0)

mistakes = set(sys.argv[1:])
inbox = queue.Queue()


def send(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


class Store:
    """The state machine: entries of the log are applied to it in order (section 5.3)."""

    def __init__(self):
        self.values = {}
        self.answered = {}  # by client, the number of its last request and the answer

    def apply(self, client, request):
        number, answer = self.answered.get(client, (0, None))
        if request["msg_id"] > number or "twice" in mistakes:
            answer = self.answer(request)
            self.answered[client] = (request["msg_id"], answer)
        return {**answer, "in_reply_to": request["msg_id"]}

    def answer(self, request):
        key = request["key"]
        if request["type"] == "write":
            self.values[key] = request["value"]
            return {"type": "write_ok"}
        if key not in self.values:
            return {"type": "error", "code": 20, "text": "no such key"}
        if request["type"] == "read":
            return {"type": "read_ok", "value": self.values[key]}
        if self.values[key] != request["from"]:
            return {"type": "error", "code": 22, "text": f"the value is {self.values[key]}"}
        self.values[key] = request["to"]
        return {"type": "cas_ok"}


class Node:
    def __init__(self, me, peers):
        self.me = me
        self.peers = peers
        self.majority = (len(peers) + 1) // 2 + 1
        # What must survive a crash (figure 2, persistent state). The first entry is never used, so that indexes begin at 1.
        self.term = 0
        self.vote = None
        self.log = [{"term": 0}]
        # What need not.
        self.role = "follower"
        self.leader = None
        self.votes = set()
        self.commit = 0
        self.applied = 0
        self.next = {}
        self.match = {}
        self.store = Store()
        self.journal = None
        self.recover()
        self.wait_for_leader()

    # --- disk ---

    def recover(self):
        path = os.path.join(os.environ.get("SCHISM_DATA", "/tmp"), "raft.journal")
        if "SCHISM_DATA" not in os.environ or "forgetful" in mistakes:
            path = os.devnull
        if os.path.isfile(path):
            with open(path) as lines:
                for line in lines:
                    if line.endswith("\n"):  # a crash may tear the last line, of which nobody was told
                        self.replay(json.loads(line))
        self.journal = open(path, "a")

    def replay(self, record):
        if "term" in record:
            self.term, self.vote = record["term"], record["vote"]
        else:
            del self.log[record["index"]:]
            self.log.append(record["entry"])

    def write(self, record):
        """Nothing is promised to anybody before it is written."""
        self.journal.write(json.dumps(record) + "\n")
        self.journal.flush()

    def append(self, index, entry):
        del self.log[index:]
        self.log.append(entry)
        self.write({"index": index, "entry": entry})

    def remember(self, term, vote):
        self.term, self.vote = term, vote
        self.write({"term": term, "vote": vote})

    # --- elections (section 5.2) ---

    def wait_for_leader(self):
        self.deadline = time.monotonic() + random.uniform(*ELECTION)

    def follow(self, term):
        self.role = "follower"
        self.votes = set()
        if term > self.term:
            self.leader = None
            self.remember(term, None)

    def stand(self):
        self.role = "candidate"
        self.leader = None
        self.remember(self.term + 1, self.me)
        self.votes = {self.me}
        self.wait_for_leader()
        self.tell_all({"type": "request_vote", "last": len(self.log) - 1, "last_term": self.log[-1]["term"]})
        self.count_votes()

    def on_request_vote(self, peer, body):
        up_to_date = (body["last_term"], body["last"]) >= (self.log[-1]["term"], len(self.log) - 1)  # section 5.4.1
        granted = body["term"] == self.term and self.vote in (None, peer) and up_to_date
        if granted:
            self.remember(self.term, peer)
            self.wait_for_leader()
        self.tell(peer, {"type": "vote", "granted": granted})

    def on_vote(self, peer, body):
        if self.role == "candidate" and body["term"] == self.term and body["granted"]:
            self.votes.add(peer)
            self.count_votes()

    def count_votes(self):
        if len(self.votes) >= self.majority:
            self.role = "leader"
            self.leader = self.me
            self.next = {peer: len(self.log) for peer in self.peers}
            self.match = {peer: 0 for peer in self.peers}
            self.append(len(self.log), {"term": self.term})  # an empty entry commits those of earlier terms (section 8)
            self.replicate()

    # --- the log (section 5.3) ---

    def replicate(self):
        self.deadline = time.monotonic() + HEARTBEAT
        for peer in self.peers:
            before = self.next[peer] - 1
            self.tell(peer, {
                "type": "append",
                "before": before,
                "before_term": self.log[before]["term"],
                "entries": self.log[before + 1:before + 101],
                "commit": self.commit,
            })
        self.advance()

    def on_append(self, peer, body):
        if body["term"] < self.term:
            self.tell(peer, {"type": "appended", "match": 0, "ok": False})
            return
        self.follow(body["term"])
        self.leader = peer
        self.wait_for_leader()
        before = body["before"]
        ok = before < len(self.log) and self.log[before]["term"] == body["before_term"]
        if ok:
            for index, entry in enumerate(body["entries"], before + 1):
                if index >= len(self.log) or self.log[index]["term"] != entry["term"]:
                    self.append(index, entry)
            match = before + len(body["entries"])
            self.commit = max(self.commit, min(body["commit"], match))
            self.apply()
        self.tell(peer, {"type": "appended", "match": match if ok else min(before, len(self.log)) - 1, "ok": ok})

    def on_appended(self, peer, body):
        if self.role != "leader" or body["term"] != self.term:
            return
        if body["ok"]:
            self.match[peer] = max(self.match[peer], body["match"])
            self.next[peer] = self.match[peer] + 1
            self.advance()
        else:
            self.next[peer] = max(self.match[peer], body["match"], 0) + 1

    def advance(self):
        """Commits what a majority has, but only up to an entry of the leader's own term (section 5.4.2)."""
        have = sorted([len(self.log) - 1, *self.match.values()], reverse=True)
        index = have[0 if "eager" in mistakes else self.majority - 1]
        if index > self.commit and self.log[index]["term"] == self.term:
            self.commit = index
            self.apply()

    def apply(self):
        while self.applied < self.commit:
            self.applied += 1
            entry = self.log[self.applied]
            if "client" in entry:
                answer = self.store.apply(entry["client"], entry["request"])
                if self.role == "leader":
                    send(self.me, entry["client"], answer)

    # --- messages ---

    def tell(self, peer, body):
        send(self.me, peer, {**body, "term": self.term})

    def tell_all(self, body):
        for peer in self.peers:
            self.tell(peer, body)

    def on_client(self, message):
        client, request = message["src"], message["body"]
        if self.role == "leader":
            if request["type"] == "read" and "stale-reads" in mistakes:
                send(self.me, client, {**self.store.answer(request), "in_reply_to": request["msg_id"]})
                return
            self.append(len(self.log), {"term": self.term, "client": client, "request": request})
            self.replicate()
        elif self.leader:
            send(client, self.leader, request)  # as if the client had asked the leader
        else:
            error = {"type": "error", "code": 11, "text": "no leader", "in_reply_to": request["msg_id"]}
            send(self.me, client, error)

    def receive(self, message):
        body = message["body"]
        if body["type"] in ("read", "write", "cas"):
            self.on_client(message)
            return
        if body["term"] > self.term:
            self.follow(body["term"])
        getattr(self, "on_" + body["type"])(message["src"], body)

    def run(self):
        while True:
            try:
                self.receive(inbox.get(timeout=max(0, self.deadline - time.monotonic())))
            except queue.Empty:
                if self.role == "leader":
                    self.replicate()
                else:
                    self.stand()


def read_input():
    for line in sys.stdin:
        inbox.put(json.loads(line))
    os._exit(0)


threading.Thread(target=read_input, daemon=True).start()
first = inbox.get()
names = first["body"]["node_ids"]
name = first["body"]["node_id"]
node = Node(name, [peer for peer in names if peer != name])
send(name, first["src"], {"type": "init_ok", "in_reply_to": first["body"]["msg_id"]})
node.run()
