// A counter in each corner of PACELC, which the viewer raises through this node.
import { useState } from '../lib/hooks.js';
import { useRefreshed, useTask } from '../api.js';
import { databasesOf, refreshes, runFor } from '../sql/query.js';
import { Button, Card, Failure, Grid, html } from '../ui.js';

const REFUSING = 'lab_refusing';
const CONTINUING = 'lab_continuing';

const CORNERS = [
  { name: 'PC/EC', setting: 'the default', database: REFUSING, table: 'strict' },
  { name: 'PC/EL', setting: 'reads at eventual', database: REFUSING, table: 'quick', hint: '/*+ consistency(eventual) */' },
  { name: 'PA/EC', setting: "on_partition = 'continue'", database: CONTINUING, table: 'tentative' },
  { name: 'PA/EL', setting: 'multi_primary', database: REFUSING, table: 'merged', options: "WITH (replication = 'multi_primary', counters = 'n', shards = 1)" },
];

async function create() {
  for (const name of [REFUSING, CONTINUING]) await runFor('action', `CREATE DATABASE ${name}`);
  for (const { database, table, options = '' } of CORNERS)
    await runFor('action', `CREATE TABLE public.${table} (id int PRIMARY KEY, n int) ${options}; INSERT INTO public.${table} VALUES (1, 0)`, database);
  await runFor('action', `ALTER DATABASE ${CONTINUING} SET capstan.on_partition = 'continue'`, CONTINUING);
}

async function drop() {
  for (const name of [CONTINUING, REFUSING]) await runFor('action', `DROP DATABASE IF EXISTS ${name} WITH (FORCE)`);
}

const read = ({ database, table, hint = '' }) =>
  runFor('catalog', `SELECT ${hint} n FROM public.${table} WHERE id = 1`, database).then(({ rows }) => rows[0]?.[0], () => 'refused');

const addOne = ({ database, table }) =>
  runFor('action', `UPDATE public.${table} SET n = n + 1 WHERE id = 1 RETURNING capstan_is_tentative()::text`, database)
    .then(({ rows }) => (rows[0]?.[0] === 'true' ? 'done, tentatively' : 'done'), () => 'refused');

export function Corners({ cluster }) {
  const exist = databasesOf(cluster).includes(CONTINUING);
  const [action, start] = useTask();
  const [writes, setWrites] = useState([]);
  const { value } = useRefreshed(async () => (exist ? Promise.all(CORNERS.map(read)) : []), [exist, action.busy], refreshes(cluster));
  const button = (label, task) => html`<${Button} off=${action.busy} onClick=${() => start(task)}>${label}<//>`;
  const actions = exist
    ? [button('Add one to each', async () => setWrites(await Promise.all(CORNERS.map(addOne)))), button('Drop corners', drop)]
    : button('Create corners', create);
  return html`
    <${Card} title="Four corners" note="consistent or available in a partition; else consistent or quick" actions=${actions}>
      <${Failure} error=${action.error && `The last attempt failed: ${action.error}`} />
      ${exist && html`
        <${Grid} label="Corners of PACELC" columns=${['Corner', 'Setting', 'This node reads', 'Its last write']}
          rows=${CORNERS.map((corner, i) => [corner.name, corner.setting, value?.[i], writes[i]])} />`}
    <//>`;
}
