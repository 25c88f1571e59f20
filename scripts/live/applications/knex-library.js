// A lending library on Knex. Argument: the database's URL.
const assert = require("node:assert/strict");
const knex = require("knex")({ client: "pg", connection: process.argv[2] });

const books = {
  up: (db) =>
    db.schema.createTable("books", (table) => {
      table.increments();
      table.string("title").notNullable().unique();
      table.enu("state", ["shelved", "lent"], { useNative: true, enumName: "book_state" }).defaultTo("shelved");
      table.jsonb("details");
      table.timestamps(true, true);
    }),
  down: (db) => db.schema.dropTable("books").raw("drop type book_state"),
};
const migrations = {
  migrationSource: { getMigrations: async () => ["books"], getMigrationName: (name) => name, getMigration: async () => books },
};

async function main() {
  await knex.migrate.latest(migrations);
  await knex("books").insert([
    { title: "Tides", details: { pages: 120, author: { name: "Ada" } } },
    { title: "Knots", details: { pages: 80, author: { name: "Bo" } } },
  ]);
  await knex.transaction((tx) => tx("books").insert({ title: "Knots", state: "lent" }).onConflict("title").merge(["state"]));
  assert.deepEqual(await knex("books").orderBy("state", "desc").pluck("title"), ["Knots", "Tides"]);
  assert.deepEqual(await knex("books").whereJsonPath("details", "$.pages", ">", 100).pluck("title"), ["Tides"]);
  assert.deepEqual(await knex("books").jsonExtract("details", "$.author.name", "name").where({ state: "lent" }), [{ name: "Bo" }]);
  await assert.rejects(knex("books").update({ state: "lost" }), { code: "22P02" });
  assert.equal((await knex("books").columnInfo()).state.type, "USER-DEFINED");
  await knex.migrate.rollback(migrations);
  assert.equal(await knex.schema.hasTable("books"), false);
}
main().finally(() => knex.destroy());
