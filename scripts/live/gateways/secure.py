"""The steps of gateways-secure.sh: python secure.py WORK STEP."""
import json
import os
import random
import signal
import socket
import ssl
import struct
import subprocess
import sys
import time
from pathlib import Path

import boto3
from botocore.config import Config
from cassandra.auth import PlainTextAuthProvider
from cassandra.cluster import Cluster

work = Path(sys.argv[1])
ready = dict(field.split("=") for field in (work / "n1.out").read_text().splitlines()[-1].split()[1:])
certs = Path(os.environ["CAPSTAN_CERTS"])
authority = str(certs / "ca.crt")
password = os.environ["CAPSTAN_NEW_PASSWORD"]
backups = str(work / "backups")
CURL = ["curl", "-sS", "-m", "20", "--cacert", authority]
ROOT = ["--cert", str(certs / "client.root.crt"), "--key", str(certs / "client.root.key")]


def run(*command):
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)
    if done.returncode:
        raise RuntimeError(f"{command}: {done.stdout}{done.stderr}")
    return done.stdout


def capstan(*arguments):
    return run(os.environ["CAPSTAN_COMMAND"], *arguments, "--server", ready["native"])


def etcd_command(*arguments, user="ann"):
    login = ["--user", user if ":" in user else f"{user}:{password}"] if user != "root" else ROOT
    return ["etcdctl", "--endpoints", "https://" + ready["etcd"], "--cacert", authority, "--dial-timeout", "20s", *login, *arguments]


def etcd(*arguments, user="ann"):
    return run(*etcd_command(*arguments, user=user))


def revision():
    return json.loads(etcd("get", "app/a", "-w", "json"))["header"]["revision"]


def new_key(user):
    return [line.split("=", 1)[1] for line in capstan("user", "key", "create", user).splitlines()]


def dynamo(key=None, scheme="https"):
    key = key or (work / "key").read_text().split()
    return boto3.client("dynamodb", endpoint_url=f"{scheme}://{ready['dynamodb']}", region_name="eu-west-1", verify=authority,
                        aws_access_key_id=key[0], aws_secret_access_key=key[1], config=Config(retries={"total_max_attempts": 1}))


def cql(user="ann", secret=password, encrypted=True):
    context = ssl.create_default_context(cafile=authority)
    context.check_hostname = False
    return Cluster(["127.0.0.1"], port=address("cql")[1], ssl_context=context if encrypted else None, protocol_version=4,
                   auth_provider=PlainTextAuthProvider(user, secret), connect_timeout=20, control_connection_timeout=20).connect()


def address(port):
    return "127.0.0.1", int(ready[port].split(":")[1])


def refused(words, action):
    try:
        action()
    except Exception as error:
        assert words in repr(error), f"no '{words}' in {error!r}"
    else:
        raise AssertionError(f"not refused with '{words}'")


def item(name):
    return {"id": {"S": name}, "colour": {"S": "red"}}


def create_table(name):
    client = dynamo()
    client.create_table(
        TableName=name, BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": each, "AttributeType": "S"} for each in ("id", "colour")],
        GlobalSecondaryIndexes=[{"IndexName": "colours", "KeySchema": [{"AttributeName": "colour", "KeyType": "HASH"}], "Projection": {"ProjectionType": "ALL"}}])
    client.get_waiter("table_exists").wait(TableName=name, WaiterConfig={"Delay": 1})


def write_everywhere(name):
    dynamo().put_item(TableName="Orders", Item=item(name))
    assert cql().execute("INSERT INTO shop.items (id, colour) VALUES (%s, 'red') IF NOT EXISTS", [name]).was_applied
    etcd("put", "app/" + name, "red")


