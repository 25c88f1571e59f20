// The frame of every page: navigation, theme, and the stream of the cluster's state.
import { render } from './lib/preact.js';
import { useEffect, useMemo, useRef } from './lib/hooks.js';
import { get, useAnswer, useEvents, useProperty } from './api.js';
import { addLoad } from './overview/load.js';
import { Badge, Button, Failure, html } from './ui.js';

/**
 * @typedef {{name: string, address: string, locality: {region: string, zone: string}, alive: boolean, cutOff: boolean, replicas: number, leads: number, unheard: string[],
 *   figures: ?{requests: object, events: object[], roundTrips: {to: string, micros: number}[], faults: ?object}}} Node
 * @typedef {{name: string, label: string, replication: string, shards: number, level: string}} Table
 * @typedef {{self: string, timeMillis: number, summary: object, nodes: Node[], tables: Table[],
 *   latencyBoundsMillis: number[]}} Cluster
 * @typedef {{cluster: Cluster, load: import('./overview/load.js').Load[], table?: Table, parameters: URLSearchParams}} PageProps
 */

/** Each page is the default export of page.js in the folder of its name. */
const GROUPS = {
  Health: { overview: 'Overview', history: 'History', nodes: 'Nodes', hot: 'Hot spots' },
  Data: { tables: 'Tables', sql: 'SQL', conflicts: 'Conflicts', held: 'Held', jobs: 'Backups and feeds' },
  Activity: { statements: 'Statements', sessions: 'Sessions', sagas: 'Sagas' },
  Replication: { cluster: 'Cluster', keyspace: 'Key space', consistency: 'Consistency', lab: 'Fault lab' },
};
const TITLES = Object.assign({}, ...Object.values(GROUPS));

/** How often the page asks which SQL tables the key-value tables hold. */
const NAMES_MILLIS = 5000;

function App() {
  const [path, query] = useProperty(window, 'hashchange', () => location.hash).slice('#/'.length).split('?');
  const page = Object.hasOwn(TITLES, path) ? path : 'overview';
  const module = useAnswer(() => import(`./${page}/page.js`), [page]);
  const { value: cluster, error } = useEvents('events');
  const user = useAnswer(() => get('user'), [!error]).value?.name;
  const sqlTables = useAnswer(() => get('sql-tables'), [Math.floor((cluster?.timeMillis ?? 0) / NAMES_MILLIS)]).value;
  for (const each of cluster?.tables ?? []) each.label = each.name.startsWith('sql.') && sqlTables?.[each.name] || each.name;
  const history = useRef({ points: [] });
  const load = useMemo(() => cluster && addLoad(history.current, cluster), [cluster?.timeMillis]);
  const parameters = new URLSearchParams(query);
  const table = cluster?.tables.find(each => each.name === parameters.get('table')) ?? cluster?.tables[0];
  const title = [parameters.get('name'), TITLES[page], 'Capstan'].filter(Boolean).join(' · ');
  useEffect(() => void (document.title = title), [title]);
  return html`
    <header>
      <span class="row"><img src="/console/icon.svg" alt="" width="26" height="26" /><b>Capstan</b></span>
      <nav aria-label="Pages">
        ${Object.entries(GROUPS).map(([group, titles]) => html`
          <div role="group" aria-labelledby="group-${group}">
            <small id="group-${group}">${group}</small>
            <div>${Object.entries(titles).map(([name, title]) => html`<a href="#/${name}" aria-current=${name === page && 'page'}>${title}</a>`)}</div>
          </div>`)}
      </nav>
      <span class="row end">
        ${page !== 'lab' && html`<${ActiveFaults} nodes=${cluster?.nodes ?? []} />`}
        ${cluster && html`<${Badge} tone=${error ? 'bad' : 'ok'}>${error ? 'lost' : 'live from'} ${cluster.self}<//>`}
        <${Button} onClick=${switchTheme}>Theme<//>
        ${user && html`<span class="user" title="You are logged in as ${user}">${user}</span><a href="/console/logout">Log out</a>`}
      </span>
    </header>
    <main>
      <${Failure} error=${error ? `This page is not up to date: ${error}.` : module.error} />
      ${cluster && module.value
        ? html`<${module.value.default} cluster=${cluster} load=${load} table=${table} parameters=${parameters} />`
        : html`<p class="muted">Asking the nodes…</p>`}
    </main>`;
}

/** @param {{nodes: Node[]}} props */
function ActiveFaults({ nodes }) {
  const millis = Math.max(0, ...nodes.map(node => node.figures?.faults?.healsInMillis ?? 0));
  return millis > 0 && html`<a class="badge warn" href="#/lab">Faults heal in ${Math.ceil(millis / 1000)} s</a>`;
}

function switchTheme() {
  const { dataset } = document.documentElement;
  const dark = dataset.theme ? dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  dataset.theme = localStorage.theme = dark ? 'light' : 'dark';
}

document.documentElement.dataset.theme = localStorage.theme ?? '';
render(html`<${App} />`, document.body);
