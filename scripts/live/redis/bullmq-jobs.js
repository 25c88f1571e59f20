// BullMQ in redis-failover.sh, on the node NODE: `produce FIRST LAST` or `work`.
const { appendFileSync } = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { Queue, Worker } = require('bullmq');

const connection = { host: '127.0.0.1', port: Number(process.env.REDIS_PORTS.split(' ')[process.env.NODE - 1]) };
const report = error => console.error(error.message);

async function produce(first, last) {
    const queue = new Queue('jobs', { connection }).on('error', report);
    for (let number = first; number <= last; number++) {
        try {
            await queue.add('note', { number }, { removeOnComplete: 1000 });
            appendFileSync('acknowledged', `${number}\n`);
        } catch (error) {
            appendFileSync('unacknowledged', `${number} ${error.name} ${error.message.split(' ')[0]}\n`);
            await sleep(1000);
        }
    }
    await queue.close();
}

if (process.argv[2] === 'produce') produce(...process.argv.slice(3).map(Number));
else {
    const options = { connection, concurrency: 8, lockDuration: 15_000, stalledInterval: 5000, maxStalledCount: 10 };
    new Worker('jobs', async job => appendFileSync('runs', `${job.data.number}\n`), options).on('error', report);
}
