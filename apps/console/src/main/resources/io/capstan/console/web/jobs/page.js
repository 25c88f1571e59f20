// The scheduled backups and the sinks of feeds: how far each has come, and what holds it up.
import { get, useRefreshed } from '../api.js';
import { size } from '../keyspace/strip.js';
import { refreshes } from '../sql/query.js';
import { Badge, Card, Failure, Grid, Heading, Notice, Time, age, capitalize, html } from '../ui.js';

const TONES = { running: 'ok', paused: 'warn', waiting: 'warn', behind: 'bad', stalled: 'bad', blocked: 'bad' };

export const useJobs = cluster => useRefreshed(async () => ({ ...(await get('jobs')), nowMillis: cluster.timeMillis }), [], refreshes(cluster));

/** A sentence for each backup or sink that does not simply run. */
export const problemsOf = jobs => [['backup', jobs?.backups ?? []], ['sink', jobs?.sinks ?? []]].flatMap(([kind, all]) => all
  .filter(({ job }) => job.state !== 'running')
  .map(({ job }) => ({ tone: TONES[job.state], text: `${kind} ${job.name} is ${job.state}${job.problem && `: ${job.problem}`}` })));

/** @param {import('../app.js').PageProps} props */
export default function Jobs({ cluster }) {
  const { value, error } = useJobs(cluster);
  const since = millis => (millis ? html`<b>${age((value.nowMillis - millis) / 1000)} ago</b> <small><${Time} millis=${millis} /></small>` : 'nothing yet');
  return html`
    <${Heading} title="Backups and feeds">What a restore would bring back, and how far other systems are behind.<//>
    <${Failure} error=${error} />
    ${problemsOf(value).map(({ tone, text }) => html`<${Notice} tone=${tone}>${capitalize(text)}<//>`)}
    ${value && html`
      <${Card} title="Scheduled backups" note="capstan backup schedule list">
        <${Grid} label="Scheduled backups" kind="standing" rows=${value.backups.map(backup => backupRow(backup, since))}
          columns=${['Backup', 'State', 'Restorable up to', 'Target', 'Schedule', 'Last full backup', 'Kept']}
          empty="The cluster takes no backups by itself. See capstan backup schedule create --help." />
      <//>
      <${Card} title="Sinks of feeds" note="capstan sink list">
        <${Grid} label="Sinks" kind="standing" rows=${value.sinks.map(sink => sinkRow(sink, since))}
          columns=${['Sink', 'State', 'Delivered up to', 'Target', 'Tables', 'Held for it']}
          empty="No feed goes to Kafka, a webhook or a search engine. See capstan sink create --help." />
      <//>`}`;
}

const firstCells = ({ name, owner, node, state, reachedMillis }, since) => [
  html`${name} <small>${owner && `of ${owner}`}</small>`,
  html`<${Badge} tone=${TONES[state]}>${state}<//> <small>${node && `on ${node}`}</small>`,
  since(reachedMillis),
];

const backupRow = ({ job, target, continuous, encrypted, everySeconds, keepSeconds, kept }, since) => [
  ...firstCells(job, since),
  html`<code>${target}</code> <small>${encrypted ? 'encrypted' : 'not encrypted'}</small>`,
  html`${continuous && 'continuous, '}in full every ${age(everySeconds)}
    ${kept && job.state !== 'paused' && html`<small>${kept.running ? 'one is running' : html`next: <${Time} millis=${kept.nextMillis} />`}</small>`}`,
  kept ? since(kept.lastMillis) : html`<span class="muted">hidden</span>`,
  html`for ${age(keepSeconds)} ${kept?.firstMillis > 0 && html`<small>${size(kept.bytes)} since <${Time} millis=${kept.firstMillis} /></small>`}`,
];

const sinkRow = ({ job, target, database, tables, maxLagSeconds }, since) => [
  ...firstCells(job, since),
  html`<code>${target}</code>`,
  html`${tables.join(', ')} <small>${database && `in ${database}`}</small>`,
  html`${size(job.heldBytes)} <small>for up to ${age(maxLagSeconds)}</small>`,
];
