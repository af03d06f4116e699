// What only the browser can do: preferences, keyboard, clipboard, files, modal dialogs. The page loads it to
// start the circuit, and the circuit imports it as a module.

import { redraw, watchCharts } from './charts.js';
import { fitTables, isNarrow } from './columns.js';
import { connectThroughProxies, retryDelayMs } from './connection.js';
import './downloads.js';
import './links.js';
import { checkSizes, onReconnected, watchTyping } from './typing.js';
import { setConnected } from './visibility.js';

export { foldedColumns, isNarrow } from './columns.js';
export { dropDrafts } from './drafts.js';
export { watchVisibility } from './visibility.js';

const aYear = 60 * 60 * 24 * 365;

function remember(name, value) {
  document.cookie = `${name}=${encodeURIComponent(value)}; path=/; max-age=${aYear}; samesite=lax`;
}

function isDark() {
  const chosen = document.documentElement.dataset.theme;
  return chosen ? chosen === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
}

function toggleTheme() {
  const theme = isDark() ? 'light' : 'dark';
  document.documentElement.dataset.theme = theme;
  remember('quorate-theme', theme);
}

function toggleSidebar() {
  const { dataset } = document.documentElement;
  dataset.sidebar = dataset.sidebar === 'collapsed' ? 'expanded' : 'collapsed';
  remember('quorate-sidebar', dataset.sidebar);
}

function switchLanguage(language) {
  remember('quorate-language', language);
  location.reload();
}

async function reconnect(how) {
  if (how === 'reload' || !(await Blazor.reconnect())) {
    location.reload();
  }
}

// A dropdown closes on a click outside it or on one of its choices.
function closeDropdowns(clicked) {
  for (const dropdown of document.querySelectorAll('details.dropdown[open]')) {
    if (!dropdown.contains(clicked) || clicked.closest('a, .choice-button')) dropdown.open = false;
  }
}

function onClick(event) {
  closeDropdowns(event.target);
  event.target.closest('a')?.closest('#sidebar:popover-open')?.hidePopover();
  const target = event.target.closest('[data-theme-toggle], [data-sidebar-toggle], [data-language], [data-reconnect]');
  if (target?.hasAttribute('data-theme-toggle')) toggleTheme();
  else if (target?.hasAttribute('data-sidebar-toggle')) toggleSidebar();
  else if (target?.dataset.language) switchLanguage(target.dataset.language);
  else if (target?.dataset.reconnect) reconnect(target.dataset.reconnect);
}

function onKeyDown(event) {
  if (event.key === 'Escape' && document.querySelector('details.dropdown[open]')) {
    document.querySelector('details.dropdown[open] > summary').focus();
    closeDropdowns(document.body);
  } else if (event.key === 'Escape' && !document.querySelector('.mud-dialog, .mud-popover-open, #sidebar:popover-open')) {
    const buttons = document.querySelectorAll('[data-dismiss]');
    buttons[buttons.length - 1]?.click();
  } else if (event.key === 'Escape' && !event.isComposing && !document.querySelector('.mud-popover-open')) {
    // The library listens for this key only one round trip after the dialog's paint.
    // A button that is disabled while it has the focus leaves the focus on the page.
    const dialog = event.target.closest('.mud-dialog') ?? [...document.querySelectorAll('.mud-dialog')].at(-1);
    dialog?.querySelector('[data-escape]')?.click();
  }
}

// A server that hangs, or a network that swallows everything, closes no connection: after so long without a word the page is out of
// date and says so. The server speaks several times as often.
const silenceMs = 10_000;

// A page that fails again within this time is not reloaded, so that a permanent error causes no loop.
const reloadPauseMs = 30_000;
const reloadDelayMs = 3000;

// The framework reports a failed circuit only by showing its error strip, and never reconnects it.
function onCircuitFailed() {
  document.documentElement.dataset.disconnected = '';
  for (const indicator of document.querySelectorAll('[data-testid=live-indicator]')) {
    indicator.dataset.state = 'reconnecting';
    indicator.replaceChildren();
  }
  if (Date.now() - Number(sessionStorage.getItem('quorate-failed-at')) > reloadPauseMs) {
    sessionStorage.setItem('quorate-failed-at', Date.now());
    setTimeout(() => location.reload(), reloadDelayMs);
  }
}

