#!/usr/bin/env python3
"""Reproduces three lease bugs in etcd.

    leases.py ETCD pause      live leases are revoked after the leader was paused for longer than their TTL
    leases.py ETCD partition  live leases are revoked after the leader was isolated for 4 s
    leases.py ETCD revoked    a revoked lease is renewed while the leader is defragmenting

ETCD is the etcd binary. The script starts three members on 127.0.0.1, ports 24000 to 24022, and cleans up on exit.

--control removes the one condition that the bug depends on:

    pause      resumes the former leader only after checking the leases
    partition  uses a TTL of 6 s instead of 2 s
    revoked    disables the FastLeaseKeepAlive feature gate

Exit code: 0 reproduced, 1 not reproduced, 2 no result.
"""

import argparse
import base64
import json
import os
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
import urllib.request

CLIENT = {"a": 24000, "b": 24010, "c": 24020}
PEER = {name: port + 1 for name, port in CLIENT.items()}
PROXY = {name: port + 2 for name, port in CLIENT.items()}


class Links:
    """Routes each member's peer traffic through its own HTTP proxy, so that partitions do not need root."""

    def __init__(self):
        self.cut = None
        self.open = {}  # socket: the two members that it connects
        for member in CLIENT:
            door = socket.create_server(("127.0.0.1", PROXY[member]))
            threading.Thread(target=self.serve, args=(member, door), daemon=True).start()

    def serve(self, member, door):
        while True:
            threading.Thread(target=self.carry, args=(member, door.accept()[0]), daemon=True).start()

    def carry(self, member, near):
        try:
            head = b""
            while b"\r\n\r\n" not in head:
                part = near.recv(65536)
                if not part:
                    return
                head += part
            # GET http://b.test:24011/raft/… HTTP/1.1
            verb, address, rest = head.split(b" ", 2)
            host, path = address[len("http://"):].split(b"/", 1)
            other = host[:1].decode()
            if self.cut in (member, other):
                return
            far = socket.create_connection(("127.0.0.1", PEER[other]))
            for end in (near, far):
                self.open[end] = (member, other)
            line, fields = rest.split(b"\r\n", 1)
            far.sendall(verb + b" /" + path + b" " + line + b"\r\nConnection: close\r\n" + fields)
            threading.Thread(target=self.pump, args=(near, far), daemon=True).start()
            self.pump(far, near)
        except OSError:
            pass
        finally:
            self.open.pop(near, None)
            near.close()

    def pump(self, source, target):
        try:
            while part := source.recv(65536):
                target.sendall(part)
            target.shutdown(socket.SHUT_WR)
        except OSError:
            pass

    def isolate(self, member):
        self.cut = member
        for end, members in list(self.open.items()):
            if member in members:
                try:
                    end.shutdown(socket.SHUT_RDWR)
                except OSError:
                    pass

    def heal(self):
        self.cut = None


def call(member, path, body, timeout=2):
    url = f"http://127.0.0.1:{CLIENT[member]}/v3/{path}"
    with urllib.request.urlopen(urllib.request.Request(url, json.dumps(body).encode()), timeout=timeout) as response:
        return json.load(response)


def renew(member, lease, timeout=2):
    """Sends a keep-alive and returns the TTL in seconds, or 0 if the lease does not exist."""
    return int(call(member, "lease/keepalive", {"ID": lease}, timeout)["result"].get("TTL", 0))


