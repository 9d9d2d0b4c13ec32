// Says that a campaign is running, for as long as its process renews the mark on the page (see RunningMark).
'use strict';

(() => {
  const left = Number(document.body.dataset.runningUntil) - Date.now();
  const banner = document.querySelector('header.verdict');
  if (!banner || !(left > 0)) {
    return;
  }
  const label = banner.querySelector('.verdict-label');
  if (banner.classList.contains('invalid')) {
    label.append(', still running');
  } else {
    banner.className = 'verdict running';
    label.textContent = 'RUNNING';
    document.title = document.title.replace(/: [^:]*$/, ': running');
  }
  // By then there is a newer page, or the campaign has been killed.
  setTimeout(() => location.reload(), Math.min(left, 3600e3));
})();
