// The list of tables, and the rows and guarantee card of one of them.
import { useState } from '../lib/hooks.js';
import { post, useAnswer } from '../api.js';
import { Card, Failure, Heading, html, link, plural } from '../ui.js';
import { KeyValueRows } from './key-value.js';
import { SqlTables } from './relations.js';

/** @param {import('../app.js').PageProps} props */
export default function Tables({ cluster, table }) {
  const [search, setSearch] = useState('');
  const found = cluster.tables.filter(each => each.label.toLowerCase().includes(search.trim().toLowerCase()));
  return html`
    <${Heading} title="Tables">Browse and edit rows. Every request shows who answered it, and where its time went.<//>
    <div class="columns with-list">
      <div class="card">
        <label class="field">Find a table<input type="search" onInput=${event => setSearch(event.target.value)} /></label>
        <nav class="list" aria-label="Tables">
          ${found.map(each => html`
            <a key=${each.name} href=${link('tables', each.name)} aria-current=${each === table && 'page'}>
              ${each.label}<small>${each.replication}, ${plural(each.shards, 'shard')}</small>
            </a>`)}
        </nav>
      </div>
      ${table && html`<${Table} key=${table.name} table=${table} />`}
    </div>`;
}

function Table({ table }) {
  const { value, error } = useAnswer(() => post('card', { table: table.name }), []);
  if (!value) return html`<${Failure} error=${error} />`;
  const [head, ...lines] = value.card.split('\n');
  const database = table.name.match(/^sql\.([^.]+)/)?.[1];
  const levels = value.levels.filter(level => !level.refusal).map(level => level.name);
  return html`
    <div class="stack">
      <${Card} title="Guarantees" note=${head.replace(table.name, () => table.label)} actions=${html`<a href=${link('consistency', table.name)}>Compare levels</a>`}>
        <dl class="terms">
          ${lines.map(line => line.match(/(\S+)\s*(.*)/)).map(([, term, text]) => html`<dt>${term}</dt><dd>${text}</dd>`)}
        </dl>
      <//>
      ${database
        ? html`<${SqlTables} database=${database} label=${table.label} />`
        : table.name !== 'system' && html`<${KeyValueRows} table=${table} levels=${levels} />`}
    </div>`;
}
