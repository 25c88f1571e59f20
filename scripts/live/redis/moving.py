"""The steps of redis-moving.sh."""
import os
import random

import redis

PORT = int(os.environ["REDIS_PORTS"].split()[0])
valkey, copy = (redis.Redis("127.0.0.1", int(os.environ["VALKEY_PORT"]), db) for db in (0, 1))
capstan = redis.Redis("127.0.0.1", PORT)
random.seed(1)


def element():
    return random.choice([random.randint(-9, 9) << random.randrange(60), "ab" * random.randrange(30), random.randbytes(9)])


def fill():
    valkey.mset({"empty": "", "number": -70000, "packed": "abc" * 9000, "large": random.randbytes(6 << 20)})
    valkey.rpush("lengths", *("x" * n for n in (63, 64, 125, 126, 4095, 4096, 20000)))
    for length in range(16376, 16381):
        valkey.xadd("edges", {"f": "x" * length})
    for size in (1, 40, 2000):
        elements = [element() for _ in range(size)]
        valkey.rpush(f"list{size}", *elements)
        valkey.sadd(f"set{size}", *elements)
        valkey.sadd(f"integers{size}", *(-n ** 9 for n in range(size)))
        valkey.hset(f"hash{size}", mapping={each: element() for each in elements})
        valkey.zadd(f"zset{size}", {each: random.choice([random.random(), 7, "-inf"]) for each in elements})
        valkey.pfadd(f"sketch{size}", *elements)
        valkey.expire(f"hash{size}", 3600)
        stream = f"stream{size}"
        ids = [valkey.xadd(stream, {random.choice("ab"): each, "n": 1}) for each in elements]
        valkey.xdel(stream, ids[size // 2])
        valkey.xgroup_create(stream, "billing", 0)
        for consumer in ("ada", "bob"):
            valkey.xreadgroup("billing", consumer, {stream: ">"}, 5)


def stream_of(server, key):
    pending = [(each["message_id"], each["consumer"], each["times_delivered"])
               for group in server.xinfo_groups(key) for each in server.xpending_range(key, group["name"], "-", "+", 99)]
    info = server.xinfo_stream(key)
    return server.xrange(key), server.xrevrange(key), server.xinfo_groups(key), pending, info["last-generated-id"], info["entries-added"]


def content(server, key):
    read = {b"string": server.get, b"set": server.smembers, b"hash": server.hgetall, b"list": lambda key: server.lrange(key, 0, -1),
            b"zset": lambda key: server.zrange(key, 0, -1, withscores=True), b"stream": lambda key: stream_of(server, key)}
    return read[server.type(key)](key), server.ttl(key) > 3000


def compare(other=capstan):
    assert sorted(valkey.keys()) == sorted(other.keys())
    different = [key for key in valkey.keys() if content(valkey, key) != content(other, key)]
    assert not different, different


def migrate():
    capstan.flushdb()
    valkey.migrate("127.0.0.1", PORT, valkey.keys(), 0, 60000, copy=True, replace=True)
    compare()


def back():
    for key in capstan.keys():
        copy.restore(key, max(0, capstan.pttl(key)), capstan.dump(key))
    compare(copy)


def sketches():
    for size in (0, 1, 1, 30, 500, 3000, 100000):
        elements = [random.randbytes(random.randrange(20)) for _ in range(size)]
        ours, theirs = ([each.pfadd("seen", *elements), each.pfcount("seen"), each.get("seen")[16:], each.pfmerge("all", "seen", "sketch40"),
                         each.pfcount("all", "sketch2000")] for each in (capstan, valkey))
        assert ours == theirs, size
        copy.set("seen", capstan.get("seen"))
        assert copy.pfcount("seen") == ours[1]
