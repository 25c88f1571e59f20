// One table as a strip: a segment's width is its size, and the height of its bar is its load.
import { count, html, percent, sum } from '../ui.js';

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];

/** The share of a strip that is divided evenly, so that empty shards stay visible. */
const EVEN_SHARE = 0.3;

/** @typedef {?{bytes: number, reads: number, writes: number}} Usage */

export function size(bytes) {
  const unit = Math.min(UNITS.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${unit ? (bytes / 1024 ** unit).toFixed(1) : bytes} ${UNITS[unit]}`;
}

export const rate = perSecond => (perSecond >= 0.05 && perSecond < 9.95 ? perSecond.toFixed(1) : count(perSecond));

/** @param {Usage} usage */
export const requests = usage => (usage ? usage.reads + usage.writes : 0);

/** @param {{label: string, segments: {first: number, last: number, usage: Usage, leader: string, job: string}[], busiest: number}} props */
export function Strip({ label, segments, busiest }) {
  const bytes = sum(segments.map(each => each.usage?.bytes ?? 0));
  const share = usage => EVEN_SHARE / segments.length + (1 - EVEN_SHARE) * (bytes ? (usage?.bytes ?? 0) / bytes : 1 / segments.length);
  return html`
    <div class="strip" role="img" aria-label="The shards of ${label}; follow its link for their list">${segments.map(segment => html`
      <div key=${segment.first} class="segment ${segment.job && 'changing'} ${segment.usage ? '' : 'unmeasured'}"
        style=${{ flexGrow: 1000 * share(segment.usage) }} title=${describe(segment)}>
        <i style=${{ height: percent(requests(segment.usage) / busiest) }} />
        <span><b>s${segment.first}${segment.last !== segment.first && '…'}</b>${segment.job || segment.leader}</span>
      </div>`)}
    </div>`;
}

function describe({ first, last, usage, leader, job }) {
  const figures = usage ? [size(usage.bytes), `${rate(usage.reads)} reads/s`, `${rate(usage.writes)} writes/s`] : ['size and load unknown'];
  const facts = [...figures, leader && `led by ${leader}`, job && `running job: ${job}`].filter(Boolean);
  return `${first === last ? `s${first}` : `s${first} to s${last}`}: ${facts.join(', ')}`;
}

export const Legend = () => html`
  <div class="legend">
    <span><i class="segment" />wider: more data; it names its leader</span>
    <span><i class="segment busy" />filled higher: more requests</span>
    <span><i class="segment changing" />splits, merges or moves</span>
    <span><i class="segment unmeasured" />no node has reported it</span>
  </div>`;
