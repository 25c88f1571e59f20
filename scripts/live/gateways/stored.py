"""The gateways' part of stored-folder.sh: python stored.py write|read NODE_OUTPUT.

`read` prints a line for each query, with tabs between the port's name, the operation, the request and the answer.
"""
import base64
import http.client
import json
import socket
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).parents[1] / "cql"))
import native

ready = dict(field.split("=") for field in Path(sys.argv[2]).read_text().splitlines()[-1].split()[1:])
session = native.Connection(ready["cql"])


def post(port, operation, path, headers, request):
    connection = http.client.HTTPConnection(ready[port], timeout=60)
    connection.request("POST", path, json.dumps(request), headers)
    response = connection.getresponse()
    answer = response.read().decode()
    assert response.status == 200, answer
    return [port, operation, json.dumps(request), answer.strip()]


def dynamodb(operation, **request):
    return post("dynamodb", operation, "/", {"X-Amz-Target": f"DynamoDB_20120810.{operation}"}, {"TableName": "plants", **request})


def etcd(operation, **request):
    encoded = {name: base64.b64encode(value).decode() if isinstance(value, bytes) else value for name, value in request.items()}
    return post("etcd", operation, f"/v3/kv/{operation}", {}, encoded)


def cql(text):
    return ["cql", "QUERY", text, session.call(native.QUERY, native.value(text.encode()) + b"\0\1\0").data.hex()]


def redis(command):
    host, port = ready["redis"].split(":")
    with socket.create_connection((host, int(port)), timeout=60) as connection:
        connection.sendall(f"{command}\r\nQUIT\r\n".encode())
        answer = connection.makefile("rb").read().decode()
    assert not answer.startswith("-"), answer
    return ["redis", "COMMAND", command, answer.replace("\r\n", " ").strip()]


# A key of each type: the command that writes it, and one that reads it.
REDIS_KEYS = {} if "redis" not in ready else {
    "SET season spring": "GET season", "SET lease long PXAT 9000000000000": "PEXPIRETIME lease",
    "RPUSH chores dig sow": "LRANGE chores 0 -1", "HSET leek bed 4": "HGETALL leek", "SADD tools rake": "SMEMBERS tools",
    "ZADD heights 1.5 bean 0.3 kale": "ZRANGE heights 0 -1 WITHSCORES", "XADD rain 7-1 litres 3": "XRANGE rain - +"}


def write():
    for command in REDIS_KEYS:
        redis(command)
    dynamodb("CreateTable", BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "name", "KeyType": "HASH"}],
             AttributeDefinitions=[{"AttributeName": "name", "AttributeType": "S"}, {"AttributeName": "bed", "AttributeType": "N"}],
             StreamSpecification={"StreamEnabled": True, "StreamViewType": "NEW_IMAGE"},
             GlobalSecondaryIndexes=[{"IndexName": "beds", "KeySchema": [{"AttributeName": "bed", "KeyType": "HASH"}],
                                      "Projection": {"ProjectionType": "KEYS_ONLY"}}])
    cql("CREATE KEYSPACE garden WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}")
    cql("CREATE TABLE garden.plants (name text PRIMARY KEY, bed int, heights map<int, int>)")
    cql("CREATE INDEX ON garden.plants (bed)")
    cql("CREATE TABLE garden.beds (bed int PRIMARY KEY, plants counter)")
    for name in "leek", "kale", "chard", "bean":
        dynamodb("PutItem", Item={"name": {"S": name}, "bed": {"N": str(len(name))}})
        cql(f"INSERT INTO garden.plants (name, bed, heights) VALUES ('{name}', {len(name)}, {{1: 2}}) IF NOT EXISTS")
        cql(f"UPDATE garden.beds SET plants = plants + 1 WHERE bed = {len(name)}")
        etcd("put", key=name.encode(), value=b"sown")
    dynamodb("DeleteItem", Key={"name": {"S": "kale"}})
    cql("DELETE FROM garden.plants WHERE name = 'kale' IF EXISTS")
    etcd("deleterange", key=b"kale")


def read():
    for line in (dynamodb("Scan"), dynamodb("Scan", IndexName="beds"),
                 cql("SELECT * FROM garden.plants"), cql("SELECT name FROM garden.plants WHERE bed = 4"), cql("SELECT * FROM garden.beds"),
                 etcd("range", key=b"a", range_end=b"z"), etcd("range", key=b"kale", revision=4), *map(redis, REDIS_KEYS.values())):
        print(*line, sep="\t")


{"write": write, "read": read}[sys.argv[1]]()