function startCircuit() {
  new MutationObserver(changes => {
    if (changes.some(({ target }) => target.id === 'blazor-error-ui' && target.style.display === 'block')) onCircuitFailed();
  }).observe(document.body, { subtree: true, attributeFilter: ['style'] });

  // A gateway that started anew knows nothing of this page: it loads again, and finds what was typed.
  document.getElementById('components-reconnect-modal')?.addEventListener('components-reconnect-state-changed', event => {
    if (event.detail.state === 'rejected') location.reload();
  });
  Blazor.start({
    circuit: {
      // The console has no initializers. Otherwise the framework requests their list, and never connects if that one request fails.
      initializers: { beforeStart: [], afterStarted: [] },
      reconnectionOptions: { maxRetries: Infinity, retryIntervalMilliseconds: retryDelayMs },
      configureSignalR: builder => connectThroughProxies(builder.withServerTimeout(silenceMs).withKeepAliveInterval(silenceMs / 2)),
      reconnectionHandler: {
        onConnectionDown: (...reasons) => {
          document.documentElement.dataset.disconnected = '';
          setConnected(false);
          Blazor.defaultReconnectionHandler.onConnectionDown(...reasons);
        },
        onConnectionUp: () => {
          Blazor.defaultReconnectionHandler.onConnectionUp();
          delete document.documentElement.dataset.disconnected;
          onReconnected();
          setConnected(true);
        },
      },
    },
  });
}

// The next rows are asked for when the end of a list comes near, once for each length that the list has.
const nearEnd = 800;
let lengthAsked = 0;

function onScroll({ target: list }) {
  if (list.scrollTop + list.clientHeight < list.scrollHeight - nearEnd) lengthAsked = 0;
  else if (list.scrollHeight !== lengthAsked) askMore(list);
}

function askMore(list) {
  const more = list.closest?.('.data-table')?.querySelector('[data-more]:not(:disabled)');
  if (!more) return;
  lengthAsked = list.scrollHeight;
  more.click();
}

// The library sets the width that an operator draws on a column's head. It becomes a rule, for the next time that the table is shown.
const widths = recall('widths') ?? {};
const rules = document.head.appendChild(document.createElement('style'));
const ruleWidths = () => { rules.textContent = Object.entries(widths).map(([head, width]) => `${head} { width: ${width}; }`).join('\n'); };

function keepWidths() {
  for (const head of document.querySelectorAll('[data-columns] th[class*=column-]')) {
    if (head.style.width) widths[`[data-columns="${head.closest('[data-columns]').dataset.columns}"] th.${head.className.match(/column-\w+/)[0]}`] = head.style.width;
  }
  store('widths', widths);
  ruleWidths();
}

let lastChange = new Date();
let revealFrame = 0;
const revealed = new WeakMap();
const focusedDialogs = new WeakSet();
let lastPageFocus;

function onChanges(changes) {
  const modal = document.getElementById('components-reconnect-modal');
  if (changes.some(change => !modal?.contains(change.target) && !change.target.closest?.('.code-view'))) {
    lastChange = new Date();
    revealInNextFrame();
    focusNewDialog();
    if (changes.some(change => change.target.matches?.('.mud-resizer:not(.mud-resizing)'))) keepWidths();
    redraw();
    if (document.querySelector('#unsent-notice:popover-open')) checkSizes();
  } else {
    for (const time of modal.querySelectorAll('[data-last-change]')) {
      const text = lastChange.toLocaleTimeString('en-GB');
      if (time.textContent !== text) time.textContent = text;
    }
  }
}

// Measuring forces a layout. At once, that would delay the acknowledgement of a render, for which the circuit waits.
function revealInNextFrame() {
  cancelAnimationFrame(revealFrame);
  revealFrame = requestAnimationFrame(() => {
    fitTables();
    revealCurrent();
  });
}

// The tabs and the list of systems can scroll. Each centers its current link once, so that the user can scroll away from it.
// A link that was just clicked stays under the pointer.
function revealCurrent() {
  for (const list of document.querySelectorAll('[data-reveal]')) {
    const link = [...list.querySelectorAll('a[aria-current]')].at(-1);
    if (!link || revealed.get(list) === link.href) continue;
    revealed.set(list, link.href);
    if (link.matches('.pages :hover')) continue;
    list.scrollTo(link.offsetLeft + (link.offsetWidth - list.clientWidth) / 2,
        link.offsetTop + (link.offsetHeight - list.clientHeight) / 2);
  }
}