def start(etcd, member, directory, flags):
    peer = f"http://{member}.test:{PEER[member]}"
    cluster = ",".join(f"{name}=http://{name}.test:{port}" for name, port in PEER.items())
    client = f"http://127.0.0.1:{CLIENT[member]}"
    proxy = {"HTTP_PROXY": f"http://127.0.0.1:{PROXY[member]}", "NO_PROXY": "127.0.0.1"}
    return subprocess.Popen(
        [etcd, "--name", member, "--data-dir", f"{directory}/{member}", "--initial-cluster", cluster,
         "--listen-client-urls", client, "--advertise-client-urls", client,
         "--listen-peer-urls", f"http://127.0.0.1:{PEER[member]}", "--initial-advertise-peer-urls", peer, *flags],
        env={**os.environ, **proxy}, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def leader(members):
    """Waits until one of the given members is the leader, and returns it."""
    deadline = time.monotonic() + 30
    while time.monotonic() < deadline:
        for member in members:
            try:
                status = call(member, "maintenance/status", {})
                if status.get("leader") == status["header"]["member_id"]:
                    return member
            except OSError:
                pass
        time.sleep(0.1)
    raise RuntimeError("no leader was elected within 30 s")


def paused(processes, links, control):
    """Pauses the leader once. Returns whether a lease was revoked within 2 s of a keep-alive."""
    leases, ttl, pause = 200, 3, 5
    old = leader(CLIENT)
    ids = [call(old, "lease/grant", {"TTL": ttl})["ID"] for _ in range(leases)]
    os.kill(processes[old].pid, signal.SIGSTOP)
    woken = time.monotonic() + pause
    try:
        new = leader([member for member in CLIENT if member != old])
        renewed = {}
        while time.monotonic() < woken:
            for lease in ids:
                sent = time.monotonic()
                if renew(new, lease) > 0:
                    renewed[lease] = sent
        if not control:
            os.kill(processes[old].pid, signal.SIGCONT)
        time.sleep(0.7)
        early = 0
        for lease in ids:
            # TTL is -1 for a revoked lease. With less than 1 s left it is 0, which the JSON response omits.
            gone = int(call(new, "lease/timetolive", {"ID": lease}).get("TTL", 0)) < 0
            early += gone and time.monotonic() - renewed.get(lease, 0) < ttl - 1
    finally:
        os.kill(processes[old].pid, signal.SIGCONT)
    print(f"{old} paused for {pause} s, new leader {new}: {early} of {leases} leases revoked early", flush=True)
    return early > 0


def partitioned(processes, links, control):
    """Isolates the leader once. Returns whether a lease was revoked within the TTL of its last keep-alive."""
    leases, ttl, rhythm, cut = 60, 6 if control else 2, 1.1, 4
    old = leader(CLIENT)
    others = [member for member in CLIENT if member != old]
    begin = time.monotonic() + 2
    # All keep-alives are due at the same time, and the partition starts shortly before.
    cut_at = begin + 3 * rhythm - 0.2
    end = cut_at + cut + 9
    early, late = [], []

    def keep(number):
        """Grants one lease and keeps it alive through the majority."""
        lease = call(others[0], "lease/grant", {"TTL": ttl}, 10)["ID"]
        renewed, due, tries = time.monotonic(), begin, number
        while time.monotonic() < end:
            time.sleep(max(0, due - time.monotonic()))
            sent, tries = time.monotonic(), tries + 1
            try:
                if renew(others[tries % 2], lease, 0.5) <= 0:
                    (early if time.monotonic() - renewed < ttl else late).append(lease)
                    return
                renewed, due = sent, max(due + rhythm, time.monotonic())
            except OSError:
                time.sleep(0.05)  # no leader at the moment

    clients = [threading.Thread(target=keep, args=(number,)) for number in range(leases)]
    for client in clients:
        client.start()
    time.sleep(max(0, cut_at - time.monotonic()))
    links.isolate(old)
    time.sleep(cut)
    links.heal()
    for client in clients:
        client.join()
    print(f"{old} isolated for {cut} s: {len(early)} of {leases} leases revoked early, {len(late)} were renewed too late", flush=True)
    return len(early) > 0


def revoked(processes, links, control):
    """Sends a keep-alive to a defragmenting leader after the lease was revoked and another client took the lock."""
    old = leader(CLIENT)
    follower = next(member for member in CLIENT if member != old)
    value = base64.b64encode(os.urandom(1 << 20)).decode()
    for i in range(60):
        call(old, "kv/put", {"key": base64.b64encode(f"filler{i}".encode()).decode(), "value": value}, 60)
    lock = base64.b64encode(b"lock").decode()
    absent = [{"key": lock, "target": "CREATE", "create_revision": 0}]

    def take(member, lease):
        put = [{"request_put": {"key": lock, "lease": lease}}]
        return call(member, "kv/txn", {"compare": absent, "success": put}, 60).get("succeeded", False)

    first = call(old, "lease/grant", {"TTL": 60}, 60)["ID"]
    second = call(old, "lease/grant", {"TTL": 60}, 60)["ID"]
    assert take(old, first)
    defragmenting = threading.Thread(target=call, args=(old, "maintenance/defragment", {}, 60))
    defragmenting.start()
    time.sleep(0.1)
    call(follower, "lease/revoke", {"ID": first}, 60)
    taken = take(follower, second)
    busy = defragmenting.is_alive()
    seconds = renew(old, first, 60)
    defragmenting.join()
    call(follower, "lease/revoke", {"ID": second}, 60)
    print(f"{old} defragmented{'' if busy else ' too fast'}: revoked, lock taken by another client: {taken}, then renewed for {seconds} s", flush=True)
    return taken and seconds > 0


def main():
    options = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    options.add_argument("etcd", metavar="ETCD")
    options.add_argument("case", choices=["pause", "partition", "revoked"])
    options.add_argument("--rounds", type=int, default=30)
    options.add_argument("--control", action="store_true")
    given = options.parse_args()
    case = {"pause": paused, "partition": partitioned, "revoked": revoked}[given.case]
    flags = ["--feature-gates=FastLeaseKeepAlive=false"] if given.control and given.case == "revoked" else []
    links = Links()
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as directory:
        processes = {}
        try:
            for member in CLIENT:
                processes[member] = start(given.etcd, member, directory, flags)
            shown = any(case(processes, links, given.control) for _ in range(given.rounds))
        finally:
            for process in processes.values():
                process.kill()
                process.wait()
    print("RESULT reproduced" if shown else f"RESULT not reproduced in {given.rounds} rounds")
    return 0 if shown else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (OSError, RuntimeError) as problem:
        print(f"leases.py: {problem}", file=sys.stderr)
        sys.exit(2)
