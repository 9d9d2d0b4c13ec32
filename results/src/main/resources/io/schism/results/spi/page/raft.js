// Describes Raft messages and members in words, and draws their logs. See io.schism.results.spi.viewer.ViewerRecording.
'use strict';

const linkOf = ({ from, to }) => from + '→' + to;

const isResponse = message => message.type.endsWith('-response');

/** Returns a short name for a message, such as "vote granted". */
function nameOfMessage(message) {
  const refused = 'message.' + message.type + '.rejected';
  const key = message.rejected && hasText(refused) ? refused : 'message.' + message.type;
  return hasText(key) ? t(key) : message.type;
}

/** Returns a message as its sender wrote it, if the trace has that, and otherwise its main fields. */
const fieldsOfMessage = message => message.original ?? decodedFields(message);

/** Returns the fields of a message that matter for its type. Fields that are 0 are missing from the data. */
function decodedFields({ type, term = 0, index = 0, logTerm = 0, commit = 0, entries = 0, rejected = false }) {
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
    return message.rejected ? '−' : '+';
  }
  return message.type === 'append' ? (message.entries > 9 ? '9+' : message.entries) : message.type[0].toUpperCase();
}

/** Returns the CSS classes of a message's dot. */
const classOfMessage = message => (isResponse(message) ? 'packet response' : 'packet');

/** Lines up the newest packets of each link near their sender, so that the oldest of those is ahead. */
function queued(packets) {
  const PER_LINK = 3;
  return d3
    .groups(packets, packet => linkOf(packet.message))
    .flatMap(([, queue]) => queue.slice(-PER_LINK).map((packet, i, all) => ({ ...packet, place: all.length - 1 - i })));
}

/** Returns the name of a fault. It begins with the family, which can be translated. */
const nameOfFault = ({ family, name }) =>
  page.data.language === 'zh' && hasText('fault.' + family) ? name.replace(/^\S+/, t('fault.' + family)) : name;

/** Returns a call as it was sent, without its response. */
const requestOf = call => call.label.replace(/ → .*/, '');

/** Returns the CSS class that colors a term. Consecutive terms differ, and the number is always shown too. */
const classOfTerm = term => (term > 0 ? 'term-' + (term % 5) : '');

/** The symbols of the entries that servers append for themselves, by the names that lessons give them. */
const OWN_ENTRIES = new Map([
  ['no-op', '∅'],
  ['address', '@'],
  ['config', '±'],
]);

const termOfEntry = (log, index) => (index > log.last ? 0 : log.runs.findLast(run => run.from <= index)?.term || 0);

/**
 * Returns the indexes of the entries to draw, with null for a gap. The prefix that all members have committed is left
 * out, except for named entries. If the rest is too long, its start shows where the logs diverge.
 */
function visibleIndexes(members, names, columns, start) {
  const last = d3.max(members, member => member.log.last),
    agree = index => new Set(members.map(member => termOfEntry(member.log, index)).filter(Boolean)).size < 2;
  let common = Math.min(last - 1, ...members.map(member => member.commit));
  while (common > 0 && !agree(common)) {
    common--;
  }
  const named = Object.keys(names).map(key => parseInt(key)),
    // No row is empty, unless the page wants to start at a later entry.
    ends = members.map(member => Math.max(start, member.log.last)),
    first = Math.max(1, Math.min(common + 1, ...ends, ...named.filter(index => index > last - columns)));
  const head = Math.floor((columns - 1) / 2);
  return last - first < columns
    ? d3.range(first, last + 1)
    : [...d3.range(first, first + head), null, ...d3.range(last - (columns - head - 2), last + 1)];
}

/**
 * Draws each member's log, one cell per entry. `names` names some entries, `changed` are the latest events, and
 * `firstEntry` is the index at which a lesson starts.
 */
function drawLogEntries(element, members, names, { changed = [], firstEntry = 1 }) {
  const [LABELS_EM, CELL_EM] = [4.2, 3.6],
    width = element.clientWidth / parseFloat(getComputedStyle(element).fontSize);
  const indexes = visibleIndexes(members, names, Math.max(3, Math.floor((width - LABELS_EM) / CELL_EM)), firstEntry),
    folded = indexes[0] - 1;
  const entry = ({ name: member, log, commit }, index) => {
    if (index === null || index > log.last) {
      return h('span', { class: 'gap' }, index === null && log.last > indexes[indexes.indexOf(null) - 1] && '…');
    }
    const term = termOfEntry(log, index),
      name = names[index + '/' + term],
      before = changed.find(event => event.member === member)?.before;
    return h(
      'span',
      {
        class: [
          'entry',
          classOfTerm(term),
          index <= commit && 'committed',
          before && termOfEntry(before.log, index) !== term && 'new',
        ]
          .filter(Boolean)
          .join(' '),
        title: t(index <= commit ? 'entry.committed' : 'entry.uncommitted', index, term || '?'),
      },
      name && h(OWN_ENTRIES.has(name) ? 'i' : 'b', {}, OWN_ENTRIES.get(name) ?? name),
      (OWN_ENTRIES.has(name) || !(name?.length > 3)) &&
        h('span', { class: 'term' }, term ? (name ? term : 't' + term) : '·'),
    );
  };
  const row = member =>
    h(
      'div',
      { class: 'entries', id: 'log-' + member.name },
      h('b', {}, member.name),
      folded > 0 && h('span', { class: 'prefix entry committed', title: t('logs.folded', formatCount(folded)) }, '…'),
      indexes.map(index => entry(member, index)),
    );
  const shown = members.flatMap(({ log }) => indexes.map(index => names[index + '/' + termOfEntry(log, index)]));
  const legend = [...OWN_ENTRIES]
    .filter(([name]) => shown.includes(name))
    .map(([name, symbol]) => symbol + ' ' + t('entry.' + name));
  const heading = index => index && (index < 10000 ? index : '…' + String(index).slice(-3));
  const inputs = [members.map(({ name, log, commit }) => [name, log, commit]), changed.map(event => event.time)];
  render(element, [inputs, indexes, names], () => [
    h('h3', {}, t('logs')),
    h(
      'div',
      { class: 'entries indexes' },
      h('b'),
      folded > 0 && h('span', { class: 'prefix' }),
      indexes.map(index => h('span', {}, heading(index))),
    ),
    members.map(row),
    h('p', { class: 'hint' }, t('logs.entries')),
    legend.map(text => h('p', { class: 'hint' }, text)),
  ]);
}
