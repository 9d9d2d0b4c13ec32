#!/usr/bin/env python3
"""A Redis client for five workloads. See docs/reference/client-protocol.md."""
import json, socket, sys

CAS = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('SET', KEYS[1], ARGV[2])"
TRANSFER = "redis.call('DECRBY', KEYS[1], ARGV[1]) redis.call('INCRBY', KEYS[2], ARGV[1])"

def receive():
    line = server.readline().decode().strip()
    kind, text = line[:1], line[1:]
    if kind in ("", "-"):
        raise OSError(text or "connection closed")
    if kind == "*":
        return [receive() for _ in range(int(text))]
    if kind == "$":
        return None if text == "-1" else server.read(int(text) + 2)[:-2].decode()
    return text

def redis(*words):
    server.write(" ".join(f'"{word}"' for word in words).encode() + b"\r\n")
    server.flush()
    return receive()

def handle(type, key=None, **body):
    global server, workload
    if type == "describe":
        return {"workloads": [{"name": name} for name in ("register", "set", "counter", "append", "bank")]}
    elif type == "init":
        server = socket.create_connection((body["host"], body["port"]), body["timeout_ms"] / 1000).makefile("rwb")
        workload = body["workload"]
        return {"supports": ["leader"]}
    elif type == "leader":
        return {"is_leader": redis("ROLE")[0] == "master"}
    elif redis("ROLE")[0] != "master":
        return {"type": "error", "code": 11, "not_leader": True, "text": "this is a replica"}
    elif type == "read" and workload == "set":
        return {"value": [int(element) for element in redis("SMEMBERS", key)]}
    elif type == "read" and workload == "bank":
        return {"value": [int(balance or 0) for balance in redis("MGET", *body["keys"])]}
    elif type == "read":
        return {"value": json.loads(redis("GET", key) or "null")}
    elif type == "write":
        redis("SET", key, body["value"])
    elif type == "add" and workload == "set":
        redis("SADD", key, body["element"])
    elif type == "add":
        redis("INCRBY", key, body["delta"])
    elif type == "transfer":
        redis("EVAL", TRANSFER, 2, body["from"], body["to"], body["amount"])
    elif type == "cas" and not redis("EVAL", CAS, 1, key, body["from"], body["to"]):
        return {"type": "error", "code": 22}
    elif type == "txn":
        redis("MULTI")
        for f, k, v in body["txn"]:
            redis(*(["LRANGE", k, 0, -1] if f == "r" else ["RPUSH", k, v]))
        steps = zip(body["txn"], redis("EXEC"))
        return {"txn": [[f, k, list(map(int, result)) if f == "r" else v] for (f, k, v), result in steps]}
    return {}

for request in map(json.loads, sys.stdin):
    try:
        response = handle(**request)
    except OSError as error:  # the request may still take effect
        response = {"type": "error", "code": 0, "text": str(error)}
    print(json.dumps({"type": request["type"] + "_ok", "in_reply_to": request["msg_id"], **response}), flush=True)
