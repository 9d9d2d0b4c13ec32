// The viewer of the report, the live page and the lessons: one cursor over messages, requests, logs and the timeline.
'use strict';

/**
 * Creates the viewer in an element. A page has one.
 *
 * @param {HTMLElement} element
 * @param {object} [options]
 * @param {Function} [options.onSelect] makes nodes and links selectable; see topology.js
 * @param {Function} [options.onPacket] called with a packet that was chosen; by default, the viewer goes to its message
 * @param {Function} [options.onMove] called after the cursor has moved
 * @param {Function} [options.onDraw] called with each frame before it is drawn
 * @param {Function} [options.onLecture] called after the user has started or left a lecture
 * @param {Function} [options.onTurn] makes a lecture a deck of slides; called with the number of slides to go on by
 * @param {Function} [options.adjust] returns the frame to draw in place of a recorded one
 * @param {boolean} [options.ownsKeys] whether Home and End move the cursor even while the focus is elsewhere
 * @param {Function} [options.fetchLatest] resolves to the recording of a live cluster, when the user rewinds
 */
function viewer(
  element,
  {
    onSelect,
    onPacket,
    onMove = () => {},
    onDraw,
    onLecture,
    onTurn,
    adjust = frame => frame,
    fetchLatest,
    ownsKeys = false,
  } = {},
) {
  const STEP_MILLIS = 1100,
    MAX_NODES = 9,
    LIVE = 1000;
  /** The times of calls are rounded to microseconds. */
  const ROUNDING_NANOS = 1e3;
  /** The decoded recording, or null while the viewer shows a live cluster. */
  let run = null,
    stops = [],
    position = 0,
    timer = null,
    loading = null;
  /** The time that the user has selected, if it lies between the stop at the cursor and the next. */
  let between = null;
  /** What the page has passed to showLive, and what the user has selected. */
  let live = null,
    selected = [];
  let drawTimeline = null,
    shownTimeline = null;

  /** Returns a listener that first leaves the live position, and then acts. */
  const rewinding = action => async () => {
    if (!run && fetchLatest) {
      loading ??= fetchLatest().finally(() => (loading = null));
      const latest = await loading;
      if (latest && !run) {
        open(latest, Infinity);
      }
    }
    if (run) {
      action();
    }
  };
  const inDeck = () => inLecture() && !!onTurn;
  const turn = count => rewinding(() => (inDeck() ? onTurn(count) : seek(position + count)));
  // The slides of a deck are its highlights, so these keys lead through the steps between them.
  const actions = {
    first: turn(-Infinity),
    back: turn(-1),
    play: rewinding(() => (timer ? seek(position) : play())),
    forward: turn(1),
    highlight: rewinding(() =>
      seek(inDeck() ? position + 1 : (highlights().find(stop => stop > position) ?? Infinity)),
    ),
    previousHighlight: rewinding(() =>
      seek(inDeck() ? position - 1 : (highlights().findLast(stop => stop < position) ?? 0)),
    ),
    last: turn(Infinity),
  };
  const control = (id, symbol) =>
    button(id, symbol, actions[id], { title: t('viewer.' + id), 'aria-label': t('viewer.' + id) });
  const key = (kind, text) => h('span', {}, h('i', { class: 'key ' + kind }), t(text));
  element.classList.add('viewer');
  element.append(
    h('div', { class: 'narration' }, h('div', { id: 'step', role: 'status' }), h('p', { id: 'moment' })),
    h(
      'div',
      { class: 'scene' },
      h('div', { id: 'topology' }),
      h(
        'div',
        { class: 'panes' },
        h('p', { id: 'remark' }),
        h('div', { id: 'replication' }),
        h('div', { id: 'requests' }),
      ),
    ),
    h(
      'div',
      { class: 'transport' },
      [
        control('first', '|‹'),
        control('back', '‹'),
        control('play', '▶'),
        control('forward', '›'),
        control('highlight', '»'),
      ],
      h('input', { id: 'position', type: 'range', min: 0, 'aria-label': t('viewer.position'), oninput: slide }),
      fetchLatest && button('live', t('viewer.live'), close),
      h(
        'label',
        { class: 'check' },
        h('input', { id: 'everything', type: 'checkbox', onchange: () => run && filter(between ?? now().time, true) }),
        t('viewer.everything'),
      ),
      button('lecture', t('viewer.lecture'), () => chooseLecture(!inLecture())),
    ),
    h(
      'section',
      { id: 'cluster' },
      h('div', { id: 'history', class: 'cluster' }),
      h(
        'div',
        { class: 'legend' },
        ['leader', 'stale', 'candidate'].map(role => key(role, 'role.' + role)),
        key('fault', 'fault'),
        ['ok', 'unavailable', 'info'].map(outcome => key(outcome, 'outcome.' + outcome)),
        key('offending', 'violation'),
      ),
    ),
  );
  const diagram = topology($('topology'), onSelect, packet => onPacket?.(packet) || inspect(packet.message));

  const now = () => run.events[stops[position]];
  const inLecture = () => element.classList.contains('lecture');

  /** Returns the indexes of the first and last event of a stop. In real time, what the filter hides is not told. */
  const eventsAt = stop => [run.lockStep ? (stops[stop - 1] ?? -1) + 1 : stops[stop], stops[stop]];

  /** Returns the stops at which an election starts or is won, a fault starts or ends, or a note is made. */
  const highlights = () =>
    d3.range(stops.length).filter(stop => {
      const [first, last] = eventsAt(stop);
      return run.events
        .slice(first, last + 1)
        .some(({ event, fault, note, role, state, before }) =>
          state
            ? state.role !== before?.role && state.role !== 'follower'
            : fault || role === 'leader' || (note && event !== 'step'),
        );
    });

  function slide() {
    const wanted = +$input('position').value,
      wasLive = !run;
    rewinding(() => seek(wasLive ? Math.floor((wanted / LIVE) * (stops.length - 1)) : wanted))();
  }

  /** Applies the filter, and moves to the last stop up to a time. */
  function filter(time, selects = false) {
    stops = $input('everything').checked ? d3.range(run.events.length) : notableStops(run, run.events);
    move(lastStopUpTo(time), selects ? time : undefined);
  }

  const lastStopUpTo = time => stops.findLastIndex(index => run.events[index].time <= time);

  /** Moves the cursor to a stop. In real time, the charts mark the selected time after it, if there is one. */
  function move(wanted, selectedTime = 0) {
    position = Math.max(0, Math.min(stops.length - 1, wanted));
    between = !run.lockStep && selectedTime > now().time + ROUNDING_NANOS ? selectedTime : null;
    const time = between ?? now().time,
      [from, to] = page.axis.domain;
    if (time < from || time > to) {
      page.axis.set([time - (to - from) / 2, time + (to - from) / 2]);
    }
    page.axis.mark(time);
    draw();
    onMove();
  }

  function pause() {
    clearInterval(timer);
    timer = null;
  }

  /** Moves on the user's behalf, which the URL and the node logs follow. */
  function seek(wanted, playing = false) {
    if (!playing || wanted >= stops.length - 1) {
      pause();
    }
    move(wanted);
    linkMoment();
    updateLink({ at: null });
    page.axis.select(now().time, '', element);
  }

  function linkMoment() {
    const time = between ?? now().time,
      endsStep = run.lockStep && stepAt(run.events[stops[position] + 1]?.time) !== stepAt(time);
    updateLink({ t: endsStep ? null : (time / 1e9).toFixed(9), step: endsStep ? stepAt(time) : null });
  }

  /** Plays at a constant pace, because most gaps between events are too short to see. */
  function play() {
    timer = setInterval(() => seek(position + 1, true), STEP_MILLIS);
    seek(position >= stops.length - 1 ? 0 : position + 1, true);
  }

  /** Moves to the step that sent a message, if it is still recorded. */
  const inspect = ({ id }) =>
    rewinding(() => {
      const sent = run.flights.find(flight => flight.message.id === id)?.sent;
      seek(sent === undefined ? position : d3.bisectLeft(stops, sent));
    })();

  function showLecture(on) {
    element.classList.toggle('lecture', on);
    $('lecture').setAttribute('aria-pressed', String(on));
    draw();
  }

  function chooseLecture(on) {
    updateLink({ lecture: on ? '' : null });
    showLecture(on);
    onLecture?.();
  }

  function showTimeline(timeline) {
    $('cluster').hidden = !timeline;
    if (timeline && timeline !== shownTimeline) {
      const padded = counts => new Array(timeline.firstInterval || 0).concat(counts),
        bound = !!drawTimeline;
      drawTimeline = clusterTimeline({ ...timeline, counts: timeline.counts.map(node => node.map(padded)) });
      $('history').classList.toggle(
        'short-names',
        [...timeline.nodes, ...(timeline.instances ?? [])].every(node => node.name.length <= 3),
      );
      page.axis.reset(Math.max(timeline.end, timeline.view?.[1] ?? 0), timeline.view);
      if (!bound) {
        page.axis.chart($('history'), (x, width) => drawTimeline($('history'), x, width, run?.lockStep));
      }
    }
    shownTimeline = timeline;
  }

  function drawRequests({ calls = [], faults }) {
    const outcome = call => (call.pending ? 'pending' : call.outcome);
    render($('requests'), [calls, faults.map(fault => fault.name)], () => [
      run &&
        faults.filter(fault => !fault.down.length).map(fault => h('p', { class: 'active-fault' }, nameOfFault(fault))),
      run && calls.length > 0 && h('h3', {}, t('requests')),
      run &&
        calls.toReversed().map(call =>
          h(
            'p',
            {
              class: 'call-row ' + (call.offending && !call.pending ? 'offending' : outcome(call)),
              title: call.label,
            },
            h('b', {}, (run.lockStep && call.client) || call.node),
            h('span', {}, call.pending ? requestOf(call) : call.label),
            h('i', {}, t(call.offending && !call.pending ? 'violation' : 'outcome.' + outcome(call))),
          ),
        ),
    ]);
  }

  function drawLogs(frame, names) {
    const members = frame.nodes.map(node => node.raft).filter(Boolean),
      steps = run?.trace.steps ?? [];
    if (members.length) {
      drawLogEntries($('replication'), members, names, frame);
    } else {
      const period =
        steps.some(step => step.message) && [steps[0], steps.at(-1)].map(step => page.formatTime(step.time));
      render($('replication'), period, () => period && h('p', { class: 'hint' }, t('logs.untraced', ...period)));
    }
  }

  /** Returns what to show at the cursor. */
  function recorded() {
    const [first, last] = eventsAt(position),
      { time } = now();
    const clock = run.moments?.at(-1).clock ? ' · ' + formatSeconds(run.moments[stepAt(time)].clock) : '';
    // A trace need not have times, and those of the startup are not known.
    const untimed = (between ?? time) < 1e6 && now().members && t('viewer.event', last + 1);
    const sentence = narrate(run, first, last),
      earlier = between !== null && page.formatTime(between) !== page.formatTime(time);
    if (earlier) {
      sentence.details = present([t('viewer.earlier', page.formatTime(time)), sentence.details]).join(' · ');
    }
    return {
      frame: adjust(frameAt(run, first, last, $input('everything').checked)),
      sentence,
      moment: run.lockStep ? t('viewer.step', stepAt(time)) + clock : untimed || page.formatTime(between ?? time),
      names: run.names,
    };
  }

  function draw() {
    if (!run && !live) {
      return;
    }
    const { frame, sentence, moment, names, sent } = run ? recorded() : live;
    const drawable = frame && frame.nodes.length <= MAX_NODES && !run?.clientsOnly;
    element.classList.toggle('sceneless', !drawable);
    element.classList.toggle('still', !sent);
    render($('step'), sentence, () => [
      h('b', { 'data-topic': sentence.topic, title: sentence.text }, sentence.text),
      h('small', { title: sentence.details }, sentence.details),
    ]);
    setText($('moment'), moment);
    Object.assign($('position'), run ? { max: stops.length - 1, value: position } : { max: LIVE, value: LIVE });
    $('position').setAttribute('aria-valuetext', moment);
    setText($('play'), timer ? '❚❚' : '▶');
    $('live')?.toggleAttribute('disabled', !run);
    onDraw?.(frame);
    if (drawable) {
      diagram.draw(frame, selected, sent);
      setText($('remark'), remarkOn(frame) || frame.remark || '');
      drawLogs(frame, names);
      drawRequests(frame);
    }
  }

  /** Shows a recording at a time; by default at its violation, or else at its start. */
  function open(recording, time) {
    pause();
    run = decodeRecording(recording);
    showTimeline(run.timeline);
    const violation = run.events.find(event => event.event === 'violation');
    const elected = run.events.find(event => event.role === 'leader' || event.state?.role === 'leader');
    filter(time ?? violation?.time ?? (run.lockStep ? STEP_NANOS - 1 : (elected?.time ?? 0)));
  }

  /** Goes to the moment that the URL names, if it names one, and returns whether it does. */
  function followLink() {
    const link = linkParameters();
    const time = link.has('step') ? (+link.get('step') + 1) * STEP_NANOS - 1 : linkedTime();
    if (link.has('lecture') !== inLecture()) {
      showLecture(link.has('lecture'));
    }
    if (time >= 0) {
      rewinding(() => {
        const exact = run.events.findIndex(event => event.time === time);
        $input('everything').checked ||= link.has('t') && exact >= 0 && !stops.includes(exact);
        filter(time, true);
      })();
    }
    return time >= 0;
  }

  /** Returns from a recording to the live cluster. */
  function close() {
    pause();
    if (run) {
      run = null;
      if (document.activeElement === $('live')) {
        $('position').focus();
      }
      updateLink({ t: null });
      page.axis.mark(null);
      showLive(live);
      onMove();
    }
  }

  /** Updates the live cluster: its `frame`, `timeline`, `sentence`, `moment`, entry `names`, and the messages just `sent`. */
  function showLive(latest) {
    live = latest;
    if (!run) {
      showTimeline(live?.timeline);
      draw();
    }
  }

  function select(nodes) {
    selected = nodes;
    draw();
  }

  page.axis.onSelect((time, label, source) => {
    if (source !== element) {
      rewinding(() => {
        move(lastStopUpTo(time + ROUNDING_NANOS), time);
        linkMoment();
      })();
    }
  });
  document.addEventListener(
    'keydown',
    event => {
      const target = /** @type {Element} */ (event.target),
        box = element.getBoundingClientRect(),
        inside = element.contains(target);
      const typing = target.matches('select, textarea, input:not([type=checkbox], #position)');
      const action = {
        ArrowLeft: event.shiftKey ? actions.previousHighlight : actions.back,
        ArrowRight: event.shiftKey ? actions.highlight : actions.forward,
        ...((inside || ownsKeys || inLecture()) && { Home: actions.first, End: actions.last }),
        // A presenter's remote sends the page keys, or arrows.
        ...(inLecture() && {
          PageUp: actions.back,
          PageDown: actions.forward,
          ArrowUp: actions.back,
          ArrowDown: actions.forward,
          Escape: () => chooseLecture(false),
        }),
      }[event.key];
      const inView = box.bottom > 0 && box.top < innerHeight && (inside || !target.closest('.timed, .scroll, .paper'));
      if (action && inView && !typing && !event.ctrlKey && !event.metaKey && !event.altKey) {
        event.preventDefault();
        event.stopPropagation();
        action();
      }
    },
    { capture: true },
  );
  new ResizeObserver(draw).observe($('topology'));

  /** Returns the time at the cursor, or null at the live position. */
  const time = () => (run ? now().time : null);
  /** Moves to the last stop up to a time, as the user would. */
  const goTo = target => seek(lastStopUpTo(target));
  return { open, close, goTo, showLive, select, followLink, time };
}
