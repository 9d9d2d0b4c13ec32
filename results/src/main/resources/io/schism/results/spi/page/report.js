// Shows the run in the report's viewer.
(() => {
  'use strict';
  const view = viewer($('viewer'));
  view.open({ ...page.data.recording, application: page.data.application });
  onLink(() => {
    if (view.followLink() && !linkParameters().has('at')) {
      $('viewer').scrollIntoView({ block: 'center' });
    }
  });
})();
