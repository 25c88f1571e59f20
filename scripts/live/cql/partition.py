"""The steps of cql-partition.sh: partition.py STEP ADDRESS ADDRESS ADDRESS. Each statement goes to a chosen node."""
import sys
import time

from cassandra import ConsistencyLevel, Unavailable
from cassandra.cluster import EXEC_PROFILE_DEFAULT, Cluster, ExecutionProfile
from cassandra.policies import FallthroughRetryPolicy
from cassandra.query import SimpleStatement, tuple_factory

ports = [int(address.rsplit(":", 1)[1]) for address in sys.argv[2:]]
profile = ExecutionProfile(retry_policy=FallthroughRetryPolicy(), row_factory=tuple_factory, request_timeout=30)
cluster = Cluster([("127.0.0.1", port) for port in ports], protocol_version=4, execution_profiles={EXEC_PROFILE_DEFAULT: profile})
session = cluster.connect(wait_for_all_pools=True)
hosts = {host.endpoint.port: host for host in cluster.metadata.all_hosts()}


def run(node, level, text):
    statement = SimpleStatement(text, consistency_level=ConsistencyLevel.name_to_value[level])
    return list(session.execute(statement, host=hosts[ports[node - 1]]))


def is_unavailable(node, level, text):
    try:
        run(node, level, text)
    except Unavailable as error:
        return (error.required_replicas, error.alive_replicas) == (2, 1)
    return False


def eventually(what, holds):
    for _ in range(120):
        try:
            if holds():
                return
        except Exception as error:  # a timeout, until the failure is noticed
            print(what, "-", type(error).__name__)
        time.sleep(0.5)
    sys.exit(what + ": not within a minute")


def create():
    run(1, "ALL", "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}")
    run(1, "ALL", "CREATE TABLE shop.carts (id int, line int, item text, amount int, tags set<text>, PRIMARY KEY (id, line))")
    run(1, "ALL", "CREATE INDEX ON shop.carts (item)")
    run(1, "ALL", "CREATE TABLE shop.visits (id int PRIMARY KEY, n counter)")
    for line in 1, 2:
        run(1, "ALL", f"INSERT INTO shop.carts (id, line, item, amount) VALUES (1, {line}, 'tea', 1) USING TIMESTAMP 10")


def write():
    eventually("QUORUM is unavailable at n3", lambda: is_unavailable(3, "QUORUM", "SELECT * FROM shop.carts WHERE id = 1"))
    assert is_unavailable(3, "QUORUM", "INSERT INTO shop.carts (id, line) VALUES (1, 8)")
    assert is_unavailable(3, "ONE", "INSERT INTO shop.carts (id, line) VALUES (1, 9) IF NOT EXISTS")
    run(1, "ONE", "UPDATE shop.carts USING TIMESTAMP 30 SET item = 'coffee', tags = tags + {'a'} WHERE id = 1 AND line = 1")
    run(3, "ONE", "UPDATE shop.carts USING TIMESTAMP 20 AND TTL 3600 SET item = 'milk', amount = 5, tags = tags + {'b'} WHERE id = 1 AND line = 1")
    run(3, "ONE", "DELETE FROM shop.carts USING TIMESTAMP 30 WHERE id = 1 AND line > 1")
    run(2, "QUORUM", "UPDATE shop.carts USING TIMESTAMP 20 SET amount = 7 WHERE id = 1 AND line = 2")
    assert run(2, "QUORUM", "INSERT INTO shop.carts (id, line, item) VALUES (1, 3, 'coffee') IF NOT EXISTS")[0][0]
    for node in 1, 3:
        run(node, "ONE", f"UPDATE shop.visits SET n = n + {node} WHERE id = 1")
    assert run(3, "ONE", "SELECT line, item, amount FROM shop.carts WHERE id = 1") == [(1, "milk", 5)]


def has_merged(node):
    first = run(node, "ONE", "SELECT item, writetime(item), amount, writetime(amount), tags, ttl(amount) FROM shop.carts WHERE id = 1 AND line = 1")
    return (
        [row[:5] for row in first] == [("coffee", 30, 5, 20, {"a", "b"})]
        and 3000 < first[0][5] <= 3600
        and run(node, "ONE", "SELECT id, line FROM shop.carts") == [(1, 1), (1, 3)]
        and run(node, "ONE", "SELECT line FROM shop.carts WHERE item = 'coffee'") == [(1,), (3,)]
        and run(node, "ONE", "SELECT line FROM shop.carts WHERE item = 'milk'") == []
        and run(node, "ONE", "SELECT n FROM shop.visits") == [(4,)]
    )


def merged():
    for node in 1, 2, 3:
        eventually(f"n{node} has the merged rows", lambda: has_merged(node))


def change():
    run(1, "QUORUM", "DELETE FROM shop.carts WHERE id = 1")
    run(2, "QUORUM", "INSERT INTO shop.carts (id, line, item) VALUES (2, 1, 'coffee')")
    run(3, "QUORUM", "UPDATE shop.visits SET n = n + 100 WHERE id = 1")


globals()[sys.argv[1]]()
cluster.shutdown()
