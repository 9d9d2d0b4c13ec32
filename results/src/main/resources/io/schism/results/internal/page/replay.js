// Steps through recorded Raft events. See io.schism.results.spi.replay.RaftReplay for the data format.
'use strict';

/** Returns the steps of a replay with its faults and step-downs among them. Times are made to increase, as the order is what counts. */
function stepsWithFaults(replay) {
  const changes = replay.faults
    .flatMap(fault => [
      { time: fault.begun, event: 'injected', fault },
      { time: fault.healed ?? Infinity, event: 'healed', fault },
    ])
    .concat(replay.stepDowns.map(change => ({ ...change, event: 'stepped-down' })))
    .filter(change => change.time >= replay.steps[0].time && change.time < Infinity);
  let time = 0;
  const steps = replay.steps.map(step => ({ ...step, time: (time = Math.max(time, step.time)) }));
  return steps.concat(changes).sort((a, b) => a.time - b.time);
}

/** Leaves out the heartbeats and disk operations that change nothing. */
function notableSteps(steps) {
  const effective = new Set(steps.filter(step => step.state).map(step => step.message?.id));
  return steps.filter(({ message, state, event }) =>
    message
      ? !message.type.startsWith('heartbeat') || message.rejected || effective.has(message.id)
      : state || !['written', 'synced'].includes(event),
  );
}

/** Returns each message with the positions of the steps that sent and delivered it, as far as they are recorded. */
function flightsOf(steps) {
  const flights = new Map();
  steps.forEach(({ message, event }, position) => {
    if (message) {
      flights.set(message.id, { message, sent: position - 1, ...flights.get(message.id), [event]: position });
    }
  });
  return [...flights.values()];
}

/** Returns the frame after a step, for topology.js. A fractional position moves the messages part of the way. */
function frameAt(replay, steps, flights, position) {
  const LOST_FOR_STEPS = 4,
    current = Math.floor(position),
    { time, message: subject } = steps[current];
  const members = new Map(replay.members.map(member => [member.name, member]));
  steps.slice(0, current + 1).forEach(step => step.state && members.set(step.member, step.state));
  const faults = replay.faults.filter(fault => fault.begun <= time && (fault.healed ?? Infinity) > time),
    names = [...members.keys()];
  const nodes = [...members.values()].map(raft => {
    const down = faults.find(fault => fault.down.includes(raft.name))?.family;
    const resigned = replay.stepDowns.some(
      change => change.member === raft.name && change.term === raft.term && change.time <= time,
    );
    const role = resigned && raft.role === 'leader' ? 'follower' : raft.role;
    return { name: raft.name, role: down && down !== 'pause' ? null : role, term: raft.term, down, raft };
  });
  const links = d3
    .cross(names, names, (from, to) => ({ from, to, bytesPerSecond: -1 }))
    .filter(({ from, to }) => from !== to)
    .map(link => ({
      ...link,
      cut: faults.some(fault => fault.cut.some(([a, b]) => a === link.from && b === link.to)),
    }));
  const packets = flights
    .filter(({ sent, delivered }) => sent <= position && current <= (delivered ?? sent + LOST_FOR_STEPS))
    .map(({ message, sent, delivered }) => ({
      message,
      progress: Math.min(1, (position - sent) / ((delivered ?? sent + 3 * LOST_FOR_STEPS) - sent)),
      fate: delivered === undefined ? 'lost' : '',
      current: message.id === subject?.id,
    }));
  return { time, nodes, links, faults, packets };
}

/** Returns the members that have asked for votes in a term that had no leader, up to a step. */
function splitVoters(steps, position, term) {
  const ofTerm = type => step => step.message?.type === type && step.message.term === term;
  return steps.some(step => step.state?.role === 'leader' && step.state.term === term)
    ? []
    : [
        ...new Set(
          steps
            .slice(0, position + 1)
            .filter(ofTerm('vote'))
            .map(step => step.message.from),
        ),
      ].sort();
}

/** Returns what happened in a step, and the details. */
function describeStep(steps, flights, position) {
  const { event, member, message, state, fault } = steps[position];
  if (fault) {
    return [t('step.' + event, fault.name), ''];
  }
  if (!message) {
    const stored = event === 'written' &&
      state && [
        t('term', state.term),
        state.vote && t('voted', state.vote),
        t('field.last', state.log.last, termOfEntry(state.log, state.log.last)),
      ];
    return [t('step.' + event, member, state?.value), (stored || []).filter(Boolean).join(' · ')];
  }
  const lost = flights.find(flight => flight.message.id === message.id).delivered === undefined;
  return [
    t('step.' + event, message.from, message.to, nameOfMessage(message)),
    fieldsOfMessage(message) + (lost ? ' · ' + t('message.lost') : ''),
  ];
}

/**
 * Creates the slider and its buttons in an element.
 *
 * @param onChange called whenever `frame()` has changed
 * @param [fetchLatest] resolves to the replay of a live cluster. With it, the player has a live position after the end.
 */
