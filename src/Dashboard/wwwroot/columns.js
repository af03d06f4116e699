// Keeps each table within its width. It first shortens long names. Then it hides minor columns from the last to the
// first, secondary ones first.

import { addTails, markNames, shortNamePx } from './names.js';

const shortestNamePx = 112;
const nameStepPx = 8;

// The elements to which the style sheet applies --name-width.
const limitedNames = 'td :is([data-name], .cut:not(.rest))';

const rules = document.head.appendChild(document.createElement('style'));
const ruled = new Set();
const layouts = new WeakMap();
const shortened = new WeakMap();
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

function overflows(box) {
  return box.scrollWidth > box.clientWidth;
}

function fit(table) {
  const box = boxOf(table);
  const names = markNames(box);

  // A phone has no headers, so a list without links could not be scrolled with the keyboard.
  if (isNarrow()) box.tabIndex = 0;

  // A column returns only with another width or other columns, so that the table does not jump with its values.
  const layout = [table.clientWidth, ...minorHeads(table).map(idOf)].join();
  const isNew = layouts.get(table) !== layout;
  if (isNew) {
    layouts.set(table, layout);
    resizes.observe(table);
    table.dataset.folded = '';
    table.toggleAttribute('data-tight', false);
    table.toggleAttribute('data-wraps', false);
  }
  if (overflows(box)) makeRoom(table, box);

  // A live table changes several times a second, but its names rarely do.
  const measure = () => names.map(name => [name.textContent, name.clientWidth, name.dataset.tail]).join();
  if (isNew || shortened.get(table) !== measure()) {
    addTails(names);
    shortened.set(table, measure());
  }
}

function makeRoom(table, box) {
  // A new width on the table would restyle all of its elements, so the search sets it only on the names.
  const names = box.querySelectorAll(limitedNames);
  let limit;
  const limitNames = width => {
    limit = `${width}px`;
    for (const name of names) name.style.setProperty('--name-width', limit);
  };

  table.toggleAttribute('data-tight', true);
  foldAndShorten(table, box, limitNames);
  for (const name of names) name.style.removeProperty('--name-width');
  table.style.setProperty('--name-width', limit);
}

function foldAndShorten(table, box, limitNames) {
  let width = shortNamePx;
  limitNames(width);
  for (const head of minorHeads(table)) {
    if (!head.matches('.secondary') && overflows(box)) {
      width = shortestNamePx;
      limitNames(width);
    }
    if (!overflows(box)) break;
    fold(table, idOf(head));
  }
  if (overflows(box)) limitNames(shortestNamePx);
  if (!overflows(box)) {
    widenNames(table, box, width, limitNames);
  } else if (!box.querySelector('.pinned')) {
    // A user who has asked for more columns than fit scrolls instead.
    table.toggleAttribute('data-wraps', true);
  }
}

// Gives the names the room that the columns leave.
function widenNames(table, box, fitting, limitNames) {
  let tooWide = table.clientWidth / 2;
  while (tooWide - fitting > nameStepPx) {
    const width = Math.round((fitting + tooWide) / 2);
    limitNames(width);
    if (overflows(box)) tooWide = width;
    else fitting = width;
  }
  limitNames(fitting);
}

function fold(table, id) {
  if (!ruled.has(id)) {
    ruled.add(id);
    rules.sheet.insertRule(`[data-folded~="${id}"] .mud-table-cell.column-${id} { display: none !important; }`);
  }
  if (!table.matches(`[data-folded~="${id}"]`)) table.dataset.folded += ` ${id}`;
}
