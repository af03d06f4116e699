// Draws highlighting, line numbers and error marks behind the textarea of a CodeField, with Monaco. The textarea remains the input, so the keyboard, screen
// readers and drafts work as in any other field. Monaco is loaded when the first field appears. Until then, and if it fails to load, the textarea is plain.

const library = new URL('monaco-editor/min/vs', import.meta.url).href;

// A larger text, or one with a longer line, is shown plain.
const maxLength = 300_000;
const maxLineLength = 5_000;

// Features that need a worker or a cursor are off. The wide scroll range lets Monaco follow the textarea wherever it scrolls.
const options = {
  readOnly: true, domReadOnly: true, automaticLayout: true, contextmenu: false, links: false, folding: false, codeLens: false, colorDecorators: false,
  occurrencesHighlight: 'off', selectionHighlight: false, matchBrackets: 'never', renderLineHighlight: 'none', renderWhitespace: 'none',
  renderControlCharacters: false, renderValidationDecorations: 'on', unusualLineTerminators: 'off', wordBasedSuggestions: 'off', cursorBlinking: 'solid',
  unicodeHighlight: { ambiguousCharacters: false, invisibleCharacters: false, nonBasicASCII: false }, guides: { indentation: false },
  minimap: { enabled: false, showRegionSectionHeaders: false, showMarkSectionHeaders: false }, defaultColorDecorators: 'never', detectIndentation: false,
  stickyScroll: { enabled: false }, hover: { enabled: false }, lightbulb: { enabled: 'off' }, accessibilitySupport: 'off',
  scrollbar: { vertical: 'hidden', horizontal: 'hidden', verticalScrollbarSize: 0, useShadows: false }, overviewRulerLanes: 0,
  scrollBeyondLastColumn: maxLineLength, lineNumbersMinChars: 3, lineDecorationsWidth: 10, disableMonospaceOptimizations: true,
};

const darkScheme = matchMedia('(prefers-color-scheme: dark)');

/** Monaco's view of each field. */
const views = new Map();

let monaco;
let isRequested = false;

/** Monaco fetches a language when it is first used, and does not handle a failure, as when the gateway stops. The text then has no colours. */
function onUncaught(event) {
  const error = event.reason ?? event.error;
  if (!`${error?.stack}`.includes(`${library}/loader.js`) || !`${error.message}`.includes('[object Event]')) return;
  event.preventDefault();
  console.warn('Code fields are shown without highlighting.', error);
}

function load() {
  isRequested = true;
  addEventListener('error', onUncaught);
  addEventListener('unhandledrejection', onUncaught);
  const loader = Object.assign(document.createElement('script'), { src: `${library}/loader.js` });
  loader.onload = () => {
    globalThis.require.config({ paths: { vs: library } });
    globalThis.require(['vs/editor/editor.main'], onLoaded, error => console.warn('Code fields are shown without highlighting.', error));
  };
  document.head.append(loader);
}

function onLoaded() {
  ({ monaco } = globalThis);

  // No worker is served. Monaco catches this error and does the work in the page.
  globalThis.MonacoEnvironment = { getWorker: () => { throw new Error('Code fields use no worker.'); } };

  // The server validates, so the languages need only their tokenizers.
  const { json, typescript } = monaco.json ? monaco : monaco.languages;
  json.jsonDefaults.setModeConfiguration({ tokens: true });
  typescript.javascriptDefaults.setModeConfiguration({});
  const colors = { 'editor.background': '#00000000', 'editorGutter.background': '#00000000', focusBorder: '#00000000' };
  monaco.editor.defineTheme('light', { base: 'vs', inherit: true, rules: [], colors: { ...colors, 'editorLineNumber.foreground': '#5b6672' } });
  monaco.editor.defineTheme('dark', { base: 'vs-dark', inherit: true, rules: [], colors: { ...colors, 'editorLineNumber.foreground': '#9aa6b2' } });
  document.fonts.addEventListener('loadingdone', () => monaco.editor.remeasureFonts());
  darkScheme.addEventListener('change', applyTheme);
  new MutationObserver(applyTheme).observe(document.documentElement, { attributeFilter: ['data-theme'] });
  applyTheme();
  update();
}

function applyTheme() {
  monaco.editor.setTheme(document.documentElement.dataset.theme ?? (darkScheme.matches ? 'dark' : 'light'));
}

function create(field) {
  const [input, host] = [field.querySelector('textarea'), field.querySelector('.code-view')];
  const style = getComputedStyle(input);
  const model = monaco.editor.createModel('', field.dataset.syntax);
  const editor = monaco.editor.create(host, {
    ...options, model, ariaContainerElement: host, tabSize: Number(style.tabSize), padding: { top: parseFloat(style.paddingTop) },
    fontFamily: style.fontFamily, fontSize: parseFloat(style.fontSize), lineHeight: parseFloat(style.lineHeight),
  });
  const alignText = () => field.style.setProperty('--gutter', `${editor.getLayoutInfo().contentLeft}px`);
  editor.onDidLayoutChange(alignText);
  alignText();
  return { editor, model, marks: editor.createDecorationsCollection(), text: null, error: null };
}

/** Underlines the character at "line:column", or the last one of its line, and colours the line number. */
function markError({ model, marks }, position) {
  if (!position) {
    monaco.editor.setModelMarkers(model, 'syntax', []);
    marks.clear();
    return;
  }
  const [line, column] = position.split(':').map(Number);
  const at = model.validatePosition({ lineNumber: line, column });
  const start = Math.max(1, Math.min(at.column, model.getLineLength(at.lineNumber)));
  const range = new monaco.Range(at.lineNumber, start, at.lineNumber, start + 1);
  monaco.editor.setModelMarkers(model, 'syntax', [{ ...range, severity: monaco.MarkerSeverity.Error, message: position }]);
  marks.set([{ range, options: { lineNumberClassName: 'error-line' } }]);
}

function draw(field) {
  const view = views.get(field);
  if (!view) return;
  const input = field.querySelector('textarea');
  const { value, dataset: { error } } = input;
  if (value !== view.text) {
    const fits = value.length <= maxLength && value.split('\n').every(line => line.length <= maxLineLength);
    view.model.setValue(fits ? value : '');
    field.toggleAttribute('data-highlighted', fits);
  }
  if (value !== view.text || error !== view.error) markError(view, error);
  Object.assign(view, { text: value, error });
  view.editor.setScrollPosition({ scrollTop: input.scrollTop, scrollLeft: input.scrollLeft });
}

function update() {
  for (const [field, { editor, model }] of views) {
    if (field.isConnected) continue;
    views.delete(field);
    editor.dispose();
    model.dispose();
  }
  for (const field of document.querySelectorAll('.code-field')) {
    if (!isRequested) load();
    if (monaco && !views.has(field)) views.set(field, create(field));
    draw(field);
  }
}

new MutationObserver(update).observe(document.body, { childList: true, subtree: true, attributeFilter: ['data-text', 'data-error'] });
update();
for (const type of ['input', 'scroll']) addEventListener(type, ({ target }) => draw(target.closest?.('.code-field')), true);
