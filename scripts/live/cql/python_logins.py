"""Logs in to a secure node with Cassandra's Python driver. The arguments are its address and the CA's certificate."""
import ssl
import sys

from cassandra import AuthenticationFailed, Unauthorized
from cassandra.auth import PlainTextAuthProvider
from cassandra.cluster import Cluster, NoHostAvailable

host, port = sys.argv[1].split(":")


def connect(user, password):
    login = PlainTextAuthProvider(user, password) if user else None
    return Cluster([host], port=int(port), auth_provider=login, ssl_context=ssl.create_default_context(cafile=sys.argv[2]),
                   ssl_options={"server_hostname": host}, connect_timeout=30).connect()


def denied(session, statement):
    try:
        session.execute(statement)
    except Unauthorized:
        return True
    return False


for credentials in ("owner", "wrong"), (None, None):
    try:
        connect(*credentials)
        sys.exit(f"{credentials} were accepted")
    except NoHostAvailable as refusal:
        assert all(isinstance(error, AuthenticationFailed) for error in refusal.errors.values()), refusal

owner, reader = connect("owner", "tide-and-time-owner"), connect("reader", "tide-and-time-reader")
replication = " WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}"
owner.execute("CREATE KEYSPACE harbour" + replication)
for table in "ships", "fees":
    owner.execute(f"CREATE TABLE harbour.{table} (name text PRIMARY KEY)")
    owner.execute(f"INSERT INTO harbour.{table} (name) VALUES ('Tern')")
assert denied(owner, "CREATE KEYSPACE other" + replication)
assert reader.execute("SELECT * FROM harbour.ships").one().name == "Tern"
for statement in ("SELECT * FROM harbour.fees", "DELETE FROM harbour.ships WHERE name = 'Tern'", "TRUNCATE harbour.ships", "DROP TABLE harbour.ships",
                  "BEGIN BATCH DELETE FROM harbour.ships WHERE name = 'Tern' APPLY BATCH", "CREATE INDEX ON harbour.ships (name)", "DROP KEYSPACE harbour"):
    assert denied(reader, statement), statement
assert denied(reader, reader.prepare("SELECT * FROM harbour.fees"))
