// Handles input that arrives before the server can.
//
// The document has no event handlers, and the circuit's first render replaces all of its elements. Until the frame is
// ready, links and search fields work, and every other control waits. No click is stored or replayed. dashboard.css
// decides what waits, by taking its pointer events. This script extends that to the keyboard.
//
// It is a classic script in the head, so that it listens before the first paint.
(() => {
  const searchFields = '.search-field input';
  const waitingControls = `:is(button, input, select, textarea):not(${searchFields}, [data-early], [aria-disabled])`;
  const loading = new AbortController();
  const marked = [];

  // The search fields that the user has entered, by test id.
  const searches = new Map();
  const edited = new Set();
  let focusedSearch, openDrawer, isReady, pendingSearch, closingDialog;

  const listen = (type, handle) => addEventListener(type, handle, { capture: true, signal: loading.signal });
  const showNotice = () => document.getElementById('early-input-notice')?.togglePopover(true);
  const sendText = field => field.dispatchEvent(new Event('input', { bubbles: true }));
  const waits = element => getComputedStyle(element).pointerEvents === 'none';

  function onRender(handle, signal) {
    const observer = new MutationObserver(handle);
    observer.observe(document.documentElement, { childList: true, subtree: true, attributeFilter: ['data-ready'] });
    signal.addEventListener('abort', () => observer.disconnect());
  }

  function refuse(event) {
    event.preventDefault();
    event.stopImmediatePropagation();
    showNotice();
  }

  function isUnderPointer(element, { clientX, clientY }) {
    const { left, right, top, bottom } = element.getBoundingClientRect();
    return clientX > left && clientX < right && clientY > top && clientY < bottom;
  }

  function copySearches(frame) {
    for (const [id, field] of searches) {
      const successor = frame.querySelector(`${searchFields}[data-testid="${id}"]`);
      if (field.isConnected || !successor) continue;
      successor.value = field.value;
      successor.setSelectionRange(field.selectionStart, field.selectionEnd);
      searches.set(id, successor);
      if (field === focusedSearch) successor.focus({ preventScroll: true });
    }
  }

  // On later pages, the router does this.
  function focusHeading() {
    const heading = document.querySelector('h1');
    if (!heading || document.activeElement !== document.body) return;
    heading.tabIndex = -1;
    heading.focus({ preventScroll: true });
  }

  function endLoading() {
    isReady = true;
    loading.abort();
    focusHeading();
    for (const control of marked) control.ariaDisabled = null;
    for (const [id, field] of searches) {
      if (!edited.has(id)) continue;
      if (field.isConnected) sendText(field);
      else showNotice();
    }
  }

  onRender(() => {
    const frame = document.querySelector('[data-testid=frame]');
    if (!frame) return;
    copySearches(frame);
    if (openDrawer?.isConnected === false) document.getElementById('sidebar').togglePopover(true);
    if (frame.dataset.ready === 'true') {
      endLoading();
      return;
    }

    for (const control of frame.querySelectorAll(waitingControls)) {
      control.ariaDisabled = 'true';
      marked.push(control);
    }
  }, loading.signal);

  listen('click', event => {
    // The browser follows the link. The framework would change only the address until its circuit has started.
    if (event.target.closest('a[href]')) event.stopImmediatePropagation();
    else if (waits(event.target) || marked.some(control => isUnderPointer(control, event))) refuse(event);
  });
  listen('keydown', event => {
    const isForControl = /^(.|Enter|Arrow.*)$/u.test(event.key) && !event.ctrlKey && !event.metaKey && !event.altKey;
    if (isForControl && event.target.tabIndex >= 0 && waits(event.target)) refuse(event);
  });
  listen('beforeinput', event => {
    if (waits(event.target)) refuse(event);
  });
  listen('focusin', ({ target }) => {
    focusedSearch = target.matches(searchFields) ? target : undefined;
    if (focusedSearch) searches.set(target.dataset.testid, target);
  });
  listen('input', ({ target }) => edited.add(target.dataset.testid));
  listen('toggle', ({ target, newState }) => {
    if (target.id === 'sidebar') openDrawer = newState === 'open' ? target : undefined;
  });

  // Users type at once after Ctrl+K. A plain field takes the text and the Enter until the dialog's own field exists.
  function openSearch() {
    const opener = () => document.querySelector('[data-palette]');
    const obstacles = [...document.querySelectorAll('#early-search, .mud-dialog')];
    if (!opener() || obstacles.some(each => each !== closingDialog)) return;
    const field = document.createElement('input');
    Object.assign(field, { id: 'early-search', className: 'input', ariaLabel: opener().ariaLabel, ariaBusy: 'true' });
    const previousFocus = document.activeElement;
    const open = new AbortController();
    let isRequested, lastKey;
    pendingSearch?.abort();
    pendingSearch = open;

    function cancel() {
      lastKey = 'Escape';
      field.remove();
      previousFocus?.focus({ preventScroll: true });
      if (!isRequested) open.abort();
    }

    function advance() {
      if (closingDialog?.isConnected) return;
      if (isReady && !isRequested) {
        isRequested = true;
        opener().click();
      }

      const successor = document.querySelector('[data-testid=palette-input]');
      if (!successor) return;
      open.abort();
      successor.focus();
      successor.value = field.value;
      field.remove();
      sendText(successor);
      if (lastKey) successor.dispatchEvent(new KeyboardEvent('keydown', { key: lastKey, bubbles: true }));
    }

    field.addEventListener('keydown', event => {
      lastKey = event.key === 'Enter' && !event.isComposing ? 'Enter' : undefined;
      if (event.key === 'Escape') cancel();
    });
    addEventListener('pointerdown', ({ target }) => {
      if (target !== field && !target.closest('[data-palette]')) cancel();
    }, { signal: open.signal });
    document.body.append(field);
    field.focus();
    onRender(advance, open.signal);
    advance();
  }

  // A page or panel takes the focus one round trip after its render. The user can be typing above it by then.
  addEventListener('focusin', ({ target, relatedTarget }) => {
    if (target.closest('.frame') && relatedTarget?.closest('#early-search, .mud-dialog')) relatedTarget.focus();
    // So does a dialog, even if the user has closed it and begun the next search meanwhile.
    if (relatedTarget?.id === 'early-search' && closingDialog?.contains(target)) relatedTarget.focus();
  });
  // A dialog stays for one round trip after Escape. The next search begins at once, and waits for it to leave.
  addEventListener('keydown', ({ key, isComposing, target }) => {
    if (key !== 'Escape' || isComposing || document.querySelector('.mud-popover-open')) return;
    const dialog = target.closest('.mud-dialog');
    if (dialog?.querySelector('[data-escape], [data-testid=palette-input]')) closingDialog = dialog;
  });
  addEventListener('keydown', event => {
    if (!(event.ctrlKey || event.metaKey) || event.key.toLowerCase() !== 'k') return;
    event.preventDefault();
    openSearch();
  });
  addEventListener('click', event => {
    if (!event.isTrusted || !event.target.closest('[data-palette]')) return;
    event.stopImmediatePropagation();
    openSearch();
    document.getElementById('early-search')?.focus();
  }, true);
})();
