// The part of kafka-clients.sh for KafkaJS. The argument is the bootstrap list.
const { deepEqual } = require('node:assert/strict');
const { randomUUID } = require('node:crypto');
const { existsSync } = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { Kafka, CompressionTypes, logLevel } = require('kafkajs');

const PLAIN = 'kafkajs-plain';
const TRANSACTIONS = 'kafkajs-transactions';
const INTERLEAVED = 'kafkajs-interleaved';
const COMPACTED = 'kafkajs-compacted';
const retry = { retries: 100, maxRetryTime: 1000 };
const kafka = new Kafka({
  brokers: process.argv[2].split(','),
  retry,
  logLevel: logLevel.WARN,
  logCreator: () => ({ log }) => console.error(log.message, log.error ?? ''),
});

const tenFrom = (first) => Array.from({ length: 10 }, (_, i) => ({ partition: (first + i) % 3, value: `${first + i}` }));

async function write() {
  const producer = kafka.producer({ idempotent: true, retry });
  await producer.connect();
  for (let first = 0; !existsSync('enough'); first += 10) {
    const messages = tenFrom(first);
    await producer.send({ topic: PLAIN, messages, compression: CompressionTypes.GZIP });
    for (const { value } of messages) console.log('acknowledged', PLAIN, value);
    await sleep(100);
  }
}

// Aborts every third. KafkaJS does not repeat all calls to a lost coordinator; the outcome is then unknown, and a new producer goes on.
async function writeTransactions() {
  let producer;
  for (let first = 0; !existsSync('enough'); first += 10) {
    const messages = tenFrom(first);
    const commits = first % 3 > 0;
    if (!commits) for (const { value } of messages) console.log('aborted', TRANSACTIONS, value);
    try {
      producer ??= kafka.producer({ idempotent: true, transactionalId: TRANSACTIONS, maxInFlightRequests: 1, retry });
      await producer.connect();
      const transaction = await producer.transaction();
      await transaction.send({ topic: TRANSACTIONS, messages });
      await sleep(100);
      await (commits ? transaction.commit() : transaction.abort());
      if (commits) for (const { value } of messages) console.log('acknowledged', TRANSACTIONS, value);
    } catch (failure) {
      if (!failure.retriable) throw failure;
      console.error('a transaction has failed:', failure.message);
      await producer.disconnect();
      producer = undefined;
    }
  }
}

async function read() {
  const consumer = kafka.consumer({ groupId: PLAIN, maxWaitTimeInMs: 500 });
  await consumer.connect();
  await consumer.subscribe({ topics: [PLAIN, TRANSACTIONS], fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ topic, partition, message }) => console.log(`read ${topic} ${message.value} ${partition} ${message.offset}`),
  });
}

// The values that a new consumer shows from this offset until it has passed the end of the only partition.
async function valuesOf(topic, offset, settings) {
  const consumer = kafka.consumer({ groupId: randomUUID(), maxWaitTimeInMs: 100, ...settings });
  const { promise: hasPassedEnd, resolve } = Promise.withResolvers();
  const values = [];
  consumer.on(consumer.events.END_BATCH_PROCESS, ({ payload }) => payload.offsetLag === '0' && resolve());
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  const joined = consumer.run({ eachMessage: async ({ message }) => values.push(`${message.value}`) });
  consumer.seek({ topic, partition: 0, offset: `${offset}` });
  await joined;
  await hasPassedEnd;
  await consumer.disconnect();
  return values;
}

// Fetches begin at each offset within two aborted transactions, and carry one batch, a few or all.
async function readInterleavedAborts() {
  const [a, b] = ['a', 'b'].map((name) => kafka.producer({ idempotent: true, transactionalId: name, maxInFlightRequests: 1, retry }));
  const send = (transaction, value) => transaction.send({ topic: INTERLEAVED, messages: [{ value }] });
  for (const producer of [a, b]) await producer.connect();
  const [outer, inner] = [await a.transaction(), await b.transaction()];
  for (const transaction of [outer, inner, inner, outer, inner]) await send(transaction, 'aborted');
  await inner.abort();
  const committed = await b.transaction();
  await send(committed, 'committed');
  await send(outer, 'aborted');
  await outer.abort();
  await committed.commit();
  for (const producer of [a, b]) await producer.disconnect();
  const reads = [0, 1, 2, 3, 4, 5, 6].flatMap((offset) => [1, 250, 1 << 20].map((bytes) => valuesOf(INTERLEAVED, offset, { maxBytesPerPartition: bytes })));
  for (const values of await Promise.all(reads)) deepEqual(values, ['committed']);
}

async function writeTombstone() {
  const producer = kafka.producer({ idempotent: true, retry });
  await producer.connect();
  for (const [key, value] of [['a', 'kept'], ['b', 'deleted'], ['b', null]]) await producer.send({ topic: COMPACTED, messages: [{ key, value }] });
  await producer.disconnect();
}

// Once compaction has removed the tombstone, no record follows the first.
async function passGapAtEnd() {
  let values;
  do values = await valuesOf(COMPACTED, 0);
  while (values.length > 1);
  deepEqual(values, ['kept']);
}

async function main() {
  const admin = kafka.admin();
  const compacting = { 'cleanup.policy': 'compact', 'segment.ms': '1', 'delete.retention.ms': '0', 'min.cleanable.dirty.ratio': '0' };
  await admin.connect();
  await admin.createTopics({
    topics: [
      ...[PLAIN, TRANSACTIONS].map((topic) => ({ topic, numPartitions: 3 })),
      { topic: INTERLEAVED, numPartitions: 1 },
      { topic: COMPACTED, numPartitions: 1, configEntries: Object.entries(compacting).map(([name, value]) => ({ name, value })) },
    ],
  });
  await admin.disconnect();
  await writeTombstone();
  await readInterleavedAborts();
  await Promise.all([write(), writeTransactions(), read(), read()]);
  await passGapAtEnd();
  console.log('done');
}

main();
