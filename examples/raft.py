#!/usr/bin/env python3
"""Raft in one file: a linearizable key-value store for the lin-kv workload.

    ./schism test --system maelstrom --binary examples/raft.py --workload lin-kv --nodes 3
    ./schism maelstrom raft --bin examples/raft.py

Follows "In Search of an Understandable Consensus Algorithm" by Ongaro and Ousterhout; section numbers refer to the
extended version. Snapshots (section 7) and membership changes (section 6) are not implemented.

Each of these arguments enables a seeded bug. Which faults does it take to expose each one?

    --arg stale-reads   the leader serves reads from its local state without contacting a quorum
    --arg eager         the leader commits an entry as soon as it has written it, without a quorum
    --arg forgetful     nothing is persisted, so a killed node loses its term, vote and log
    --arg twice         requests are not deduplicated, so a duplicate is applied twice

Random faults rarely expose these, but the cases of `schism maelstrom raft` do:

    --arg fixed-timeout the election timeout is not random
    --arg any-request   a refused vote request restarts the election timer
    --arg two-votes     a node votes for every candidate of a term
    --arg any-log       a node votes without comparing logs
    --arg longest-log   a node compares only the lengths of logs
    --arg old-terms     the leader commits entries of earlier terms by counting replicas (figure 8)
    --arg any-prev      a follower ignores the term of the entry that precedes the new ones
    --arg lost-vote     the vote is not persisted
"""
import json
import os
import queue
import random
import sys
import threading
import time

HEARTBEAT = 0.1
ELECTION_TIMEOUT = (0.5, 1.0)

bugs = set(sys.argv[1:])
inbox = queue.Queue()


