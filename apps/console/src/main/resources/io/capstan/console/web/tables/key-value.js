// Browses and edits the rows of a key-value table.
import { useState } from '../lib/hooks.js';
import { post, useAnswer, useTask } from '../api.js';
import { Button, Card, Choice, Failure, Grid, Notice, Pager, Time, html, submitting, unseen } from '../ui.js';
import { RowEditor } from './editor.js';
import { Request } from './request.js';

/** @param {{table: import('../app.js').Table, levels: string[]}} props */
export function KeyValueRows({ table, levels }) {
  // `starts`: where each page up to the present one begins. `write`: the answer that caused this scan, if any.
  const [view, setView] = useState({ level: table.level, prefix: '', starts: [''] });
  const { level, prefix, starts, write } = view;
  const show = changes => setView({ level, prefix, starts: [''], ...changes });
  const call = (route, body) => post(`rows/${route}`, { table: table.name, level, ...body });
  const { value: page, error, busy } = useAnswer(() => call('scan', { prefix, after: starts.at(-1) }), [view]);
  const [editing, edit] = useTask();
  const row = ({ key, value, writtenMillis }) => [
    key,
    value,
    html`<${Time} millis=${writtenMillis} />`,
    html`<${Button} class="link" aria-label="Edit ${key}" onClick=${() => edit(() => call('get', { key }))}>Edit<//>`,
  ];
  return html`
    <${Card} title="Rows" note=${busy && 'reading…'} actions=${html`
      <${Button} class="primary" onClick=${() => edit(async () => ({ rows: [] }))}>Add row<//>`}>
      <form class="row" onSubmit=${submitting(show)}>
        <label>Key begins with<input name="prefix" /></label>
        <button>Filter</button>
        <span class="end"><${Choice} label="Level" value=${level} options=${levels} onChange=${next => show({ level: next })} /></span>
      </form>
      <${Failure} error=${error ?? editing.error} />
      ${page && html`
        <${Grid} label="Rows" kind="data" columns=${['Key', 'Value', 'Written', unseen('Actions')]} rows=${page.rows.map(row)} empty="No rows." />
        <${Pager} page=${starts.length - 1} hasMore=${!!page.more}
          onChange=${next => busy || show({ starts: [...starts, page.more].slice(0, next + 1) })} />`}
    <//>
    ${(write ?? page) && html`<${Request} name=${write ? 'write' : 'scan'} answer=${write ?? page} />`}
    ${editing.value && html`
      <${Editor} rows=${editing.value.rows} call=${call} onDone=${answer => show({ starts, write: answer })}
        onClose=${() => edit(async () => null)} />`}`;
}

/** `rows`: the values of one key; none for a new row. */
function Editor({ rows, call, ...handlers }) {
  const [row] = rows;
  async function save(form) {
    if (!row && (await call('get', form)).rows.length) throw new Error('There is a row with this key already. Edit that one.');
    return call('write', { version: '', ...row, ...form });
  }
  return html`
    <${RowEditor} save=${save} remove=${row && (() => call('write', { ...row, value: null }))} ...${handlers}>
      ${rows.length > 1 && html`
        <${Notice} tone="warn">This key has ${rows.length} concurrent values. What you save replaces them all.<//>
        ${rows.map(each => html`<pre>${each.value}</pre>`)}`}
      <label class="field">Key<input name="key" required autofocus=${!row} readonly=${!!row} defaultValue=${row?.key} /></label>
      <label class="field">Value<textarea name="value" rows="6" autofocus=${!!row} defaultValue=${row?.value} /></label>
      <small>
        Bytes that are not text are written like <code>\\x00ff</code>.
        ${row?.expiresMillis && html` The row keeps its expiry, <${Time} millis=${row.expiresMillis} />.`}
      </small>
    <//>`;
}
