// Describes Raft messages and members in words, and draws their logs. See io.schism.results.spi.replay.RaftReplay.
'use strict';

const isResponse = message => message.type.endsWith('-response');

/** Returns a short name for a message, such as "vote granted". */
function nameOfMessage(message) {
  const refused = 'message.' + message.type + '.rejected';
  return t(message.rejected && hasText(refused) ? refused : 'message.' + message.type);
}

/** Returns the fields of a message that matter for its type. Fields that are 0 are missing from the data. */
function fieldsOfMessage({ type, term = 0, index = 0, logTerm = 0, commit = 0, entries = 0, rejected = false }) {
  const fields = {
    'pre-vote': [t('field.last', index, logTerm)],
    vote: [t('field.last', index, logTerm)],
    append: [
      entries === 1 ? t('field.entry', index + 1) : t('field.entries', index + 1, index + entries),
      t('field.previous', index, logTerm),
      t('commit', commit),
    ],
    heartbeat: [t('commit', commit)],
    'append-response': rejected ? [] : [t('field.match', index)],
    snapshot: [t('field.last', index, logTerm)],
    'read-index-response': [t('field.index', index)],
  };
  return [term > 0 && t('term', term), ...(fields[type] || [])].filter(Boolean).join(' · ');
}

const describeMessage = message =>
  `${message.from} → ${message.to}: ${nameOfMessage(message)}\n${fieldsOfMessage(message)}`;

/** Returns the symbol inside a message's dot: a letter or the number of entries, and for a response its outcome. */
function symbolOfMessage(message) {
  if (message.type.startsWith('heartbeat') && !message.rejected) {
    return '';
  }
  if (isResponse(message)) {
    return message.rejected ? '✕' : '✓';
  }
  return message.type === 'append' ? (message.entries > 9 ? '9+' : message.entries) : message.type[0].toUpperCase();
}

/** Returns the CSS classes of a message's dot. */
const classOfMessage = message =>
  ['packet', message.type.includes('vote') ? 'election' : 'replication', isResponse(message) && 'response']
    .filter(Boolean)
    .join(' ');

/** Returns the votes that a member has, or whom it voted for, in its term. */
function describeVote(member, role, size) {
  if (member.votes.length && ['candidate', 'leader', 'stale'].includes(role)) {
    return t('votes', member.votes.length, size);
  }
  return member.vote && member.vote !== member.name ? t('voted', member.vote) : '';
}

const termOfEntry = (log, index) => log.runs.findLast(run => run.from <= index)?.term || 0;

/**
 * Draws the end of each member's log, one cell per entry. `names` gives some entries a letter, by "index/term".
 */
function drawLogEntries(element, members, names = {}) {
  const CELL = 36,
    TERM_COLORS = 6;
  const last = d3.max(members, member => member.log.last),
    columns = Math.max(4, Math.floor((element.clientWidth - 80) / CELL));
  const indexes = d3.range(Math.max(1, last - columns + 1), last + 1);
  const entry = ({ log, commit }, index) => {
    const term = termOfEntry(log, index),
      name = names[index + '/' + term];
    return h(
      'span',
      {
        class: `entry ${term ? 'term-' + (term % TERM_COLORS) : ''} ${index <= commit ? 'committed' : ''}`,
        title: t(index <= commit ? 'entry.committed' : 'entry.uncommitted', index, term || '?'),
      },
      name ? [h('b', {}, name), h('sub', {}, term)] : term || '·',
    );
  };
  const row = member =>
    h(
      'div',
      { class: 'entries', id: 'log-' + member.name },
      h('b', {}, member.name),
      indexes.filter(index => index <= member.log.last).map(index => entry(member, index)),
      member.log.last < indexes[0] && h('small', {}, t('logs.behind', formatCount(member.log.last))),
    );
  render(element, ['entries', members.map(({ name, log, commit }) => [name, log, commit]), indexes, names], () => [
    h('div', { class: 'heading' }, h('h3', {}, t('logs')), h('p', {}, t('logs.entries'))),
    h(
      'div',
      { class: 'entries indexes' },
      h('b'),
      indexes.map(index => h('span', {}, index < 10000 ? index : '…' + String(index).slice(-3))),
    ),
    members.map(row),
  ]);
}
