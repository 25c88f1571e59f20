// The processor, memory and disk of each node, and its region.
import { get, useRefreshed } from '../api.js';
import { nodeState, place } from '../cluster/network.js';
import { size } from '../keyspace/strip.js';
import { refreshes } from '../sql/query.js';
import { Badge, Bar, Card, Failure, Grid, Heading, age, count, duration, html, plural, share, sum } from '../ui.js';

/** From this share on, a resource is nearly used up; the alerts have the same limit. */
const HIGH = 0.85;

/** A node takes a sample every ten seconds. */
const STALE_MILLIS = 60_000;

/** @param {import('../app.js').PageProps} props */
export default function Nodes({ cluster }) {
  const { value, error } = useRefreshed(() => get('figures'), [], refreshes(cluster));
  const nodes = cluster.nodes.map(node => ({ ...node, now: (node.alive && value?.nodes[node.name]) || {} })).sort((a, b) => place(a).localeCompare(place(b)));
  const regions = [...Map.groupBy(nodes, node => node.locality.region || 'none')];
  return html`
    <${Heading} title="Nodes">What each node uses of its machine. A node's name leads to its history.<//>
    <${Failure} error=${error} />
    <${Card} title="Resources" note="from the last ten seconds">
      <${Grid} label="Resources" kind="resources" rows=${nodes.map(node => nodeRow(node, cluster.timeMillis))}
        columns=${['Node', 'State', 'Processor', 'Machine load', 'Heap', 'Process memory', 'Disk', 'Replicas', 'Up for']} />
    <//>
    <${Card} title="Regions" note="with the shortest round trips between them">
      <${Grid} label="Regions" columns=${['Region', 'Nodes that answer', 'Replicas', 'Leads', 'Requests/s', ...regions.map(([name]) => `to ${name}`)]}
        rows=${nodes.some(node => node.locality.region) ? regions.map(region => regionRow(region, regions)) : []}
        empty="No node names a region. Start nodes with --locality region=NAME,zone=NAME to spread replicas over them." />
    <//>`;
}

const usage = (used, text) => (used >= 0
  ? html`${used >= HIGH ? html`<${Badge} tone="bad">${share(used)}<//>` : share(used)} <small>${text}</small><${Bar} to=${Math.min(1, used)} tone=${used >= HIGH ? 'bad' : 'ok'} />`
  : '–');

function nodeRow(node, timeMillis) {
  const { now } = node;
  const { tone, label } = nodeState(node);
  return [
    html`<a href="#/history?${new URLSearchParams({ node: node.name })}">${node.name}</a> <small>${place(node)}</small>`,
    html`<${Badge} tone=${tone}>${label}<//>${timeMillis - now.time_ms > STALE_MILLIS && html`<${Badge} tone="warn">figures ${age((timeMillis - now.time_ms) / 1000)} old<//>`}`,
    usage(now.processor_share, `of ${plural(now.cores, 'core')}`),
    now.machine_load > now.cores ? html`<${Badge} tone="warn">${now.machine_load.toFixed(1)}<//>` : now.machine_load?.toFixed(1) ?? '–',
    usage(now.heap_bytes / now.heap_limit_bytes, `of ${size(now.heap_limit_bytes)}`),
    now.resident_bytes ? size(now.resident_bytes) : '–',
    usage(now.disk_used_share, `${size(Math.round(now.disk_bytes * (1 - now.disk_used_share)))} free`),
    node.alive ? html`${count(node.replicas)} <small>${now.data_bytes >= 0 && `with ${size(now.data_bytes)}`}</small>` : '–',
    now.uptime_seconds ? age(now.uptime_seconds) : '–',
  ];
}

function regionRow([name, nodes], regions) {
  const alive = nodes.filter(node => node.alive);
  const trips = alive.flatMap(node => node.figures?.roundTrips ?? []);
  const tripTo = others => {
    const times = trips.filter(trip => others.some(other => other.alive && other.name === trip.to)).map(trip => trip.micros / 1000);
    return duration(times.length ? Math.min(...times) : null);
  };
  return [
    name,
    html`<${Badge} tone=${alive.length === nodes.length ? 'ok' : alive.length ? 'warn' : 'bad'}>${alive.length} of ${nodes.length}<//>`,
    ...[node => node.replicas, node => node.leads, node => node.now.requests ?? 0].map(figure => (alive.length ? count(sum(alive.map(figure))) : '–')),
    ...regions.map(([, others]) => tripTo(others)),
  ];
}
