// The controls for single Raft messages: which to hold or drop, and the list of those that are held.
'use strict';

/** The types of message that each choice selects, as the fault `message` names them. */
const MESSAGE_KINDS = {
  votes: 'vote',
  'vote-responses': 'vote-response',
  'pre-votes': 'pre-vote',
  appends: 'append,heartbeat,snapshot',
  acknowledgements: 'append-response,heartbeat-response,snapshot-response',
  all: 'any',
};

let messageKind = 'votes';

/** Returns the row that holds or drops the messages of a selection: of a node, of a link, or with none, of all nodes. */
function messageControls(selected, offer) {
  const scopes = selected.length === 2 ? [selected, selected.toReversed()] : [selected];
  const command = (action, nodes) =>
    button(
      [action, ...nodes].join('-'),
      nodes.length === 2 ? t('do.' + action) + ' ' + nodes.join(' → ') : t('do.' + action),
      event =>
        whileBusy(event.currentTarget, () => send('inject', { action, nodes, type: MESSAGE_KINDS[messageKind] })),
      { disabled: !!offer.unavailable[action], title: offer.unavailable[action] || t('about.' + action) },
    );
  return h(
    'div',
    { class: 'buttons intercept', role: 'group' },
    h('label', { for: 'kind' }, t('messages.' + selected.length, ...selected)),
    h(
      'select',
      { id: 'kind', onchange: event => (messageKind = event.target.value) },
      Object.keys(MESSAGE_KINDS).map(kind =>
        h('option', { value: kind, selected: kind === messageKind }, t('kind.' + kind)),
      ),
    ),
    ['hold', 'discard'].map(action => scopes.map(nodes => command(action, nodes))),
  );
}

/** Lists the held messages, those of the latest term first. Rows are keyed, so that new arrivals do not swallow a click. */
function drawHeld(raft, operable) {
  const ROWS = 4,
    panel = $('held'),
    held = raft?.held.toSorted((a, b) => (b.message.term ?? 0) - (a.message.term ?? 0)).slice(0, ROWS) ?? [];
  panel.hidden = !held.length;
  const settle = (id, deliver) =>
    button((deliver ? 'release-' : 'lose-') + id, t(deliver ? 'release' : 'do.discard'), () =>
      send('settle', { id, deliver }),
    );
  d3.select($('held-list'))
    .selectAll('.held-row')
    .data(held, row => row.id)
    .join(enter =>
      enter.append(({ id, message }) =>
        h(
          'div',
          { class: 'held-row', role: 'group', 'aria-label': describeMessage(message) },
          h(
            'div',
            {},
            h('b', {}, `${message.from} → ${message.to}: ${nameOfMessage(message)}`),
            h('small', {}, fieldsOfMessage(message)),
          ),
          operable && [settle(id, true), settle(id, false)],
        ),
      ),
    );
  setText($('held-count'), raft?.heldCount > ROWS ? t('held.some', ROWS, formatCount(raft.heldCount)) : '');
}

/** Adds what the messages show to a live frame. A node's own status is more recent about who leads. */
function withRaft(frame, raft) {
  const nodes = frame.nodes.map(node => {
    const member = raft.members.find(each => each.name === node.name);
    const informed = member && node.role && node.role !== 'LEADER' && member.role !== 'leader';
    return informed
      ? { ...node, raft: member, role: member.role, term: Math.max(node.term, member.term) }
      : { ...node, raft: member };
  });
  const packets = queued(raft.held.map(({ id, message }) => ({ message, heldId: id, fate: 'held' })));
  // Candidates move on to later terms, but their held requests show that they stood, and who cannot have voted for them.
  const candidacies = d3
    .flatRollup(
      raft.held.map(({ message }) => message).filter(message => message.type === 'vote'),
      requests => new Set(requests.map(request => request.to)).size,
      request => request.from,
      request => request.term,
    )
    .map(([name, term, unasked]) => ({
      name,
      term,
      lost: nodes.some(node => node.name === name && node.term > term) && nodes.length - unasked < quorumOf(frame),
    }));
  return { ...frame, nodes, packets, candidacies };
}
