// Turns the recording of a run into events, and those into frames. See io.schism.results.spi.viewer.ViewerRecording.
'use strict';

const STEP_NANOS = 1e9;

/** The time within a step of a comment on it, which follows the step's effects. */
const REMARK_NANOS = STEP_NANOS * 0.95;

/** Returns the number of the step of a schedule that a time of a run in lock-step belongs to. */
const stepAt = time => Math.floor(time / STEP_NANOS);

/**
 * Returns the notes of a recording with the sentences of a lesson. A sentence at a breach of the lesson's requirements
 * is the violation, and replaces the checker's words.
 */
function withRemarks(notes, { remarks, breaches }) {
  const nameOf = ([first, second]) => (second ? t('breach.of', first, second) : first);
  const describe = ({ fact, required, actual }) =>
    t('breach', nameOf(fact.split('.').map(translateCall)), translateCall(required), translateCall(actual));
  const untold = breaches.filter(breach => !remarks.some(remark => remark.step === breach.step));
  return [
    ...notes.filter(note => note.kind !== 'violation' || !breaches.length),
    ...[...remarks, ...untold].map(({ step, text }) => {
      const breach = breaches.find(each => each.step === step),
        details = breach && describe(breach);
      return {
        time: step * STEP_NANOS + REMARK_NANOS,
        kind: breach ? 'violation' : 'remark',
        text: text ?? details,
        details: text && details,
        translated: true,
      };
    }),
  ];
}

/** Returns the client calls of a recording. Where there are many, only those of the evidence are `notable`. */
function callsOf({ timeline, lockStep }) {
  const FEW = 200;
  return timeline.calls.map(([row, from, to, outcome, recorded, part, client], id) => {
    // In lock-step, all requests concern one list.
    const label = lockStep ? recorded.replace(/^append list/, 'write').replace(/^r list/, 'read') : recorded;
    return {
      id: 'call-' + id,
      client: typeof client === 'number' ? t('client') + ' ' + client : client,
      node: timeline.nodes[row].name,
      from: from * 1e3,
      to: to < 0 ? Infinity : to * 1e3,
      outcome: timeline.outcomes[outcome],
      label: translateCall(label),
      reads: /\bread\b/.test(label),
      written: label.match(/\bwrite (\d+)$/)?.[1],
      evidence: part === 1,
      offending: part === 2,
      notable: part > 0 || timeline.calls.length <= FEW,
    };
  });
}

/** Returns the changes of role that the nodes have reported. */
const roleChangesOf = timeline =>
  timeline.nodes.flatMap(({ name, roles }) =>
    roles.map(([, time, , role, term], i) => ({
      time,
      event: 'role',
      member: name,
      role,
      term,
      resigns: role !== 'leader' && roles[i - 1]?.[3] === 'leader',
    })),
  );

/** Returns the period that the Raft trace covers. It is empty without messages, because only those show the roles. */
function tracedPeriod({ steps, cut }) {
  return steps.some(step => step.message)
    ? [steps[0].number > 2 ? steps[0].time : -Infinity, cut ? steps.at(-1).time : Infinity]
    : [Infinity, -Infinity];
}

/**
 * Returns all events in order, each with a time of its own, and with `members`: the states after it, if the trace covers
 * it. An event that changes a member also has the state `before`.
 */
function eventsOf(recording, calls) {
  const { timeline, trace, faults, notes, lockStep } = recording,
    [first, last] = tracedPeriod(trace),
    traced = time => time >= first && time <= last;
  const events = [
    ...(trace.steps.length && traced(0) ? [] : [{ time: 0, event: 'begun' }]),
    ...trace.steps.map(step => ({ ...step })),
    // No message shows that a leader has given up.
    ...roleChangesOf(timeline).filter(change => !lockStep && (change.resigns || !traced(change.time))),
    ...faults.flatMap(fault => [
      { time: fault.begun, event: 'injected', fault },
      { time: fault.healed ?? Infinity, event: 'healed', fault },
    ]),
    ...calls.flatMap(call => [
      { time: call.from, event: 'invoked', call },
      { time: call.to, event: 'completed', call },
    ]),
    ...notes.map(note => ({ time: note.time, event: note.kind, note })),
  ]
    .filter(event => event.time < (recording.until ?? Infinity))
    .sort((a, b) => a.time - b.time);
  let members = Object.fromEntries(trace.members.map(member => [member.name, member])),
    time = -1;
  for (const event of events) {
    const before = members[event.member];
    if (event.resigns && before?.role === 'leader' && before.term <= event.term) {
      event.state = { ...before, role: 'follower' };
    }
    if (event.state) {
      event.before = before;
      members = { ...members, [event.member]: event.state };
    }
    event.members = traced(event.time) ? members : null;
    event.time = time = Math.max(time + 1, event.time);
  }
  return events;
}

