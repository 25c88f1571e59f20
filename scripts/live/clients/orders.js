// Uses the database at the given URL as an application with node-postgres would.
const assert = require('node:assert/strict');
const { Pool } = require('pg');
const Cursor = require('pg-cursor');

async function valuesComeBackUnchanged(pool) {
  const values = [1, "it's é", '9.90', new Date(), ['a b', null], { n: [1] }, Buffer.from([0, 255])];
  const text = 'insert into orders values ($1, $2, $3, $4, $5, $6, $7) returning *';
  assert.deepEqual((await pool.query({ text, values, rowMode: 'array' })).rows, [values]);
}

async function concurrentUpsertsLoseNothing(pool) {
  const text = 'insert into orders (id, price) values ($1, 1) on conflict (id) do update set price = orders.price + 1';
  await Promise.all(Array.from({ length: 100 }, (_, n) => pool.query({ name: 'add', text, values: [2 + (n % 2)] })));
  const { rows } = await pool.query('select sum(price) from orders where id = any($1)', [[2, 3]]);
  assert.deepEqual(rows, [{ sum: '100.00' }]);
}

async function anErrorUndoesItsTransaction(client) {
  await client.query('begin');
  assert.equal((await client.query('delete from orders where id > $1', [1])).rowCount, 2);
  await assert.rejects(client.query('insert into orders values (1)'), { code: '23505', constraint: 'orders_pkey' });
  assert.equal((await client.query('commit')).command, 'ROLLBACK');
}

async function aCursorReadsInParts(client) {
  const cursor = client.query(new Cursor('select id from orders order by id'));
  assert.deepEqual(await cursor.read(2), [{ id: 1 }, { id: 2 }]);
  assert.deepEqual(await cursor.read(2), [{ id: 3 }]);
  await cursor.close();
}

async function main() {
  const pool = new Pool({ connectionString: process.argv[2] });
  await pool.query(`create table orders (id int primary key, item text, price numeric(8, 2),
    placed timestamptz, tags text[], extra jsonb, photo bytea)`);
  await valuesComeBackUnchanged(pool);
  await concurrentUpsertsLoseNothing(pool);
  const client = await pool.connect();
  await anErrorUndoesItsTransaction(client);
  await aCursorReadsInParts(client);
  client.release();
  await pool.end();
  console.log('node-postgres works');
}

main();
