"""boto3 moves money between accounts on four threads, and adds an index meanwhile.

    bank.py ENDPOINT
"""
import collections
import concurrent.futures
import os
import random
import sys
import time
import uuid

import boto3

ACCOUNTS = [f"account-{n}" for n in range(12)]
resource = boto3.resource("dynamodb", endpoint_url=sys.argv[1])
streams = boto3.client("dynamodbstreams", endpoint_url=sys.argv[1])
client = resource.meta.client


def key(*names):
    return [{"AttributeName": name, "KeyType": kind} for name, kind in zip(names, ("HASH", "RANGE"))]


def types(**named):
    return [{"AttributeName": name, "AttributeType": kind} for name, kind in named.items()]


def index(name, *names):
    return {"IndexName": name, "KeySchema": key(*names), "Projection": {"ProjectionType": "ALL"}}


def change(account, amount):
    return {"Update": {"TableName": "accounts", "Key": {"id": account}, "UpdateExpression": "ADD balance :amount, moves :one",
                       "ExpressionAttributeValues": {":amount": amount, ":one": 1}}}


def transfer_until_stopped():
    """The SDK repeats a transaction with its token, so each takes effect once."""
    done = 0
    while not os.path.exists("stop"):
        payer, payee = random.sample(ACCOUNTS, 2)
        amount, token = random.randint(1, 9), str(uuid.uuid4())
        actions = [change(payer, -amount), change(payee, amount),
                   {"Put": {"TableName": "transfers", "Item": {"id": token, "payer": payer, "amount": amount}}}]
        while True:
            try:
                client.transact_write_items(TransactItems=actions, ClientRequestToken=token)
                found = client.transact_get_items(TransactItems=[{"Get": {"TableName": "accounts", "Key": {"id": each}}} for each in ACCOUNTS])
                break
            except client.exceptions.TransactionCanceledException as error:
                assert "TransactionConflict" in str(error), error
        assert sum(each["Item"]["balance"] for each in found["Responses"]) == 0, found
        done += 1
        print("transfer", token, flush=True)
        time.sleep(0.1)
    return done


def scan(table, **options):
    pages = client.get_paginator("scan").paginate(TableName=table, Limit=50, **options)
    return sorted((item for page in pages for item in page["Items"]), key=lambda item: item["id"])


def changes(stream):
    for shard in streams.describe_stream(StreamArn=stream)["StreamDescription"]["Shards"]:
        iterator = streams.get_shard_iterator(StreamArn=stream, ShardId=shard["ShardId"], ShardIteratorType="TRIM_HORIZON")["ShardIterator"]
        while (page := streams.get_records(ShardIterator=iterator, Limit=20))["Records"]:
            yield from (record["dynamodb"] for record in page["Records"])
            iterator = page["NextShardIterator"]


def check(done):
    balances, moves = scan("accounts", ConsistentRead=True), collections.defaultdict(list)
    assert sum(each["moves"] for each in balances) == 2 * done
    assert scan("accounts", IndexName="byBalance") == balances
    assert transfers.global_secondary_indexes[0]["IndexStatus"] == "ACTIVE"
    assert len(scan("transfers", ConsistentRead=True)) == len(scan("transfers", IndexName="byPayer")) == done
    for each in changes(accounts.latest_stream_arn):
        moves[each["Keys"]["id"]["S"]].append(int(each["NewImage"]["moves"]["N"]))
    assert moves == {each["id"]: list(range(int(each["moves"]) + 1)) for each in balances}, moves


accounts = resource.create_table(
    TableName="accounts", BillingMode="PAY_PER_REQUEST", KeySchema=key("id"), AttributeDefinitions=types(id="S", balance="N"),
    GlobalSecondaryIndexes=[index("byBalance", "balance")], StreamSpecification={"StreamEnabled": True, "StreamViewType": "NEW_IMAGE"})
transfers = resource.create_table(TableName="transfers", BillingMode="PAY_PER_REQUEST", KeySchema=key("id"), AttributeDefinitions=types(id="S"))
transfers.wait_until_exists()
with accounts.batch_writer() as batch:
    for account in ACCOUNTS:
        batch.put_item(Item={"id": account, "balance": 0, "moves": 0})

with concurrent.futures.ThreadPoolExecutor() as pool:
    workers = [pool.submit(transfer_until_stopped) for _ in range(4)]
    time.sleep(1)
    try:
        transfers.update(AttributeDefinitions=types(payer="S", amount="N"), GlobalSecondaryIndexUpdates=[{"Create": index("byPayer", "payer", "amount")}])
    except client.exceptions.ClientError as error:
        assert "already exists" in str(error), error  # the SDK has repeated a change whose answer was lost
    total = sum(worker.result() for worker in workers)

# What a killed gateway has left for indexes and streams follows within seconds.
for attempts_left in reversed(range(10)):
    try:
        transfers.reload()
        check(total)
        break
    except AssertionError:
        if not attempts_left:
            raise
        time.sleep(2)
print(total, "transfers, in both indexes and the stream")
