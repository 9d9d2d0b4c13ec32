// The page of `play --lock-step`, on which the user chooses each step. See io.schism.learn.internal.play.SteppedPlay.
(() => {
  'use strict';
  const INPUTS = ['tick', 'wait', 'write', 'read', 'crash'],
    MAX_DELIVERIES = 200;
  let episode = null,
    saved = null;

  const view = viewer($('viewer'), {
    onSelect: ([node, other]) => other || act(() => apply('timeout ' + node)),
    onPacket: packet => packet.step && act(() => apply(packet.step)),
    onMove: draw,
    // No message is lost yet, whatever happened to it in the steps after this one.
    adjust: frame => ({
      ...frame,
      packets: [
        ...frame.packets.filter(packet => packet.current),
        ...queued(episode.moments[stepAt(frame.time)].waiting),
      ],
    }),
  });

  /** Returns the number of steps up to the cursor, which the next step follows. */
  const cursor = () => stepAt(view.time());
  const waiting = () => episode.moments[cursor()].waiting;

  async function load() {
    ({ episode, saved } = await get('state'));
    view.open({ ...episode.recording, timers: episode.moments.map(moment => moment.timers) }, Infinity);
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

  async function deliverAll() {
    for (let i = 0; i < MAX_DELIVERIES && waiting().length && (await apply(waiting()[0].step)); i++) {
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
      settings = episode.header.match(/(?<=^set ).*/gm) ?? [],
      nodes = episode.recording.timeline.nodes.map(node => node.name);
    setText($('subject'), [episode.software, ...settings].join(' · '));
    drawVerdict(episode.verdict, t(episode.verdict === 'valid' ? 'verdict.so-far' : 'verdict.' + episode.verdict));
    render($('session'), [saved, !episode.steps.length], () =>
      saved
        ? h('code', { id: 'saved' }, t('saved', saved))
        : button('save', t('save'), () => act(save), { disabled: !episode.steps.length }),
    );
    render($('inputs'), [nodes, later], () => [
      h('p', { class: 'instruction' }, later ? t('branching', later) : t('stopped')),
      nodes.map(node =>
        h(
          'div',
          { class: 'input-row' },
          h('b', {}, node),
          INPUTS.map(kind =>
            button(kind + '-' + node, t('do.' + kind), () => act(() => apply(kind + ' ' + node)), {
              title: t('about.' + kind, node),
            }),
          ),
        ),
      ),
    ]);
    render($('undelivered'), waiting(), () => [
      h(
        'div',
        { class: 'heading' },
        h('h2', {}, t('undelivered')),
        button('deliver-all', t('deliver.all'), () => act(deliverAll), { disabled: !waiting().length }),
      ),
      waiting()
        .toReversed()
        .map(({ step, message }) =>
          button(
            step.replace(/\W+/g, '-'),
            [
              h('b', {}, `${message.from} → ${message.to}: ${nameOfMessage(message)}`),
              h('small', {}, fieldsOfMessage(message)),
            ],
            () => act(() => apply(step)),
            { class: 'delivery' },
          ),
        ),
      h('p', { class: 'hint' }, t('undelivered.about')),
    ]);
  }

  document.documentElement.lang = page.data.language;
  document.body.className = 'stepping';
  addEventListener('hashchange', view.followLink);
  act(() => load().then(view.followLink));
})();
