// A queue has kept all its completed jobs, and its owner now keeps 1,000. The script that completes the next job removes the others.
const assert = require('assert');
const { Queue, Worker } = require('bullmq');
const Redis = require('ioredis');

const [first, second] = process.env.REDIS_PORTS.split(' ').map(port => ({ host: '127.0.0.1', port: +port }));
// Copying a completed job is quicker than running so many.
const copy = `for i = ARGV[1], ARGV[1] + 24999 do
  redis.call('copy', 'bull:mail:1', 'bull:mail:old' .. i) redis.call('zadd', 'bull:mail:completed', i, 'old' .. i) end`;

async function completeOne(queue, options) {
  const worker = new Worker('mail', async () => 'sent', { connection: second, ...options });
  worker.on('failed', (_, error) => assert.fail(error));
  // Its other commands wait behind the cleanup, on a slow machine beyond their deadline.
  worker.on('error', error => console.log(error.message));
  await Promise.all([new Promise(done => worker.on('completed', done)), queue.add('send', { to: 'ada@example.com' })]);
  await worker.close();
}

(async () => {
  const redis = new Redis(first);
  const queue = new Queue('mail', { connection: first });
  if (process.argv[2] === 'fill') {
    await completeOne(queue, {});
    for (let from = 0; from < process.env.JOBS; from += 25000) await redis.eval(copy, 0, from);
    process.exit();
  }
  assert(await queue.getCompletedCount() > process.env.JOBS);
  console.time('removeOnComplete');
  await completeOne(queue, { removeOnComplete: { count: 1000 } });
  console.timeEnd('removeOnComplete');
  assert.deepEqual(await queue.getJobCounts('completed', 'failed'), { completed: 1000, failed: 0 });
  assert(await redis.dbsize() < 1010);
  process.exit();
})();