def expect_everywhere(names):
    client, session = dynamo(), cql()
    for _ in range(50):  # a global index follows its table
        found = [
            [each["id"]["S"] for each in client.scan(TableName="Orders", ConsistentRead=True)["Items"]],
            [each["id"]["S"] for each in client.scan(TableName="Orders", IndexName="colours")["Items"]],
            [row.id for row in session.execute("SELECT id FROM shop.items WHERE colour = 'red'")],
            etcd("get", "app/", "--prefix", "--keys-only").replace("app/", "").split()]
        if all(sorted(each) == names for each in found):
            return
        time.sleep(0.2)
    raise AssertionError(f"{found} instead of {names}")


def user_created_again():
    def create():
        etcd("user", "add", f"eve:{password}", user="root")
        etcd("user", "grant-role", "eve", "watchers", user="root")

    etcd("role", "add", "watchers", user="root")
    etcd("role", "grant-permission", "watchers", "read", "news", user="root")
    create()
    url = f"https://{ready['etcd']}/v3/"
    token = json.loads(run(*CURL, url + "auth/authenticate", "-d", json.dumps({"name": "eve", "password": password})))["token"]
    watch = subprocess.Popen([*CURL, "-N", url + "watch", "-H", "Authorization: " + token, "-d", '{"create_request": {"key": "bmV3cw=="}}'],
                             stdout=subprocess.PIPE, text=True)
    try:
        assert '"created":true' in watch.stdout.readline()
        etcd("user", "delete", "eve", user="root")
        create()
        time.sleep(6)  # a watch checks its rights every 5 s
        etcd("put", "news", "secret", user="root")
        assert "events" not in watch.stdout.readline()
    finally:
        watch.kill()


def access():
    for user in ("ann", "bob"):
        capstan("user", "create", user)
    for tables in ("dynamodb.*", "cql.shop*"):
        capstan("grant", "administer", "--table", tables, "--to", "ann")
    capstan("grant", "read,write", "--table", "etcd.keys", "--prefix", "app/", "--to", "ann")
    capstan("grant", "read", "--table", "dynamodb.Orders", "--to", "bob")
    (work / "key").write_text(" ".join(new_key("ann")))
    create_table("Orders")
    session = cql()
    session.execute("CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}")
    session.execute("CREATE TABLE shop.items (id text PRIMARY KEY, colour text)")
    session.execute("CREATE INDEX ON shop.items (colour)")
    write_everywhere("a")
    expect_everywhere(["a"])

    key = new_key("bob")
    bob = dynamo(key)
    assert bob.scan(TableName="Orders")["Count"] == 1
    refused("AccessDeniedException", lambda: bob.put_item(TableName="Orders", Item=item("b")))
    long_name = "Orders" * 10
    create_table(long_name)
    for tables in ("dynamodb." + long_name, "dynamodb." + long_name[:50] + "*"):
        refused(f"dynamodb.{long_name};", lambda: bob.scan(TableName=long_name))
        capstan("grant", "read", "--table", tables, "--to", "bob")
        assert bob.scan(TableName=long_name)["Count"] == 0 and long_name in bob.list_tables()["TableNames"]
        capstan("revoke", "read", "--table", tables, "--from", "bob")
    for table in ("dynamodb." + long_name, "cql.shop.items", "cql.shop.item"):
        grant = [os.environ["CAPSTAN_COMMAND"], "grant", "read", "--table", table, "--to", "ann", "--server", ready["native"]]
        # One note says that grants go by name, and a second that no table has this one.
        notes = subprocess.run(grant, capture_output=True, check=True).stderr.count(b"note:")
        assert notes == (2 if table == "cql.shop.item" else 1), table
    dynamo().delete_table(TableName=long_name)
    refused("InvalidSignatureException", dynamo([key[0], "wrong"]).list_tables)
    refused("unencrypted", dynamo(key, "http").list_tables)
    listed = capstan("user", "key", "list")
    assert key[0] in listed and key[1] not in listed + capstan("user", "list") + (work / "n1/audit.log").read_text()
    capstan("user", "key", "revoke", key[0])
    refused("UnrecognizedClientException", bob.list_tables)
    assert "MissingAuthenticationToken" in run(*CURL, "-H", "x-amz-target: DynamoDB_20120810.ListTables", "-H", "content-type: application/x-amz-json-1.0", "-d", "{}", "https://" + ready["dynamodb"])

    refused("AuthenticationFailed", lambda: cql(secret="wrong"))
    refused("unencrypted", lambda: cql(encrypted=False))
    refused("Unauthorized", lambda: cql("bob").execute("SELECT * FROM shop.items"))

    refused("authentication failed", lambda: etcd("get", "app/a", user="ann:wrong"))
    refused("permission denied", lambda: etcd("put", "other", "x"))
    assert "red" in etcd("get", "app/a", user="root")
    for version in ("--http1.1", "--http2"):
        assert "etcdserver" in run(*CURL, version, f"https://{ready['etcd']}/version")

    os.environ["CAPSTAN_PASSWORD"] = password
    refused("lacks the privilege", lambda: capstan("kv", "put", "k", "v", "--table", "dynamodb.Orders", "--user", "ann"))
    refused("lacks the privilege", lambda: capstan("kv", "get", "app/a", "--table", "etcd.keys", "--user", "ann"))
    audit = [json.loads(line) for line in (work / "n1/audit.log").read_text().splitlines()]
    metrics = run(*CURL, *ROOT, f"https://{ready['admin']}/metrics")
    for port in ("dynamodb", "cql", "etcd"):
        assert {"login_refused", "request_refused"} <= {line["event"] for line in audit if line["port"] == port}, port
        assert f'capstan_gateway_request_duration_seconds_count{{gateway="{port}"' in metrics, port


