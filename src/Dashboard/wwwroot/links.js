// Under a sub-path, makes the root-relative addresses that the circuit renders relative to the document's base. See SubPathLinks.cs.

const attributes = ['href', 'src', 'action'];

function rebase() {
  for (const name of attributes) {
    for (const element of document.body.querySelectorAll(`[${name}^="/"]:not([${name}^="//"])`)) {
      element.setAttribute(name, `.${element.getAttribute(name)}`);
    }
  }
}

if (new URL(document.baseURI).pathname !== '/') {
  new MutationObserver(rebase).observe(document.body, { childList: true, subtree: true, attributeFilter: attributes });
}
