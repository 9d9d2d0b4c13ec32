// The page of `play --lock-step`, on which the user chooses each step. See io.schism.learn.internal.play.SteppedPlay.
(() => {
  'use strict';
  const MAX_DELIVERIES = 200;
  /** What a click can do, and what the user has chosen. */
  const TOOLS = { node: ['timeout', 'tick', 'wait', 'write', 'read', 'stop', 'isolate'], message: ['deliver', 'drop'] },
    tool = { node: 'timeout', message: 'deliver' };
  /** What the server last sent. `lesson` has the sentences and entry names of the schedule's comments. */
  let episode = null,
    lesson = null,
    saved = null;

  const view = viewer($('viewer'), {
    onSelect: ([node, other]) => act(() => (other ? toggleLinks(node, [other]) : useTool(node))),
    onPacket: packet => packet.step && act(() => settle(packet, tool.message)),
    onDraw: draw,
    // A waiting message is not lost yet, whatever happened to it in the steps after this one.
    adjust: frame => ({
      ...frame,
      packets: [
        ...frame.packets.filter(
          packet => packet.current || (packet.fate && isCut(packet.message.from, packet.message.to)),
        ),
        ...queued(episode.moments[stepAt(frame.time)].waiting.filter(packet => !isOutdated(packet, frame))),
      ],
    }),
  });

  /** Returns the number of steps up to the cursor, which the next step follows. */
  const cursor = () => stepAt(view.time());
  const moment = () => episode.moments[cursor()];
  const waiting = () => moment().waiting;
  const isDown = node => moment().down.includes(node);
  const isCut = (from, to) => moment().cut.some(link => link[0] === from && link[1] === to);

  /** Returns whether a waiting message is of an earlier term than the cluster's latest. */
  const isOutdated = ({ message }, { nodes }) => message.term > 0 && nodes.some(node => node.term > message.term);

  /** Opens the steps at the last one, or if `atStart`, at the question of their lesson. */
  async function load(atStart = false) {
    ({ episode, lesson, saved } = await get('state'));
    const { recording, moments } = episode,
      remarks = lesson.remarks.map(({ step, text }) => ({
        time: step * STEP_NANOS + REMARK_NANOS,
        kind: 'remark',
        text,
      }));
    view.open(
      { ...recording, moments, notes: [...recording.notes, ...remarks], entryNames: namedEntries(recording) },
      atStart ? (lesson.start + 1) * STEP_NANOS - 1 : Infinity,
    );
  }

  /** Returns the names that the lesson gives to the last entries of a log after a step, by "index/term". */
  function namedEntries({ trace }) {
    const entries = lesson.entries.flatMap(({ step, arguments: [names, node] }) => {
      const log = trace.steps.findLast(({ member, state, time }) => member === node && state && stepAt(time) <= step)
        ?.state.log;
      return log
        ? names
            .split(',')
            .reverse()
            .map((name, i) => [log.last - i + '/' + termOfEntry(log, log.last - i), name])
        : [];
    });
    return Object.fromEntries(entries);
  }

  /** Applies a step at the cursor, and resolves to whether it applied. */
  async function apply(step) {
    const after = cursor();
    if (!(await send('step', { after, step }))) {
      return false;
    }
    await load();
    updateLink({ step: null, t: null });
    if (episode.steps.length <= after) {
      toast(t('not-applied'));
    }
    return episode.steps.length > after;
  }

  /** Delivers or drops a waiting message. One for a node that is down can only be lost. */
  const settle = ({ step, message }, kind) => apply(step.replace('deliver', isDown(message.to) ? 'drop' : kind));

  /** Cuts the links between a node and some others in both directions, or heals them if all are cut. */
  async function toggleLinks(node, others) {
    const links = others.flatMap(other => [
        [node, other],
        [other, node],
      ]),
      open = links.filter(([from, to]) => !isCut(from, to));
    for (const link of open.length ? open : links) {
      await apply([open.length ? 'cut' : 'heal-link', ...link].join(' '));
    }
  }

  function useTool(node) {
    const others = [...Object.keys(moment().timers), ...moment().down].filter(other => other !== node);
    return tool.node === 'isolate' && !isDown(node)
      ? toggleLinks(node, others)
      : apply((isDown(node) ? 'start' : tool.node) + ' ' + node);
  }

  /** Draws the tools inside the viewer, so that a lecture has them too. */
  function drawTools() {
    const choice = (target, kind) =>
      button(
        'tool-' + kind,
        t('tool.' + kind),
        () => {
          tool[target] = kind;
          drawTools();
        },
        { 'aria-pressed': String(tool[target] === kind), title: t('tool.' + kind + '.about') },
      );
    render($('tools'), [tool, !waiting().length], () => [
      Object.entries(TOOLS).map(([target, kinds]) =>
        h(
          'div',
          { role: 'group', 'aria-label': t('tools.' + target) },
          h('span', {}, t('tools.' + target)),
          kinds.map(kind => choice(target, kind)),
        ),
      ),
      button('deliver-all', t('deliver.all'), () => act(deliverAll), { disabled: !waiting().length }),
    ]);
  }

  async function deliverAll() {
    for (let i = 0; i < MAX_DELIVERIES && waiting().length && (await settle(waiting()[0], 'deliver')); i++) {
      // The responses are delivered too.
    }
  }

  /** Does one thing at a time, because each step follows the last. */
  async function act(action) {
    if ($('app').ariaBusy !== 'true') {
      $('app').ariaBusy = 'true';
      await action().catch(() => toast(t('offline')));
      $('app').ariaBusy = 'false';
    }
  }

  const save = async () => (await send('save')) && load();

  const deliveryButton = ({ step, message }) =>
    button(
      step.replace(/\W+/g, '-'),
      [
        h('b', {}, `${message.from} → ${message.to}: ${nameOfMessage(message)}`),
        h('small', {}, fieldsOfMessage(message)),
      ],
      () => act(() => settle({ step, message }, tool.message)),
      { class: 'delivery' },
    );

  function draw(frame) {
    const later = episode.steps.length - cursor(),
      settings = episode.header.match(/(?<=^set ).*/gm) ?? [];
    setText($('subject'), [episode.software, ...settings].join(' · '));
    drawVerdict(episode.verdict, t(episode.verdict === 'valid' ? 'verdict.so-far' : 'verdict.' + episode.verdict));
    render($('session'), [saved, !episode.steps.length], () =>
      saved
        ? h('code', { id: 'saved' }, t('saved', saved))
        : button('save', t('save'), () => act(save), { disabled: !episode.steps.length }),
    );
    setText($('instruction'), later ? t('branching', later) : t('stopped'));
    drawTools();
    const newestFirst = waiting().toReversed(),
      outdated = newestFirst.filter(packet => isOutdated(packet, frame));
    render($('undelivered'), [newestFirst, outdated], () => [
      h('h2', {}, t('undelivered')),
      newestFirst.filter(packet => !outdated.includes(packet)).map(deliveryButton),
      outdated.length > 0 &&
        h('details', {}, h('summary', {}, t('undelivered.outdated', outdated.length)), outdated.map(deliveryButton)),
      h('p', { class: 'hint' }, t('undelivered.about')),
    ]);
  }

  document.documentElement.lang = page.data.language;
  document.body.className = 'stepping';
  $('viewer')
    .querySelector('.scene')
    .after(h('div', { id: 'tools' }));
  addEventListener('hashchange', view.followLink);
  act(() => load(true).then(view.followLink));
})();
