"""Sends one seeded stream of operations to two fresh servers over etcd's JSON paths, and compares all answers and events.

usage: stream.py PORT REFERENCE_PORT SEED OPERATIONS
"""
import base64
import collections
import http.client
import json
import random
import sys

ports = [int(sys.argv[1]), int(sys.argv[2])]
draw = random.Random(int(sys.argv[3]))
connections = [http.client.HTTPConnection("127.0.0.1", port, timeout=30) for port in ports]
revision, compacted, watches, seen = 1, 0, [], collections.Counter()
KEYS = [folder + name for folder in (b"a/", b"b/", b"c") for name in (b"", b"0", b"1", b"2")] + [b"\0", b"\xff", b"b/1\0"]


def text(data):
    return base64.b64encode(data).decode()


def chance(share):
    return draw.random() < share


def comparable(value):
    """Without what names the server, and what depends on time or on the order of a hash table."""
    if isinstance(value, list):
        return [comparable(each) for each in value]
    if not isinstance(value, dict):
        return value
    kept = {name: comparable(each) for name, each in value.items() if name not in ("cluster_id", "member_id", "raft_term")}
    if "grantedTTL" in kept:
        kept.update(TTL=0 < int(kept["TTL"]) <= int(kept["grantedTTL"]), keys=sorted(kept.get("keys", [])))
    if "leases" in kept:
        kept["leases"].sort(key=str)
    return kept


def same(what, answers):
    if answers[0] != answers[1]:
        sys.exit(f"{str(what)[:3000]}\n     ours: {str(answers[0])[:3000]}\nreference: {str(answers[1])[:3000]}")
    return answers[0]


def call(path, request):
    global revision
    answers = []
    for connection in connections:
        connection.request("POST", "/v3/" + path, json.dumps(request))
    for connection in connections:
        response = connection.getresponse()
        answers.append((response.status, comparable(json.load(response))))
    answer = same((path, request), answers)[1]
    seen[str(answer.get("error", path))] += 1
    revision = int(answer.get("header", {}).get("revision", revision))
    return answer


def key():
    return b"" if chance(0.005) else draw.choice(KEYS)


def keys():
    """No range has more than 12 keys if it is sorted, because etcd's sort is stable only that far."""
    kind = draw.random()
    if kind < 0.4:
        return {"key": text(key())}
    if kind < 0.7:
        prefix = draw.choice([b"a/", b"b/", b"c"])
        return {"key": text(prefix), "range_end": text(prefix[:-1] + bytes([prefix[-1] + 1]))}
    return {"key": text(key()), "range_end": text(b"\0" if kind < 0.8 else key())}


def some_revision():
    return draw.choice([revision, revision + 1, compacted, compacted - 1, draw.randint(compacted, revision), revision - draw.randint(0, 20)])


def value():
    return text(draw.randbytes(draw.choice([3000, 2048, 2049])) if chance(0.03) else draw.choice([b"", b"x", b"y", b"xy", b"\x80"]))


def lease():
    return draw.choice([1, 2, 3, -4])


def sometimes(request, **fields):
    request.update({name: each for name, (share, each) in fields.items() if chance(share)})
    return request


def range_request():
    request = sometimes(keys(), limit=(0.3, draw.randint(-1, 5)), revision=(0.3, some_revision()), keys_only=(0.2, True),
                        count_only=(0.1, True), serializable=(0.1, True), sort_order=(0.3, draw.choice(["ASCEND", "DESCEND"])),
                        min_mod_revision=(0.07, some_revision()), max_mod_revision=(0.07, some_revision()),
                        min_create_revision=(0.07, some_revision()), max_create_revision=(0.07, some_revision()))
    first, end = (base64.b64decode(request.get(name, "")) for name in ("key", "range_end"))
    if sum(first <= each and (end == b"\0" or each < end) for each in KEYS) <= 12:
        sometimes(request, sort_target=(0.3, draw.choice(["VERSION", "CREATE", "MOD", "VALUE"])))
    return request


def put_request(may_ignore=True):
    request = sometimes({"key": text(key())}, value=(0.8, value()), lease=(0.2, lease()), prev_kv=(0.3, True))
    return sometimes(request, ignore_value=(0.07, True), ignore_lease=(0.07, True)) if may_ignore else request


def delete_request():
    return sometimes(keys() if chance(0.3) else {"key": text(key())}, prev_kv=(0.5, True))


def comparison():
    target, field, operand = draw.choice([("VERSION", "version", draw.randint(0, 3)), ("CREATE", "create_revision", some_revision()),
                                          ("MOD", "mod_revision", some_revision()), ("VALUE", "value", value()), ("LEASE", "lease", lease())])
    return sometimes({**keys(), "target": target, "result": draw.choice(["EQUAL", "GREATER", "LESS", "NOT_EQUAL"])}, **{field: (0.8, operand)})


def branch(depth):
    """etcd stops if a put that ignores its value follows a deletion, so only a branch's first operation may."""
    makers = [("request_range", range_request), ("request_put", lambda: put_request(depth == 0 and not operations)), ("request_delete_range", delete_request)]
    operations = []
    for _ in range(draw.randint(0, 4)):
        name, maker = ("request_txn", lambda: txn_request(depth + 1)) if depth < 2 and chance(0.15) else draw.choice(makers)
        operations.append({name: maker()})
    return operations


