// Sequelize's part of orms-partitioned.sh. Its keys are serial.
const assert = require('node:assert');
const { DataTypes, Sequelize } = require('sequelize');

const [url, side] = process.argv.slice(2);
const shop = new Sequelize(url);
const Cart = shop.define(
  'sequelize_cart',
  { owner: DataTypes.STRING, item: DataTypes.STRING, quantity: { type: DataTypes.INTEGER, defaultValue: 1 } },
  { indexes: [{ fields: ['owner'] }] },
);

async function create() {
  await shop.sync();
  await Cart.create({ owner: 'both', item: 'anchor' });
}

async function work() {
  const [rope, sail] = await Cart.bulkCreate(['rope', 'sail'].map((item) => ({ owner: side, item })));
  await Cart.create({ owner: side, item: 'oar' });
  await shop.transaction(async (transaction) => {
    const found = await Cart.findByPk(rope.id, { transaction });
    await found.update({ quantity: 2 }, { transaction });
    await sail.destroy({ transaction });
    const shared = await Cart.findOne({ where: { owner: 'both' }, transaction });
    await shared.update(side === 'left' ? { item: 'chain' } : { quantity: 9 }, { transaction });
  });
  assert.equal(await Cart.count({ where: { owner: side } }), 2);
}

(side === 'create' ? create() : work()).finally(() => shop.close());
