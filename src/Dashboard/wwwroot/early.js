// Keeps what the user does before the circuit starts.
//
// The document has no event handlers, and the circuit's first render replaces all of its elements. This script marks a
// clicked control as waiting, and clicks its successor when the page is ready. It copies text, choices and the focus
// at the moment of the replacement. If a successor is missing or ambiguous, a notice says that the input had no effect.
//
// It is a classic script in the head, so that it listens before the first paint.
(() => {
  // A user no longer expects an older click to take effect.
  const maxClickAgeMs = 20_000;

  // How long an input can take to change the address, and the page to follow that change.
  const navigationMs = 1000;
  const renderMs = 400;

  // How long the server can take to respond to a replayed input.
  const followMs = 5000;

  const fields = 'textarea, select, input:not([readonly], [type=file], [type=submit], [type=hidden])';
  const controls = 'button, input, [role=button], [role=tab], [tabindex="0"], .mud-select, .mud-table-body tr';
  const handledByBrowser = `${fields}, label, summary, [popovertarget], form[action] button, :disabled`;
  const handledByModule = '[data-theme-toggle], [data-sidebar-toggle], [data-language], [data-draft-action], .plot';

  const listening = new AbortController();
  const trackers = new WeakMap();
  const edited = new Set();
  const opened = new Set();
  const actions = new Map();
  let original, focused, pressed;

  const currentFrame = () => document.querySelector('[data-testid=frame]');
  const isOriginal = element => element instanceof Element && Boolean(original?.contains(element));
  const successorOf = element => trackers.get(element)();
  const listen = (type, handle) => addEventListener(type, handle, { capture: true, signal: listening.signal });
  const reportLoss = () => document.getElementById('early-input-notice').togglePopover(true);

  // Rows can move between the document and the first render, so a position must not identify a control.
  function identityOf(element) {
    const row = element.closest('tr, li');
    const parts = [location.pathname, row?.querySelector('[data-key]')?.dataset.key, row?.querySelector('a')?.search];
    parts.push(element.ariaLabel, element.name, element.placeholder, element.type === 'radio' && element.value);
    if (!element.matches(`${fields}, tr, details, .row, [popover]`)) parts.push(element.textContent.trim());
    for (let each = element; each && each !== document.body; each = each.parentElement) {
      if (each.dataset.testid || each.dataset.key) parts.push(each.dataset.testid, each.dataset.key);
    }
    return JSON.stringify(parts);
  }

  // Returns a function that finds the element's successor.
  function trackerOf(element) {
    const identity = identityOf(element);
    const findAlike = () => [...currentFrame().querySelectorAll(`${element.tagName}:not([inert] *)`)]
      .filter(each => identityOf(each) === identity);
    const before = findAlike();

    // Nested elements are parts of one control. Unfolding a legend is harmless, so its position suffices.
    const isIdentified = element.matches('details') || before.every(each => before[0].contains(each));
    return () => {
      const after = findAlike();
      return isIdentified && after.length === before.length ? after[before.indexOf(element)] : undefined;
    };
  }

  function track(element) {
    if (!trackers.has(element)) trackers.set(element, trackerOf(element));
    return element;
  }

  // A table's first rows outlast the document for a moment, and take no pointer events then.
  function firstRowsAt({ target, clientX, clientY }) {
    const rows = target.querySelector?.(':scope > .first-rows.leaving');
    if (!rows) return null;
    rows.style.pointerEvents = 'auto';
    const beneath = document.elementFromPoint(clientX, clientY);
    rows.style.pointerEvents = '';
    return beneath.closest('a[href], input') ?? controlAt(beneath);
  }

  function controlAt(target) {
    if (target.closest(handledByBrowser)) return null;
    if (globalThis.quorateListening && target.closest(handledByModule)) return null;
    const isClickable = getComputedStyle(target).cursor === 'pointer';
    return target.closest(controls) ?? (isClickable ? target : null);
  }

  function click(element) {
    // A select field opens on the first of these.
    for (const type of ['mousedown', 'mouseup', 'click']) {
      element.dispatchEvent(new MouseEvent(type, { bubbles: true, cancelable: true }));
    }
  }

  function pressEnter(element) {
    for (const type of ['keydown', 'keyup']) {
      element.dispatchEvent(new KeyboardEvent(type, { key: 'Enter', code: 'Enter', bubbles: true }));
    }
    element.form?.requestSubmit();
  }

  function showWaiting(element, isWaiting) {
    element?.toggleAttribute('data-waiting', isWaiting);
    element?.setAttribute('aria-busy', isWaiting);
  }

  // An impatient second click on one control counts once.
  function defer(event, element, act) {
    event.preventDefault();
    showWaiting(element, true);
    actions.set(track(element), { act, at: performance.now() });
  }

  function onClick(event) {
    const inFirstRows = firstRowsAt(event);
    if (inFirstRows) defer(event, inFirstRows, click);
    if (!isOriginal(event.target)) return;
    if (event.target.closest('a[href]')) {
      // The browser follows the link. The framework would change only the address until its circuit has started.
      event.stopImmediatePropagation();
      return;
    }

    const control = controlAt(event.target);
    if (control) defer(event, control, click);
    if (control?.matches('[data-palette]')) takeSearchText(control);
  }

  // Calls a function after each render, for a few seconds or until the user's next input.
  function followRenders(onRender) {
    const observer = new MutationObserver(onRender);
    observer.observe(document.body, { childList: true, subtree: true });
    const stop = () => observer.disconnect();
    setTimeout(stop, followMs);
    for (const type of ['pointerdown', 'keydown']) addEventListener(type, stop, { once: true });
  }

  // Pages match at once. The dialog ignores Enter while it waits for other results.
  function submitSearch(field) {
    pressEnter(field);
    let wasEmpty = false;
    followRenders(() => {
      const isEmpty = !document.querySelector('[data-testid=palette-item]');
      if (wasEmpty && !isEmpty) pressEnter(field);
      wasEmpty = isEmpty;
    });
  }

  // The circuit's first reload can replace a row. The server drops an event that is on its way to the old row.
  function keepChoice(checkbox) {
    let receiver = successorOf(checkbox);
    followRenders(() => {
      if (!receiver || receiver.isConnected) return;
      receiver = successorOf(checkbox);
      if (!receiver) reportLoss();
      else if (receiver.checked !== checkbox.checked) receiver.click();
    });
  }

  // Users type at once after Ctrl+K. A plain field takes the text until the dialog's own field exists.
  function takeSearchText(opener) {
    if (document.getElementById('early-search')) return;
    const field = document.createElement('input');
    Object.assign(field, { id: 'early-search', className: 'input', ariaLabel: opener.ariaLabel, ariaBusy: 'true' });
    let isSubmitted = false;
    const observer = new MutationObserver(() => {
      const successor = document.querySelector('[data-testid=palette-input]');
      if (!successor) return;
      close();
      successor.focus();
      successor.value = field.value;
      successor.dispatchEvent(new Event('input', { bubbles: true }));
      if (isSubmitted) submitSearch(successor);
    });
    const open = new AbortController();

    function close() {
      open.abort();
      observer.disconnect();
      actions.delete(opener);
      showWaiting(opener, false);
      field.remove();
    }

    field.addEventListener('keydown', event => {
      isSubmitted = event.key === 'Enter' && !event.isComposing;
      if (event.key === 'Escape') close();
    });
    addEventListener('pointerdown', ({ target }) => {
      if (target !== field) close();
    }, { signal: open.signal });
    document.body.append(field);
    field.focus();
    focused = undefined;
    observer.observe(document.body, { childList: true, subtree: true });
  }

  // dashboard.js handles these keys once it has loaded.
  function onShortcut(event) {
    if (globalThis.quorateListening) return;
    if ((event.ctrlKey || event.metaKey) && event.key.toLowerCase() === 'k') {
      event.preventDefault();
      document.querySelector('[data-palette]')?.click();
    } else if (event.key === 'Escape') {
      [...document.querySelectorAll('[data-dismiss]')].at(-1)?.click();
    }
  }

  function onKeyDown(event) {
    onShortcut(event);

    // The text is meant for a dialog that a waiting click has not opened yet.
    const isText = /^\S$/u.test(event.key) && !event.ctrlKey && !event.metaKey;
    if (isText && actions.size > 0 && !event.target.matches(fields)) reportLoss();

    const isEnter = event.key === 'Enter' && !event.isComposing && isOriginal(event.target);
    if (isEnter && event.target.matches('input, [tabindex="0"]:not(a, button, summary, .plot)')) {
      defer(event, event.target, pressEnter);
    }
  }

  function onPointerUp(event) {
    // The button waits for text that the server does not have yet. The release also closes an open notice.
    if (edited.size > 0 && event.target.closest('button:disabled')) setTimeout(reportLoss);

    // The browser sends no click if the element was replaced while the button was down.
    const successor = pressed && !pressed.isConnected ? successorOf(pressed) : undefined;
    pressed = undefined;
    if (successor?.contains(event.target)) click(successor);
    else if (successor?.closest('.first-rows')) defer(event, successor, click);
  }

  // The router moves the focus to the heading after its first render.
  function onFocus({ target, relatedTarget }) {
    if (isOriginal(target)) focused = track(target);
    else if (target.matches?.('h1')) relatedTarget?.focus({ preventScroll: true });
  }

  function copyState() {
    for (const element of opened) {
      if (element.popover) successorOf(element)?.showPopover();
      else successorOf(element)?.toggleAttribute('open', element.open);
    }

    for (const field of edited) {
      const successor = successorOf(field);
      if (successor) Object.assign(successor, { value: field.value, checked: field.checked });
    }

    const successor = focused && successorOf(focused);
    successor?.focus({ preventScroll: true });
    if (typeof successor?.selectionStart === 'number') {
      successor.setSelectionRange(focused.selectionStart, focused.selectionEnd);
    }
  }

  // A search or a sort changes the address. That closes dialogs, and can change what the next control does.
  async function awaitNavigation() {
    const pause = ms => new Promise(resolve => setTimeout(resolve, ms));
    const address = location.href;
    const end = performance.now() + navigationMs;
    while (location.href === address && performance.now() < end) await pause(20);
    if (location.href !== address) await pause(renderMs);
  }

  async function replay() {
    for (const field of edited) {
      const successor = successorOf(field);
      if (!successor) reportLoss();
      else if (field.closest('.first-rows')) successor.checked = field.checked;
      for (const type of ['input', 'change']) successor?.dispatchEvent(new Event(type, { bubbles: true }));
      if (field.matches('tr [type=checkbox]')) keepChoice(field);
    }

    let followsInput = edited.size > 0;
    for (const [element, { act, at }] of actions) {
      if (followsInput && !edited.has(element)) {
        const waiting = successorOf(element);
        showWaiting(waiting, true);
        await awaitNavigation();
        showWaiting(waiting, false);
      }

      followsInput = true;
      const successor = successorOf(element);
      const isUsable = successor && !successor.disabled && !document.querySelector('.mud-dialog');
      if (isUsable && performance.now() - at < maxClickAgeMs) act(successor);
      else reportLoss();
    }
  }

  let isReplaced = false;
  new MutationObserver((_, observer) => {
    const frame = currentFrame();
    original ??= frame;
    if (!frame || frame === original) return;
    if (!isReplaced) copyState();
    isReplaced = true;
    if (frame.dataset.ready !== 'true' || frame.querySelector('.first-rows')) return;
    observer.disconnect();
    listening.abort();
    replay();
  }).observe(document.documentElement, { childList: true, subtree: true, attributeFilter: ['data-ready'] });

  listen('click', onClick);
  listen('keydown', onKeyDown);
  listen('focusin', onFocus);
  listen('input', ({ target }) => {
    if (!isOriginal(target) || !target.matches(fields)) return;

    // The handler of a checkbox can toggle its state, so one that was clicked twice must send no event.
    if (target.type === 'checkbox' && target.checked === target.defaultChecked) edited.delete(target);
    else edited.add(track(target));
  });
  listen('toggle', ({ target, newState }) => {
    if (target.popover && newState === 'closed') opened.delete(target);
    else if (isOriginal(target)) opened.add(track(target));
  });
  listen('pointerdown', ({ target, button }) => {
    if (button !== 0 || !isOriginal(target)) return;
    pressed = target.closest('a[href]') ?? controlAt(target);
    if (pressed) track(pressed);
    addEventListener('pointerup', onPointerUp, { once: true });
  });
})();
