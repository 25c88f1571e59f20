// Runs SQL, and shows its results and its trace.
import { useState } from '../lib/hooks.js';
import { post, useTask } from '../api.js';
import { Request } from '../tables/request.js';
import { Button, Card, Choice, Failure, Grid, Heading, count, duration, html, plural, submitting } from '../ui.js';
import { databasesOf } from './query.js';

/** The script and its database outlast a visit to another page. */
const draft = { sql: '', database: 'capstan' };

/** @param {?string} value */
export const cell = value => value ?? html`<i class="muted">NULL</i>`;

/** @param {import('../app.js').PageProps} props */
export default function Sql({ cluster }) {
  const [{ value: answer, error, busy }, start] = useTask();
  const [database, setDatabase] = useState(draft.database);
  const onKeyDown = event => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && event.target.form.requestSubmit();
  return html`
    <${Heading} title="SQL">Each run has a session of its own. Its statements form one transaction, unless they say otherwise.<//>
    <form class="card" onSubmit=${submitting(form => busy || start(() => post('sql', { ...form, database })))}>
      <label class="field">Script<textarea name="sql" rows="7" required spellcheck=${false} placeholder="SELECT version();"
        value=${draft.sql} onInput=${event => (draft.sql = event.target.value)} onKeyDown=${onKeyDown} /></label>
      <div class="row">
        <${Button} type="submit" class="primary" off=${busy}>${busy ? 'Running…' : 'Run'}<//>
        <small role="status">${answer && !busy ? `Took ${duration(answer.tookMillis)}` : 'or press Ctrl+Enter'}</small>
        <span class="end">
          <${Choice} label="Database" value=${database} options=${[...new Set([...databasesOf(cluster), database])]}
            onChange=${name => setDatabase((draft.database = name))} />
        </span>
      </div>
    </form>
    <${Failure} error=${error ?? answer?.error} />
    ${answer && html`
      ${answer.error && answer.results.length > 0 && html`
        <p>These statements ran before the error. Unless it says that the outcome is unknown, what they had not committed was rolled back.
          But outside BEGIN, a write to a table without isolation can have committed at once.</p>`}
      ${answer.notices.map(notice => html`<pre>${notice}</pre>`)}
      ${answer.results.map(result => html`<${Result} ...${result} />`)}
      <${Request} name="run" answer=${answer} />`}`;
}

const Result = ({ tag, columns, rows, count: all }) => html`
  <${Card} title=${tag} note=${rows.length < all && `the first ${count(rows.length)} of ${plural(all, 'row')}`}>
    ${columns.length > 0 && html`
      <${Grid} label="Result" kind="data" columns=${columns} rows=${rows.map(row => row.map(cell))} empty="No rows." />`}
  <//>`;
