// The sides of a database with on_partition = 'continue', and the tentative transactions that wait for a decision.
import { useState } from '../lib/hooks.js';
import { useAnswer, useRefreshed, useTask } from '../api.js';
import { databasesOf, query, refreshes, runFor } from '../sql/query.js';
import { Button, Card, Choice, Dialog, Failure, Grid, Heading, Notice, Pager, html, plural } from '../ui.js';

const PAGE_ROWS = 50;

const SIDES = 'SELECT /* console */ * FROM capstan_sides';
const held = page => `
  SELECT /* console */ *, array_to_string(behind, ', ') AS waits_for FROM capstan_tentative
  ORDER BY id LIMIT ${PAGE_ROWS + 1} OFFSET ${page * PAGE_ROWS}`;

const code = text => text && html`<code>${text}</code>`;

/** @param {import('../app.js').PageProps} props */
export default function Held({ cluster, parameters }) {
  const [database, setDatabase] = useState(parameters.get('database') ?? 'capstan');
  return html`
    <${Heading} title="Held transactions">What a side has committed without a majority, and could not be applied after healing.<//>
    <div class="row"><${Choice} label="Database" value=${database} options=${databasesOf(cluster)} onChange=${setDatabase} /></div>
    <${Sides} key="sides ${database}" cluster=${cluster} database=${database} />
    <${Transactions} key=${database} database=${database} />`;
}

function Sides({ cluster, database }) {
  const { value, error } = useRefreshed(() => query(SIDES, database), [], refreshes(cluster));
  return html`
    <${Card} title="Sides">
      <${Failure} error=${error} />
      ${value && html`
        <${Grid} label="Sides" columns=${['Side', 'State', 'Transactions to replay', 'Snapshot']}
          rows=${value.rows.map(row => [row.side, row.state, row.waiting, row.snapshot])}
          empty="This database refuses requests without a majority. Its setting capstan.on_partition changes that." />`}
    <//>`;
}

/** It reads every record, so it does not ask again by itself. */
function Transactions({ database }) {
  const [page, setPage] = useState(0);
  const [round, setRound] = useState(0);
  const [chosen, choose] = useState(null);
  const [outcome, setOutcome] = useState('');
  const { value, error, busy } = useAnswer(() => query(held(page), database), [page, round]);
  const settled = text => [setOutcome(text), choose(null), setRound(round + 1)];
  const line = row => [
    html`<${Button} onClick=${() => choose(row)}>Open ${row.id}<//>`, row.waits_for, row.side, row.usename, row.started, row.detail];
  return html`
    <${Card} title="Waiting for a decision" note="only the database's owner sees them"
      actions=${html`<${Button} off=${busy} onClick=${() => setRound(round + 1)}>${busy ? 'Reading…' : 'Read again'}<//>`}>
      <${Failure} error=${error} />
      ${outcome && html`<${Notice} tone="ok" role="status">${outcome}<//>`}
      ${value && html`
        <${Grid} label="Held transactions" columns=${['Transaction', 'Behind', 'Side', 'User', 'Started', 'Why it is held']}
          rows=${value.rows.slice(0, PAGE_ROWS).map(line)} empty="No transaction is held." />
        <${Pager} page=${page} hasMore=${value.rows.length > PAGE_ROWS} onChange=${setPage} />`}
    <//>
    ${chosen && html`<${Decision} database=${database} held=${chosen} onClose=${() => choose(null)} onSettled=${settled} />`}`;
}

function Decision({ database, held: { id, detail }, onClose, onSettled }) {
  const of = name => query(`SELECT /* console */ * FROM capstan_held_${name}(${Number(id)})`, database);
  const { value, error } = useAnswer(async () => ({ statements: await of('statements'), changes: await of('rows') }), [id]);
  const [action, start] = useTask();
  const [discards, setDiscards] = useState(false);
  const settle = (name, more = '') => start(async () => {
    const columns = name === 'discard' ? '*' : 'applied::text, detail';
    const { rows } = await runFor('action', `SELECT ${columns} FROM capstan_${name}(${Number(id)}${more})`, database);
    if (name === 'discard') return onSettled(`${plural(rows.length, 'transaction')} discarded.`);
    const [[applied, remark]] = rows;
    if (applied !== 'true') throw new Error(`It stays held: ${remark}`);
    const count = rows.filter(([done]) => done === 'true').length;
    return onSettled(`${plural(count, 'transaction')} applied${remark ? `: ${remark}` : ''}.`);
  });
  const button = (label, onClick) => html`<${Button} off=${action.busy} onClick=${onClick}>${label}<//>`;
  return html`
    <${Dialog} title="Transaction ${id}" onClose=${onClose}>
      <p>${detail}</p>
      <${Failure} error=${error ?? action.error} />
      ${value && html`
        <${Grid} label="Statements" columns=${['Number', 'Statement', 'Parameters', 'Answer on its side']}
          rows=${value.statements.rows.map(row => [row.number, code(row.statement), code(row.parameters), row.answer])} />
        <${Grid} label="Changed rows" columns=${['Table', 'Key', 'Column', 'Before', 'On its side', 'Now']} empty="It changed no row."
          rows=${value.changes.rows.map(row => [row.table_name, row.key, row.column_name, code(row.before), code(row.after), code(row.present)])} />`}
      <div class="row">
        ${button('Retry', () => settle('retry'))}
        ${button('Let its values win', () => settle('apply'))}
        ${discards ? button('Discard it alone, for good', () => settle('discard')) : button('Discard…', () => setDiscards(true))}
        ${discards && button('Discard all behind it too', () => settle('discard', ', true'))}
      </div>
    <//>`;
}
