// Polls the server and draws the page: the viewer shows the cluster now, until the user rewinds or a violation is found.
(() => {
  'use strict';
  const STATE_MILLIS = 150,
    TIMELINE_MILLIS = 500,
    RETRY_MILLIS = 2000;
  /** How long to wait for the trace to reach a write. It never does if the nodes have stopped sending. */
  const MAX_DECODER_LAG_NANOS = 3e9;
  /** What the server last sent. `violation` is a recording. */
  let state = null,
    timeline = null,
    violation = null,
    online = true;
  let selected = [],
    noticed = null;
  /** The names of the entries that the user's writes became, and the write after which they were last fetched. */
  let names = {},
    namedWrite = null;

  const view = viewer($('viewer'), {
    onSelect: page.data.mode === 'play' ? select : undefined,
    onPacket: ({ heldId }) => heldId !== undefined && state.controls && send('settle', { id: heldId, deliver: true }),
    fetchLatest: () => get('recording').catch(() => toast(t('offline'))),
  });

  function select(nodes, byKeyboard) {
    selected = String(selected) === String(nodes) && !byKeyboard ? [] : nodes;
    view.select(selected);
    draw();
    if (byKeyboard) {
      /** @type {HTMLElement} */ ($('inspector').querySelector('button:enabled'))?.focus();
    }
  }

  const showViolation = () => view.open({ ...violation, entryNames: names });

  function verdictOf(run, controls) {
    if (run.result) {
      return [run.result.verdict, t('verdict.' + run.result.verdict)];
    }
    if (run.verdict === 'invalid') {
      return ['invalid', t('verdict.invalid')];
    }
    if (controls?.requests.uncheckedReads) {
      return ['unknown', t('verdict.outside')];
    }
    return run.verdict === 'valid' ? ['valid', t('verdict.so-far')] : ['none', run.verdict ? t('verdict.later') : ''];
  }

  function drawHeader(run, controls) {
    const running = run?.phase === 'running';
    setText(
      $('subject'),
      !run
        ? ''
        : [
            (run.system + ' ' + (run.version || '')).trim(),
            !controls && run.workload,
            ...Object.entries(run.settings).map(setting => setting.join('=')),
          ]
            .filter(Boolean)
            .join(' · '),
    );
    const elapsed = () =>
      formatSeconds(run.frame.time) + (controls ? '' : ' / ' + Math.round(run.timeLimit / 1e9) + ' s');
    setText($('status'), !run || state.failure ? '' : running ? elapsed() : t('phase.' + run.phase));
    const [kind, text] = run ? verdictOf(run, controls) : ['none', ''];
    drawVerdict(kind, text);
    const title = (kind === 'invalid' ? '✗ ' : '') + 'Schism ' + $('mode').textContent;
    document.title = title;
    const finishable = !!controls && running && online;
    render($('session'), [finishable, !!violation], () => [
      violation && button('violation', t('show.violation'), showViolation),
      finishable && button('finish', t('finish'), () => send('finish'), { class: 'primary', title: t('finish.about') }),
    ]);
  }

  function drawBanners(run) {
    const result = run?.result,
      playing = page.data.mode === 'play';
    render($('banners'), [online, state.failure, result], () => [
      !online && h('div', { class: 'banner' }, h('p', {}, t('offline'))),
      state.failure && h('div', { class: 'banner unknown' }, h('h2', {}, t('failure')), h('p', {}, state.failure)),
      result &&
        h(
          'div',
          { class: 'banner ' + result.verdict, id: 'result' },
          h('h2', {}, t('result', t('verdict.' + result.verdict))),
          !violation && h('p', {}, result.reason),
          result.notes.map(note => h('p', { class: 'hint' }, note)),
          h('p', { class: 'hint' }, t('result.saved', result.directory)),
          h('pre', {}, result.replay),
          playing &&
            online &&
            h(
              'div',
              { class: 'buttons' },
              h('a', { class: 'button primary', id: 'report', href: result.report, target: '_blank' }, t('report')),
              button('again', t('again'), () => send('restart', { settings: {} })),
            ),
        ),
    ]);
  }

  /** Returns the user's latest requests as the viewer draws them. A response stays in the picture for a moment. */
  function recentCalls({ nodes, time }, calls = []) {
    const LINGER_NANOS = 2e9;
    return calls.slice(-nodes.length).map(({ node, f, value, type, completed }) => ({
      node: nodes[node].name,
      label: translateCall(f === 'write' ? 'write ' + value : type === 'ok' ? 'read → ' + value : f),
      pending: type === 'invoke',
      current: time - completed < LINGER_NANOS,
      outcome: type === 'fail' ? 'unavailable' : type,
      offending: completed === violation?.notes[0].time,
    }));
  }

  function sentenceOf({ frame, operations, verdict }) {
    const leader = frame.nodes.find(node => roleOf(node, frame) === 'leader');
    const details = operations
      ? t('counts', ...[operations.ok, operations.fail, operations.info].map(formatCount))
      : '';
    return verdict === 'invalid' && !violation
      ? { topic: 'violation', text: t('explaining'), details }
      : { topic: 'role', text: leader ? t('leads', leader.name, leader.term) : t('leaderless'), details };
  }

  function drawCluster(run, controls) {
    const { frame, raft } = run,
      running = online && !run.result,
      decoded = raft && !raft.gap;
    view.showLive({
      frame: {
        ...(decoded ? withRaft(frame, raft) : { ...frame, remark: raft && t('undecoded', raft.gap) }),
        calls: recentCalls(frame, controls?.requests.calls),
      },
      timeline,
      sentence: sentenceOf(run),
      moment: running ? t('live') : '',
      names,
      sent: running ? (decoded ? raft.recent : []) : null,
    });
  }

  function draw() {
    if (!state) {
      return;
    }
    const { run, controls } = state,
      offer = online && run?.frame ? controls?.offer : null;
    drawHeader(run, controls);
    drawBanners(run);
    $('viewer').hidden = !run?.frame;
    setText($('waiting'), run?.frame || state.failure ? '' : t('waiting'));
    if (run?.frame) {
      drawCluster(run, controls);
    }
    drawInspector(selected, run?.frame, offer, !!run?.raft && !run.raft.gap);
    drawFaults(run?.frame ?? { faults: [] }, !!offer);
    drawHeld(run?.raft, !!offer);
    drawClient(run, offer ? controls : null, violation?.notes[0].time);
    drawFailovers(state.failovers);
    drawSettings(run, controls, online && (!!offer || !!run?.result || !!state.failure));
  }

  async function pollState() {
    const next = await get('state'),
      run = next.run,
      opened = !state,
      ended = run?.result && !state?.run?.result;
    if (run?.number !== state?.run?.number) {
      [timeline, violation, selected, names] = [null, null, [], {}];
      view.select([]);
      view.close();
    }
    if (ended) {
      timeline = await get('timeline');
    }
    if (ended || (run?.explained && !violation)) {
      violation = await get('violation');
      if (violation) {
        showViolation();
      }
    }
    const notice = run?.notice && run.number + '/' + run.notice.number;
    if (notice && notice !== noticed && state) {
      toast(run.notice.text);
    }
    [state, noticed] = [next, notice];
    if (opened) {
      view.followLink();
    }
  }

  /** Names the entry of a write that has completed. With a background load, no entry can be attributed. */
  async function nameEntries({ load, calls }) {
    const write = calls.findLast(call => call.f === 'write' && call.completed >= 0);
    if (write && write.completed !== namedWrite && !load.rate && state.run.raft) {
      const overdue = state.run.frame.time > write.completed + MAX_DECODER_LAG_NANOS,
        recording = await get('recording');
      names = { ...names, ...decodeRecording(recording).names };
      if (overdue || recording.trace.steps.at(-1)?.time >= write.completed) {
        namedWrite = write.completed;
      }
    }
  }

  async function pollTimeline() {
    const number = state?.run?.number,
      current = () => state.run?.number === number && !state.run.result;
    if (number && current() && view.time() === null && !document.hidden) {
      const next = await get('timeline');
      timeline = current() ? next : timeline;
      await (state.controls && nameEntries(state.controls.requests));
    }
  }

  /** Polls forever. Schism may have exited, in which case the page keeps its last state. */
  async function poll(step, millis, onResult) {
    const reached = await step().then(
      () => true,
      () => false,
    );
    setTimeout(() => poll(step, millis, onResult), reached ? millis : RETRY_MILLIS);
    onResult(reached);
  }

  document.documentElement.lang = page.data.language;
  document.body.className = page.data.mode;
  $('mode').textContent = page.data.mode === 'watch' ? 'live' : 'play';
  document.querySelectorAll('[data-text]').forEach(element => {
    element.textContent = t(element.getAttribute('data-text'));
  });
  document.addEventListener('keydown', event => {
    if (event.key === 'Escape' && selected.length) {
      $((selected.length === 1 ? 'node-' : 'link-') + selected.join('-'))?.focus();
      select(selected);
    }
  });
  addEventListener('hashchange', view.followLink);
  poll(pollState, STATE_MILLIS, reached => {
    online = reached;
    draw();
  });
  poll(pollTimeline, TIMELINE_MILLIS, () => {});
})();
