"""The index builds of jobs-upgraded.sh: python indexes.py WORK load | begin | check."""
import sys

from writers import Cql, DynamoDb, addresses, work

ROWS = 200
ITEMS = 5000
node = addresses(work / "n1.out")
cql, dynamo = Cql(node).session, DynamoDb(node).client


def key(name):
    return [{"AttributeName": name, "KeyType": "HASH"}]


def number(name):
    return [{"AttributeName": name, "AttributeType": "N"}]


if sys.argv[2] == "load":
    cql.execute("CREATE TABLE store.crates (id int PRIMARY KEY, shelf int)")
    for row in range(ROWS):
        cql.execute("INSERT INTO store.crates (id, shelf) VALUES (%s, 1)", [row])
    dynamo.create_table(TableName="crates", BillingMode="PAY_PER_REQUEST", KeySchema=key("id"), AttributeDefinitions=number("id"))
    for first in range(0, ITEMS, 25):
        left = {"crates": [{"PutRequest": {"Item": {"id": {"N": str(n)}, "shelf": {"N": str(n)}}}} for n in range(first, first + 25)]}
        while left:
            left = dynamo.batch_write_item(RequestItems=left)["UnprocessedItems"]
elif sys.argv[2] == "begin":
    cql.execute("CREATE INDEX ON store.crates (shelf)")
    dynamo.update_table(TableName="crates", AttributeDefinitions=number("shelf"), GlobalSecondaryIndexUpdates=[
        {"Create": {"IndexName": "shelves", "KeySchema": key("shelf"), "Projection": {"ProjectionType": "KEYS_ONLY"}}}])
    assert dynamo.describe_table(TableName="crates")["Table"]["GlobalSecondaryIndexes"][0]["IndexStatus"] == "CREATING"
else:
    assert len(list(cql.execute("SELECT id FROM store.crates WHERE shelf = 1"))) == ROWS
    assert sum(page["Count"] for page in dynamo.get_paginator("scan").paginate(TableName="crates", IndexName="shelves")) == ITEMS
