// A marina's bookings on Sequelize. Argument: the database's URL.
const assert = require("node:assert/strict");
const { DataTypes, Op, Sequelize, UniqueConstraintError } = require("sequelize");
const db = new Sequelize(process.argv[2], { logging: false });

function models(rigs, further) {
  const Boat = db.define("boat", { name: { type: DataTypes.STRING, unique: true }, rig: DataTypes.ENUM(...rigs), ...further });
  const Stay = db.define("stay", { berths: DataTypes.RANGE(DataTypes.INTEGER), address: DataTypes.INET });
  Boat.hasMany(Stay, { onDelete: "CASCADE" });
  return { Boat, Stay };
}

async function main() {
  await models(["sloop", "yawl"]).Boat.sequelize.sync();
  await db.models.boat.create({ name: "Tern", rig: "yawl" });
  const { Boat, Stay } = models(["sloop", "ketch", "yawl"], { length: DataTypes.FLOAT });
  await db.sync({ alter: true });
  const wanted = { where: { name: "Skua" }, defaults: { rig: "ketch", length: 9.5 } };
  const [skua, created] = await Boat.findOrCreate(wanted);
  assert.deepEqual([created, (await Boat.findOrCreate(wanted))[1]], [true, false]);
  await assert.rejects(Boat.findOrCreate({ where: { rig: "sloop" }, defaults: { name: "Tern" } }), UniqueConstraintError);
  await skua.createStay({ berths: [3, 6], address: "10.0.0.7" });
  const found = await Boat.findAll({ include: { model: Stay, where: { berths: { [Op.contains]: 4 } } } });
  assert.deepEqual(found.map((boat) => [boat.name, boat.stays[0].address]), [["Skua", "10.0.0.7"]]);
  assert.deepEqual((await Boat.findAll({ order: ["rig"] })).map((boat) => boat.rig), ["ketch", "yawl"]);
  await db.drop({ cascade: true });
}
main().finally(() => db.close());
