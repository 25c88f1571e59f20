// Turns the nodes' request totals into rates and latencies.
import { sum } from '../ui.js';

export const WINDOW_MILLIS = 120_000;

/** @typedef {{timeMillis: number, done: number, failed: number, median: ?number, high: ?number, byNode: Map<string, number>}} Load */

/**
 * Adds the load between the last event and this one to the history, and returns its points.
 * @param {{last?: import('../app.js').Cluster, points: Load[]}} history
 * @param {import('../app.js').Cluster} cluster
 */
export function addLoad(history, cluster) {
  if (history.last) history.points.push(between(history.last, cluster));
  history.points = history.points.filter(point => point.timeMillis >= cluster.timeMillis - WINDOW_MILLIS);
  history.last = cluster;
  return history.points;
}

function between(earlier, later) {
  const seconds = (later.timeMillis - earlier.timeMillis) / 1000;
  const totals = (cluster, name) => cluster.nodes.find(node => node.name === name)?.figures?.requests;
  // Totals that fell are those of a node that has restarted.
  const nodes = later.nodes
    .map(({ name }) => ({ name, before: totals(earlier, name), after: totals(later, name) }))
    .filter(({ before, after }) => before && after && after.done >= before.done && after.failed >= before.failed);
  const increase = field => sum(nodes.map(node => field(node.after) - field(node.before)));
  const within = later.latencyBoundsMillis.map((_, bucket) => increase(each => each.doneWithin[bucket]));
  return {
    timeMillis: later.timeMillis,
    done: increase(each => each.done) / seconds,
    failed: increase(each => each.failed) / seconds,
    median: quantile(0.5, within, later.latencyBoundsMillis),
    high: quantile(0.99, within, later.latencyBoundsMillis),
    byNode: new Map(nodes.map(node => [node.name, (node.after.done - node.before.done) / seconds])),
  };
}

/** Assumes that the latencies within a bucket are spread evenly. */
function quantile(fraction, within, bounds) {
  const rank = fraction * within.at(-1);
  if (rank <= 0) return null;
  const bucket = within.findIndex(requests => requests >= rank);
  const [below, lower] = [within[bucket - 1] ?? 0, bounds[bucket - 1] ?? 0];
  return lower + ((bounds[bucket] - lower) * (rank - below)) / (within[bucket] - below);
}
