// The fault lab: faults on the left, what the clients of each sample table see on the right.
import { useState } from '../lib/hooks.js';
import { post, sleep, useEvents, useTask } from '../api.js';
import { Button, Card, Choice, Failure, Heading, Notice, capitalize, html } from '../ui.js';
import { Faults } from './faults.js';
import { Lanes, Legend } from './lanes.js';
import { Corners } from './corners.js';
import { Shares } from './shares.js';
import { Verdict } from './verdict.js';

const MAX_ATTEMPTS = 20;
const RETRY_MILLIS = 250;

/** A starting node answers this just before it has its console. */
const NOT_FOUND = 404;

/** @param {import('../app.js').PageProps} props */
export default function Lab({ cluster }) {
  const { value: lab, error, forbidden } = useEvents('lab/events', {});
  const [action, start] = useTask();
  const obstacle = forbidden ? error : lab?.obstacle;
  const change = faults => start(() => changeFaults({ heal: false, links: [], nodes: [], ...faults }));
  return html`
    <div class="row">
      <${Heading} title="Fault lab">A client at each node keeps writing its own row and reading all of them. Break something.<//>
      ${!obstacle && html`<${Button} class="end" onClick=${() => start(() => post('lab/reset'))}>Clear history<//>`}
    </div>
    <${Failure} error=${action.error ?? (!lab && !forbidden && error)} />
    ${obstacle && html`<${Notice} tone="plain">${capitalize(obstacle)}.<//>`}
    ${lab && !obstacle && html`
      <div class="columns with-picture">
        <${Faults} nodes=${cluster.nodes} change=${change} />
        <div class="stack">
          ${lab.lacksTables && html`
            <${Card} title="The sample tables are missing">
              <p>The clients use the tables <code>demo</code> and <code>carts</code>. Their rows expire by themselves.</p>
              <p><${Button} class="primary" off=${action.busy} onClick=${() => start(() => post('lab/tables'))}>Create them<//></p>
            <//>`}
          ${lab.tables.map(table => html`
            <${Card} key=${table.name} title=${table.name}
              note="stays ${table.available ? 'available' : 'consistent'} · reads at ${table.level}"
              actions=${html`<${Button} onClick=${() => start(() => saveScenario(table.name))}>Save scenario<//>`}>
              <${Lanes} table=${table} faults=${lab.faults} timeMillis=${lab.timeMillis} />
              <${Verdict} table=${table} />
            <//>`)}
          <${Legend} />
          <${Corners} cluster=${cluster} />
          <${Shares} cluster=${cluster} />
          ${lab.protocols.length > 0 && html`
            <${AddTable} protocols=${lab.protocols} busy=${action.busy} add=${protocol => start(() => post('lab/protocol', { protocol }))} />`}
        </div>
      </div>`}`;
}

function AddTable({ protocols, busy, add }) {
  const [choice, setChoice] = useState();
  const protocol = protocols.includes(choice) ? choice : protocols[0];
  return html`
    <${Card} title="Compare another protocol">
      <div class="row">
        <${Choice} label="Protocol" value=${protocol} options=${protocols} onChange=${setChoice} />
        <${Button} off=${busy} onClick=${() => add(protocol)}>Add table<//>
      </div>
    <//>`;
}

/** A change can be repeated safely. Its answer is lost if it restarts the node that serves this page. */
async function changeFaults(change) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await post('lab/faults', change);
    } catch (failure) {
      if ((failure.cause && failure.cause !== NOT_FOUND) || attempt === MAX_ATTEMPTS) throw failure;
      await sleep(RETRY_MILLIS);
    }
  }
}

async function saveScenario(table) {
  const { text } = await post('lab/scenario', { table });
  const href = URL.createObjectURL(new Blob([text], { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download: `lab-${table}.scenario` }).click();
  URL.revokeObjectURL(href);
}
