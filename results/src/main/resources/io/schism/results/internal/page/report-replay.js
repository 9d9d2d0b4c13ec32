// Shows the Raft events before a violation in the report.
(() => {
  'use strict';
  const view = topology($('topology'), null, message => controls.inspect(message));
  const draw = () => {
    const frame = controls.frame();
    view.draw(frame, []);
    drawLogEntries(
      $('replication'),
      frame.nodes.map(node => node.raft),
    );
  };
  const controls = player($('player'), draw);
  controls.open(page.data.replay, Infinity);
  addEventListener('resize', draw);
})();