def send(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


class Store:
    """The state machine, to which log entries are applied in order (section 5.3)."""

    def __init__(self):
        self.values = {}
        self.last_response = {}  # by client: the msg_id of its last request and the response

    def apply(self, client, request):
        last_msg_id, response = self.last_response.get(client, (0, None))
        if request["msg_id"] > last_msg_id or "twice" in bugs:
            response = self.execute(request)
            self.last_response[client] = (request["msg_id"], response)
        return {**response, "in_reply_to": request["msg_id"]}

    def execute(self, request):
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
        # Persistent state (figure 2). The first entry is a placeholder, so that log indexes start at 1.
        self.term = 0
        self.vote = None
        self.log = [{"term": 0}]
        # Volatile state.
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
        self.reset_election_timer()

    # --- disk ---

    def recover(self):
        path = os.path.join(os.environ.get("SCHISM_DATA", "/tmp"), "raft.journal")
        if "SCHISM_DATA" not in os.environ or "forgetful" in bugs:
            path = os.devnull
        if os.path.isfile(path):
            with open(path) as lines:
                for line in lines:
                    if line.endswith("\n"):  # a crash may leave a torn last line, which was never acknowledged
                        self.replay(json.loads(line))
        self.journal = open(path, "a")

    def replay(self, record):
        if "term" in record:
            self.term, self.vote = record["term"], record["vote"]
        else:
            del self.log[record["index"]:]
            self.log.append(record["entry"])

    def write(self, record):
        """Persists a record. Must be called before any message that depends on it is sent."""
        self.journal.write(json.dumps(record) + "\n")
        self.journal.flush()

    def append(self, index, entry):
        del self.log[index:]
        self.log.append(entry)
        self.write({"index": index, "entry": entry})

    def persist_vote(self, term, vote):
        self.term, self.vote = term, vote
        self.write({"term": term, "vote": None if "lost-vote" in bugs else vote})

    # --- elections (section 5.2) ---

    def reset_election_timer(self):
        timeout = ELECTION_TIMEOUT[0] if "fixed-timeout" in bugs else random.uniform(*ELECTION_TIMEOUT)
        self.deadline = time.monotonic() + timeout

    def become_follower(self, term):
        if self.role == "leader":
            self.reset_election_timer()  # a leader has none; any other node's timer keeps running
        self.role = "follower"
        self.votes = set()
        if term > self.term:
            self.leader = None
            self.persist_vote(term, None)

    def start_election(self):
        self.role = "candidate"
        self.leader = None
        self.persist_vote(self.term + 1, self.me)
        self.votes = {self.me}
        self.reset_election_timer()
        self.send_to_peers({"type": "request_vote", "last": len(self.log) - 1, "last_term": self.log[-1]["term"]})
        self.count_votes()

    def on_request_vote(self, peer, body):
        up_to_date = (body["last_term"], body["last"]) >= (self.log[-1]["term"], len(self.log) - 1)  # section 5.4.1
        if "longest-log" in bugs:
            up_to_date = body["last"] >= len(self.log) - 1
        free = self.vote in (None, peer) or "two-votes" in bugs
        granted = body["term"] == self.term and free and (up_to_date or "any-log" in bugs)
        if granted:
            self.persist_vote(self.term, peer)
        if granted or "any-request" in bugs:
            self.reset_election_timer()
        self.send_to_peer(peer, {"type": "vote", "granted": granted})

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
            self.append(len(self.log), {"term": self.term})  # a no-op commits entries of earlier terms (section 8)
            self.replicate()

    # --- the log (section 5.3) ---

    def replicate(self):
        self.deadline = time.monotonic() + HEARTBEAT
        for peer in self.peers:
            prev = self.next[peer] - 1
            self.send_to_peer(peer, {
                "type": "append",
                "prev": prev,
                "prev_term": self.log[prev]["term"],
                "entries": self.log[prev + 1:prev + 101],
                "commit": self.commit,
            })
        self.advance_commit()

    def on_append(self, peer, body):
        if body["term"] < self.term:
            self.send_to_peer(peer, {"type": "appended", "match": 0, "ok": False})
            return
        self.become_follower(body["term"])
        self.leader = peer
        self.reset_election_timer()
        prev = body["prev"]
        ok = prev < len(self.log) and (self.log[prev]["term"] == body["prev_term"] or "any-prev" in bugs)
        if ok:
            for index, entry in enumerate(body["entries"], prev + 1):
                if index >= len(self.log) or self.log[index]["term"] != entry["term"]:
                    self.append(index, entry)
            match = prev + len(body["entries"])
            self.commit = max(self.commit, min(body["commit"], match))
            self.apply()
        self.send_to_peer(peer, {"type": "appended", "match": match if ok else min(prev, len(self.log)) - 1, "ok": ok})

    def on_appended(self, peer, body):
        if self.role != "leader" or body["term"] != self.term:
            return
        if body["ok"]:
            self.match[peer] = max(self.match[peer], body["match"])
            self.next[peer] = self.match[peer] + 1
            self.advance_commit()
        else:
            self.next[peer] = max(self.match[peer], body["match"], 0) + 1

    def advance_commit(self):
        """Commits up to the last entry that is on a majority, if it is from the current term (section 5.4.2)."""
        indexes = sorted([len(self.log) - 1, *self.match.values()], reverse=True)
        index = indexes[0 if "eager" in bugs else self.majority - 1]
        if index > self.commit and (self.log[index]["term"] == self.term or "old-terms" in bugs):
            self.commit = index
            self.apply()

    def apply(self):
        while self.applied < self.commit:
            self.applied += 1
            entry = self.log[self.applied]
            if "client" in entry:
                response = self.store.apply(entry["client"], entry["request"])
                if self.role == "leader":
                    send(self.me, entry["client"], response)

    # --- messages ---

    def send_to_peer(self, peer, body):
        send(self.me, peer, {**body, "term": self.term})

    def send_to_peers(self, body):
        for peer in self.peers:
            self.send_to_peer(peer, body)

    def on_client(self, message):
        client, request = message["src"], message["body"]
        if self.role == "leader":
            if request["type"] == "read" and "stale-reads" in bugs:
                send(self.me, client, {**self.store.execute(request), "in_reply_to": request["msg_id"]})
                return
            self.append(len(self.log), {"term": self.term, "client": client, "request": request})
            self.replicate()
        elif self.leader:
            send(client, self.leader, request)  # forward under the client's name, so the leader responds directly
        else:
            error = {"type": "error", "code": 11, "text": "no leader", "in_reply_to": request["msg_id"]}
            send(self.me, client, error)

    def receive(self, message):
        body = message["body"]
        if body["type"] in ("read", "write", "cas"):
            self.on_client(message)
            return
        if body["term"] > self.term:
            self.become_follower(body["term"])
        getattr(self, "on_" + body["type"])(message["src"], body)

    def run(self):
        while True:
            try:
                self.receive(inbox.get(timeout=max(0, self.deadline - time.monotonic())))
            except queue.Empty:
                if self.role == "leader":
                    self.replicate()
                else:
                    self.start_election()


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
