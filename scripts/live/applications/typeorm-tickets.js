// A help desk on TypeORM. Argument: the database's URL.
const assert = require("node:assert/strict");
const { DataSource, EntitySchema } = require("typeorm");

function open(states) {
  const team = new EntitySchema({
    name: "team",
    columns: { id: { type: "uuid", primary: true, generated: "uuid" }, name: { type: "text", unique: true } },
  });
  const ticket = new EntitySchema({
    name: "ticket",
    columns: {
      id: { type: "int", primary: true, generated: true },
      state: { type: "enum", enum: states, default: "open" },
      labels: { type: "text", array: true, default: "{}" },
    },
    relations: { team: { type: "many-to-one", target: "team", onDelete: "CASCADE" } },
    indices: [{ columns: ["state"] }],
  });
  return new DataSource({ type: "postgres", url: process.argv[2], entities: [team, ticket], synchronize: true }).initialize();
}

async function main() {
  let db = await open(["open", "closed"]);
  const team = await db.getRepository("team").save({ name: "deck" });
  await db.getRepository("ticket").save([{ team, state: "closed", labels: ["rope"] }, { team }]);
  await db.destroy();
  db = await open(["open", "closed", "waiting"]);
  await db.transaction((tx) => tx.getRepository("ticket").update({ state: "open" }, { state: "waiting" }));
  const tickets = await db.getRepository("ticket").find({ relations: { team: true }, order: { state: "ASC" }, take: 5 });
  assert.deepEqual(tickets.map((each) => [each.state, each.team.name]), [["closed", "deck"], ["waiting", "deck"]]);
  assert.deepEqual((await db.driver.createSchemaBuilder().log()).upQueries, []);
  await db.dropDatabase();
  await db.destroy();
}
main();
