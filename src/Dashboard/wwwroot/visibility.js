// Reports to the circuit when the page is hidden or shown, so that the gateway does no work for a hidden page.

// A brief switch to another tab does not interrupt the page.
const graceMs = 2000;

let circuit = null;
let isConnected = true;
let isHidden = false;
let wasEverHidden = false;
let grace = 0;

function report() {
  // A call that is lost with its connection is repeated on the next one.
  if (circuit && isConnected && wasEverHidden) circuit.invokeMethodAsync('SetHiddenAsync', isHidden).catch(() => {});
}

function onVisibilityChange() {
  clearTimeout(grace);
  if (document.hidden) {
    grace = setTimeout(() => {
      isHidden = wasEverHidden = true;
      report();
    }, graceMs);
  } else if (isHidden) {
    isHidden = false;
    report();
  }
}

export function setConnected(value) {
  isConnected = value;
  report();
}

export function watchVisibility(reference) {
  circuit = reference;

  // A browser test that does not know what a click does has no other condition to wait for.
  globalThis.quorateIdle = () => circuit.invokeMethodAsync('WhenIdleAsync');
  document.addEventListener('visibilitychange', onVisibilityChange);
  onVisibilityChange();
}
