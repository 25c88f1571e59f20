// The SQL sessions of all nodes, from pg_stat_activity: what they run, whom they wait for, and buttons that stop them.
import { useState } from '../lib/hooks.js';
import { useAnswer, useTask } from '../api.js';
import { query, refreshes } from '../sql/query.js';
import { Badge, Button, Card, Failure, Grid, Heading, Notice, count, duration, html, plural } from '../ui.js';

const TONES = { active: 'ok', 'idle in transaction': 'warn', 'idle in transaction (aborted)': 'bad' };

const sessions = withIdle => `
  SELECT /* console */ pid, node, usename, datname, application_name, state, query,
    CASE wait_event_type WHEN 'Lock' THEN array_to_string(pg_blocking_pids(pid), ', ') END AS blockers,
    1000 * extract(epoch FROM clock_timestamp() - state_change) AS millis
  FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND (${withIdle} OR state IS DISTINCT FROM 'idle')
  ORDER BY state = 'idle', state_change`;

/** @param {import('../app.js').PageProps} props */
export default function Sessions({ cluster }) {
  const [withIdle, setWithIdle] = useState(true);
  const [signal, startSignal] = useTask();
  const { value, error } = useAnswer(() => query(sessions(withIdle)), [withIdle, signal.value, refreshes(cluster)]);
  const send = (action, pid) => startSignal(() => query(`SELECT /* console */ pg_${action}_backend(${Number(pid)})`));
  const actions = html`<${Button} aria-pressed=${!withIdle} onClick=${() => setWithIdle(!withIdle)}>Hide idle<//>`;
  return html`
    <${Heading} title="Sessions">The SQL connections of all nodes, as in <code>pg_stat_activity</code>.<//>
    <${Failure} error=${error ?? signal.error} />
    ${value?.notices.map(notice => html`<${Notice} tone="warn">${notice}<//>`)}
    ${value && html`
      <${Card} title=${plural(value.count, 'session')} actions=${actions}
        note=${value.rows.length < value.count && `the first ${count(value.rows.length)}`}>
        <${Grid} label="Sessions" kind="queries" rows=${value.rows.map(row => sessionRow(row, send))} empty="Nobody is connected."
          columns=${['Latest statement', 'Process', 'Node', 'User', 'Database', 'Application', 'State', 'For', 'Stop']} />
      <//>`}`;
}

const State = ({ state, blockers }) => state && (blockers === null
  ? html`<${Badge} tone=${TONES[state] ?? 'plain'}>${state}<//>`
  : html`<${Badge} tone="bad">waits for ${blockers || 'a lock'}<//>`);

const sessionRow = (row, send) => [
  html`<code>${row.query}</code>`, row.pid, row.node, row.usename, row.datname, row.application_name,
  html`<${State} state=${row.state} blockers=${row.blockers ?? null} />`, row.millis && duration(Math.max(0, row.millis)),
  row.state && html`
    <span class="row">
      <${Button} off=${row.state !== 'active'} aria-label="Cancel the statement of ${row.pid}" onClick=${() => send('cancel', row.pid)}>Cancel<//>
      <${Button} aria-label="End session ${row.pid}" onClick=${() => send('terminate', row.pid)}>End<//>
    </span>`];
