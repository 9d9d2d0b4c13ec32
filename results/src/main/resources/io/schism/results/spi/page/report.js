// Shows the run in the report's viewer.
(() => {
  'use strict';
  const view = viewer($('viewer'));
  view.open({ ...page.data.recording, application: page.data.application });
  const followLink = () => view.followLink() && $('viewer').scrollIntoView({ block: 'center' });
  addEventListener('hashchange', followLink);
  followLink();
})();