function player(element, onChange, fetchLatest) {
  const STEPS_PER_SECOND = 2.5,
    LIVE = 1000;
  let replay = null,
    steps = [],
    flights = [],
    position = 0,
    timer = null,
    loading = null,
    followsLive = !!fetchLatest;

  /** Returns a listener that first leaves the live position, and then acts. */
  const rewinding = action => async () => {
    if (!replay) {
      loading ??= fetchLatest().finally(() => (loading = null));
      const latest = await loading;
      if (!replay) {
        open(latest, Infinity, {}, true);
      }
    }
    if (replay) {
      action();
    }
  };
  const control = (id, symbol, action) =>
    button(id, symbol, rewinding(action), { title: t('player.' + id), 'aria-label': t('player.' + id) });
  const slider = h('input', { id: 'position', type: 'range', min: 0, 'aria-label': t('player.position') }),
    everything = h('input', { id: 'everything', type: 'checkbox', onchange: () => replay && select(shownTime()) }),
    play = control('play', '▶', () => (timer ? seek(position) : start())),
    live = button('live', t('player.live'), close),
    text = h('div', { id: 'step', role: 'status' });
  slider.addEventListener('input', () => {
    const wanted = +slider.value,
      wasLive = !replay;
    rewinding(() => seek(wasLive ? Math.floor((wanted / LIVE) * (steps.length - 1)) : wanted))();
  });
  element.append(
    h(
      'div',
      { class: 'transport' },
      control('earlier-election', '«', () => seek(elections().findLast(at => at < Math.floor(position)) ?? 0)),
      control('back', '‹', () => seek(Math.ceil(position) - 1)),
      play,
      control('forward', '›', () => seek(Math.floor(position) + 1)),
      control('later-election', '»', () => seek(elections().find(at => at > position) ?? Infinity)),
      slider,
      live,
    ),
    h('div', { class: 'narration' }, text, h('label', { class: 'check' }, everything, t('player.everything'))),
  );

  const shownTime = () => steps[Math.floor(position)].time;

  /** Returns the positions at which a term's first vote is requested. */
  const elections = () =>
    d3
      .rollups(
        flights.filter(flight => flight.message.type === 'vote'),
        requests => Math.max(0, requests[0].sent),
        flight => flight.message.term,
      )
      .map(([, at]) => at);

  /** Applies the filter, and moves to the last step up to a time. */
  function select(time) {
    const all = stepsWithFaults(replay),
      notable = notableSteps(all);
    steps = everything.checked || !notable.length ? all : notable;
    flights = flightsOf(steps);
    seek(steps.findLastIndex(step => step.time <= time));
  }

  function seek(wanted) {
    timer?.stop();
    timer = null;
    move(Math.floor(wanted));
  }

  function move(wanted) {
    position = Math.max(0, Math.min(steps.length - 1, wanted));
    show();
    onChange();
  }

  /** Plays at a constant number of events per second, because most gaps between them are too short to see. */
  function start() {
    const from = position >= steps.length - 1 ? (elections().at(-1) ?? 0) : position,
      smooth = !matchMedia('(prefers-reduced-motion: reduce)').matches;
    timer = d3.interval(elapsed => {
      const next = from + (STEPS_PER_SECOND * elapsed) / 1000;
      (next >= steps.length - 1 ? seek : move)(smooth ? next : Math.floor(next));
    }, 40);
    move(from);
  }

  function show() {
    const current = Math.floor(position),
      [what, details] = replay ? describeStep(steps, flights, current) : ['', t('player.about')];
    const when = replay && (shownTime() > 0 ? page.formatTime(shownTime()) : t('player.startup'));
    Object.assign(slider, replay ? { max: steps.length - 1, value: current } : { max: LIVE, value: LIVE });
    slider.setAttribute('aria-valuetext', replay ? when + ', ' + what : t('player.live'));
    setText(play, timer ? '❚❚' : '▶');
    play.setAttribute('aria-pressed', String(!!timer));
    Object.assign(live, { hidden: !followsLive, disabled: !replay });
    render(text, [what, details, when], () => [
      what && h('b', {}, what),
      h('small', {}, [when, details].filter(Boolean).join(' · ')),
    ]);
  }

  /** Shows a replay at a time. `entryNames` is as for drawLogEntries, and `isLive` offers the way back. */
  function open(data, time, entryNames = {}, isLive = false) {
    if (data?.steps.length) {
      replay = { ...data, entryNames };
      followsLive = isLive;
      select(time);
    }
  }

  function close() {
    timer?.stop();
    [replay, timer, followsLive] = [null, null, !!fetchLatest];
    if (document.activeElement === live) {
      slider.focus();
    }
    show();
    onChange();
  }

  /** Returns the frame at the slider, or null at the live position. */
  function frame() {
    if (!replay) {
      return null;
    }
    const current = Math.floor(position),
      { message } = steps[current];
    const voters = message?.type.startsWith('vote') ? splitVoters(steps, current, message.term) : [];
    return {
      ...frameAt(replay, steps, flights, position),
      entryNames: replay.entryNames,
      note: voters.length > 1 ? t('split-vote', message.term, voters.join(', ')) : '',
    };
  }

  /** Moves to the step that sent a message, if it is still recorded. */
  const inspect = ({ id }) =>
    rewinding(() => {
      const flight = () => flights.find(each => each.message.id === id);
      if (!flight()) {
        everything.checked = true;
        select(shownTime());
      }
      seek(flight()?.sent ?? position);
    })();

  show();
  return { open, close, frame, inspect };
}
