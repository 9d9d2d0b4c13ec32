// Talks to the server of the live page.
'use strict';

let toastTimer;

/** Shows a message for a few seconds. */
function toast(text) {
  const element = $('toast');
  element.textContent = text;
  element.hidden = false;
  clearTimeout(toastTimer);
  toastTimer = setTimeout(() => {
    element.hidden = true;
  }, 7000);
}

/** Fetches JSON. Paths are relative, because the page's own path holds the token. */
async function get(name) {
  const response = await fetch(name);
  if (!response.ok) {
    throw new Error(await response.text());
  }
  return response.json();
}

/** Sends a command, and shows why if it is refused. Resolves to whether it was accepted. */
async function send(name, body = {}) {
  try {
    const response = await fetch(name, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify(body),
    });
    if (!response.ok) {
      toast(await response.text());
    }
    return response.ok;
  } catch {
    toast(t('offline'));
    return false;
  }
}

/** Shows the verdict in the header. `kind` is a verdict, or "none". */
function drawVerdict(kind, text) {
  $('verdict').className = kind;
  setText($('verdict'), ({ valid: '✓ ', invalid: '✗ ', unknown: '? ' }[kind] || '') + text);
}
