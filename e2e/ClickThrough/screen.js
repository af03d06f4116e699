// The browser's side of ConsoleWalk.cs: it finds the controls of the console, and inspects what a click has opened.

(() => {
  const all = (selector, scope = document) => [...scope.querySelectorAll(selector)];
  const isShown = element => element.checkVisibility({ visibilityProperty: true })
    && element.getClientRects().length > 0;
  const nextFrame = () => new Promise(requestAnimationFrame);
  const withoutNumbers = text => text.trim().replace(/\d+/g, '#');

  // These end the session, leave the page or only fill the clipboard.
  const excluded = 'form[method=post] button, [data-language], [download], [target], .copy, .skip';

  // Their content has a box, but no user can reach it.
  const hiding = '[inert], [aria-hidden=true], .visually-hidden, .mud-collapse-container:not(.mud-collapse-entered)';

  // The walk uses these itself.
  const reserved = '[popovertarget=sidebar], [data-testid=panel-close]';

  // The order is that of a user who reads a page before leaving it.
  const kinds = [
    ['button', 'button:enabled, summary, .mud-select-input:not(input), .pick input'],
    ['row', 'a.row[href]'],
    ['tab', '.tabs a[href], .choices a[href], p.acts a[href]'],
    ['link', 'a[href]'],
  ];

  // A phone hides the sidebar and parts of the top bar behind a button.
  function openerOf(element) {
    if (isShown(element)) return null;
    const opener = element.closest('#sidebar')
      ? document.querySelector('[popovertarget=sidebar]')
      : element.closest('details.dropdown + div')?.previousElementSibling.querySelector('summary');
    return opener && isShown(opener) ? opener : null;
  }

  function isUsable(element) {
    const isForeign = element.matches('a') && urlOf(element).origin !== location.origin;
    const isInMenu = element.closest('details.dropdown > nav');
    const isHidden = element.closest(hiding)
      || !(isShown(element) || (element.matches('summary, #sidebar a') && openerOf(element)));
    return !element.matches(`${excluded}, ${reserved}`) && !isForeign && !isInMenu && !isHidden;
  }

  function urlOf(link) {
    return new URL(link.getAttribute('href'), document.baseURI);
  }

  // Links to objects of one kind have the same target. A link within a page counts by what it changes.
  function targetOf(link) {
    const url = urlOf(link);
    const kept = url.pathname === location.pathname ? new URLSearchParams(location.search) : new URLSearchParams();
    const names = [...url.searchParams]
      .filter(([name, value]) => !['view', 'region', 'system'].includes(name) && kept.get(name) !== value)
      .map(([name]) => name);
    const view = url.searchParams.has('view') ? [`view=${url.searchParams.get('view')}`] : [];
    return `${url.pathname.replace(/incidents\/.+/, 'incidents/*')}?${[...view, ...names.sort()].join('&')}`;
  }

  // Controls with the same id do the same, so the walk uses only the first.
  function idOf(kind, element) {
    const testId = element.closest('[data-testid]').dataset.testid;
    if (kind === 'row') {
      const size = element.textContent.length < 70 ? 'first' : 'long';
      return `${size} row ${testId} ${targetOf(element)}`;
    }
    if (kind !== 'button') return `link ${targetOf(element)}`;
    if (element.closest('th')) return `button ${element.ariaLabel} of a column`;
    const place = element.closest('.side-panel aside')?.dataset.testid
      ?? element.closest('.pick')?.closest('.data-table').dataset.columns;
    const own = element.closest('.mud-select')?.querySelector('[data-testid]') ?? element;
    const label = own.dataset.testid ?? `${element.ariaLabel ?? element.localName} of ${testId}`;
    return `button ${withoutNumbers(label)}${place ? ` in ${place}` : ''}`;
  }

  // The walk reaches the other lists through the sidebar. A saved view or a point in time would stay with it, and
  // hide their rows.
  function isWanted(kind, element) {
    const query = new URLSearchParams(location.search);
    if (query.has('saved') || query.has('at') || (location.pathname === '/' && query.has('view'))) return false;

    // The open tab is clicked later, from another one.
    if (kind === 'tab') return !element.hasAttribute('aria-current');
    if (kind !== 'link') return true;
    const { pathname } = urlOf(element);
    return pathname === location.pathname || pathname.lastIndexOf('/') > 0;
  }

  // Finding the controls is the walk's largest cost in the browser, so it is repeated only after a change.
  let known = null;
  const forget = () => { known = null; };
  new MutationObserver(forget).observe(document, { subtree: true, childList: true, attributes: true });
  addEventListener('toggle', forget, true);
  const controls = () => known ??= findControls();

  function findControls() {
    const scope = document.querySelector('.side-panel') ?? document.querySelector('.column');
    const found = new Map();
    const add = (id, element) => found.set(id, found.get(id) ?? element);
    const taken = new Set();
    for (const [kind, selector] of kinds) {
      for (const element of all(selector, scope).filter(each => !taken.has(each) && isUsable(each))) {
        taken.add(element);
        if (isWanted(kind, element)) add(idOf(kind, element), element);
      }
    }
    for (const link of all('#sidebar a[href]:not(.brand)').filter(isUsable)) {
      add(`entry ${link.dataset.testid} ${urlOf(link).pathname}`, link);
    }
    return found;
  }

  const dialogs = () => all('.mud-dialog');
  const menus = () => all('.mud-popover-open:not(.mud-tooltip), details.dropdown[open] > nav');
  const hasFailed = () => document.getElementById('blazor-error-ui')?.style.display === 'block'
    || 'disconnected' in document.documentElement.dataset;
  const isLoading = () => all('[data-testid=skeleton], .mud-skeleton, .first-rows').some(isShown);

  // Null if a user sees it: it is in the window, and nothing covers its beginning.
  function whyInvisible(element) {
    const { left, right, top, height, width } = element.getBoundingClientRect();
    const isInWindow = left >= -1 && right <= innerWidth + 1;
    const topmost = document.elementFromPoint(left + width / 2, top + Math.min(height / 2, 20));
    if (!element.checkVisibility({ opacityProperty: true, visibilityProperty: true })) return 'it is hidden';
    if (!isInWindow || !topmost) return `it is at ${left}, ${top} and ${width} pixels wide`;
    return element.contains(topmost) ? null : `${topmost.cloneNode().outerHTML} covers it`;
  }

  function nameOf(element) {
    return element.querySelector('[data-testid]')?.dataset.testid ?? element.className;
  }

  function tabRows() {
    const tabs = all('main :is(.tabs :is(a, button), [role=tab], [data-testid=region-tab])')
      .filter(tab => isShown(tab) && !tab.closest('details'));
    return new Set(tabs.map(tab => Math.round(tab.getBoundingClientRect().top / 10))).size;
  }

  // A dialog covers a panel, and a menu can cover either.
  function faults() {
    const topmost = [menus(), dialogs(), all('.side-panel')].find(opened => opened.length > 0) ?? [];
    const found = topmost.filter(whyInvisible).map(each => `${nameOf(each)} is open, but ${whyInvisible(each)}`);
    if (tabRows() > 1) found.push(`The page has ${tabRows()} rows of tabs`);
    if (document.documentElement.scrollWidth > innerWidth) found.push('The page is wider than its window');
    return found;
  }

  // A click can take several round trips. It has ended when two in a row have changed nothing.
  async function settle() {
    let before;
    for (let unchanged = 0; unchanged < 2 && !hasFailed();) {
      const idle = globalThis.quorateIdle?.().then(() => true, () => false);
      const isIdle = await Promise.race([idle, new Promise(end => setTimeout(end, 1000))]);
      await nextFrame();
      const now = [location.href, dialogs().length, menus().length, ...controls().keys()].join();
      unchanged = isIdle && now === before && !isLoading() ? unchanged + 1 : 0;
      before = now;
    }
  }

  function read() {
    forget();
    return {
      address: location.href,
      hasFailed: hasFailed(),
      controls: [...controls().keys()],
      panel: all('.side-panel').map(nameOf)[0] ?? null,
      dialogs: dialogs().length,
      menus: menus().length + all('details.dropdown[open]:not(:has(nav))').length,
      faults: faults(),
    };
  }

  globalThis.walk = {
    settle: () => settle().then(() => JSON.stringify(read())),
    find: id => id === 'close' ? document.querySelector('[data-testid=panel-close]') : controls().get(id),
    findOpener: id => controls().has(id) ? openerOf(controls().get(id)) : null,
  };

  // On a busy machine, the framework can drop an event whose handler a render has just replaced. See typing.js. An
  // exception in a handler is not hidden by this, because it ends the circuit.
  addEventListener('unhandledrejection', event => {
    if (`${event.reason?.message}`.includes('DispatchEventAsync')) event.preventDefault();
  });

  // A panel that slides in is not visible at first.
  const still = new CSSStyleSheet();
  still.replaceSync('* { transition: none !important; animation-duration: 0s !important; }');
  document.adoptedStyleSheets = [still];
})();
