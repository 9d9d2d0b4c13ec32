// Polls the server and draws the page. The diagram shows the cluster now, the moment of a violation, or a moment of a lesson.
(() => {
  'use strict';
  const STATE_MILLIS = 150,
    TIMELINE_MILLIS = 500,
    RETRY_MILLIS = 2000;
  /** What the server last sent. */
  let state = null,
    timeline = null,
    violation = null,
    online = true;
  /** What the user is looking at. */
  let selected = [],
    frozen = false,
    looking = null,
    noticed = null,
    latestLook = null;

  const diagram = topology($('topology'), select, message => rewind.inspect(message));
  const rewind = player($('player'), onRewind, () => get('replay').catch(() => toast(t('offline'))));

  function select(nodes, byKeyboard) {
    selected = String(selected) === String(nodes) && !byKeyboard ? [] : nodes;
    draw();
    if (byKeyboard) {
      /** @type {HTMLElement} */ ($('inspector').querySelector('button:enabled'))?.focus();
    }
  }

  function onRewind() {
    frozen &&= !!rewind.frame();
    draw();
  }

  /** Shows the moment of the violation, with the messages that led to it, or returns from there. */
  function freeze(on) {
    rewind.close();
    frozen = on && !!violation;
    if (frozen) {
      rewind.open(violation.replay, violation.frame.time, {}, true);
      violation.lastStep = rewind.frame()?.time;
    }
    draw();
  }

  /** Fetches the violation, and the messages before newer ones replace them. */
  async function fetchViolation() {
    const [found, replay] = await Promise.all([get('violation'), violation?.replay ?? get('replay')]);
    violation = found && { ...found, replay: replay?.steps[0]?.time <= found.frame.time ? replay : null };
    freeze(true);
  }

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
    const operations = run?.operations,
      running = run?.phase === 'running';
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
    setText(
      $('status'),
      !run || state.failure
        ? ''
        : [
            running
              ? formatSeconds(run.frame.time) + (controls ? '' : ' / ' + Math.round(run.timeLimit / 1e9) + ' s')
              : t('phase.' + run.phase),
            operations && t('counts', ...[operations.ok, operations.fail, operations.info].map(formatCount)),
          ]
            .filter(Boolean)
            .join(' · '),
    );
    const [kind, text] = run ? verdictOf(run, controls) : ['none', ''];
    $('verdict').className = kind;
    setText($('verdict'), ({ valid: '✓ ', invalid: '✗ ', unknown: '? ' }[kind] || '') + text);
    const title = (kind === 'invalid' ? '✗ ' : '') + 'Schism ' + $('mode').textContent;
    document.title = title;
    render(
      $('session'),
      !!controls && running && online,
      () =>
        controls &&
        running &&
        online &&
        button('finish', t('finish'), () => send('finish'), { class: 'primary', title: t('finish.about') }),
    );
  }

  function drawBanners(run) {
    const result = run?.result,
      playing = page.data.mode === 'play',
      inLesson = page.data.mode === 'learn';
    const toggle = () => freeze(!frozen);
    render($('banners'), [online, state.failure, violation?.message, frozen, result, !!looking], () => [
      !online && h('div', { class: 'banner' }, h('p', {}, t('offline'))),
      state.failure && h('div', { class: 'banner unknown' }, h('h2', {}, t('failure')), h('p', {}, state.failure)),
      violation &&
        !looking &&
        h(
          'div',
          { class: 'banner invalid', id: 'violation' },
          h('h2', {}, '✗ ' + t('violation')),
          h('p', { class: 'finding' }, violation.message),
          violation.cause && h('p', {}, violation.cause),
          h(
            'div',
            { class: 'buttons' },
            button('resume', t(frozen ? (result ? 'resume.ended' : 'resume') : 'freeze'), toggle),
          ),
        ),
      result &&
        !inLesson &&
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

  /** Returns the moment to show: a frame, and the timeline around it. */
  function moment() {
    const rewound = rewind.frame(),
      shown = unwound();
    if (!rewound) {
      return shown;
    }
    const when = page.formatTime(rewound.time);
    return {
      timeline: shown.timeline,
      frame: rewound,
      time: rewound.time,
      caption: looking
        ? looking.source + ' · ' + when
        : frozen && rewound.time === violation.lastStep
          ? shown.caption
          : t('rewound', when),
      still: true,
    };
  }

  /** Returns the moment to show unless the user has rewound. */
  function unwound() {
    if (looking) {
      const line = looking.data.lines[looking.line];
      return {
        ...line,
        caption: looking.source + (line.time === null ? '' : ' · ' + page.formatTime(line.time)),
        still: true,
      };
    }
    if (frozen && violation) {
      return {
        frame: violation.frame,
        timeline: violation.timeline,
        caption: t('frozen', page.formatTime(violation.frame.time)),
        still: true,
      };
    }
    const live = online && state.run && !state.run.result;
    const { frame, raft } = state.run ?? {},
      decoded = raft && !raft.gap;
    return {
      frame: decoded ? withRaft(frame, raft) : frame && { ...frame, note: raft && t('undecoded', raft.gap) },
      sent: live && decoded ? raft.recent : null,
      timeline,
      caption: live ? t('live') : '',
      still: !live,
    };
  }

  /** Draws the timeline with the component of the report, and marks the moment if it is not now. */
  function drawTimeline(data, time) {
    const element = /** @type {HTMLElement & {data?: object, width?: number, time?: number}} */ ($('history'));
    $('cluster').hidden = !data;
    if (!data || (element.data === data && element.width === element.clientWidth && element.time === time)) {
      return;
    }
    Object.assign(element, { data, time, width: element.clientWidth });
    const x = d3.scaleLinear(data.view || [0, data.end], [
      data.nodes.some(node => node.name.length > 3) ? 84 : 36,
      element.width - 18,
    ]);
    const padded = counts => new Array(data.firstInterval || 0).concat(counts);
    element.replaceChildren();
    const plot = clusterTimeline({ ...data, counts: data.counts.map(node => node.map(padded)) })(
      element,
      x,
      element.width,
    );
    if (time !== null && time >= x.domain()[0] && time <= x.domain()[1]) {
      plot.svg
        .append('line')
        .attr('class', 'moment')
        .attr('x1', x(time))
        .attr('x2', x(time))
        .attr('y1', plot.top)
        .attr('y2', plot.bottom);
    }
    setText($('extent'), data.firstInterval === undefined ? '' : t('timeline.recent'));
  }

  function draw() {
    if (!state) {
      return;
    }
    const { run, controls } = state,
      shown = moment(),
      frame = shown.frame;
    const offer = online && !looking && run?.frame ? controls?.offer : null;
    drawHeader(looking ? null : run, controls);
    drawBanners(run);
    if (state.lessons) {
      drawLessons(state.lessons, looking, look);
    }
    $('stage').className = [
      'raft',
      shown.still && 'still',
      !offer && 'watching',
      looking && 'looking',
      !frame && 'empty',
      !frame && !run && 'idle',
    ]
      .filter(Boolean)
      .join(' ');
    $('map').hidden = !frame && !!shown.timeline;
    setText($('moment'), frame ? shown.caption : '');
    setText($('waiting'), frame || state.failure ? '' : t(run ? 'waiting' : 'waiting.lesson'));
    if (frame) {
      const members = frame.nodes.map(node => node.raft).filter(Boolean);
      diagram.draw(frame, offer ? selected : [], shown.sent);
      drawInspector(selected, run?.frame, offer, !!run?.raft && !run.raft.gap);
      if (members.length) {
        drawLogEntries($('replication'), members, frame.entryNames);
      } else {
        drawLogProgress($('replication'), frame);
      }
      drawFaults(offer || frame.packets ? (run?.frame ?? frame) : frame, !!offer);
    }
    $('player').hidden = looking ? !looking.data.replay : !run?.raft;
    drawHeld(looking ? null : run?.raft, !!offer);
    drawClient(run, offer ? controls : null, violation);
    drawFailovers(state.failovers);
    drawSettings(run, controls, online && (!!offer || !!run?.result || !!state.failure));
    drawTimeline(shown.timeline, shown.time ?? (shown.still && frozen ? frame?.time : null) ?? null);
  }

  /** Shows one line of a lesson's experiment; by default, the last one that has a time. */
  async function look({ look: name, source }, line) {
    const data = looking?.name === name ? looking.data : await get(name);
    data.lines.forEach(each => {
      each.timeline ??= data.timeline && focusOn(data, each);
    });
    const last = data.lines.findLastIndex(each => each.time !== null);
    looking = { name, source, data, line: line ?? (last < 0 ? data.lines.length - 1 : last) };
    rewind.close();
    rewind.open(data.replay, data.lines[looking.line].time ?? Infinity, data.entryNames);
    draw();
    if (line !== undefined) {
      ($('map').hidden ? $('cluster') : $('map')).scrollIntoView({ block: 'nearest' });
    }
  }

  /** Returns a timeline whose evidence is the calls that the lesson speaks of. It zooms in if the line is one of them. */
  function focusOn({ timeline, calls }, line) {
    if (!calls.length) {
      return { ...timeline, view: null };
    }
    const PART = 5,
      spoken = call => calls.some(other => [0, 1, 2].every(i => call[i] === other[i]));
    const others = timeline.calls
      .filter(call => !spoken(call))
      .map(call => call.map((value, i) => (i === PART ? 0 : value)));
    const from = d3.min(calls, call => call[1]) * 1e3,
      to = d3.max(calls, call => Math.max(call[1], call[2])) * 1e3;
    const margin = (to - from) * 0.4;
    return {
      ...timeline,
      calls: others.concat(calls),
      view: line.call ? [Math.max(0, from - margin), to + margin] : null,
    };
  }

  /** Follows the lesson: shows each new result, and gives way to a new run. */
  async function followLesson(next) {
    const latest = next.lessons.current?.entries.findLast(entry => entry.look);
    if (looking && (!latest || (next.run && next.run.number !== state?.run?.number))) {
      looking = null;
      rewind.close();
    }
    if (latest && latest.look !== latestLook && !next.run) {
      await look(latest);
    }
    latestLook = latest?.look;
  }

  async function pollState() {
    const next = await get('state'),
      run = next.run;
    if (next.lessons) {
      await followLesson(next);
    }
    if (run?.number !== state?.run?.number) {
      [timeline, violation, frozen, selected] = [null, null, false, []];
      if (!looking) {
        rewind.close();
      }
    }
    if (run?.result && !state?.run?.result) {
      timeline = await get('timeline');
      await fetchViolation();
    } else if (run?.explained && !violation) {
      await fetchViolation();
    }
    const notice = run?.notice && run.number + '/' + run.notice.number;
    if (notice && notice !== noticed && state) {
      toast(run.notice.text);
    }
    [state, noticed] = [next, notice];
  }

  async function pollTimeline() {
    const number = state?.run?.number,
      current = () => state.run?.number === number && !state.run.result;
    if (number && current() && !frozen && !rewind.frame() && !document.hidden) {
      const next = await get('timeline');
      timeline = current() ? next : timeline;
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
  $('mode').textContent = { play: 'play', watch: 'live', learn: 'learn' }[page.data.mode];
  document.querySelectorAll('[data-text]').forEach(element => {
    element.textContent = t(element.getAttribute('data-text'));
  });
  document.addEventListener('keydown', event => {
    if (event.key === 'Escape' && selected.length) {
      $((selected.length === 1 ? 'node-' : 'link-') + selected.join('-'))?.focus();
      selected = [];
      draw();
    }
  });
  poll(pollState, STATE_MILLIS, reached => {
    online = reached;
    draw();
  });
  poll(pollTimeline, TIMELINE_MILLIS, () => {});
})();