/** Returns each message with the indexes of the events that sent and delivered it. */
function flightsOf(events, { trace }) {
  const flights = new Map(),
    arrived = new Set(trace.steps.filter(step => step.event === 'delivered').map(step => step.message.id));
  events.forEach(({ message, event }, index) => {
    if (message) {
      const later = arrived.has(message.id) ? Infinity : undefined;
      flights.set(message.id, { message, sent: index, delivered: later, ...flights.get(message.id), [event]: index });
    }
  });
  return [...flights.values()];
}

/**
 * Returns names for log entries, by "index/term". A trace has no commands, so an entry is named after a write only if a
 * leader appended it while that was the only write it can have received. The first entry of a term is the leader's own.
 */
function entryNamesOf({ lockStep }, events, calls) {
  const names = {},
    unnamed = new Set(calls.every(call => call.notable) ? calls.filter(call => !call.reads) : []);
  for (const { time, member, before, state } of events) {
    const index = before?.log.last + 1;
    if (state?.role === 'leader' && state.log.last >= index && termOfEntry(state.log, index - 1) === state.term) {
      const open = [...unnamed].filter(call => call.from <= time && call.to >= time),
        own = open.filter(call => lockStep && call.node === member && stepAt(call.from) === stepAt(time));
      const [call, rival] = own.length ? own : open,
        value = call?.written;
      if (value && !rival) {
        names[index + '/' + state.term] = (lockStep ? 'w' : 'x=') + value;
        unnamed.delete(call);
      }
    }
  }
  return names;
}

/**
 * Returns the indexes of the events at which the viewer stops. In lock-step, those end a step or the comments on it. In real
 * time, they exclude the calls of a busy workload, and the heartbeats and disk operations that change nothing.
 */
function notableStops({ lockStep, skipped = [] }, events) {
  const effective = new Set(events.filter(event => event.state).map(event => event.message?.id));

  const notable = ({ time, event, message, state, call }, index) => {
    if (lockStep) {
      const next = events[index + 1],
        endsStep = stepAt(next?.time) !== stepAt(time) || next.event === 'remark';
      return !next || ['remark', 'violation'].includes(event) || (endsStep && !skipped.includes(stepAt(time)));
    }
    if (message) {
      return !message.type.startsWith('heartbeat') || message.rejected || effective.has(message.id);
    }
    return call ? call.notable : event !== 'synced' && (state || event !== 'written');
  };
  return d3.range(events.length).filter(index => notable(events[index], index));
}

/** Returns a row of the timeline for each instance of the user's application, with its faults. */
const instancesOf = application =>
  d3
    .groups(application, event => event.instance)
    .map(([name, events]) => ({
      name,
      roles: [],
      gaps: [],
      faults: events.filter(event => event.healedNanos).map(fault => [fault.timeNanos, fault.healedNanos, fault.text]),
    }));

/** Returns how a node is down after a step of a schedule, if it is. */
const outageAt = (moment, node) => (moment?.down.includes(node) ? 'down' : moment?.paused?.includes(node) && 'pause');

/** Returns the periods in which steps of a schedule have the same label. Steps without one are left out. */
function periodsOf(moments, labelOf) {
  const periods = [];
  moments.map(labelOf).forEach((label, step, labels) => {
    if (label && label !== labels[step - 1]) {
      periods.push([step * STEP_NANOS, 0, label]);
    }
    if (label) {
      periods.at(-1)[1] = (step + 1) * STEP_NANOS;
    }
  });
  return periods;
}