def secrets():
    """Who may read all tables and manage roles in SQL still sees no secret, and plants no key."""
    def sql(statement, user="bob", program="psql"):
        login = f"sslcert={certs}/client.root.crt&sslkey={certs}/client.root.key" if user == "root" else f"password={password}"
        url = f"postgresql://{user}@{ready['sql']}/capstan?sslmode=verify-full&sslrootcert={authority}&{login}"
        return shown(program, "-d", url, *(["-Xc", statement] if program == "psql" else [statement]))

    def shown(*command):
        done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)
        return done.stdout + done.stderr

    capstan("grant", "read", "--table", "*", "--to", "bob")
    assert "ALTER ROLE" in sql("ALTER ROLE bob CREATEROLE", "root")
    keys = capstan("user", "key", "list")
    for statement in ('ALTER ROLE ann SET "access key PLANTED" = secret', 'ALTER ROLE ann "access key PLANTED"', "COMMENT ON ROLE ann IS 'access key PLANTED'"):
        sql(statement)
    os.environ["CAPSTAN_PASSWORD"] = password
    refused("lacks the privilege", lambda: capstan("user", "key", "create", "ann", "--user", "bob"))
    assert capstan("user", "key", "list") == keys

    outputs = [(work / "n1/audit.log").read_text(), sql("--globals-only", "root", "pg_dumpall")]
    outputs += [sql(f"TABLE {view}", user) for view in ("pg_roles", "pg_authid", "pg_shadow", "pg_user", "pg_db_role_setting", "pg_shdescription", "system") for user in ("bob", "root")]
    outputs += [shown(os.environ["CAPSTAN_COMMAND"], *command.split(), "--user", "bob", "--server", ready["native"])
                for command in ("user list", "user key list", "kv scan --table system", "kv get roles --table system", "logs")]
    outputs += [shown(*etcd_command(kind, "get", "ann", user=user)) for kind in ("user", "role") for user in ("bob", "root")]
    outputs += [shown(*CURL, "--user", f"bob:{password}", f"https://{ready['admin']}/{page}") for page in ("status", "metrics", "logs")]
    assert any("CREATE ROLE ann" in each for each in outputs)
    for each in outputs:
        assert (work / "key").read_text().split()[1] not in each, each


