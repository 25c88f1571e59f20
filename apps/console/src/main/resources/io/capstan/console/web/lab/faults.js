// The controls that cause and end faults, by pointer or keyboard.
import { useState } from '../lib/hooks.js';
import { LinkGrid, Network, linkFault } from '../cluster/network.js';
import { Button, Card, Grid, Notice, html } from '../ui.js';

const TOOLS = {
  Cut: { cut: true, delayMillis: 0 },
  Slow: { cut: false, delayMillis: 200 },
  Repair: { cut: false, delayMillis: 0 },
};

/** @param {{nodes: import('../app.js').Node[], change: (faults: object) => void}} props */
export function Faults({ nodes, change }) {
  const [tool, setTool] = useState('Cut');
  const setLinks = (pairs, how) => change({ links: pairs.map(([from, to]) => ({ from: from.name, to: to.name, ...TOOLS[how] })) });
  const seconds = Math.ceil(Math.max(...nodes.map(node => node.figures?.faults?.healsInMillis ?? 0)) / 1000);

  function linkButton(from, to, { tone, label }) {
    const how = linkFault(from, to)?.cut === TOOLS[tool].cut ? 'Repair' : tool;
    return html`
      <${Button} class="badge ${tone}" title="${how} ${from.name} to ${to.name}" onClick=${() => setLinks([[from, to]], how)}
        aria-label="${how} ${from.name} to ${to.name}, now ${label}">${label}<//>`;
  }

  function nodeButtons(node) {
    const state = node.figures?.faults?.state;
    const become = next => () => change({ nodes: [{ name: node.name, state: next }] });
    const button = (text, onClick, off) => html`<${Button} aria-label="${text} ${node.name}" off=${off} onClick=${onClick}>${text}<//>`;
    return html`
      <div class="row tight">
        ${button('Isolate', () => setLinks(nodes.filter(other => other !== node).map(other => [node, other]), 'Cut'))}
        ${state === 'paused' ? button('Resume', become('running')) : button('Pause', become('paused'), state === 'stopped')}
        ${state === 'stopped' ? button('Restart', become('running')) : button('Stop', become('stopped'))}
      </div>`;
  }

  const tools = Object.keys(TOOLS).map(name => html`
    <${Button} aria-pressed=${name === tool} onClick=${() => setTool(name)}>${name}<//>`);
  return html`
    <${Card} title="Draw across links" actions=${html`<div class="row tight" role="group" aria-label="What happens to a link">${tools}</div>`}>
      <${Network} nodes=${nodes} hint=${!seconds} onCross=${pairs => setLinks(pairs, tool)} />
      <${Notice} tone=${seconds ? 'warn' : 'plain'}>
        <div class="row">
          <span role="timer">${seconds ? html`Faults heal in <b>${seconds} s</b>` : 'No faults'}</span>
          <${Button} class="end primary" off=${!seconds} onClick=${() => change({ heal: true })}>Heal now<//>
        </div>
      <//>
      <${Grid} label="Nodes" columns=${['Node', 'Faults']} rows=${nodes.map(node => [node.name, nodeButtons(node)])} />
      <${LinkGrid} nodes=${nodes} cell=${linkButton} />
    <//>`;
}
