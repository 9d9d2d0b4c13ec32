// The page for a URL whose token is wrong, as it is after a restart of `schism learn`. The server tells it nothing. It
// moves on only if this browser has already opened the new URL.
(() => {
  'use strict';
  function moveOn() {
    const path = stored(SERVED_AT)?.match(TOKEN_PATH)?.[0];
    if (path && !location.pathname.startsWith(path)) {
      location.replace(path + location.pathname.split('/').at(-1) + location.hash);
    }
  }

  document.documentElement.lang = page.data.language;
  $('restarted').textContent = page.inLanguage(
    'Each start of Schism has its own URL. Open the one that it printed, and this tab continues with your answers.',
    'Schism 每次启动都使用新的地址。请打开它输出的地址，本标签页随即继续，你的答案不会丢失。',
  );
  onStored(moveOn);
  moveOn();
})();
