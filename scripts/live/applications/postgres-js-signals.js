// Signals between ships on postgres.js. Argument: the database's URL.
const assert = require("node:assert/strict");
const sql = require("postgres").default(process.argv[2]);

async function main() {
  await sql`create table signals (id serial primary key, flags text[], sent timestamptz default now())`;
  let hear;
  const heard = new Promise((resolve) => (hear = resolve));
  await sql.listen("signals", hear);
  await sql.begin((tx) => [1, 2, 3].map((n) => tx`insert into signals (flags) values (${["flag", String(n)]})`));
  await sql.notify("signals", "three sent");
  assert.equal(await heard, "three sent");
  const flags = [];
  for await (const rows of sql`select flags from signals order by id`.cursor(2)) flags.push(rows.map((row) => row.flags[1]));
  assert.deepEqual(flags, [["1", "2"], ["3"]]);
}
main().finally(() => sql.end());
