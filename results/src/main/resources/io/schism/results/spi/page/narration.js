// Says in one sentence what happened in a step of the viewer. See recording.js for the events.
'use strict';

/** What a step is told by, from the least to the most telling. */
const TOPICS = [
  'input',
  'heartbeat',
  'message',
  'progress',
  'log',
  'call',
  'vote',
  'commit',
  'role',
  'fault',
  'note',
  'violation',
];

/** The steps of a schedule that are told in place of their effects. */
const FAULT_STEPS = ['heal', 'stop', 'crash', 'cut', 'heal-link', 'drop', 'backup', 'restore'];

/** Names a range of entries in a log: by their names if it is short and has some, and otherwise by their indexes. */
function describeEntries(log, from, to, names) {
  const MAX_NAMED = 6,
    named =
      to - from < MAX_NAMED ? d3.range(from, to + 1).flatMap(i => names[i + '/' + termOfEntry(log, i)] ?? []) : [];
  if (named.length) {
    const others = to - from + 1 - named.length;
    const list = named
      .map(name => (OWN_ENTRIES.has(name) ? page.inLanguage(name, t('entry.' + name)) : name))
      .join(', ');
    return others ? t('field.more', list, others) : list;
  }
  return from === to ? t('field.entry', from) : t('field.entries', from, to);
}

/** Gives the first reason that the Raft paper has for a refusal, as far as the member's state is known. */
function describeRefusal(response, request, member) {
  const { name, log } = member,
    lastTerm = termOfEntry(log, log.last),
    { term = 0, index = 0, logTerm = 0 } = request ?? {};
  if (request && term < response.term) {
    return t('step.refuses.term', name, response.term);
  }
  if (response.type === 'append-response') {
    return t(request && termOfEntry(log, index) !== logTerm ? 'step.refuses.mismatch' : 'step.refuses', name);
  }
  if (response.type === 'vote-response' && member.vote && member.vote !== response.to) {
    return t(member.vote === name ? 'step.refuses.candidate' : 'step.refuses.vote', name, member.vote);
  }
  if (request?.type.endsWith('vote') && lastTerm > logTerm) {
    return t('step.refuses.last-term', name, lastTerm);
  }
  const longer = request?.type.endsWith('vote') && lastTerm === logTerm && log.last > index;
  return t(longer ? 'step.refuses.length' : 'step.refuses', name);
}

/** Returns [topic, sentence] for each change that an event has made to its member. */
function describeChanges({ member, before, state, members }, names) {
  const { role, term, log, votes, commit } = state,
    changes = [];
  if (role === 'leader' && (before.role !== role || before.term !== term)) {
    changes.push(['role', t(votes.length > 1 ? 'step.elected' : 'step.leader', member, term, votes.join(', '))]);
  } else if (role.endsWith('candidate') && (before.role !== role || before.term !== term)) {
    changes.push(['role', t('step.' + role, member, term)]);
  } else if (before.role === 'leader' && role !== 'leader') {
    changes.push(['role', t(term > before.term ? 'step.deposed' : 'step.stepped-down', member, term)]);
  } else if (role === 'candidate' && votes.length > before.votes.length) {
    changes.push(['progress', t('step.counts', member, votes.length, Object.keys(members ?? {}).length)]);
  }
  const replaced = [...before.log.runs, ...log.runs]
    .map(run => run.from)
    .sort(d3.ascending)
    .find(i => termOfEntry(before.log, i) && termOfEntry(log, i) && termOfEntry(before.log, i) !== termOfEntry(log, i));
  if (replaced) {
    const [old, added] = [before.log, log].map(each => describeEntries(each, replaced, each.last, names));
    changes.push(['commit', t('step.overwrites', member, old, added)]);
  } else if (log.last > before.log.last) {
    const added = describeEntries(log, before.log.last + 1, log.last, names);
    changes.push(
      role === 'leader' ? ['vote', t('step.appends', member, added)] : ['log', t('step.stores', member, added)],
    );
  }
  if (commit > before.commit) {
    const entries = describeEntries(log, before.commit + 1, commit, names);
    changes.push(
      role === 'leader'
        ? ['commit', t('step.commits', member, entries)]
        : ['progress', t('step.learns', member, entries)],
    );
  }
  return changes;
}

/** Returns [topic, sentence, details] for a message that is sent or delivered. */
function describeTransfer({ events, flights, lockStep }, index) {
  const { event, message, members, time } = events[index],
    { type, from, to, rejected } = message;
  const plain = t('step.' + event, from, to, nameOfMessage(message)),
    lost = flights.find(flight => flight.message.id === message.id).delivered === undefined;
  const details = fieldsOfMessage(message) + (lost && !lockStep ? ' · ' + t('message.lost') : '');
  if (event === 'sent' && rejected) {
    const request = events.findLast(
      ({ event: kind, message: other }, i) =>
        i < index && kind === 'delivered' && other.to === from && other.from === to && type.startsWith(other.type),
    )?.message;
    const asked = request && `${to}: ${nameOfMessage(request)} · ${fieldsOfMessage(request)}`;
    return ['vote', describeRefusal(message, request, members[from]), asked ?? details];
  }
  if (event === 'sent' && type.endsWith('vote-response')) {
    return ['vote', t(type === 'vote-response' ? 'step.votes' : 'step.would-vote', from, to), details];
  }
  const reacts = () => stepAt(events[index + 1]?.time) === stepAt(time) && events[index + 1].member === to;
  if (lockStep && event === 'delivered' && type.endsWith('vote') && !reacts()) {
    return ['vote', t('step.ignores', to, from), t('step.ignores.why')];
  }
  return [type.startsWith('heartbeat') ? 'heartbeat' : 'message', plain, details];
}

