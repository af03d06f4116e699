// Keeps each table within its width. It hides minor columns from the last to the first, secondary ones first.

const rules = document.head.appendChild(document.createElement('style'));
const ruled = new Set();
const layouts = new WeakMap();
const resizes = new ResizeObserver(() => requestAnimationFrame(fitTables));

// As the style sheets have it.
export function isNarrow() {
  return matchMedia('(max-width: 640px)').matches;
}

export function fitTables() {
  document.querySelectorAll('.data-table').forEach(fit);
}

// The ids of the columns that are hidden for lack of room, for the column chooser.
export function foldedColumns(table) {
  fit(table);
  return isNarrow() ? minorHeads(table).map(idOf) : table.dataset.folded.split(' ');
}

// A table that is opening shows its first rows in a grid of their own.
function boxOf(table) {
  return table.querySelector('.first-rows .mud-table-container') ?? table.querySelector('.mud-table-container');
}

function idOf(head) {
  return head.className.match(/\bcolumn-(\w+)/)[1];
}

function minorHeads(table) {
  const heads = [...boxOf(table).querySelectorAll('th[class*=" column-"]:not(.main, .pinned, .blank)')].reverse();
  return heads.sort((one, other) => other.matches('.secondary') - one.matches('.secondary'));
}

function fit(table) {
  const box = boxOf(table);
  const overflows = () => box.scrollWidth > box.clientWidth;

  // A phone has no headers, so a list without links could not be scrolled with the keyboard.
  if (isNarrow()) box.tabIndex = 0;

  // A column returns only with another width or other columns, so that the table does not jump with its values.
  const layout = [table.clientWidth, ...minorHeads(table).map(idOf)].join();
  if (layouts.get(table) !== layout) {
    layouts.set(table, layout);
    resizes.observe(table);
    table.dataset.folded = '';
    table.toggleAttribute('data-tight', false);
    table.toggleAttribute('data-wraps', false);
  }
  for (const head of minorHeads(table)) {
    // Long names are shortened before any but the secondary columns are hidden.
    if (!head.matches('.secondary') && overflows()) table.toggleAttribute('data-tight', true);
    if (!overflows()) return;
    fold(table, idOf(head));
  }
  if (overflows()) table.toggleAttribute('data-tight', true);

  // A user who has asked for more columns than fit scrolls instead.
  if (overflows() && !box.querySelector('.pinned')) table.toggleAttribute('data-wraps', true);
}

function fold(table, id) {
  if (!ruled.has(id)) {
    ruled.add(id);
    rules.sheet.insertRule(`[data-folded~="${id}"] .mud-table-cell.column-${id} { display: none !important; }`);
  }
  if (!table.matches(`[data-folded~="${id}"]`)) table.dataset.folded += ` ${id}`;
}
