// BullMQ: the producers are on n1, the workers on n2 and n3, and the listeners on n3.
const assert = require('node:assert/strict');
const { setTimeout: sleep } = require('node:timers/promises');
const { FlowProducer, Queue, QueueEvents, Worker } = require('bullmq');

const ports = process.env.REDIS_PORTS.split(' ').map(Number);
const on = node => ({ connection: { host: '127.0.0.1', port: ports[node - 1] } });
const range = count => [...Array(count).keys()];
const opened = [];

function open(client) {
    client.on('error', error => { console.error(error); process.exit(1); });
    opened.push(client);
    return client;
}

const work = (node, name, processor, options) => open(new Worker(name, processor, { ...on(node), ...options }));

async function queueWithEvents(name) {
    const events = open(new QueueEvents(name, { ...on(3), lastEventId: '0' }));
    await events.waitUntilReady();
    return [open(new Queue(name, on(1))), events];
}

async function eventually(condition) {
    for (const end = Date.now() + 60_000; !(await condition()); await sleep(100)) assert(Date.now() < end, `never: ${condition}`);
}

const steps = {
    async 'two workers run each of 300 jobs once, and QueueEvents hears of each'() {
        const [queue, events] = await queueWithEvents('orders');
        const runs = [], heard = new Set();
        let progress = 0;
        events.on('completed', ({ jobId }) => heard.add(jobId)).on('progress', () => progress++);
        for (const node of [2, 3]) {
            work(node, 'orders', async job => {
                runs.push(job.data.number);
                await job.updateProgress(50);
                await job.log('packed');
                return { price: job.data.number * 1.5 };
            }, { concurrency: 8 });
        }
        const jobs = await queue.addBulk(range(300).map(number => ({ name: 'pack', data: { number, note: 'größer ☃' } })));
        await eventually(() => heard.size === 300);
        assert.deepEqual(runs.sort((a, b) => a - b), range(300));
        assert.equal(progress, 300);
        const stored = await queue.getJob(jobs[7].id);
        assert.deepEqual([stored.returnvalue, stored.data.note], [{ price: 10.5 }, 'größer ☃']);
        assert.deepEqual((await queue.getJobLogs(stored.id)).logs, ['packed']);
        assert.equal((await queue.clean(0, 100, 'completed')).length, 100);
        assert.equal(await queue.getCompletedCount(), 200);
        await queue.obliterate();
        assert.equal(await queue.getCompletedCount(), 0);
    },

    async 'a job is retried with a backoff, fails for good, and is retried by hand'() {
        const [queue, events] = await queueWithEvents('payments');
        work(2, 'payments', async job => {
            if (job.attemptsMade < 2) throw new Error('declined');
            return job.attemptsMade;
        });
        const patient = await queue.add('pay', {}, { attempts: 3, backoff: { type: 'exponential', delay: 100 } });
        assert.equal(await patient.waitUntilFinished(events), 2);
        const hasty = await queue.add('pay', {}, { attempts: 2 });
        await assert.rejects(hasty.waitUntilFinished(events), /declined/);
        await hasty.retry();
        await eventually(() => hasty.isCompleted());
    },

    async 'delayed jobs wait, and one is promoted'() {
        const [queue, events] = await queueWithEvents('reminders');
        work(3, 'reminders', async job => Date.now() - job.timestamp);
        const late = await queue.add('remind', {}, { delay: 3_600_000 });
        assert(await (await queue.add('remind', {}, { delay: 1500 })).waitUntilFinished(events) >= 1500);
        assert.equal(await late.getState(), 'delayed');
        await late.promote();
        await late.waitUntilFinished(events);
    },

    async 'priorities order the jobs of a paused queue, and duplicates are dropped'() {
        const [queue] = await queueWithEvents('parcels');
        const runs = [];
        await queue.pause();
        work(2, 'parcels', async job => { runs.push(job.opts.priority); });
        for (const priority of [5, 2_000_000, 1, 9, 5, 3]) await queue.add('send', {}, { priority, deduplication: { id: `p${priority}` } });
        assert.deepEqual(runs, []);
        await queue.resume();
        await eventually(() => runs.length === 5);
        assert.deepEqual(runs, [1, 3, 5, 9, 2_000_000]);
    },

    async 'a flow runs children before their parents'() {
        const [, events] = await queueWithEvents('totals');
        const sum = async job => Object.values(await job.getChildrenValues()).reduce((a, b) => a + b, job.data.amount);
        work(2, 'totals', sum);
        work(3, 'items', sum);
        const item = (amount, children) => ({ name: 'item', queueName: 'items', data: { amount }, children });
        const flow = await open(new FlowProducer(on(1))).add({ ...item(1, [item(2), item(4, [item(8), item(16)])]), queueName: 'totals' });
        assert.equal(await flow.job.waitUntilFinished(events), 31);
    },

    async 'job schedulers repeat by interval and by pattern'() {
        const [queue] = await queueWithEvents('clocks');
        const runs = { interval: 0, pattern: 0 };
        work(3, 'clocks', async job => { runs[job.name]++; });
        await queue.upsertJobScheduler('a', { every: 500 }, { name: 'interval' });
        await queue.upsertJobScheduler('b', { pattern: '* * * * * *' }, { name: 'pattern' });
        await eventually(() => runs.interval >= 3 && runs.pattern >= 3);
        assert.equal((await queue.getJobSchedulers()).length, 2);
        for (const id of ['a', 'b']) await queue.removeJobScheduler(id);
        assert.equal(await queue.getJobSchedulersCount(), 0);
    },

    async 'a job whose lock expires goes to another worker, under a rate limit'() {
        const [queue, events] = await queueWithEvents('exports');
        const job = await queue.add('export', {});
        assert.equal((await work(2, 'exports', null, { lockDuration: 500 }).getNextJob('token')).id, job.id);
        work(3, 'exports', async () => Date.now(), { stalledInterval: 500, limiter: { max: 1, duration: 1000 } });
        await job.waitUntilFinished(events);
        const jobs = await queue.addBulk(range(4).map(() => ({ name: 'export', data: {} })));
        const times = await Promise.all(jobs.map(each => each.waitUntilFinished(events)));
        assert(times[3] - times[0] >= 2000, `${times}`);
    },
};

(async () => {
    for (const [name, step] of Object.entries(steps)) {
        await step();
        await Promise.all(opened.splice(0).map(client => client.close()));
        console.log(' '.repeat(10) + name);
    }
})();
