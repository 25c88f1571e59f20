"""The clients of all-protocols-operated.sh and jobs-upgraded.sh: python writers.py WORK create | write | check NODE ACKNOWLEDGED.

Each protocol stores numbered rows. `write` goes on, through any node, until WORK/enough exists, and appends what was
acknowledged to WORK/acknowledged. `check` looks for these rows in the tables and in their indexes, and then writes one more.
"""
import base64
import http.client
import itertools
import json
import random
import sys
import threading
import time
from pathlib import Path

import boto3
import psycopg
from botocore.config import Config
from cassandra import ConsistencyLevel
from cassandra.cluster import EXEC_PROFILE_DEFAULT, Cluster, ExecutionProfile

work = Path(sys.argv[1])
SHELVES = 4
WRITES_PER_CONNECTION = 40
TIMEOUT_SECONDS = 20


class Sql:
    def __init__(self, node):
        self.connection = psycopg.connect(f"postgresql://capstan@{node['sql']}/capstan", autocommit=True, connect_timeout=TIMEOUT_SECONDS)
        self.close = self.connection.close

    def create(self):
        self.connection.execute("CREATE TABLE boxes (id int PRIMARY KEY, shelf int); CREATE INDEX ON boxes (shelf)")

    def put(self, number):
        self.connection.execute("INSERT INTO boxes VALUES (%s, %s)", [number, number % SHELVES])

    def listings(self):
        yield {row[0] for row in self.connection.execute("SELECT id FROM boxes")}
        yield {row[0] for shelf in range(SHELVES) for row in self.connection.execute("SELECT id FROM boxes WHERE shelf = %s", [shelf])}


class Cql:
    def __init__(self, node):
        host, port = node["cql"].split(":")
        profile = ExecutionProfile(consistency_level=ConsistencyLevel.QUORUM, request_timeout=TIMEOUT_SECONDS)
        cluster = Cluster([host], port=int(port), protocol_version=4, schema_metadata_enabled=False,
                          control_connection_timeout=TIMEOUT_SECONDS, execution_profiles={EXEC_PROFILE_DEFAULT: profile})
        self.session, self.close = cluster.connect(), cluster.shutdown

    def create(self):
        self.session.execute("CREATE KEYSPACE store WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}")
        self.session.execute("CREATE TABLE store.boxes (id int PRIMARY KEY, shelf int)")
        self.session.execute("CREATE INDEX ON store.boxes (shelf)")

    def put(self, number):
        self.session.execute("INSERT INTO store.boxes (id, shelf) VALUES (%s, %s)", [number, number % SHELVES])

    def listings(self):
        yield {row.id for row in self.session.execute("SELECT id FROM store.boxes")}
        yield {row.id for shelf in range(SHELVES) for row in self.session.execute("SELECT id FROM store.boxes WHERE shelf = %s", [shelf])}


class DynamoDb:
    def __init__(self, node):
        self.client = boto3.client("dynamodb", endpoint_url=f"http://{node['dynamodb']}", region_name="eu-west-1", aws_access_key_id="any",
                                   aws_secret_access_key="any", config=Config(retries={"total_max_attempts": 1}, proxies={}))
        self.close = self.client.close

    def create(self):
        self.client.create_table(
            TableName="boxes", BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": name, "AttributeType": "N"} for name in ("id", "shelf")],
            GlobalSecondaryIndexes=[{"IndexName": "shelves", "KeySchema": [{"AttributeName": "shelf", "KeyType": "HASH"}],
                                     "Projection": {"ProjectionType": "KEYS_ONLY"}}])

    def put(self, number):
        self.client.put_item(TableName="boxes", Item={"id": {"N": str(number)}, "shelf": {"N": str(number % SHELVES)}})

    def listings(self):
        for source in {"ConsistentRead": True}, {"IndexName": "shelves"}:
            pages = self.client.get_paginator("scan").paginate(TableName="boxes", **source)
            yield {int(item["id"]["N"]) for page in pages for item in page["Items"]}


class Etcd:
    def __init__(self, node):
        self.connection = http.client.HTTPConnection(node["etcd"], timeout=TIMEOUT_SECONDS)
        self.close = self.connection.close

    def call(self, operation, **texts):
        request = {name: base64.b64encode(text.encode()).decode() for name, text in texts.items()}
        self.connection.request("POST", f"/v3/kv/{operation}", json.dumps(request))
        answer = json.load(self.connection.getresponse())
        if "header" not in answer:
            raise OSError(answer)
        return answer

    def create(self):
        self.put(0)

    def put(self, number):
        self.call("put", key=f"boxes/{number}", value=str(number))

    def listings(self):
        yield {int(base64.b64decode(row["value"])) for row in self.call("range", key="boxes/", range_end="boxes0")["kvs"]}


def addresses(output):
    return dict(field.split("=") for field in output.read_text().splitlines()[-1].split()[1:])


def write(protocol):
    numbers = itertools.count(1)
    with open(work / "acknowledged", "a", buffering=1) as acknowledged:
        while work.exists() and not (work / "enough").exists():
            try:
                write_some(protocol(addresses(random.choice(list(work.glob("n?.out"))))), numbers, acknowledged)
            except Exception as error:  # Any failure leaves the outcome open.
                print(protocol.__name__, repr(error)[:300], flush=True)
                time.sleep(0.2)


def write_some(client, numbers, acknowledged):
    try:
        for number in itertools.islice(numbers, WRITES_PER_CONNECTION):
            client.put(number)
            acknowledged.write(f"{type(client).__name__} {number}\n")
            time.sleep(0.05)
    finally:
        client.close()


def check(client, acknowledged):
    name = type(client).__name__
    wanted = {int(line.split()[1]) for line in acknowledged.read_text().splitlines() if line.startswith(name)}
    for place, found in zip(("table", "index"), client.listings()):
        if not wanted or wanted - found:
            sys.exit(f"{name}: of {len(wanted)} acknowledged rows, its {place} lacks {sorted(wanted - found)[:20]}")
    client.put(-random.randrange(1 << 30))
    print(f"{name}: all {len(wanted)} acknowledged rows are there")


if __name__ == "__main__":
    for each in Sql, Cql, DynamoDb, Etcd:
        if sys.argv[2] == "create":
            each(addresses(work / "n1.out")).create()
        elif sys.argv[2] == "write":
            threading.Thread(target=write, args=[each], name="writer").start()
        else:
            check(each(addresses(work / f"n{sys.argv[3]}.out")), Path(sys.argv[4]))
    for thread in threading.enumerate():
        if thread.name == "writer":
            thread.join()