// The module is loaded once per page, whoever asks first.
if (!globalThis.quorateListening) {
  globalThis.quorateListening = true;
  new MutationObserver(onChanges).observe(document.body, { childList: true, subtree: true, characterData: true, attributes: true, attributeFilter: ['class'] });
  revealInNextFrame();
  ruleWidths();
  watchTyping();
  keepFocusOfDialogs();
  addEventListener('focusin', keepFocusOfFirstRows);
  globalThis.quorateTraits = () => ({
    timeZone: timeZone(), isNarrow: isNarrow(), hidesFirstSteps: recall('first-steps-hidden') === true,
  });
  startCircuit();

  // The first render needs neither, and the circuit takes several round trips longer than they do.
  import('./editors.js');
  import('./passkeys.js');
  document.addEventListener('click', onClick);
  document.addEventListener('keydown', onKeyDown);
  watchCharts();

  // The browser sends no pointer events during a drag, and no dragend if the drop replaces the dragged element.
  addEventListener('dragenter', () => document.documentElement.toggleAttribute('data-dragging', true), true);
  addEventListener('pointermove', () => document.documentElement.toggleAttribute('data-dragging', false), true);
  document.addEventListener('scroll', onScroll, { capture: true, passive: true });
  remember('quorate-time-zone', timeZone() ?? 'UTC');
  rememberLayout();
}

// The next document is rendered with these traits: see Preferences.cs.
function rememberLayout() {
  const { isNarrow, hidesFirstSteps } = globalThis.quorateTraits();
  remember('quorate-layout', [isNarrow ? 'narrow' : 'wide', hidesFirstSteps ? 'first-steps-hidden' : ''].join(' '));
}

// The first DateTimeFormat of a page loads the locale's data, which delays the circuit's start.
function timeZone() {
  return globalThis.Temporal?.Now.timeZoneId() ?? Intl.DateTimeFormat().resolvedOptions().timeZone ?? null;
}

export function recall(name) {
  return JSON.parse(localStorage.getItem(`quorate-${name}`));
}

export function store(name, value) {
  localStorage.setItem(`quorate-${name}`, JSON.stringify(value));
  rememberLayout();
  return true;
}

export async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return copyThroughSelection(text);
  }
}

// Without TLS a page other than localhost has no clipboard API.
function copyThroughSelection(text) {
  const area = document.createElement('textarea');
  area.value = text;
  document.body.append(area);
  area.select();
  const copied = document.execCommand('copy');
  area.remove();
  return copied;
}

// Takes a file that is still being written, and says where it is.
export async function receive(content, mediaType) {
  const file = await new Response(await content.stream(), { headers: { 'Content-Type': mediaType } }).blob();
  return URL.createObjectURL(file);
}

// Without a name the file is forgotten: it is not whole.
export function save(address, name) {
  if (name !== null) {
    const link = document.createElement('a');
    link.href = address;
    link.download = name;
    link.click();
  }
  URL.revokeObjectURL(address);
  return true;
}

export function focusFirst(element) {
  if (!element?.isConnected) return false;
  returnFocusAfter(element);
  if (!isUsed(element)) (element.querySelector('[autofocus]') ?? element).focus({ preventScroll: true });
  return true;
}

// A panel or dialog gets the focus when the server has heard that it is there. Somebody may be typing in it by then.
function isUsed(element) {
  return element.contains(document.activeElement) && document.activeElement.matches('input, textarea');
}

// The library focuses a dialog one round trip after its paint. Text that is typed in between would be lost.
function focusNewDialog() {
  const content = [...document.querySelectorAll('.mud-dialog-content')].at(-1);
  if (!content?.firstElementChild || focusedDialogs.has(content)) return;
  focusedDialogs.add(content);
  returnFocusAfter(content, lastPageFocus);
  globalThis.mudElementRef.focusFirst(content, 0, 0);
}

function keepFocusOfDialogs() {
  addEventListener('focusin', ({ target }) => {
    if (target.closest?.('.frame')) lastPageFocus = target;
  });
  const { mudElementRef } = globalThis;
  const { focusFirst } = mudElementRef;
  mudElementRef.focusFirst = (dialog, ...places) => {
    const hasFocus = dialog?.contains(document.activeElement.closest('.mud-dialog-content'));
    if (!hasFocus) focusFirst.call(mudElementRef, dialog, ...places);
  };
}

// An element leaves the page when its component does; the focus, unless somebody has taken it meanwhile, goes
// back to where it was.
function returnFocusAfter(element, before = document.activeElement) {
  new MutationObserver((_, observer) => {
    if (element.isConnected) return;
    observer.disconnect();
    if (before && document.activeElement === document.body) successorOf(before)?.focus({ preventScroll: true });
  }).observe(document.body, { childList: true, subtree: true });
}

// A table replaces its first rows shortly after the page has become interactive.
function keepFocusOfFirstRows({ target }) {
  if (target.closest?.('.first-rows')) returnFocusAfter(target);
}

// The element itself, or the one with the same test id and key that has replaced it.
function successorOf(element) {
  if (element.isConnected) return element;
  const { testid, key } = element.dataset;
  if (key === undefined) return undefined;
  return [...document.querySelectorAll('[data-key]')].find(each => each.dataset.testid === testid && each.dataset.key === key);
}