/** Returns [sentence, details] for a checker's violation. Checkers write English, so the calls tell it in Chinese. */
function describeViolation(calls, { text, details }) {
  const MAX_CALLS = 3,
    offending = calls.find(call => call.offending),
    nameOf = call => `${call.node}：${call.label}`,
    others = calls.filter(call => call.evidence).slice(-MAX_CALLS);
  const explanation = offending
    ? `正确的系统不会给出“${nameOf(offending)}”这个响应。` +
      (others.length ? `它与这些请求矛盾：${others.map(nameOf).join('；')}。` : '')
    : '系统违反了一条规则。';
  return page.inLanguage([text, details], [explanation, '检查器的原文：' + text]);
}

/** Returns [topic, sentence, details] for an event itself. */
function describeEvent(run, index) {
  const { event, member, message, state, fault, call, note, role, term, resigns } = run.events[index];
  if (message) {
    return describeTransfer(run, index);
  }
  if (event === 'step') {
    const [kind, ...words] = note.text.split(/[ >]/);
    return [
      FAULT_STEPS.includes(kind) ? 'fault' : 'input',
      hasText('step.' + kind) ? t('step.' + kind, ...words) : note.text,
    ];
  }
  if (event === 'violation' && !note.translated) {
    return [event, ...describeViolation(run.calls, note)];
  }
  if (note) {
    return [event === 'violation' ? event : 'note', [note.node, note.text].filter(Boolean).join(' '), note.details];
  }
  if (call) {
    const text = event === 'completed' && call.outcome === 'ok' ? call.label : requestOf(call);
    const key = run.clientsOnly ? 'client.' + event : event === 'invoked' ? event : call.outcome;
    return ['call', t('step.' + key, call.node, text, call.client || t('the-client'))];
  }
  if (fault) {
    return ['fault', fault.sentences?.[event] ?? t('step.' + event, nameOfFault(fault))];
  }
  if (event === 'role') {
    return [
      'role',
      t(resigns ? 'step.stepped-down' : hasText('step.' + role) ? 'step.' + role : 'role.unknown', member, term),
    ];
  }
  const text = t('step.' + (event === 'started' && run.lockStep ? 'restarted' : event), member, state?.value);
  return [['written', 'synced', 'applied', 'begun'].includes(event) ? 'message' : 'fault', text];
}

/** Returns the sentence for the events from `first` to `last`, its topic, and the next most telling thing as details. */
function narrate(run, first, last) {
  const { members, time, note } = run.events[last],
    leader = Object.values(members ?? {}).find(member => member.role === 'leader');
  if (run.lockStep && time < STEP_NANOS && first === 0 && !note && leader) {
    return { topic: 'input', text: t('step.ready', leader.name, leader.term), details: '' };
  }
  const told = d3
    .range(first, last + 1)
    .flatMap(index => {
      const { before, event: kind } = run.events[index];
      return [
        describeEvent(run, index),
        ...(before && kind !== 'started' ? describeChanges(run.events[index], run.names) : []),
      ];
    })
    .sort(([a], [b]) => TOPICS.indexOf(b) - TOPICS.indexOf(a));
  const [topic, text, details] = told[0],
    next = told.find(([other, sentence]) => sentence !== text && other !== 'input' && topic !== 'note');
  return { topic, text, details: details || (next ? [next[1], next[2]].filter(Boolean).join(' · ') : '') };
}

/**
 * Returns the latest term that several candidates have left without a leader, with their names: each has given up, or
 * cannot get a quorum from the votes that were cast and the running nodes that have yet to vote. The `candidacies` of a
 * frame add the earlier ones, which are `lost` if their candidate is known to have moved on without winning.
 */
function splitVoteIn(frame) {
  const { nodes, candidacies = [] } = frame,
    inRole = role => nodes.filter(node => node.role?.toLowerCase() === role),
    all = [...inRole('candidate').map(({ name, term }) => ({ name, term, lost: false })), ...candidacies];
  const undecided = all.filter(({ term }) => !inRole('leader').some(leader => leader.term >= term));
  for (const [term, standing] of d3.groups(undecided, each => each.term).sort(([a], [b]) => b - a)) {
    const rivals = [...new Set(standing.map(each => each.name))].sort();
    const mayVoteFor = (node, name) => {
      const vote = rivals.includes(node.name) ? node.name : node.raft?.term === term && node.raft.vote;
      // A node in a later term may have voted in this one, and a paused one will go on.
      return vote ? vote === name : node.term > term || !node.down || node.down === 'pause';
    };
    const mayWin = ({ name }) =>
      !standing.some(each => each.name === name && each.lost) &&
      nodes.filter(node => mayVoteFor(node, name)).length >= quorumOf(frame);
    if (rivals.length > 1 && !nodes.some(mayWin)) {
      return { term, rivals };
    }
  }
  return null;
}

/** Returns what keeps the cluster in a frame from making progress, or an empty string. */
function remarkOn(frame) {
  if (frame.factsOnly) {
    return '';
  }
  if (hasTerms(frame) && !frame.nodes.some(node => reachesQuorum(node, frame))) {
    return t('no-quorum.cluster', quorumOf(frame), frame.nodes.length);
  }
  const split = splitVoteIn(frame);
  return split ? t('split-vote', split.term, split.rivals.join(', ')) : '';
}
