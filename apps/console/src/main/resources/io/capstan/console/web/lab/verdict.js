// The running verdict on a table at the selected level, and the counter-example of a violation.
import { useState } from '../lib/hooks.js';
import { Bar, Button, Dialog, Grid, Icon, Notice, duration, html, plural, unseen } from '../ui.js';

const TONES = { valid: 'ok', violated: 'bad', unknown: 'warn' };
const WORDS = { valid: 'holds', violated: 'violated', unknown: 'undecided' };

/**
 * @typedef {{node: string, process: number, write: boolean, key: string, value: ?string, startNanos: number, endNanos: ?number}} Step
 * @typedef {{level: string, promised: boolean, result: keyof WORDS, explanation: string[], counterexample: Step[]}} LevelVerdict
 */

/** @param {{table: {name: string, level: string, operations: number, verdicts: LevelVerdict[]}}} props */
export function Verdict({ table }) {
  const [level, setLevel] = useState('linearizable');
  const [example, setExample] = useState();
  const verdict = table.verdicts.find(each => each.level === level);
  if (!verdict) return html`<${Notice} tone="plain">No verdict yet: no operation has succeeded.<//>`;
  const violated = verdict.result === 'violated';
  const blame = verdict.promised ? 'The table promises this level, so this is a defect.' : `Allowed: the table promises only ${table.level}.`;
  const scope = verdict.promised ? 'as the table promises' : 'so far; the table does not promise it';
  return html`
    <${Notice} tone=${TONES[verdict.result]}>
      <div class="row">
        <div>
          <strong role="status">${unseen(`${table.name}, `)}${level}: ${WORDS[verdict.result]}</strong>
          <p class="muted">
            ${{ valid: `${plural(table.operations, 'operation')}, ${scope}.`, violated: blame, unknown: verdict.explanation }[verdict.result]}
          </p>
        </div>
        ${violated && html`<${Button} class="link end" onClick=${() => setExample(verdict)}>Show the counter-example<//>`}
      </div>
    <//>
    <div class="row tight" role="group" aria-label="Level of the verdict on ${table.name}">
      ${table.verdicts.map(each => html`
        <${Button} class="badge ${TONES[each.result]}" aria-pressed=${each === verdict} onClick=${() => setLevel(each.level)}
          aria-label="${each.level} ${WORDS[each.result]} for ${table.name}"><${Icon} tone=${TONES[each.result]} />${each.level}<//>`)}
    </div>
    ${example && html`
      <${Dialog} title="Why ${table.name} is not ${example.level}" onClose=${() => setExample()}><${Counterexample} ...${example} /><//>`}`;
}

/** @param {LevelVerdict} props */
function Counterexample({ explanation, counterexample: steps }) {
  const times = steps.flatMap(step => [step.startNanos, step.endNanos ?? step.startNanos]).sort((a, b) => a - b);
  const rank = nanos => (nanos === null ? 1 : times.indexOf(nanos) / (times.length - 1));
  const lastEnd = Math.max(...steps.map(step => step.endNanos));
  const row = step => [
    `${step.process} at ${step.node}`,
    html`<code>${step.write ? 'write' : 'read'} ${step.key} = ${step.value ?? 'nil'}${step.endNanos === null && ' ?'}</code>`,
    `+${duration((step.startNanos - times[0]) / 1e6)}`,
    html`<${Bar} from=${rank(step.startNanos)} to=${rank(step.endNanos)} tone=${step.endNanos === lastEnd ? 'bad' : 'ok'} />`,
  ];
  return html`
    <p>These recorded operations alone prove it.</p>
    <${Grid} label="Operations" kind="timeline" columns=${['Process', 'Operation', 'Began', 'Order in time']} rows=${steps.map(row)} />
    <h3>The checker's explanation</h3>
    <pre>${explanation.join('\n')}</pre>`;
}
