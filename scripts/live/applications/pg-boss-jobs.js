// Two workers share twenty jobs of pg-boss, of which one fails once. Argument: the database's URL.
const assert = require("node:assert/strict");
const { setTimeout: sleep } = require("node:timers/promises");
const boss = new (require("pg-boss").PgBoss)(process.argv[2]);

async function main() {
  boss.on("error", (error) => assert.fail(error));
  await boss.start();
  await boss.createQueue("mail", { retryLimit: 1 });
  const numbers = [...Array(20).keys()];
  for (const number of numbers) await boss.send("mail", { number }, { singletonKey: `n${number}`, singletonSeconds: 86_400 });
  assert.equal(await boss.send("mail", {}, { singletonKey: "n0", singletonSeconds: 86_400 }), null);
  const done = [];
  let hasFailed = false;
  async function deliver([job]) {
    if (job.data.number === 7 && !hasFailed) {
      hasFailed = true;
      throw new Error("try again");
    }
    done.push(job.data.number);
  }
  for (const _ of [1, 2]) await boss.work("mail", { pollingIntervalSeconds: 0.5 }, deliver);
  while (done.length < numbers.length) await sleep(200);
  assert.deepEqual(done.sort((a, b) => a - b), numbers);
  await boss.offWork("mail");
  await boss.schedule("mail", "0 3 * * *");
  assert.equal((await boss.getSchedules()).length, 1);
  await boss.supervise();
  await boss.createQueue("unused");
  await boss.deleteQueue("unused");
  assert.deepEqual(await boss.findJobs("mail", { queued: true }), []);
}
main().finally(() => boss.stop());