/** Returns a timeline with what the nodes logged, and with the roles in the trace if it knows them better. */
function annotatedTimeline(
  { timeline, trace, notes, faults, lockStep, clientsOnly, application, moments = [] },
  events,
  calls,
) {
  const rolesOf = name =>
    events
      .filter(({ member, state }) => member === name && state?.term)
      .filter(({ state, before }) => state.role !== before?.role || state.term !== before.term)
      .map(({ time, state: { role, term } }, i, all) => [time, time, all[i + 1]?.time ?? timeline.end, role, term]);
  const label = text => {
    const fault = faults.find(each => text === each.name);
    return fault ? nameOfFault(fault) : text;
  };
  const translated = periods => periods.map(([from, to, text]) => [from, to, label(text)]);
  return {
    ...timeline,
    clientsOnly,
    instances: instancesOf(application ?? []),
    nodes: timeline.nodes.map(node => ({
      ...node,
      roles:
        node.roles.length && !(lockStep && tracedPeriod(trace).every(end => !isFinite(end)))
          ? node.roles
          : rolesOf(node.name),
      gaps: [
        ...translated(node.gaps),
        ...periodsOf(moments, at => outageAt(at, node.name) && t('down.' + outageAt(at, node.name))),
      ],
      faults: translated(node.faults),
    })),
    partitions: timeline.partitions.map(partition => ({ ...partition, label: label(partition.label) })),
    calls: timeline.calls.map((call, i) => call.with(4, calls[i].label)),
    messages: trace.steps.length ? [] : timeline.messages,
    logged: notes
      .filter(note => note.kind === 'logged')
      .map(({ node, time, text }) => ({ node, from: time, to: time, label: text })),
  };
}

/**
 * Decodes a recording once. A page may add `entryNames`, the `moments` after each step, the steps that are `skipped`,
 * a time `until` which to show it, the events of the user's `application`, and `clientsOnly` if its nodes are clients.
 */
function decodeRecording(recording) {
  const calls = callsOf(recording),
    events = eventsOf(recording, calls);
  return {
    ...recording,
    calls,
    events,
    flights: flightsOf(events, recording),
    names: { ...entryNamesOf(recording, events, calls), ...recording.entryNames },
    timeline: annotatedTimeline(recording, events, calls),
  };
}

/**
 * Returns the packet, if any, of a message that no step delivers, given the moments since it was sent. On an open link it
 * is just slow. One that is dropped or meets an outage is drawn only in the step that sends it.
 */
function undelivered(message, moments, dropped) {
  const { from, to } = message,
    blocked =
      dropped ||
      moments.some(
        at => at.down.includes(from) || at.down.includes(to) || at.cut.some(link => link[0] === from && link[1] === to),
      );
  return blocked && moments.length > 1 ? [] : [{ message, fate: blocked ? 'lost' : undefined }];
}

/** Returns the messages to draw after the events from `first` to `last`: what arrives, what waits, and what is lost. */
function packetsAt({ events, flights, lockStep, moments, skipped }, first, last, everything) {
  const MAX_ARRIVALS = 3,
    { members, time } = events[last],
    step = stepAt(time),
    sent = members ? flights.filter(flight => flight.sent <= last) : [];
  const arriving = sent.filter(
    ({ delivered }) =>
      delivered >= first &&
      delivered <= last &&
      (!lockStep || (stepAt(events[delivered].time) === step && !skipped?.includes(step))),
  );
  const waiting = sent.filter(
    ({ message, delivered }) => delivered > last && (everything || lockStep || !message.type.startsWith('heartbeat')),
  );
  // The latest message on a link shows that the link loses messages, for as long as its sender stands by it.
  const restarts = new Map(
    events.slice(0, last + 1).flatMap(({ event, member }, index) => (event === 'started' ? [[member, index]] : [])),
  );
  const lost = [...new Map(sent.map(flight => [linkOf(flight.message), flight])).values()].filter(
    flight =>
      flight.delivered === undefined &&
      flight.message.term >= members[flight.message.from].term &&
      !(restarts.get(flight.message.from) > flight.sent) &&
      flights.some(other => other.delivered),
  );
  const dropped = ({ from, to }, index) =>
    events
      .slice(index, last + 1)
      .some(
        ({ event, note }) => event === 'step' && note.text.startsWith('drop ') && note.text.endsWith(from + '>' + to),
      );
  return [
    ...queued([
      ...waiting.map(({ message }) => ({ message })),
      ...lost.flatMap(({ message, sent: index }) =>
        moments
          ? undelivered(message, moments.slice(stepAt(events[index].time), step + 1), dropped(message, index))
          : { message, fate: 'lost' },
      ),
    ]),
    ...(arriving.length > MAX_ARRIVALS ? [] : arriving.map(({ message }) => ({ message, progress: 1, current: true }))),
  ];
}

