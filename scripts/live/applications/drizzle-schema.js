// The schema of drizzle-cargo.js.
const { index, integer, jsonb, pgEnum, pgTable, serial, text } = require("drizzle-orm/pg-core");

exports.packing = pgEnum("packing", ["crate", "barrel"]);
exports.ships = pgTable("ships", { id: serial().primaryKey(), name: text().notNull().unique() });
exports.cargo = pgTable(
  "cargo",
  { id: serial().primaryKey(), ship: integer().references(() => exports.ships.id), packing: exports.packing(), papers: jsonb() },
  (cargo) => [index("cargo_papers").using("gin", cargo.papers)],
);