def older_tables():
    """A key-value table that only has the name of a gateway's table stays what it is."""
    capstan("table", "create", "dynamodb.export", "--replicas", "1", "--shards", "1")
    capstan("kv", "put", "k", "v", "--table", "dynamodb.export")
    os.environ["CAPSTAN_PASSWORD"] = password
    capstan("kv", "put", "k", "kept", "--table", "dynamodb.export", "--user", "ann")
    refused("which a key-value table has", lambda: create_table("export"))
    refused("ResourceNotFound", lambda: dynamo().delete_table(TableName="export"))
    capstan("backup", "create", str(work / "older"), "--table", "dynamodb.export,dynamodb.*")
    capstan("backup", "restore", str(work / "older"), "--table", "dynamodb.*", "--replace")
    capstan("backup", "restore", str(work / "older"), "--table", "dynamodb.export", "--rename", "dynamodb.export=export")
    assert "kept" in capstan("kv", "get", "k", "--table", "dynamodb.export")


def limits():
    client, session = dynamo(), cql()
    capstan("limit", "set", "--for-user", "ann", "2")
    for request in (lambda: client.get_item(TableName="Orders", Key={"id": {"S": "a"}}),
                    lambda: session.execute("SELECT * FROM shop.items WHERE id = 'a'"), revision):
        began = time.time()
        try:
            for _ in range(12):
                request()
        except Exception as error:
            assert any(words in repr(error) for words in ("Throttling", "ThroughputExceeded", "Overloaded", "too many requests")), repr(error)
        else:
            assert time.time() - began > 3, "the limit had no effect"
    capstan("limit", "remove", "--for-user", "ann")


def send(port, request, reads=True):
    context = ssl.create_default_context(cafile=authority)
    connection = context.wrap_socket(socket.create_connection(address(port), 30), server_hostname="127.0.0.1")
    try:
        connection.sendall(request)
        return connection.recv(1 << 16) if reads else connection
    except (ConnectionError, ssl.SSLError):
        return b""


def post(path, body, target="PutItem"):
    return (f"POST {path} HTTP/1.1\r\nhost: a\r\ncontent-type: application/x-amz-json-1.0\r\nx-amz-target: DynamoDB_20120810.{target}\r\n"
            f"content-length: {len(body)}\r\n\r\n").encode() + body


def signed(body):
    (work / "body").write_bytes(body)
    return run(*CURL, "--aws-sigv4", "aws:amz:eu-west-1:dynamodb", "--user", (work / "key").read_text().replace(" ", ":"),
               "-H", "x-amz-target: DynamoDB_20120810.PutItem", "-H", "content-type: application/x-amz-json-1.0", "-w", " %{http_code}",
               "--data-binary", f"@{work}/body", "https://" + ready["dynamodb"] + "/")


def grpc_status(body):
    (work / "body").write_bytes(body)
    head = subprocess.run([*CURL, *ROOT, "--http2", "-H", "content-type: application/grpc", "--data-binary", f"@{work}/body", "-D", "-", "-o", "/dev/null",
                           f"https://{ready['etcd']}/etcdserverpb.KV/Put"], capture_output=True, text=True).stdout
    return int(head.split("grpc-status: ")[1].split()[0])


def cql_frame(opcode, body, length=None):
    return struct.pack(">BBhBi", 4, 0, 1, opcode, len(body) if length is None else length) + body


