// The part of kafka-clients.sh for KafkaJS. The argument is the bootstrap list.
const { existsSync } = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { Kafka, CompressionTypes, logLevel } = require('kafkajs');

const PLAIN = 'kafkajs-plain';
const TRANSACTIONS = 'kafkajs-transactions';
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

async function main() {
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({ topics: [PLAIN, TRANSACTIONS].map((topic) => ({ topic, numPartitions: 3 })) });
  await admin.disconnect();
  await Promise.all([write(), writeTransactions(), read(), read()]);
  console.log('done');
}

main();
