// The latest sagas, and the steps and timeline of one of them.
import { useState } from '../lib/hooks.js';
import { post, useAnswer, useProperty } from '../api.js';
import { Badge, Button, Card, Facts, Failure, Grid, Heading, Notice, Time, capitalize, duration, html, submitting } from '../ui.js';
import { Timeline } from './timeline.js';

const TONES = { done: 'ok', running: 'warn', compensating: 'warn', cancelling: 'warn', failing: 'bad', failed: 'bad', paused: 'bad' };
const ENDED = ['done', 'failed', 'cancelled'];

const link = id => `#/sagas?${new URLSearchParams({ saga: id })}`;
const State = ({ of: { state, needsDecision } }) => html`
  <${Badge} tone=${needsDecision ? 'bad' : TONES[state] ?? 'plain'}>${state}${needsDecision && ', needs a decision'}<//>`;

/** @param {import('../app.js').PageProps} props */
export default function Sagas({ cluster }) {
  const [unfinishedOnly, setUnfinishedOnly] = useState(false);
  const named = useProperty(window, 'hashchange', () => new URLSearchParams(location.hash.split('?')[1]).get('saga'));
  const list = useAnswer(() => post('rows/sagas', { unfinishedOnly }), [unfinishedOnly, cluster.timeMillis]);
  const id = named ?? list.value?.[0]?.id;
  const one = useAnswer(async () => id && post('rows/saga', { id }), [id, cluster.timeMillis]);
  return html`
    <${Heading} title="Sagas">Steps that all take effect, or are compensated. Start one with <code>capstan saga run</code>.<//>
    <${Failure} error=${list.error ?? one.error} />
    ${list.value && html`
      <div class="columns with-list">
        <${Card} title="Latest">
          <form class="row" onSubmit=${submitting(({ saga }) => (location.hash = link(saga.trim())))}>
            <input name="saga" aria-label="Find a saga by its id" placeholder="Find by id" required />
          </form>
          <${Button} aria-pressed=${unfinishedOnly} onClick=${() => setUnfinishedOnly(!unfinishedOnly)}>Only unfinished<//>
          <nav class="list" aria-label="Sagas">${list.value.map(saga => html`
            <a key=${saga.id} href=${link(saga.id)} aria-current=${saga.id === id && 'page'}>
              ${saga.id}<small><${State} of=${saga} /> <${Time} millis=${saga.startedMillis} /></small>
            </a>`)}
          </nav>
          ${!list.value.length && html`<p class="muted">There are none that you may see.</p>`}
        <//>
        ${one.value && html`<${Saga} saga=${one.value} nowMillis=${cluster.timeMillis} />`}
      </div>`}`;
}

function Saga({ saga, nowMillis }) {
  const endMillis = ENDED.includes(saga.state) ? saga.updatedMillis : Math.max(saga.updatedMillis, nowMillis);
  const facts = {
    Name: saga.name,
    Owner: saga.owner,
    Started: html`<${Time} millis=${saga.startedMillis} />`,
    [ENDED.includes(saga.state) ? 'Took' : `On ${saga.node} for`]: duration(endMillis - saga.startedMillis),
  };
  return html`
    <div class="stack">
      <${Card} title=${saga.id} note=${html`<${State} of=${saga} />`}>
        ${saga.detail && html`
          <${Notice} tone=${saga.needsDecision ? 'bad' : 'warn'}>${capitalize(saga.detail)}
            ${saga.needsDecision && html`<p>Remove the cause, then run <code>capstan saga resume ${saga.id}</code>.</p>`}
          <//>`}
        <${Facts} facts=${facts} />
        <${Timeline} saga=${saga} endMillis=${endMillis} />
        <${Grid} label="Steps" columns=${['Step', 'State', 'Attempts', 'Result']} rows=${saga.steps.map(stepRow)} />
      <//>
      <${Card} title="Events" note="by the clock of each node">
        <${Grid} label="Events" kind="events" columns=${['After', 'Node', 'Step', 'Event']}
          rows=${saga.timeline.map(event => eventRow(saga, event))} />
      <//>
    </div>`;
}

function stepRow(step) {
  const next = step.nextAttemptMillis && html` <small>next attempt at <${Time} millis=${step.nextAttemptMillis} /></small>`;
  return [step.name, html`<${State} of=${step} />`, step.attempts, html`<p>${step.error || html`<code>${step.result}</code>`}${next}</p>`];
}

function eventRow(saga, { millis, node, step, kind, detail }) {
  const words = kind.replace(/^step_/, '').replaceAll('_', ' ');
  return [duration(Math.max(0, millis - saga.startedMillis)), node, step, html`<p>${words}${detail && `: ${detail}`}</p>`];
}
