// The consistency levels of one table side by side: promise, measurements, partitions and commands.
import { useState } from '../lib/hooks.js';
import { post, useAnswer, useTask } from '../api.js';
import { Badge, Bar, Button, Card, Choice, Failure, Grid, Heading, capitalize, duration, html, link, plural } from '../ui.js';

/** @param {import('../app.js').PageProps} props */
export default function Consistency({ cluster, table }) {
  return html`
    <div class="row">
      <${Heading} title="Consistency">What each level promises for a table, and what it costs on this cluster.<//>
      <div class="end">
        <${Choice} label="Table" value=${table?.name} options=${cluster.tables.map(each => each.name)}
          labels=${cluster.tables.map(each => each.label)}
          onChange=${name => (location.hash = link('consistency', name))} />
      </div>
    </div>
    ${table && html`<${Comparison} key=${table.name} cluster=${cluster} table=${table} />`}`;
}

function Comparison({ cluster, table }) {
  const nodes = cluster.nodes.map(node => node.name);
  const [reader, setReader] = useState(nodes.find(name => name !== cluster.self) ?? cluster.self);
  const [chosen, choose] = useState(table.level === 'causal' ? 'linearizable' : 'causal');
  const card = useAnswer(() => post('card', { table: table.name }), []);
  const [{ value: report, error, busy }, start] = useTask();
  if (!card.value) return html`<${Failure} error=${card.error} />`;
  const { levels } = card.value;
  const measured = cell => level => {
    const result = report?.levels.find(each => each.level === level.name);
    if (!result) return html`<span class="muted">${level.refusal ? '–' : 'not measured yet'}</span>`;
    return result.answered ? cell(result, report) : html`<${Badge} tone="bad">all refused<//>`;
  };
  const rows = {
    'This table': level => support(level, table),
    'The answer': level => level.promise,
    'Read latency': measured(latency),
    Staleness: measured(staleness),
    'In a partition': level => (level.refusal ? '–' : level.inPartition),
    Commands: ({ name }) => html`<${Button} aria-label="Show for ${name}" aria-pressed=${name === chosen} onClick=${() => choose(name)}>Show<//>`,
  };
  return html`
    <${Card} title="Levels of ${table.label}" actions=${html`
      <${Choice} label="Read through" value=${reader} options=${nodes} onChange=${setReader} />
      <${Button} class="primary" off=${busy} onClick=${() => start(() => post('compare', { table: table.name, reader }))}>
        ${busy ? 'Measuring…' : 'Measure'}
      <//>`}>
      <p class="muted">
        For two seconds, a measurement writes a temporary row through ${cluster.self} and reads it at every level through ${reader}.
        ${cluster.nodes.some(node => node.figures?.faults) && html` Slow some links in the <a href="#/lab">fault lab</a> first to see larger differences.`}
      </p>
      <${Failure} error=${error ?? (report?.writeError && `The writer stopped early: ${report.writeError}`)} />
      <${Grid} label="Levels" kind="levels" columns=${['Level', ...levels.map(level => level.name)]}
        rows=${Object.entries(rows).map(([name, cell]) => [name, ...levels.map(cell)])} />
      ${report?.writes === 0 && html`<small>This table took no temporary row, so staleness is the bound that receipts proved.</small>`}
    <//>
    ${table.name !== 'system' && html`
      <${Commands} table=${table} level=${levels.find(level => level.name === chosen)}
        server=${cluster.nodes.find(node => node.name === cluster.self).address} />`}`;
}

function support(level, table) {
  if (level.refusal) return html`<${Badge} tone="warn">refuses it<//><p><small>${capitalize(level.refusal)}.</small></p>`;
  return level.name === table.level ? html`<${Badge} tone="ok">by default<//>` : html`<span class="badge plain">on request</span>`;
}

const share = (result, report, field) => result[field] / (Math.max(...report.levels.map(each => each[field])) || 1);

const latency = (result, report) => html`
  <b>${duration(result.medianMillis)}</b>
  <${Bar} to=${share(result, report, 'medianMillis')} />
  <small>median; 95 % in ${duration(result.p95Millis)}${result.refused > 0 && `; ${result.refused} refused`}</small>`;

function staleness(result, report) {
  if (!report.writes) return html`<b>${result.provenMillis === null ? 'no bound' : `≤ ${duration(result.provenMillis)}`}</b>`;
  return html`
    <b>${result.stale ? `up to ${duration(result.maxStalenessMillis)}` : 'none seen'}</b>
    <${Bar} tone="warn" to=${share(result, report, 'maxStalenessMillis')} />
    <small>${result.stale} of ${plural(result.answered, 'read')} stale</small>`;
}

const quote = word => (/^[\w.:-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

const flags = options => Object.entries(options).flatMap(([name, value]) => [`--${name.replaceAll('_', '-')}`, value]);
const assignments = options => Object.entries(options).map(([name, value]) => `${name} = '${value}'`).join(', ');

function Commands({ table, level, server }) {
  const capstan = (...words) => `./capstan ${[...words, '--server', server].map(quote).join(' ')}\n`;
  const copy = `${table.name}_new`;
  const [once, byCopy] = table.name.startsWith('sql.')
    ? [
      `SET capstan.consistency = '${level.name}';`,
      `CREATE TABLE new_table (…) WITH (${assignments(level.options)});\n`
        + 'INSERT INTO new_table SELECT * FROM old_table;',
    ]
    : [
      capstan('kv', 'get', 'KEY', '--table', table.name, '--level', level.name),
      capstan('table', 'create', copy, ...flags(level.options))
        + capstan('kv', 'export', 'rows.jsonl', '--table', table.name)
        + capstan('kv', 'import', 'rows.jsonl', '--table', copy),
    ];
  const [advice, always] = Object.keys(level.changes).length
    ? ['To make this level the default, while the table is in use:', capstan('table', 'alter', table.name, ...flags(level.changes))]
    : ['A quorum table cannot be altered to or from linearizable. Stop the writers and copy the rows, which drops their expiry:', byCopy];
  return html`
    <${Card} title="Commands for ${level.name}">
      ${!level.refusal && html`<p>To read at this level, with the table as it is:</p><pre>${once}</pre>`}
      ${level.name !== table.level && html`<p>${advice}</p><pre>${always}</pre>`}
    <//>`;
}
