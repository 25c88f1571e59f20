// Nodes and links, the shards of a table, and the replicas of one shard.
import { useState } from '../lib/hooks.js';
import { post, useAnswer } from '../api.js';
import { Badge, Button, Card, Choice, Dialog, Failure, Grid, Heading, count, html, link, plural } from '../ui.js';
import { LinkGrid, Network } from './network.js';

const ROLES = { L: 'leader', F: 'follower', C: 'candidate', P: 'pre-candidate', N: 'learner', Q: 'replica', S: 'spare' };

/** @param {import('../app.js').PageProps} props */
export default function Cluster({ cluster, table }) {
  return html`
    <${Heading} title="Cluster">Which nodes hear each other, and where the replicas of each table are.<//>
    <div class="columns with-picture">
      <${Card} title="Links" note="with round-trip times">
        <${Network} nodes=${cluster.nodes} />
        <${LinkGrid} nodes=${cluster.nodes} cell=${(from, to, { tone, label }) => html`<span class="badge ${tone}">${label}</span>`} />
      <//>
      ${table && html`
        <${Card} title="Shards" note="${plural(table.shards, 'shard')}, replicated by ${table.replication}" actions=${html`
          <${Choice} label="Table" value=${table.name} options=${cluster.tables.map(each => each.name)}
            labels=${cluster.tables.map(each => each.label)}
            onChange=${name => (location.hash = link('cluster', name))} />`}>
          <${Shards} key=${table.name} table=${table} timeMillis=${cluster.timeMillis} />
        <//>`}
    </div>`;
}

function Shards({ table, timeMillis }) {
  const [page, setPage] = useState(0);
  const [openId, setOpenId] = useState();
  const { value, error } = useAnswer(() => post('shards', { table: table.name, page }), [page, timeMillis]);
  if (!value) return html`<${Failure} error=${error} />`;
  const pages = Array.from({ length: Math.ceil(value.total / value.pageSize) }, (_, i) => i + 1);
  const open = value.shards.find(shard => shard.id === openId);
  const row = shard => [
    `s${shard.id}`,
    html`<div class="row tight">${shard.replicas.map(replica => html`<${Replica} ...${replica} />`)}</div>`,
    shard.spareNodes < 0 ? html`<${Badge} tone="bad">refuses requests<//>` : plural(shard.spareNodes, 'node'),
    html`<${Button} class="link" aria-label="Details of s${shard.id}" onClick=${() => setOpenId(shard.id)}>Details<//>`,
  ];
  return html`
    <${Grid} label="Shards" columns=${['Shard', 'Replicas', 'May lose', 'Group']} rows=${value.shards.map(row)} />
    ${pages.length > 1 && html`<${Choice} label="Page" value=${page + 1} options=${pages} onChange=${next => setPage(next - 1)} />`}
    ${open && html`
      <${Dialog} title="Shard s${open.id} of ${table.label}" onClose=${() => setOpenId()}>
        <${Group} replicas=${open.replicas} fields=${table.hasLeader ? LOG_FIELDS : LEADERLESS_FIELDS} />
      <//>`}`;
}

const role = status => (status ? ROLES[status.role] ?? status.role : 'silent');

function Replica({ node, status, problem, missing }) {
  const text = `${node} ${role(status)}${status?.role === 'Q' && missing ? `, lacks ${count(missing)}` : ''}`;
  if (problem) return html`<${Badge} tone="bad" title=${problem}>${text}<//>`;
  return html`<span class="badge ${status?.role === 'L' ? 'ok' : 'plain'}">${text}</span>`;
}

const LOG_FIELDS = { term: 'Term', last: 'Last entry', commit: 'Commit index', applied: 'Applied' };
const LEADERLESS_FIELDS = { last: 'Last entry', applied: 'Applied', missing: 'Missing mutations' };

function Group({ replicas, fields }) {
  const row = ({ node, status, problem, missing }) => {
    const figures = status && status.role !== 'S' ? { ...status, missing } : status;
    const cells = Object.keys(fields).map(field => (figures?.[field] == null ? '–' : count(figures[field])));
    return [node, role(status), ...cells, problem || 'none'];
  };
  return html`
    <${Grid} label="Replicas" columns=${['Node', 'Role', ...Object.values(fields), 'Problem']} rows=${replicas.map(row)} />
    <pre>${replicas.filter(each => each.status?.detail).map(each => `${each.node}: ${each.status.detail}\n`)}</pre>
    <small>The nodes report at slightly different moments, so small differences are normal under load.</small>`;
}
