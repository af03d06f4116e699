// Keeps the unsaved contents of forms while the user navigates, reloads or loses the server.
//
// A form is the parent element of a DraftScope. A field outside any form takes part if it has data-base, which names the edited object and, after an @, its
// version. When a changed field leaves the page, its value becomes a draft. The draft is restored when the field appears again with the same version and the
// same initial value. Otherwise it is only offered, because saving it would overwrite a change that the user has not seen.
//
// Drafts outlive the document in sessionStorage, which belongs to one tab. Secrets stay in memory, and the browser warns before it discards them.

const storageKey = 'quorate-drafts';
const maxDrafts = 200;

const editable = 'textarea, input:not([type=file], [type=password], [type=radio], [type=hidden]), input[data-base], input[data-choice]';
const excluded = '[readonly], [inert] *, [data-draft=off], [data-draft=off] *';
const secretName = /address|connection|credential|password|secret/i;
const secretValue = /(password|passwd|secret|token|api[-_]?key)\w{0,20}["']?\s{0,4}[=:]\s{0,4}["']?[^\s"']|:\/\/[^/\s@]{1,500}@|PRIVATE KEY-----/i;

/** The drafts of fields that are not on the page, oldest first. */
const drafts = new Map(load());

/** The state of each field on the page. */
const fields = new Map();

let isSignedOut = false;

function load() {
  try {
    const stored = JSON.parse(sessionStorage.getItem(storageKey) ?? '[]');
    sessionStorage.removeItem(storageKey);
    return stored;
  } catch {
    return [];
  }
}

const valueOf = field => field.type === 'checkbox' ? field.checked : field.value;

const isChoice = field => field.type === 'checkbox' || 'choice' in field.dataset;

const isChanged = (field, state) => valueOf(field) !== state.initial && (state.isTouched || field.type === 'hidden' || 'dirty' in field.dataset);

const isSecret = field => field.dataset.draft === 'secret' || (!field.dataset.base && secretName.test(field.name)) || secretValue.test(field.value);

function write(field, value) {
  field[field.type === 'checkbox' ? 'checked' : 'value'] = value;
  field.dispatchEvent(new Event('input', { bubbles: true }));
  if (field.type !== 'hidden') field.dispatchEvent(new Event('change', { bubbles: true }));
}

/** The drafts of some fields. A choice is kept only together with text of the same form. */
function draftsOf(entries) {
  const changed = entries.filter(([field, state]) => isChanged(field, state));
  return changed
    .filter(([field, state]) => !isChoice(field) || changed.some(([other, { form }]) => form === state.form && !isChoice(other)))
    .map(([field, { slot, scope, base, initial }]) => [slot, { scope, base, initial, value: valueOf(field), isSecret: isSecret(field) }]);
}

/** @returns the states of fields whose element was replaced or removed while their form stayed. */
function releaseRemoved() {
  const removed = [...fields].filter(([field]) => !field.isConnected);
  const hasLeft = ([field, state]) => !state.form.isConnected || field.matches('input[data-base]');
  for (const [slot, draft] of draftsOf(removed.filter(hasLeft))) {
    drafts.delete(slot);
    drafts.set(slot, draft);
    if (drafts.size > maxDrafts) drafts.delete(drafts.keys().next().value);
  }
  for (const [field] of removed) fields.delete(field);
  return new Map(removed.filter(entry => !hasLeft(entry)).map(([, state]) => [state.slot, state]));
}

/** @param place distinguishes fields that have no data-base. */
function track(field, form, scope, place, replaced) {
  const { base } = field.dataset;
  const address = fields.get(field)?.address ?? location.pathname + location.search;
  const slot = JSON.stringify(base ? [scope, base.replace(/@[^@]*$/, '')] : [scope, address, place]);
  let state = fields.get(field) ?? replaced.get(slot);
  if (!state || state.base !== base) state = { base, initial: 'dirty' in field.dataset ? undefined : valueOf(field) };
  else if (!state.isTouched && field.type !== 'hidden' && !('dirty' in field.dataset)) state.initial = valueOf(field);
  fields.set(field, Object.assign(state, { form, scope, slot, address }));
}

function restore(field, state) {
  const draft = drafts.get(state.slot);
  drafts.delete(state.slot);
  if (draft.value === valueOf(field)) state.initial = draft.initial;
  else write(field, draft.value);
  state.isTouched = state.isRestored = true;
}

