// Draws what a lesson's schedule is about: its clients, keys, leases, disks and backup. Every value is a fact of the
// recording; see io.schism.learn.internal.lessons.Storyboard.
'use strict';

Object.assign(TEXTS, {
  'story.store': ['{0} servers', '{0} 台服务器'],
  'story.revision': ['revision {0}', '修订版本 {0}'],
  'story.free': ['free', '空闲'],
  'story.lease': ['lease: {0} s left', '租约剩余 {0} 秒'],
  'story.clock': ['clock', '时钟'],
  'story.believes': ['believes', '以为'],
  'story.outdated': ['outdated', '已过时'],
  'outcome.ok': ['done', '成功'], // Replaces the viewer's "ok" with the word of the lessons' text.
  'story.precondition': ['refused', '被拒绝'],
  'story.disks': ['On disk', '磁盘上'],
  'story.backup': ['backup', '备份'],
});

/** Outlines in a square of 24 units. */
const ICONS = {
  client: 'M8,7a4,4 0 1 0 8,0a4,4 0 1 0 -8,0M4,22v-2a6,6 0 0 1 6,-6h4a6,6 0 0 1 6,6v2',
  clock: 'M2,12a10,10 0 1 0 20,0a10,10 0 1 0 -20,0M12,6v6l4,3',
  lock: 'M4,11h16v11h-16zM7,11v-4a5,5 0 0 1 10,0v4M12,15v3',
  unlocked: 'M2,11h16v11h-16zM13,11v-4a4.5,5 0 0 1 9,0v2',
  file: 'M5,2h9l5,5v15h-14zM14,2v5h5M8,13h8M8,17h8',
  account: 'M2,9l10,-6l10,6zM5,12v6M12,12v6M19,12v6M2,21h20',
  value: 'M3,3h9l10,10l-9,9l-10,-10zM8,8h0.1',
  disk: 'M3,6a9,3.5 0 1 0 18,0a9,3.5 0 1 0 -18,0v12a9,3.5 0 0 0 18,0v-12',
};

/** Returns the recording of a schedule with what its storyboard adds. */
function withStory(run, moments, story) {
  const { timeline } = run,
    nodes = timeline.nodes.map(node => node.name);
  // The last call is to blame for a breach if it touched the fact.
  const [told] = story.breaches,
    latest = told && story.calls.findLast(call => call.to >= 0 && stepAt(call.to) <= told.step),
    blamed = latest && (told.fact === 'total' || told.fact.split('.').at(-1) in latest.learned) && latest;
  const calls = story.calls.map(call => [
    nodes.indexOf(call.node),
    call.from / 1e3,
    call.to / 1e3,
    timeline.outcomes.indexOf(call.outcome),
    [call.request, call.response].filter(Boolean).join(' → '),
    call === blamed ? 2 : 0,
    call.client,
  ]);
  return {
    ...run,
    timeline: { ...timeline, calls, view: null },
    moments: moments.map((moment, step) => ({
      ...moment,
      paused: nodes.filter(node => story.facts[step][node + '.paused']),
    })),
    entryNames: story.entryNames,
    skipped: story.hidesServers ? d3.range(moments.length) : story.skipped,
    notes: withRemarks(run.notes, story),
  };
}

function icon(name) {
  const svg = d3.create('svg').attr('class', 'icon').attr('viewBox', '0 0 24 24').attr('aria-hidden', true);
  svg.append('path').attr('d', ICONS[name]);
  return svg.node();
}

function shownValue(kind, value) {
  if (value === 'none') {
    return kind === 'lock' ? t('story.free') : '–';
  }
  return kind === 'account' ? value + ' €' : translateCall(value);
}

/** Returns a card for each key of the store, and for the total of the accounts. `wrong` names the facts to flag. */
function objectCards({ keys }, facts, wrong) {
  const card = (key, kind, picture, name) =>
    h(
      'div',
      { class: 'object' + (wrong.includes(key) ? ' offending' : ''), 'data-key': key },
      picture && icon(picture),
      h('span', {}, translateCall(name)),
      h('b', {}, shownValue(kind, facts[key])),
      facts[key + '.ttl'] &&
        h(
          'label',
          {},
          h('progress', { value: facts[key + '.remaining'], max: facts[key + '.ttl'] }),
          t('story.lease', facts[key + '.remaining']),
        ),
    );
  return [
    Object.entries(keys).map(([key, kind]) =>
      card(key, kind, kind === 'lock' && facts[key] === 'none' ? 'unlocked' : kind, key),
    ),
    Object.values(keys).includes('account') && card('total', 'account', null, 'total'),
  ];
}

