#!/usr/bin/env python3
"""A NATS JetStream client for the set workload. Each element is a subject of one replicated stream."""
import json, os, socket, sys

STREAM = {"name": "SETS", "subjects": ["sets.>"], "num_replicas": 3, "storage": "file"}
NO_STREAM = 10059


class Rejected(Exception):
    """Its arguments are Schism's error code and a text."""


class NoStream(Rejected):
    def __init__(self):
        super().__init__(11, "the stream does not exist")


class Connection:
    def __init__(self, host, port, timeout_ms):
        self.stream = socket.create_connection((host, port), timeout_ms / 1000).makefile("rwb")
        self.server_name = json.loads(self.read_line()[len("INFO"):])["server_name"]
        self.inbox = "_INBOX." + os.urandom(8).hex()
        self.send('CONNECT {"verbose":false}', f"SUB {self.inbox}.* 1")

    def send(self, *lines):
        self.stream.write("".join(line + "\r\n" for line in lines).encode())
        self.stream.flush()

    def read_line(self):
        line = self.stream.readline().decode()
        if not line or line.startswith("-ERR"):
            raise OSError(f"the connection was closed {line}")
        return line

    def request(self, subject, body):
        # Several servers may respond, so each request has a reply subject of its own.
        reply, payload = f"{self.inbox}.{os.urandom(8).hex()}", json.dumps(body)
        self.send(f"PUB {subject} {reply} {len(payload)}", payload)
        while True:
            words = self.read_line().split()
            if words[0] == "PING":
                self.send("PONG")
            elif words[0] == "MSG":
                response = json.loads(self.stream.read(int(words[-1]) + 2))
                if words[1] != reply:
                    continue
                if "error" in response:
                    error = response["error"]
                    raise NoStream() if error.get("err_code") == NO_STREAM else Rejected(13, error["description"])
                return response


def stream_info(options):
    try:
        return nats.request("$JS.API.STREAM.INFO.SETS", options)
    except NoStream:  # a power failure can lose the whole stream, which an application would create again
        nats.request("$JS.API.STREAM.CREATE.SETS", STREAM)
        raise


def handle(type, key=None, **body):
    global nats
    if type == "describe":
        return {"workloads": [{"name": "set"}]}
    if type == "init":
        nats = Connection(body["host"], body["port"], body["timeout_ms"])
        return {"supports": ["setup", "leader"]}
    if type == "setup":
        nats.request("$JS.API.STREAM.CREATE.SETS", STREAM)
        return {}
    if type == "leader":
        cluster = stream_info({})["cluster"]
        return {"is_leader": cluster.get("leader") == nats.server_name}
    if type == "add":
        nats.request(f"sets.{key}.{body['element']}", 1)
        return {}
    if type == "read":
        info = stream_info({"subjects_filter": f"sets.{key}.*"})
        if not info["cluster"].get("leader"):
            raise Rejected(11, "the stream has no leader")
        return {"value": [int(subject.rsplit(".", 1)[1]) for subject in info["state"].get("subjects", {})]}
    raise Rejected(10, f"{type} is not supported")


for request in map(json.loads, sys.stdin):
    try:
        response = handle(**request)
    except Rejected as error:
        response = {"type": "error", "code": error.args[0], "text": error.args[1]}
    except OSError as error:  # the request may still take effect
        response = {"type": "error", "code": 0, "text": str(error)}
    print(json.dumps({"type": request["type"] + "_ok", "in_reply_to": request["msg_id"], **response}), flush=True)
