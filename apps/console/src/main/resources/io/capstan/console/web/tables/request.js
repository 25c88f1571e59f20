// The receipt of a request, and its trace through the nodes as a timeline.
import { post, sleep, useAnswer } from '../api.js';
import { Bar, Card, Facts, Failure, Grid, duration, html } from '../ui.js';

const MAX_SPANS = 60;

/** Replicas that the answer did not wait for need a moment to record their spans. */
const SETTLE_MILLIS = 150;

const STEPS = {
  request: 'handle the request',
  ask: 'ask a replica',
  serve: 'serve',
  append: 'append to the log',
  fsync: 'sync the disk',
  commit: 'wait for the commit',
  apply: 'apply',
};

/** @param {{name: string, answer: {trace: string, receipt?: object}}} props */
export function Request({ name, answer: { trace, receipt } }) {
  const { value, error, busy } = useAnswer(async () => {
    await sleep(SETTLE_MILLIS);
    return post('trace', { id: trace });
  }, [trace]);
  return html`
    <${Card} title="${receipt ? 'Receipt and trace' : 'Trace'} of the last ${name}">
      ${receipt && html`<${Receipt} ...${receipt} />`}
      <${Failure} error=${error} />
      ${value && !busy && html`<${Timeline} spans=${value.flatMap(({ node, spans }) => spans.map(span => ({ ...span, node })))} />`}
      <p><small>Times come from each node's own clock. In a terminal: <code>./capstan trace ${trace}</code></small></p>
    <//>`;
}

function Receipt({ level, shard, position, answered, spares, silent, stalenessMillis, attempts, tookMillis }) {
  const badges = (nodes, tone, note = '') => nodes.map(node => html`<span class="badge ${tone}">${node}${note}</span>`);
  const age = stalenessMillis === null ? 'of any age' : `at most ${duration(stalenessMillis)} old`;
  return html`<${Facts} facts=${{
    Guarantee: level ? `${level}, ${age}` : 'durable',
    [level ? 'Answered by' : 'Held by']: html`
      <div class="row tight">${badges(answered, 'ok')}${badges(spares, 'warn', ' as spare')}${badges(silent, 'plain', ' not yet')}</div>`,
    'Shard and position': `${shard} at ${position}`,
    Took: `${duration(tookMillis)}${attempts > 1 ? `, ${attempts} attempts` : ''}`,
  }} />`;
}

function Timeline({ spans }) {
  const shown = spans.toSorted((a, b) => a.start_us - b.start_us || b.took_us - a.took_us).slice(0, MAX_SPANS);
  const start = shown[0]?.start_us;
  // Followers learn of a commit much later. The scale ends with the answer, so that its steps stay visible.
  const requests = shown.filter(span => span.name === 'request');
  const length = Math.max(1, ...(requests.length ? requests : shown).map(span => span.start_us + span.took_us - start));
  const row = span => [
    span.node,
    html`${STEPS[span.name] ?? span.name} <small>${span.shard} ${span.detail}</small>`,
    duration(span.took_us / 1000),
    span.start_us - start > length ? html`<small>after the answer</small>` : html`
      <${Bar} from=${(span.start_us - start) / length} to=${(span.start_us + span.took_us - start) / length}
        tone=${{ request: 'plain', ask: 'plain', fsync: 'warn' }[span.name]} />`,
  ];
  return html`
    <${Grid} label="Trace" kind="timeline" columns=${['Node', 'Step', 'Took', `0 to ${duration(length / 1000)}`]}
      rows=${shown.map(row)} empty="No node recorded a step." />
    ${spans.length > MAX_SPANS && html`<small>The first ${MAX_SPANS} of ${spans.length} steps.</small>`}`;
}