/** Returns the entries that are on each node's disk and in the backup, where the schedule has those. */
function storageCards(nodes, facts) {
  const writes = list =>
    list
      .split(',')
      .filter(name => name !== 'none' && !OWN_ENTRIES.has(name))
      .join(' ') || '–';
  const disks = nodes.filter(({ name }) => facts[name + '.synced']);
  return [
    disks.length > 0 && [
      h('h3', {}, t('story.disks')),
      h(
        'div',
        { class: 'disks' },
        disks.map(({ name }) =>
          h('div', {}, h('span', {}, icon('disk'), name), h('b', {}, writes(facts[name + '.synced']))),
        ),
      ),
    ],
    facts['backup.log'] &&
      h(
        'div',
        { class: 'object' },
        icon('disk'),
        h('span', {}, t('story.backup')),
        h('b', {}, writes(facts['backup.log'])),
      ),
  ];
}

/** Returns a client with its clock, and with the values that it has last read or written. */
function clientCard(client, { keys }, facts, wrong) {
  const own = name => facts[client + '.' + name],
    known = Object.entries(keys).filter(([key]) => own(key));
  const belief = ([key, kind]) =>
    h(
      'p',
      { class: wrong.includes(client + '.' + key) ? 'offending' : own(key) !== facts[key] && 'info' },
      icon(kind),
      h('span', {}, translateCall(key)),
      h('b', {}, shownValue(kind, own(key))),
      own(key) !== facts[key] && h('i', {}, t('story.outdated')),
    );
  return h(
    'div',
    { class: 'actor' + (own('paused') ? ' paused' : ''), 'data-client': client },
    h(
      'h3',
      {},
      icon('client'),
      client,
      own('paused') ? h('mark', {}, t('down.pause')) : known.length > 0 && h('i', {}, t('story.believes')),
    ),
    known.map(belief),
    own('clock') && h('p', {}, icon('clock'), h('span', {}, t('story.clock')), h('b', {}, own('clock') + ' s')),
  );
}

/** Returns the arrows of the calls that a client has made since the last stop. */
function exchangeOf(client, calls) {
  const MAX_CALLS = 2;
  const responseOf = ({ label, outcome }) =>
    label.split(' → ')[1] ?? t((hasText('story.' + outcome) ? 'story.' : 'outcome.') + outcome);
  return h(
    'div',
    { class: 'exchange' },
    calls
      .filter(call => call.client === client && (call.current || call.pending))
      .slice(-MAX_CALLS)
      .map(call =>
        h(
          'div',
          { class: call.pending ? 'pending' : call.offending ? 'offending' : call.outcome },
          h('p', { class: 'sent' }, requestOf(call).replaceAll(' := ', '\u00a0:=\u00a0')),
          !call.pending && h('p', { class: 'returned' }, responseOf(call)),
        ),
      ),
  );
}

/** Draws the subject of a story at a frame: beside the servers, or in their place unless all events are shown. */
function drawStory(story, { time, nodes, calls }) {
  const facts = story?.facts[stepAt(time)],
    wrong = story?.breaches.filter(breach => breach.step === stepAt(time)).map(breach => breach.fact),
    told = !!story && !$input('everything').checked,
    board = told && story.hidesServers;
  $('viewer').classList.toggle('told', told);
  $('viewer').classList.toggle('storyboard', board);
  render(
    $('objects'),
    [facts, board],
    () => story && !board && [objectCards(story, facts, wrong), storageCards(nodes, facts)],
  );
  render(
    $('board'),
    [facts, board, calls],
    () =>
      board && [
        h(
          'div',
          { class: 'actors' },
          story.clients.map(client => [clientCard(client, story, facts, wrong), exchangeOf(client, calls)]),
        ),
        h(
          'div',
          { class: 'store' },
          h(
            'h3',
            {},
            t('story.store', nodes.length),
            facts.revision && h('i', {}, t('story.revision', facts.revision)),
          ),
          objectCards(story, facts, wrong),
        ),
      ],
  );
}
