// Ships and their cargo on Drizzle ORM. Argument: the database's URL.
const assert = require("node:assert/strict");
const { eq } = require("drizzle-orm");
const { cargo, ships } = require("./drizzle-schema.js");
const db = require("drizzle-orm/node-postgres").drizzle(process.argv[2]);

async function main() {
  await db.transaction(async (tx) => {
    const [{ id }] = await tx.insert(ships).values({ name: "Tern" }).returning();
    await tx.insert(cargo).values(["barrel", "sack"].map((packing) => ({ ship: id, packing, papers: { duty: 3 } })));
  });
  const rows = await db.select().from(cargo).innerJoin(ships, eq(ships.id, cargo.ship)).orderBy(cargo.packing);
  assert.deepEqual(rows.map((row) => [row.ships.name, row.cargo.packing]), [["Tern", "sack"], ["Tern", "barrel"]]);
}
main().finally(() => db.$client.end());
