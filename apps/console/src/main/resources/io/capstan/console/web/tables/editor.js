// The dialog in which a row is added, changed or deleted.
import { useState } from '../lib/hooks.js';
import { useTask } from '../api.js';
import { Button, Dialog, Failure, html, submitting } from '../ui.js';

/**
 * Without `remove` the row is new. `onDone` receives the answer to the change.
 * @param {{save: (form: Record<string, string>) => Promise<object>, remove?: () => Promise<object>,
 *   onDone: (answer: object) => void, onClose: () => void, children: any}} props
 */
export function RowEditor({ save, remove, onDone, onClose, children }) {
  const [{ error, busy }, start] = useTask();
  const [asked, setAsked] = useState(false);
  const run = change => start(() => change().then(onDone).then(onClose));
  return html`
    <${Dialog} title=${remove ? 'Edit row' : 'New row'} onClose=${onClose}>
      <form class="stack" onSubmit=${submitting(form => run(() => save(form)))}>
        ${children}
        <${Failure} error=${error} />
        <div class="row">
          <${Button} type="submit" class="primary" off=${busy}>Save<//>
          ${remove && html`
            <${Button} class="end" off=${busy} onClick=${() => (asked ? run(remove) : setAsked(true))}>
              ${asked ? 'Really delete' : 'Delete'}
            <//>`}
        </div>
      </form>
    <//>`;
}
