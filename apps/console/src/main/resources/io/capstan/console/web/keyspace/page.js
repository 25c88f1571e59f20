// The shards of each table in the order of their keys, with sizes, loads and leaders, and the jobs that change them.
import { useState } from '../lib/hooks.js';
import { post, useAnswer } from '../api.js';
import { Badge, Bar, Button, Card, Choice, Failure, Grid, Heading, Pager, Time, capitalize, count, html, link, plural } from '../ui.js';
import { Legend, Strip, rate, requests, size } from './strip.js';

const JOB_TONES = { running: 'warn', cancelling: 'warn', failing: 'bad', failed: 'bad', done: 'ok' };

/** @param {import('../app.js').PageProps} props */
export default function KeySpace({ cluster, table }) {
  const [tablePage, setTablePage] = useState(0);
  const [view, setView] = useState({});
  const { shardPage = 0, withKeys = false } = view.table === table?.name ? view : {};
  const change = fields => setView({ table: table.name, shardPage, withKeys, ...fields });
  const request = { table: table?.name, tablePage, shardPage };
  const { value, error } = useAnswer(async () => table && ask(request, withKeys), [table?.name, tablePage, shardPage, withKeys, cluster.timeMillis]);
  return html`
    <${Heading} title="Key space">How each table is divided into shards, where its data and requests are, and what is changing.<//>
    <${Failure} error=${error ?? value?.keysError} />
    ${value && html`
      <${Card} title="Tables" note="their shards from the first key to the last">
        <${Tables} strips=${value.tables} tables=${cluster.tables} />
        <${Legend} />
        <${Pager} page=${tablePage} hasMore=${value.moreTables} onChange=${setTablePage} />
      <//>
      <${Card} title="Splits and moves" note="the latest jobs; capstan job list has all">
        <${Grid} label="Jobs" kind="jobs" columns=${['Job', 'Started', 'State', 'Progress']} rows=${value.jobs.map(jobRow)}
          empty="No shard has split, merged or moved lately." />
      <//>
      <${Card} title="Shards" note=${plural(table.shards, 'shard')} actions=${html`
        <${Button} aria-pressed=${withKeys} onClick=${() => change({ withKeys: !withKeys })}>Show keys<//>
        <${Choice} label="Table" value=${table.name} options=${cluster.tables.map(each => each.name)}
          labels=${cluster.tables.map(each => each.label)} onChange=${name => (location.hash = link('keyspace', name))} />`}>
        <${Grid} label="Shards" kind="shards" columns=${['Shard', 'From', 'Until', 'Size', 'Reads/s', 'Writes/s', 'Replicas']}
          rows=${value.shards.map(shardRow)} empty="There are no further shards." />
        <${Pager} page=${shardPage} hasMore=${value.moreShards} onChange=${next => change({ shardPage: next })} />
      <//>`}`;
}

/** Keys are rows' data. A viewer who may not see them still gets the rest. */
async function ask(request, withKeys) {
  if (!withKeys) return post('keyspace', request);
  return post('rows/keyspace', request).catch(async refusal => ({ ...(await post('keyspace', request)), keysError: refusal.message }));
}

function Tables({ strips, tables }) {
  const busiest = Math.max(1, ...strips.flatMap(strip => strip.segments.map(segment => requests(segment.usage))));
  return html`
    <div class="strips">${strips.map(({ name, shards, usage, segments }) => {
      const label = tables.find(each => each.name === name)?.label ?? name;
      return html`
        <div key=${name}>
          <a href=${link('keyspace', name)}>${label}</a>
          <small>${plural(shards, 'shard')}, ${usage ? `${size(usage.bytes)}, ${rate(requests(usage))}/s` : 'size unknown'}</small>
        </div>
        <${Strip} key="strip ${name}" label=${label} segments=${segments} busiest=${busiest} />`;
    })}</div>`;
}

const bound = (key, end) => (key === '' ? html`<span class="muted">${end}</span>` : key == null ? html`<span class="muted">hidden</span>` : html`<code>${key}</code>`);

function shardRow({ segment: { first, usage, leader, job }, from, until, replicas, hotRow, partition }) {
  const replica = ({ node, catchesUp }) => html`
    <span class="badge ${catchesUp ? 'warn' : node === leader ? 'ok' : 'plain'}">${node}${catchesUp ? ' catches up' : node === leader && ' leader'}</span>`;
  return [
    html`s${first} ${job && html`<${Badge} tone="warn">${job}<//>`}${partition && html`<small>partition ${partition.name ?? 'with an entry'}: ${partition.placement || 'anywhere'}</small>`}`,
    bound(from, 'start'),
    bound(until, 'end'),
    ...(usage ? [size(usage.bytes), rate(usage.reads), rate(usage.writes)] : ['unknown', '–', '–']),
    html`<div class="row tight">${replicas.map(replica)}${hotRow != null && html`<span>hot row <code>${hotRow}</code></span>`}</div>`,
  ];
}

function jobRow({ id, description, state, automatic, done, total, detail, startedMillis }) {
  return [
    html`${capitalize(description)} <small>job ${id}${automatic && ', automatic'}</small>`,
    html`<${Time} millis=${startedMillis} />`,
    html`<${Badge} tone=${JOB_TONES[state] ?? 'plain'}>${state}<//>`,
    html`${total > 0 && html`<${Bar} to=${done / total} /><small>${count(done)} of ${count(total)}</small> `}${detail}`,
  ];
}
