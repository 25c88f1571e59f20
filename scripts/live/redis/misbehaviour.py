"""A step of redis-guards.sh: python misbehaviour.py STEP. Meanwhile a client on each node counts, and must see no error."""
import random
import socket
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import redis
from ports import PORTS, eventually, said
from redis.backoff import NoBackoff
from redis.retry import Retry

MIB = 1 << 20


def client(node, **options):
    return redis.Redis("127.0.0.1", PORTS[node], socket_timeout=60, retry=Retry(NoBackoff(), 0), **options)


def connect():
    connection = socket.socket()
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 64 << 10)
    connection.settimeout(60)
    connection.connect(("127.0.0.1", PORTS[1]))
    return connection


def request(*words):
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words)


def until_closed(connection):
    received = bytearray()
    try:
        while part := connection.recv(MIB):
            received += part
    except ConnectionResetError:
        pass
    return bytes(received)


def exchange(data, ends=False):
    with connect() as connection:
        try:
            connection.sendall(data)
            if ends:
                connection.shutdown(socket.SHUT_WR)
        except OSError:
            pass  # the node has closed first
        return until_closed(connection)


def is_connected(name):
    return any(each["name"] == name for each in client(1).client_list())


def bad_frames():
    malformed = [b"*x\r\n", b"*99999999999\r\n", b"*1\r\n+PING\r\n", b"*1\r\n$-5\r\n", b"*1\r\n$9999999999\r\n", b"*1\r\n$4\r\nPINGxx",
                 b"*1\r\n*1\r\n", b'SET "open\r\n']
    for frame in malformed:
        reply = exchange(b"PING\r\n" + frame + request(b"SET", b"smuggled", b"1"))
        assert reply.startswith(b"+PONG\r\n-ERR Protocol error") and reply.count(b"\n") == 2, (frame, reply)
    for frame in (b"a" * MIB, b"*" + b"1" * MIB, b"POST / HTTP/1.1\r\nHost: a\r\n\r\nSET smuggled 1\r\n"):
        assert exchange(frame)[:4] in (b"", b"-ERR"), frame[:20]
    for frame in (b"*2147483647\r\n", b"*3\r\n$3\r\nSET\r\n$8\r\nsmuggled\r\n$500000000\r\nabc", request(b"SET", b"smuggled", b"1")[:-2]):
        assert exchange(frame, ends=True) == b"", frame
    for words in ([b"SET", b"smuggled", bytes(70 * MIB)], [b"RPUSH", b"smuggled", *[b"element"] * 1_200_000], [b"SET", bytes(100_000), b"1"],
                  [b"SETRANGE", b"smuggled", b"9999999999", b"1"]):
        reply = exchange(request(*words) + b"PING\r\n", ends=True)
        assert reply[:4] in (b"-ERR", b"-OOM") and reply.endswith(b"\r\n+PONG\r\n"), (words[0], reply)
    chance = random.Random(1)
    for _ in range(300):
        damaged = bytearray(request(b"LRANGE", b"list", b"0", b"-1") * 3)
        for _ in range(3):
            damaged[chance.randrange(len(damaged))] = chance.choice(b"*$-19\r\n\0\xff\"")
        exchange(damaged, ends=True)
    assert not client(2).exists("smuggled")
    return "malformed, unfinished, oversized and 300 damaged requests had no effect"


def endless_scripts():
    scripts = ["while true do end", "while true do redis.call('incr', KEYS[1]) end", "while true do pcall(function() while true do end end) end",
               "local s = 'x' while true do s = s .. s end", "local function f() return 1 + f() end f()",
               "string.find(string.rep('a', 5000), string.rep('.-', 20) .. 'b')"]

    def run(node, script):
        try:
            client(node).eval(script, 1, "endless")
        except redis.ResponseError as error:
            assert not str(error).startswith(("UNKNOWN", "TRYAGAIN")), (script, error)
        else:
            raise AssertionError(f"no error from: {script}")

    with ThreadPoolExecutor(6) as pool:
        for each in [pool.submit(run, node, script) for script in scripts for node in PORTS]:
            each.result()
    assert not client(2).exists("endless"), "a script that ran out of steps has left its writes"
    return f"{len(scripts) * len(PORTS)} endless scripts, six at once, ended with errors"


def deaf_subscriber():
    with connect() as deaf:
        deaf.sendall(b"CLIENT SETNAME deaf\r\nSUBSCRIBE news\r\n")
        reader, publisher = client(1).pubsub(), client(2)
        reader.subscribe("news")
        assert reader.get_message(timeout=30)["type"] == "subscribe"
        eventually("both have subscribed", lambda: publisher.pubsub_numsub("news") == [(b"news", 2)])
        for number in range(256):
            message = bytes([number]) * (MIB // 4)
            publisher.publish("news", message)
            assert reader.get_message(timeout=30)["data"] == message
        eventually("the deaf subscriber is disconnected", lambda: not is_connected("deaf"))
        assert len(until_closed(deaf)) < 64 * MIB
    return "a subscriber that does not read was disconnected, and another got all 64 MiB"


def deaf_pipeline():
    client(2).set("large", bytes(MIB))
    sent = 0
    with connect() as deaf:
        deaf.sendall(b"CLIENT SETNAME deaf\r\n")
        requests = request(b"GET", b"large") * 1000
        try:
            while sent < 256 * MIB:
                deaf.sendall(requests)
                sent += len(requests)
            raise AssertionError("the node reads without a limit")
        except ConnectionError:
            eventually("the deaf client is gone", lambda: not is_connected("deaf"))
    return f"a client that sent {sent >> 10} KiB of GETs for 1 MiB each without reading was disconnected"


def count(node):
    counter, waits = client(node), []
    counter.delete(f"count{node}")
    while not ended.wait(0.05):
        began = time.monotonic()
        assert counter.incr(f"count{node}") == len(waits) + 1
        waits.append(time.monotonic() - began)
    return waits


ended = threading.Event()
with ThreadPoolExecutor() as counters:
    counts = [counters.submit(count, node) for node in PORTS]
    try:
        outcome = globals()[sys.argv[1]]()
    finally:
        ended.set()
    waits = [wait for each in counts for wait in each.result()]
said(f"{outcome}; the slowest of {len(waits)} other writes took {max(waits):.2f} s")