def bad_input():
    for body in (b'{"TableName":', b"\xff\xfe{}", b"[" * 100_000, b'{"Item":' * 5_000 + b"1" + b"}" * 5_000):
        answer = signed(body)
        assert answer.endswith(" 400") and ("SerializationException" in answer or "ValidationException" in answer), answer
        (work / "body").write_bytes(body)
        answer = run(*CURL, *ROOT, "-w", " %{http_code}", "--data-binary", f"@{work}/body", f"https://{ready['etcd']}/v3/kv/put")
        assert answer.endswith(" 400"), answer
    refused("Item size", lambda: dynamo().put_item(TableName="Orders", Item={"id": {"S": "big"}, "text": {"S": "x" * 500_000}}))
    assert send("dynamodb", post("/", b" " * (20 << 20))).startswith((b"HTTP/1.1 413", b"HTTP/1.1 400"))

    assert grpc_status(b"\0\0\0\0\3\x0a\xff\xff") == 13
    assert grpc_status(b"\0\0\0\0\x09abc") == 13
    assert grpc_status(b"\0\x7f\0\0\0") == 8
    assert grpc_status(b"\1\0\0\0\0") == 12

    for frame in (cql_frame(99, b""), cql_frame(1, b"\0\5"), cql_frame(7, b"", 1 << 30), cql_frame(7, b"", -1), b"GET / HTTP/1.1\r\n\r\n"):
        answer = send("cql", frame)
        assert answer == b"" or answer[4] == 0, answer
    refused("rror", lambda: cql().execute("SELECT * FROM shop.items WHERE id = " + "(" * 50_000 + "'a'" + ")" * 50_000))

    noise = random.Random(1)
    preface = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"
    for port, start in (("dynamodb", b"POST / HTTP/1.1\r\n"), ("etcd", preface), ("cql", b"\4\0\0\1")):
        for _ in range(30):
            connection = send(port, start + noise.randbytes(noise.randrange(1, 300)), reads=False)
            if connection:
                connection.close()

    # These clients ask without end and never read. The node stops reading them, and then closes.
    for port, first, request in (("dynamodb", b"", post("/", b"{}")), ("etcd", preface, b"\0\0\x08\6\0\0\0\0\0" + bytes(8)), ("cql", b"", cql_frame(5, b""))):
        connection = send(port, first + request, reads=False)
        try:
            for _ in range(10_000):
                connection.sendall(request * 2_000)
            raise AssertionError(f"{port} reads on")
        except (ConnectionError, ssl.SSLError):
            pass
    expect_everywhere(["a"])


def restore_in_place():
    capstan("backup", "create", backups)
    write_everywhere("b")
    create_table("Later")
    dynamo().put_item(TableName="Later", Item=item("x"))
    session = cql()
    session.execute("CREATE TABLE shop.later (id int PRIMARY KEY)")
    session.execute("ALTER TABLE shop.items ADD size int")
    before = revision()
    refused("choose from", lambda: capstan("backup", "restore", backups, "--table", "dynamodb.Orders", "--replace"))
    refused("nothing was changed", lambda: capstan("backup", "restore", backups, "--table", "cql.*"))
    capstan("backup", "restore", backups, "--replace")
    expect_everywhere(["a"])
    assert revision() > before
    assert dynamo().list_tables()["TableNames"] == ["Orders"]
    assert cql().execute("SELECT * FROM shop.items").column_names == ["id", "colour"]
    assert "later" not in capstan("table", "list").lower()
    write_everywhere("b")
    expect_everywhere(["a", "b"])
    (work / "revision").write_text(str(revision()))


def stop():
    watch = subprocess.Popen([*CURL, *ROOT, "-N", "-d", '{"create_request": {"key": "YQ=="}}', f"https://{ready['etcd']}/v3/watch"], stdout=subprocess.PIPE)
    assert b"created" in watch.stdout.readline()
    os.kill(int(ready["pid"]), signal.SIGTERM)
    assert watch.wait(10) == 0, "the watch was cut, and not ended"


def restore_elsewhere():
    capstan("backup", "restore", backups, "--users")
    capstan("backup", "restore", backups)
    expect_everywhere(["a"])
    assert revision() > int((work / "revision").read_text())
    write_everywhere("c")
    expect_everywhere(["a", "c"])


globals()[sys.argv[2]]()
os._exit(0)  # the driver's threads would wait
