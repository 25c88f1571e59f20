// Runs jobs of Graphile Worker: a queue in order, a replaced job, and one that fails. Argument: the database's URL.
const assert = require("node:assert/strict");
const { once } = require("node:events");
const { setTimeout: sleep } = require("node:timers/promises");
const { run } = require("graphile-worker");

async function main() {
  const done = [];
  const taskList = {
    note: async ({ text }) => void done.push(text),
    chain: (_, { query }) => query(`select graphile_worker.add_job('note', json_build_object('text', 'from SQL'), queue_name := 'deck')`),
    sink: async () => assert.fail("it sank"),
  };
  // It polls so rarely that only notifications can wake it in time.
  const runner = await run({ connectionString: process.argv[2], concurrency: 3, pollInterval: 600_000, noHandleSignals: true, taskList });
  await runner.addJob("note", { text: "replaced" }, { jobKey: "key", runAt: new Date(Date.now() + 3_600_000) });
  await runner.addJob("note", { text: "first" }, { jobKey: "key", queueName: "deck" });
  while (done.length < 1) await sleep(100);
  await runner.addJob("chain", {});
  while (done.length < 2) await sleep(100);
  assert.deepEqual(done, ["first", "from SQL"]);
  const failed = once(runner.events, "job:failed");
  await runner.addJob("sink", {}, { maxAttempts: 1 });
  await failed;
  await runner.stop();
}
main();
