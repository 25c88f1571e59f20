"""Uses Cassandra's Python driver as an application would. The arguments are the addresses of all nodes."""
import datetime
import decimal
import os
import sys
import time
import uuid

from cassandra import AlreadyExists, ConsistencyLevel, InvalidRequest, util
from cassandra.cluster import EXEC_PROFILE_DEFAULT, Cluster, ExecutionProfile
from cassandra.concurrent import execute_concurrent_with_args
from cassandra.connection import DefaultEndPoint
from cassandra.cqlengine import columns, connection, management
from cassandra.cqlengine.models import Model
from cassandra.cqlengine.query import BatchQuery, LWTException
from cassandra.query import UNSET_VALUE, BatchStatement, SimpleStatement

endpoints = [DefaultEndPoint(host, int(port)) for host, port in (address.split(":") for address in sys.argv[1:])]


def raises(kind, action):
    try:
        action()
    except kind:
        return True
    return False


cluster, watcher = Cluster(endpoints[:1]), Cluster(endpoints[-1:])
session = cluster.connect(wait_for_all_pools=True)
watcher.connect()
session.default_timeout = 60
hosts = cluster.metadata.all_hosts()
assert cluster.protocol_version == 4 and {host.endpoint for host in hosts} == set(endpoints), hosts

session.execute("CREATE KEYSPACE port WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}")
session.set_keyspace("port")
session.execute("CREATE TYPE berth (quay text, number int)")
values = {"ascii": "a", "bigint": 2 ** 40, "blob": b"\0\1", "boolean": True, "date": util.Date("2024-02-29"), "decimal": decimal.Decimal("1.50"),
          "double": 1.5, "duration": util.Duration(1, 2, 3), "float": 2.5, "inet": "::1", "smallint": -2, "text": "Zoë", "time": util.Time(5),
          "timestamp": datetime.datetime(2024, 2, 29, 12), "timeuuid": uuid.uuid1(node=1), "tinyint": 3, "uuid": uuid.uuid4(), "varint": 10 ** 30,
          "list<int>": [2, 1], "set<text>": {"a", "b"}, "map<text, int>": {"a": 1}, "tuple<int, text>": (1, None), "berth": ("east", 4),
          "vector<float, 2>": [1.0, 2.0]}
names = [f"c{i}" for i in range(len(values))]
created = session.execute(f"CREATE TABLE kinds (k int PRIMARY KEY, {', '.join(map(' '.join, zip(names, values)))})")
assert created.response_future.is_schema_agreed
session.execute(session.prepare(f"INSERT INTO kinds (k, {', '.join(names)}) VALUES (1{', ?' * len(names)})"), list(values.values()))
row = session.execute(SimpleStatement(f"SELECT {', '.join(names)} FROM kinds", consistency_level=ConsistencyLevel.ALL)).one()
assert list(row) == list(values.values()), row

session.execute("CREATE TABLE calls (ship text, day int, cargo text, PRIMARY KEY (ship, day)) WITH CLUSTERING ORDER BY (day DESC)")
assert raises(AlreadyExists, lambda: session.execute("CREATE TABLE calls (k int PRIMARY KEY)"))
insert, select = session.prepare("INSERT INTO calls (ship, day, cargo) VALUES (?, ?, ?)"), session.prepare("SELECT * FROM calls WHERE ship = :ship")
insert.consistency_level = select.consistency_level = ConsistencyLevel.QUORUM
execute_concurrent_with_args(session, insert, [(f"ship{n % 4}", n, f"cargo{n % 50}") for n in range(2000)], concurrency=200)
select.fetch_size = 37
assert [row.day for row in session.execute(select, {"ship": "ship1"})] == list(range(1997, 0, -4))
key = select.bind(["ship1"]).routing_key
assert cluster.metadata.token_map.token_class.from_key(key).value == session.execute("SELECT token(ship) FROM calls WHERE ship = 'ship1'").one()[0]
assert len(cluster.metadata.get_replicas("port", key)) == len(endpoints)

first = session.execute(select, ["ship1"], host=hosts[0])
assert session.execute(select, ["ship1"], host=hosts[-1], paging_state=first.paging_state).one().day == 1997 - 4 * 37

session.execute(insert, ("ship1", 1997, UNSET_VALUE))
session.execute("ALTER TABLE calls ADD agent text")
for host in hosts:
    assert tuple(session.execute(select, ["ship1"], host=host).one()) == ("ship1", 1997, None, "cargo47")

session.execute("CREATE INDEX ON calls (cargo)")
by_cargo = SimpleStatement("SELECT count(*) FROM calls WHERE cargo = 'cargo7'", consistency_level=ConsistencyLevel.QUORUM)
deadline = time.time() + 120
while not session.execute("SELECT * FROM system.\"IndexInfo\" WHERE table_name = 'port'").one():
    assert session.execute(by_cargo).one()[0] == 40 and time.time() < deadline
    time.sleep(0.5)
assert session.execute(by_cargo).one()[0] == 40

batch = BatchStatement(consistency_level=ConsistencyLevel.ALL)
batch.add(insert, ("Tern", 1, "salt")).add("DELETE FROM calls WHERE ship = %s AND day < %s", ("ship0", 1990))
session.execute(batch)
assert session.execute("SELECT count(*) FROM calls WHERE ship IN ('Tern', 'ship0')").one()[0] == 3
assert not session.execute("INSERT INTO calls (ship, day) VALUES ('Tern', 1) IF NOT EXISTS").was_applied
session.execute("TRUNCATE calls")
assert all(not session.execute(select, ["ship1"], host=host).one() for host in hosts)
assert raises(InvalidRequest, lambda: session.execute("CREATE MATERIALIZED VIEW v AS SELECT * FROM calls"))

deadline = time.time() + 60
while "calls_cargo_idx" not in getattr(watcher.metadata.keyspaces.get("port"), "indexes", ()):
    assert time.time() < deadline, "the other client has got no events"
    time.sleep(0.2)
assert "CLUSTERING ORDER BY (day DESC)" in watcher.metadata.keyspaces["port"].export_as_string()


class Ship(Model):
    __keyspace__ = "port"
    id = columns.UUID(primary_key=True, default=uuid.uuid4)
    name = columns.Text(index=True)
    flags = columns.Set(columns.Text)
    log = columns.List(columns.Integer)
    crew = columns.Map(columns.Text, columns.Integer)


os.environ["CQLENG_ALLOW_SCHEMA_MANAGEMENT"] = "1"
profile = ExecutionProfile(consistency_level=ConsistencyLevel.QUORUM, request_timeout=60)
mapped = Cluster(endpoints, execution_profiles={EXEC_PROFILE_DEFAULT: profile}).connect()
connection.register_connection("port", session=mapped, default=True)
management.sync_table(Ship)
ship = Ship.create(name="Tern", flags={"a"}, log=[1], crew={"cooks": 1})
ship.log, ship.flags, ship.crew = [0, 1, 2], {"b"}, {"mates": 2}
with BatchQuery() as together:
    ship.batch(together).save()
found = Ship.get(name="Tern")
assert (found.log, found.flags, found.crew) == ([0, 1, 2], {"b"}, {"mates": 2}), found
assert raises(LWTException, lambda: Ship.objects(id=ship.id).iff(name="Gull").update(name="Auk"))
session.execute("DROP KEYSPACE port")
