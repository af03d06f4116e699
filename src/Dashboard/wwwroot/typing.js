// Nothing may be saved that the server has not received. Every event of a field carries all of its text, and a message that is too large ends the
// connection: such a text stays in the page, which says so, and nothing is submitted until it is shorter. What was typed last may have been lost with
// a connection, so it is sent once more on the next one, before any click.

const acts = 'button.primary, button.critical, button[type=submit]';

// What the browser itself still has to hear after a reconnect comes first: changes by the server must not be answered with what they replaced.
const replayMs = 100;

// Resends after rejected events, until the user types again.
const maxRetries = 5;

const typed = new WeakMap();
let resending = 0;
let retries = 0;

const fields = () => document.querySelectorAll('textarea, input:not([type=file])');

const stateOf = field => field.type === 'checkbox' || field.type === 'radio' ? field.checked : field.value;

// An event has the text twice, as its own value and as the field's, each as JSON: a character becomes six bytes at most.
function isTooLarge(text, most) {
  return 12 * text.length > most && 2 * new Blob([JSON.stringify(text)]).size > most;
}

/** Shows or hides the notice. True when a text is too large to be sent. */
export function checkSizes() {
  const notice = document.getElementById('unsent-notice');
  const isAny = [...fields()].some(field => isTooLarge(field.value, Number(notice.dataset.most)));
  if (notice.matches(':popover-open') !== isAny) notice.togglePopover(isAny);
  return isAny;
}

function onType(event) {
  const field = event.target;
  if (!field.matches?.('textarea, input:not([type=file])')) return;
  // Half a character has no place in a message; what is shown is what is sent.
  if (field.value.isWellFormed?.() === false) field.value = field.value.toWellFormed();
  typed.set(field, stateOf(field));
  if (event.isTrusted) retries = 0;
  if (checkSizes() && isTooLarge(field.value, Number(document.getElementById('unsent-notice').dataset.most))) event.stopImmediatePropagation();
}

function onAct(event) {
  if (resending) resend();
  if (event.target.closest?.(acts) && checkSizes()) {
    event.preventDefault();
    event.stopImmediatePropagation();
  }
}

// A form's button stays disabled until the server has the text, and the browser then ignores Enter. Events arrive in
// order, so the server can decide with the whole text.
function onEnter(event) {
  const field = event.target;
  const isEnter = event.key === 'Enter' && !event.isComposing && !event.repeat;
  if (!isEnter || !field.matches('input:read-write') || field.value.trim() === '') return;
  if (!field.form?.querySelector('[type=submit]:disabled') || checkSizes()) return;
  event.preventDefault();
  if (resending) resend();
  field.form.requestSubmit();
}

function resend() {
  clearTimeout(resending);
  resending = 0;
  for (const field of fields()) {
    if (!typed.has(field) || typed.get(field) !== stateOf(field)) continue;
    field.dispatchEvent(new Event('input', { bubbles: true }));
    field.dispatchEvent(new Event('change', { bubbles: true }));
  }
}

function resendSoon() {
  clearTimeout(resending);
  resending = setTimeout(resend, replayMs);
}

// A busy server can reject an event whose handler a render has just replaced. The field would then show a text that the server does not have.
function onRejected(event) {
  if (!`${event.reason?.message}`.includes('DispatchEventAsync') || retries >= maxRetries || ![...fields()].some(field => typed.has(field))) return;
  event.preventDefault();
  retries++;
  resendSoon();
}

export function onReconnected() {
  resendSoon();
}

/** To be called once, before the circuit starts: what is kept back must not reach Blazor. */
export function watchTyping() {
  addEventListener('input', onType, true);
  addEventListener('change', onType, true);
  addEventListener('click', onAct, true);
  addEventListener('keydown', onEnter);
  addEventListener('unhandledrejection', onRejected);
}
