// Shortens the long names of a table in their middle, because names often differ only at their end. The style sheet
// cuts the text, and shows its tail after the ellipsis. The text itself stays whole, for copying and for screen readers.

// A name of up to this many characters is never shortened. It is about as wide as shortNamePx.
const shortName = 18;
export const shortNamePx = 136;

const characterPx = 7.5;
const tailShare = 0.4;
const candidates = 'td :is(.row, .row *, .cut, .mono):not(.rest, .rest *, .origin, time)';

// Marks the elements that contain nothing but a long name, and returns them.
export function markNames(box) {
  const names = [];
  for (const element of box.querySelectorAll(`${candidates}, [data-name]`)) {
    const isName = element.childElementCount === 0 && element.textContent.trim().length > shortName;
    element.toggleAttribute('data-name', isName);
    if (isName) names.push(element);
    else removeTail(element);
  }
  return names;
}

// All measurements precede all changes, so that the browser lays out the table only once.
export function addTails(names) {
  names.forEach(removeTail);
  const cut = names.filter(name => name.scrollWidth > name.clientWidth).map(name => [name, name.clientWidth]);
  for (const [name, width] of cut) {
    const text = name.textContent.trim();
    const length = Math.ceil(width / characterPx * tailShare);
    name.dataset.tail = [...text].slice(-length).join('');
    if (!name.title) {
      name.title = text;
      name.dataset.titled = '';
    }
  }
}

function removeTail(element) {
  if (element.hasAttribute('data-titled')) element.removeAttribute('title');
  element.removeAttribute('data-titled');
  element.removeAttribute('data-tail');
}
