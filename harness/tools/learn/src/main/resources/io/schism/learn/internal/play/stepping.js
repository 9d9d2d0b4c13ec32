// The page of `play --lock-step`, on which the user chooses each step. See io.schism.learn.internal.play.SteppedPlay.
(() => {
  'use strict';
  const MAX_DELIVERIES = 200;
  /** What a click can do, and what the user has chosen. */
  const TOOLS = { node: ['timeout', 'tick', 'wait', 'write', 'read', 'stop', 'isolate'], message: ['deliver', 'drop'] },
    tool = { node: 'timeout', message: 'deliver' };
  let episode = null,
    saved = null;

  const view = viewer($('viewer'), {
    onSelect: ([node, other]) => act(() => (other ? toggleLinks(node, [other]) : useTool(node))),
    onPacket: packet => packet.step && act(() => settle(packet, tool.message)),
    onMove: draw,
    // A waiting message is not lost yet, whatever happened to it in the steps after this one.
    adjust: frame => ({
      ...frame,
      packets: [
        ...frame.packets.filter(
          packet => packet.current || (packet.fate && isCut(packet.message.from, packet.message.to)),
        ),
        ...queued(episode.moments[stepAt(frame.time)].waiting),
      ],
    }),
  });

  /** Returns the number of steps up to the cursor, which the next step follows. */
  const cursor = () => stepAt(view.time());
  const moment = () => episode.moments[cursor()];
  const waiting = () => moment().waiting;
  const isDown = node => moment().down.includes(node);
  const isCut = (from, to) => moment().cut.some(link => link[0] === from && link[1] === to);

  async function load() {
    ({ episode, saved } = await get('state'));
    view.open({ ...episode.recording, moments: episode.moments }, Infinity);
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

  function draw() {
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
    render($('undelivered'), waiting(), () => [
      h('h2', {}, t('undelivered')),
      waiting()
        .toReversed()
        .map(({ step, message }) =>
          button(
            step.replace(/\W+/g, '-'),
            [
              h('b', {}, `${message.from} → ${message.to}: ${nameOfMessage(message)}`),
              h('small', {}, fieldsOfMessage(message)),
            ],
            () => act(() => settle({ step, message }, tool.message)),
            { class: 'delivery' },
          ),
        ),
      h('p', { class: 'hint' }, t('undelivered.about')),
    ]);
  }

  document.documentElement.lang = page.data.language;
  document.body.className = 'stepping';
  $('viewer')
    .querySelector('.scene')
    .after(h('div', { id: 'tools' }));
  addEventListener('hashchange', view.followLink);
  act(() => load().then(view.followLink));
})();
