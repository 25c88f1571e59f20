// One lane for each step of a saga, with a bar for each attempt of its action and of its compensation.
import { duration, html, percent } from '../ui.js';

const LEGEND = { done: 'done', failed: 'failed or unknown', open: 'without an outcome', compensation: 'compensation' };

/** An attempt lasts from its start to the step's next event. One that a takeover interrupts has no outcome. */
function attempts(timeline, step, endMillis) {
  const events = timeline.filter(event => event.step === step || ['taken_over', 'events_left_out', 'paused'].includes(event.kind));
  return events.flatMap((event, i) => {
    if (!event.kind.endsWith('_started')) return [];
    const next = events[i + 1];
    const outcome = next?.kind.match(/_(done|failed)$/)?.[1] ?? 'open';
    return [{ from: event.millis, to: next?.millis ?? endMillis, outcome, undoes: event.kind.startsWith('compensation'), detail: next?.detail }];
  });
}

export function Timeline({ saga, endMillis }) {
  const length = Math.max(1, endMillis - saga.startedMillis);
  const at = millis => Math.min(0.995, Math.max(0, (millis - saga.startedMillis) / length));
  const takeovers = saga.timeline.filter(event => event.kind === 'taken_over');
  const bar = ({ from, to, outcome, undoes, detail }) => html`
    <i class="attempt ${outcome} ${undoes ? 'compensation' : ''}" style=${{ left: percent(at(from)), width: percent(Math.max(0, at(to) - at(from))) }}
      title="${undoes ? 'compensation, ' : ''}${LEGEND[outcome]}, ${duration(to - from)}${detail ? `: ${detail}` : ''}" />`;
  return html`
    <div class="saga-lanes" role="img" aria-label="The attempts of each step over time. The table of events has the same.">
      ${saga.steps.map(({ name }) => html`
        <b>${name}</b>
        <div class="track">
          ${attempts(saga.timeline, name, endMillis).map(bar)}
          ${takeovers.map(({ millis, node }) => html`<i class="takeover" style=${{ left: percent(at(millis)) }} title="${node} takes over" />`)}
        </div>`)}
      <small class="axis"><span>0</span><span>${duration(length / 2)}</span><span>${duration(length)}</span></small>
    </div>
    <div class="legend">
      ${Object.entries(LEGEND).map(([kind, words]) => html`<span><i class="attempt ${kind}" />${words}</span>`)}
      <span><i class="takeover" />another node takes over</span>
    </div>`;
}