function canRestore(field, state) {
  const draft = drafts.get(state.slot);
  return draft && draft.base === state.base && !isChanged(field, state) && [draft.value, draft.initial ?? valueOf(field)].includes(valueOf(field));
}

const fieldsOf = form => [...fields].filter(([, state]) => state.form === form);

function showNotice(notice) {
  const own = fieldsOf(notice.parentElement);
  const status = own.some(([, state]) => drafts.has(state.slot)) ? 'outdated'
    : own.some(([field, state]) => state.isRestored && isChanged(field, state)) ? 'restored'
      : 'none';
  notice.dataset.state = status;
  notice.hidden = status === 'none';
}

function update() {
  const replaced = releaseRemoved();
  const notices = [...document.querySelectorAll('[data-drafts]')];
  const inForms = new Set();
  for (const notice of notices) {
    const counts = new Map();
    for (const field of notice.parentElement.querySelectorAll(editable)) {
      inForms.add(field);
      if (field.matches(excluded) || field.matches('.mud-select input:not([data-choice])')) continue;
      const name = field.dataset.choice ?? field.dataset.testid ?? field.name;
      counts.set(name, (counts.get(name) ?? 0) + 1);
      track(field, notice.parentElement, notice.dataset.drafts, `${name}#${counts.get(name)}`, replaced);
    }
  }
  for (const field of document.querySelectorAll('[data-base]:not([readonly])')) {
    if (!inForms.has(field)) track(field, field.closest('.code-field') ?? field, '', '', replaced);
  }
  for (const [field, state] of fields) {
    if (canRestore(field, state)) restore(field, state);
  }
  notices.forEach(showNotice);
}

/** Deletes the drafts of a form that was saved or cancelled. Its fields count as unchanged from now on. */
export function dropDrafts(scope) {
  for (const [slot, draft] of drafts) {
    if (draft.scope === scope) drafts.delete(slot);
  }
  for (const [field, state] of fields) {
    if (state.scope === scope) Object.assign(state, { initial: valueOf(field), isTouched: false, isRestored: false });
  }
  document.querySelectorAll('[data-drafts]').forEach(showNotice);
  return true;
}

/** A notice offers an outdated draft, or reports a restored one. */
function onNotice(notice, action) {
  const isOffer = notice.dataset.state === 'outdated';
  for (const [field, state] of fieldsOf(notice.parentElement)) {
    if (!isOffer) {
      if (state.initial !== undefined && isChanged(field, state)) write(field, state.initial);
      state.isRestored = false;
    } else if (action === 'discard') drafts.delete(state.slot);
    else if (drafts.has(state.slot)) restore(field, state);
  }
  showNotice(notice);
}

function onClick({ target }) {
  const { draftAction, dropsDrafts } = target.closest?.('[data-draft-action], [data-drops-drafts]')?.dataset ?? {};
  if (draftAction) onNotice(target.closest('[data-drafts]'), draftAction);
  else if (dropsDrafts) dropDrafts(dropsDrafts);
}

function onInput({ target }) {
  if (fields.has(target)) fields.get(target).isTouched = true;
}

/** @returns whether every draft is stored. */
function store() {
  const all = isSignedOut ? [] : [...new Map([...drafts, ...draftsOf([...fields])])];
  const stored = all.filter(([, draft]) => !draft.isSecret);

  // When the storage is full, the oldest drafts are left out.
  for (; stored.length; stored.shift()) {
    try {
      sessionStorage.setItem(storageKey, JSON.stringify(stored));
      return stored.length === all.length;
    } catch {
      continue;
    }
  }
  sessionStorage.removeItem(storageKey);
  return all.length === 0;
}

new MutationObserver(update).observe(document.body, { childList: true, subtree: true, attributeFilter: ['data-base', 'data-dirty', 'data-drafts'] });
update();

// The server sets values without a mutation record, so the initial value is read again before the user changes it.
addEventListener('focusin', update, true);
addEventListener('input', onInput, true);
addEventListener('click', onClick, true);
addEventListener('submit', event => { isSignedOut ||= event.target.matches('[action$="/sign-out"]'); }, true);
addEventListener('beforeunload', event => { if (!store()) event.preventDefault(); });
addEventListener('pagehide', store);
