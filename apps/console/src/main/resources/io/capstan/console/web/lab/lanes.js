// The answers that each client got, from left to right in time.
import { Badge, duration, html, percent } from '../ui.js';

const KINDS = { ok: 'successful', stale: 'stale', refused: 'refused', unknown: 'outcome unknown' };

/**
 * @typedef {[startMillis: number, endMillis: number, kind: keyof KINDS, write: boolean]} Answer
 * @typedef {{node: string, answers: Answer[], behindMillis: number, error: string}} Lane
 * @typedef {{startMillis: number, halted: object, links: object[]}} Phase
 */

/** @param {{table: {lanes: Lane[], nowMillis: number, windowMillis: number}, faults: Phase[], timeMillis: number}} props */
export function Lanes({ table, faults, timeMillis }) {
  const { lanes, nowMillis, windowMillis } = table;
  const place = (start, end, now) => ({ left: percent(1 - (now - start) / windowMillis), width: percent((end - start) / windowMillis) });
  const shade = ({ startMillis, halted, links }, i) => links.length + Object.keys(halted).length > 0 && html`
    <i class="fault" style=${place(startMillis, faults[i + 1]?.startMillis ?? timeMillis, timeMillis)} />`;
  const mark = ([start, end, kind, write]) => html`
    <i class="answer ${kind} ${write ? 'write' : ''}" style=${place(start, end, nowMillis)}
      title="${write ? 'write' : 'read'}, ${KINDS[kind]}, ${duration(end - start)}" />`;
  return html`
    <p>${summary(lanes)}</p>
    <div class="lanes">
      ${lanes.map(lane => html`
        <b>${lane.node}</b>
        <div class="track" role="img" aria-label="${table.name} at ${lane.node}: ${counts(lane)}">
          ${faults.map(shade)}${lane.answers.map(mark)}
        </div>
        <${State} ...${lane} />`)}
      <small class="axis"><span>${windowMillis / 1000} s ago</span><span>now</span></small>
    </div>`;
}

function State({ answers, behindMillis, error }) {
  if (error) return html`<${Badge} tone="bad" title=${error}>${answers.at(-1)?.[2] === 'refused' ? 'refused' : 'no answer'}<//>`;
  if (behindMillis) return html`<${Badge} tone="warn">${duration(behindMillis)} stale<//>`;
  return answers.length ? html`<${Badge} tone="ok">up to date<//>` : html`<${Badge} tone="plain">starting<//>`;
}

const ofKind = (lane, kind) => lane.answers.filter(answer => answer[2] === kind);
const counts = lane => Object.entries(KINDS).map(([kind, word]) => `${ofKind(lane, kind).length} ${word}`).join(', ');

/** @param {Lane[]} lanes */
function summary(lanes) {
  const where = test => new Intl.ListFormat('en-GB').format(lanes.filter(test).map(lane => lane.node));
  const failing = where(lane => lane.error);
  const stale = where(lane => !lane.error && lane.behindMillis);
  if (failing) return `Requests fail at ${failing}. ${stale ? `Reads are stale at ${stale}.` : 'No answer is stale.'}`;
  if (stale) return `Every node answers, but reads are stale at ${stale}.`;
  if (where(lane => !lane.answers.length)) return 'The clients are starting.';
  if (where(lane => ofKind(lane, 'stale').length)) return 'Converged: every node returns the newest rows again.';
  return 'Every node returns the newest rows.';
}

export const Legend = () => html`
  <div class="legend">
    ${Object.entries(KINDS).map(([kind, word]) => html`<span><i class="answer ${kind}" />${word}</span>`)}
    <span><i class="fault" />time of a fault</span>
    <span>Writes are tall, reads short.</span>
  </div>`;