def txn_request(depth=0):
    if chance(0.005):
        return {"success": [{"request_range": {"key": text(b"a")}}] * draw.randint(124, 129)}
    return {"compare": [comparison() for _ in range(draw.randint(0, 2))], "success": branch(depth), "failure": branch(depth)}


class Watch:
    def __init__(self, request):
        self.request, self.first_event = request, None
        self.connections = [http.client.HTTPConnection("127.0.0.1", port, timeout=30) for port in ports]
        for connection in self.connections:
            connection.request("POST", "/v3/watch", json.dumps({"create_request": self.request}))
        self.responses = [connection.getresponse() for connection in self.connections]
        is_refused = self.next_message().get("canceled")
        if not is_refused and 0 < self.request.get("start_revision", 0) < compacted:
            is_refused = self.next_message()["canceled"]
        if is_refused:
            seen["watches refused"] += 1
            self.close()
        else:
            watches.append(self)
            self.compare_events()

    def next_message(self):
        return same(self.request, [comparable(json.loads(response.readline())["result"]) for response in self.responses])

    def compare_events(self):
        """Up to a put and a deletion of its first key, one of which passes its filter."""
        marker = {"key": self.request["key"] or text(b"\0")}
        call("kv/put", marker)
        call("kv/deleterange", marker)
        last = revision - (self.request.get("filters") == ["NODELETE"])
        answers = [[], []]
        for response, events in zip(self.responses, answers):
            while not events or int(events[-1]["kv"]["mod_revision"]) < last:
                arrived = json.loads(response.readline())["result"]["events"]
                assert not events or events[-1]["kv"]["mod_revision"] != arrived[0]["kv"]["mod_revision"], "a revision was cut"
                events += arrived
        self.first_event = self.first_event or answers[0][0]
        # Debian's etcd 3.4.23 loses the deletions of the compacted revision once its compaction has run, although it accepts a
        # watch from there: https://github.com/etcd-io/etcd/issues/18089. Only these may be missing, and only there.
        lost = [each for each in answers[0]
                if each.get("type") == "DELETE" and int(each["kv"]["mod_revision"]) == compacted and each not in answers[1]]
        seen["deletions that the reference lost"] += len(lost)
        answers[0] = [each for each in answers[0] if each not in lost]
        for pair in zip(*answers):
            same(self.request, pair)
        seen["events"] += same(self.request, [len(each) for each in answers])

    def close(self):
        for connection in self.connections:
            connection.close()


def open_watch():
    if len(watches) == 4:
        watches[0].compare_events()
        watches.pop(0).close()
    Watch(sometimes(keys(), start_revision=(0.6, max(0, some_revision())), prev_kv=(0.5, True), watch_id=(0.2, 7),
                    filters=(0.2, [draw.choice(["NOPUT", "NODELETE"])])))


def compact():
    global compacted
    for watch in watches:
        watch.compare_events()
    wanted = some_revision()
    if "error" not in call("kv/compaction", {"revision": wanted}):
        compacted = wanted


def watch_from_a_compacted_deletion():
    """The reference cannot vouch for this event, so it is expected here."""
    global compacted
    marker = {"key": text(KEYS[0])}
    for path in ("put", "deleterange", "put"):
        call("kv/" + path, marker)
    compacted = revision - 1
    call("kv/compaction", {"revision": compacted, "physical": True})
    first = Watch({**marker, "start_revision": compacted}).first_event
    assert first == {"type": "DELETE", "kv": {**marker, "mod_revision": str(compacted)}}, first


def elect():
    """Only one lease competes for a name, so no call waits."""
    owner = lease()
    name = text(b"e%d" % owner)
    if chance(0.3):
        held = call("lock/lock", {"name": text(b"l%d" % owner), "lease": owner})
        call("lock/unlock", {"key": held.get("key", name)})
        return
    leader = call("election/campaign", {"name": name, "lease": owner, "value": value()}).get("leader")
    for path in draw.choices(["proclaim", "resign"], k=2):
        call("election/" + path, {"leader": leader, "value": value()})
        call("election/leader", {"name": name})
    call("election/resign", {"leader": leader})


OPERATIONS = [(280, lambda: call("kv/put", put_request())), (250, lambda: call("kv/range", range_request())),
              (70, lambda: call("kv/deleterange", delete_request())), (300, lambda: call("kv/txn", txn_request())),
              (30, lambda: call("lease/grant", {"ID": lease(), "TTL": draw.choice([1000, 2000, 9_000_000_001])})),
              (10, lambda: call("lease/revoke", {"ID": lease()})), (10, lambda: call("lease/keepalive", {"ID": lease()})),
              (20, lambda: call("lease/timetolive", {"ID": lease(), "keys": chance(0.7)})), (5, lambda: call("lease/leases", {})),
              (8, open_watch), (5, compact), (8, elect)]
watch_from_a_compacted_deletion()
for operation in draw.choices([each for _, each in OPERATIONS], [weight for weight, _ in OPERATIONS], k=int(sys.argv[4])):
    operation()
for each in watches:
    each.compare_events()
print(f"equal up to revision {revision}:")
for name, count in seen.most_common():
    print(f"{count:8} {name}")
