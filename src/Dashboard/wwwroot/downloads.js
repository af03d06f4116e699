// A browser cancels a download that the gateway refuses, and shows no reason. The page therefore fetches each
// download link itself. It leaves a large file to the browser, which writes it to disk and shows its progress.

const maxBytes = 32 << 20;

function save(address, name) {
  const link = document.createElement('a');
  link.href = address;
  link.download = name;
  link.click();
}

function report(reason) {
  const notice = document.getElementById('download-notice');
  notice.textContent = `${notice.dataset.failed} ${reason ?? notice.dataset.broken}`;
  notice.togglePopover(true);
}

// An export that would lack records is refused. The user can then ask for the remaining ones.
function offerRemainder(address) {
  const notice = document.getElementById('download-notice');
  const partial = new URL(address);
  partial.searchParams.set('partial', 'true');
  const link = document.createElement('a');
  link.href = partial;
  link.download = '';
  link.textContent = notice.dataset.remainder;
  notice.append(' ', link);
}

async function reportRefusal(response) {
  const problem = await response.json().catch(() => null);
  report(problem?.detail ? `${problem.detail} (${problem.code})` : `HTTP ${response.status}`);
  if (problem?.code === 'records_missing') offerRemainder(response.url);
}

function nameOf(response, link) {
  const disposition = response.headers.get('Content-Disposition') ?? '';
  const encoded = /filename\*=UTF-8''([^;]+)/i.exec(disposition);
  if (encoded) return decodeURIComponent(encoded[1]);
  return /filename="?([^";]+)/i.exec(disposition)?.[1] ?? link.download;
}

// Returns null for a large file.
async function read(response) {
  const reader = response.body.getReader();
  const chunks = [];
  let size = 0;
  while (Math.max(size, Number(response.headers.get('Content-Length'))) <= maxBytes) {
    const { done, value } = await reader.read();
    if (done) return new Blob(chunks, { type: response.headers.get('Content-Type') ?? '' });
    chunks.push(value);
    size += value.length;
  }
  await reader.cancel();
  return null;
}

async function download(link) {
  const address = link.href;
  const response = await fetch(address, { cache: 'no-store' });
  if (response.status !== 200) {
    await reportRefusal(response);
    return;
  }
  const content = await read(response);
  if (!content) {
    save(address, link.download);
    return;
  }
  const stored = URL.createObjectURL(content);
  save(stored, nameOf(response, link));
  URL.revokeObjectURL(stored);
}

addEventListener('click', event => {
  const link = event.target.closest?.('a[download]');
  if (link?.origin !== location.origin) return;
  event.preventDefault();
  if (link.ariaBusy) return;
  link.ariaBusy = 'true';
  download(link).catch(() => report()).finally(() => { link.ariaBusy = null; });
}, { capture: true });