/** Returns the candidacies up to an event, in the terms after the last that had a leader. See splitVoteIn. */
function candidaciesAt({ events }, last) {
  const { members } = events[last],
    states = members ? events.slice(0, last + 1).flatMap(event => event.state ?? []) : [],
    led = d3.max(states, ({ role, term }) => (role === 'leader' ? term : 0));
  return states
    .filter(({ role, term }) => role === 'candidate' && term > led)
    .map(({ name, term }) => ({ name, term, lost: members[name].role !== 'candidate' || members[name].term > term }));
}

/** Returns the frame after the events from `first` to `last`, for topology.js. */
function frameAt(run, first, last, everything) {
  const RECENT_CALLS = 4,
    { time, members } = run.events[last],
    happened = run.events.slice(first, last + 1);
  const faults = run.faults.filter(fault => fault.begun <= time && (fault.healed ?? Infinity) > time);
  const moment = run.moments?.[stepAt(time)],
    cuts = [...faults.flatMap(fault => fault.cut), ...(moment?.cut ?? [])],
    hasJoined = ({ name }) => !moment || run.moments.slice(0, stepAt(time) + 1).some(at => name in at.timers);
  const nodes = run.timeline.nodes.filter(hasJoined).map(({ name, roles }) => {
    const outage = faults.find(fault => fault.down.includes(name)),
      down = outageAt(moment, name) || (outage?.effects.includes('suspends') ? 'pause' : outage?.family),
      raft = members?.[name],
      [, , , role, term] =
        roles.findLast(([, from, to]) => from <= time && (time < to || to >= run.timeline.end)) ?? [];
    return {
      name,
      role: down && down !== 'pause' ? null : (raft?.role ?? role),
      term: raft?.term ?? term ?? -1,
      down,
      raft,
      timer: moment?.timers[name],
    };
  });
  const links = d3
    .cross(nodes, nodes, (from, to) => ({ from: from.name, to: to.name, bytesPerSecond: -1 }))
    .filter(({ from, to }) => from !== to)
    .map(link => ({
      ...link,
      cut: cuts.some(([from, to]) => from === link.from && to === link.to),
      impaired: faults.some(fault => fault.impaired.includes(linkOf(link))),
    }));
  const isNow = call =>
    (run.lockStep && stepAt(call.to) === stepAt(time)) ||
    happened.some(event => event.call === call || (event.event === 'violation' && call.offending));
  const calls = run.calls
    .filter(call => call.from <= time && (call.notable || isNow(call)))
    .map(call => ({ ...call, pending: call.to > time, current: isNow(call) }))
    .sort((a, b) => a.current - b.current || Math.min(a.to, time) - Math.min(b.to, time))
    .slice(-RECENT_CALLS);
  const packets = packetsAt(run, first, last, everything).filter(
    ({ fate, message }) => !fate || !nodes.some(node => node.down && node.name === message.from),
  );
  const clients = [...new Set(run.calls.map(call => call.client))].filter(Boolean).sort();
  const changed = happened.filter(event => event.state);
  return { time, clients, nodes, links, faults, packets, calls, changed, candidacies: candidaciesAt(run, last) };
}
