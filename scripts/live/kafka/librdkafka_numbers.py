"""The part of kafka-clients.sh for librdkafka. The argument is the bootstrap list."""
import itertools
import os
import sys
import threading
import time

from confluent_kafka import Consumer, KafkaException, Producer
from confluent_kafka.admin import AdminClient, NewTopic

PLAIN, TRANSACTIONS = "librdkafka-plain", "librdkafka-transactions"
BOOTSTRAP = {"bootstrap.servers": sys.argv[1]}


def say(*words):
    sys.stdout.write(" ".join(map(str, words)) + "\n")


def until_enough(step):
    return itertools.takewhile(lambda _: not os.path.exists("enough"), itertools.count(step=step))


def delivered(error, message):
    if error:
        say("wrong", int(message.value()), "has failed:", error)
    else:
        say("acknowledged", PLAIN, int(message.value()))


def write():
    producer = Producer(BOOTSTRAP | {"enable.idempotence": True, "compression.type": "snappy"})
    for number in until_enough(1):
        producer.produce(PLAIN, str(number), partition=number % 3, on_delivery=delivered)
        producer.poll(0)
        time.sleep(0.01)
    producer.flush()


def retrying(call):
    while True:
        try:
            return call()
        except KafkaException as failure:
            if not failure.args[0].retriable():
                raise


def write_transactions():
    """Aborts every third."""
    producer = Producer(BOOTSTRAP | {"transactional.id": TRANSACTIONS, "compression.type": "gzip"})
    retrying(producer.init_transactions)
    for first in until_enough(10):
        numbers, commits = range(first, first + 10), first % 3 > 0
        producer.begin_transaction()
        for number in numbers:
            producer.produce(TRANSACTIONS, str(number), partition=number % 3)
        producer.flush()
        time.sleep(0.1)
        retrying(producer.commit_transaction if commits else producer.abort_transaction)
        for number in numbers:
            say("acknowledged" if commits else "aborted", TRANSACTIONS, number)


def read():
    consumer = Consumer(BOOTSTRAP | {"group.id": PLAIN, "auto.offset.reset": "earliest", "partition.assignment.strategy": "cooperative-sticky"})
    consumer.subscribe([PLAIN, TRANSACTIONS])
    while True:
        message = consumer.poll(1)
        if message is not None and message.error():
            print(message.error(), file=sys.stderr)
        elif message is not None:
            say("read", message.topic(), int(message.value()), message.partition(), message.offset())


def end(failure):
    sys.__excepthook__(failure.exc_type, failure.exc_value, failure.exc_traceback)
    os._exit(1)


threading.excepthook = end
admin = AdminClient(BOOTSTRAP)
for creation in admin.create_topics([NewTopic(name, 3) for name in (PLAIN, TRANSACTIONS)]).values():
    creation.result()
threads = [threading.Thread(target=task) for task in (write, write_transactions, read, read)]
for thread in threads:
    thread.start()
for writer in threads[:2]:
    writer.join()
say("done")
threads[2].join()
