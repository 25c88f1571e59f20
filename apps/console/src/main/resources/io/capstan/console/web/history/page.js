// The figures of the last week, from the files of the nodes. Series.java lists them.
import { useState } from '../lib/hooks.js';
import { post, useRefreshed } from '../api.js';
import { rate, size } from '../keyspace/strip.js';
import { Choice, Failure, Heading, age, count, duration, html, share } from '../ui.js';
import { Chart, axisTop } from './chart.js';
import { PeriodChoice, Silent, navigate, periodOf } from './period.js';

const unit = (format, least) => ({ format, top: peak => axisTop(Math.max(least, peak)) });
const RATE = unit(value => `${rate(value)}/s`, 2);
const [COUNT, TIME] = [unit(count, 2), unit(duration, 1)];
const AGE = { format: age, top: peak => [10, 60, 240, 600, 3600, 14_400, 86_400].find(top => top >= peak) ?? 86_400 * axisTop(peak / 86_400) };
const SHARE = { format: share, top: () => 1 };
const BYTES = { format: value => size(Math.round(value)), top: peak => 2 ** Math.max(11, Math.ceil(Math.log2(peak))) };

const CHARTS = {
  requests: ['Requests', RATE], failed_requests: ['Refused or unknown', RATE], p99_millis: ['Latency, 99th percentile', TIME],
  statements: ['SQL statements', RATE], failed_statements: ['Failed statements', RATE], statement_millis: ['Mean time of a statement', TIME],
  processor_share: ['Processor', SHARE], resident_bytes: ['Memory of the process', BYTES], heap_bytes: ['Heap', BYTES],
  disk_used_share: ['Disk in use', SHARE], data_bytes: ['Size of the replicas', BYTES], sync_millis: ['Time of a disk sync', TIME],
  unheard_nodes: ['Nodes that it does not hear', COUNT], without_leader: ['Replicas without a leader', COUNT], leaders: ['Shards that it leads', COUNT],
  median_millis: ['Latency, median', TIME], gc_share: ['Garbage collection', unit(share, 0.1)], connections: ['Connections', COUNT],
  uptime_seconds: ['Time since its start', AGE], backup_age_seconds: ['Age of the backup', AGE], sink_lag_seconds: ['Lag of the slowest sink', AGE],
  machine_load: ['Load of the machine', unit(load => load.toFixed(1), 1)],
};

/** @param {import('../app.js').PageProps} props */
export default function History(props) {
  const period = periodOf(props);
  const names = props.cluster.nodes.map(node => node.name);
  const only = names.find(name => name === props.parameters.get('node')) ?? '';
  const [pointer, setPointer] = useState(null);
  const { value, error } = useRefreshed(async () => ({ ...(await post('history', period)), period }), [period.span, period.until], period.tick);
  const nodes = Object.entries(value?.nodes ?? {}).filter(([name]) => !only || name === only);
  const charts = Object.entries(CHARTS).filter(([field]) => nodes.some(([, node]) => node.series[field]));
  const lines = field => nodes.map(([name, node]) => ({ name, number: names.indexOf(name), from: node.from_ms, step: node.step_ms, values: node.series[field] ?? [] }));
  return html`
    <${Heading} title="History">The last week, in your time zone. Point at a chart for its values, and drag across it to look closer.<//>
    <div class="row">
      <${PeriodChoice} period=${period} />
      <${Choice} label="Show" value=${only} options=${['', ...names]} labels=${['all nodes', ...names]} onChange=${node => navigate({ node })} />
      ${nodes.length > 0 && html`<span class="muted">One point for ${age(nodes[0][1].step_ms / 1000)}</span>`}
      <a class="end" href="#/statements?${props.parameters}">Slow statements of this period</a>
    </div>
    <${Failure} error=${error} />
    <${Silent} nodes=${value?.silent} />
    ${value && !charts.length && html`<p class="muted">There are no samples of this period.</p>`}
    <div class="charts">${charts.map(([field, [title, itsUnit]]) => html`
      <${Chart} key=${field} title=${title} unit=${itsUnit} lines=${lines(field)} period=${value.period} pointer=${pointer} onPoint=${setPointer} />`)}
    </div>`;
}
