// Copies the run as a Markdown bug report. If the browser denies access to the clipboard, shows the text instead.
document.querySelectorAll('[data-copy]').forEach((/** @type {HTMLElement} */ button) => {
  const text = /** @type {HTMLTextAreaElement} */ (document.getElementById(button.dataset.copy)),
    status = button.nextElementSibling;
  button.hidden = false;
  button.addEventListener('click', async () => {
    try {
      await navigator.clipboard.writeText(text.value);
      status.textContent = 'Copied as Markdown.';
    } catch {
      unfold(text);
      text.focus();
      text.select();
      status.textContent = 'Copy the selected text.';
    }
  });
});
