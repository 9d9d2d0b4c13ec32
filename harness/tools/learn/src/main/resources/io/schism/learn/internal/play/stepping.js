// The page of `play --lock-step`, on which the user chooses each step. See io.schism.learn.internal.play.SteppedPlay.
(() => {
  'use strict';
  const MAX_DELIVERIES = 200;
  /** What a click can do, and what the user has chosen. */
  const TOOLS = { node: ['timeout', 'tick', 'wait', 'write', 'read', 'stop', 'isolate'], message: ['deliver', 'drop'] },
    tool = { node: 'timeout', message: 'deliver' };
  /** What the server last sent. `lesson` has what the schedule's comments add, and `version` counts the changes. */
  let episode = null,
    lesson = null,
    version = -1,
    replaced = 0,
    saved = {};
  /** The notes of the episode and the lesson. */
  let notes = [];
  /** The clicks that have yet to be carried out, of which the first is under way, and whether that one goes back. */
  const clicks = [];
  let replaying = false;

  const view = viewer($('viewer'), {
    onSelect([node, other]) {
      const kind = tool.node;
      act(() => (other ? toggleLinks(node, [other]) : useTool(node, kind)));
    },
    onPacket: packet => packet.step && choosePacket(packet),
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

  const describeDeparture = () => t('departed', lesson.departure, episode.software);

  /** Fetches the steps. If they have changed, opens them where the session is, and resolves to true. */
  async function load() {
    const state = await get('state'),
      changed = state.view.version !== version;
    ({ replaced, saved } = state);
    if (changed) {
      if (episode) {
        updateLink({ step: null, t: null });
      }
      ({ episode, lesson, version } = state.view);
      const { recording, moments } = episode;
      const departure = lesson.departure ? [{ step: lesson.departure, text: describeDeparture() }] : [];
      notes = withRemarks(recording.notes, { ...lesson, remarks: [...lesson.remarks, ...departure] });
      view.open(
        { ...recording, moments, notes, entryNames: namedEntries(recording) },
        (state.view.start + 1) * STEP_NANOS - 1,
      );
    }
    drawSession();
    return changed;
  }

  /** Sends a command about the steps that this tab shows, and resolves to whether it was accepted. */
  async function command(name, body, goesBack = false) {
    replaying = goesBack;
    drawSession();
    const accepted = await send(name, { ...body, version }),
      changed = await load().finally(() => (replaying = false));
    drawSession();
    if (!accepted) {
      clicks.splice(1); // They were meant for another picture.
      if (changed) {
        toast(t('outdated'));
      }
    }
    return accepted;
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
    if (!(await command('step', { after, step }, after < episode.steps.length))) {
      return false;
    }
    if (episode.steps.length <= after) {
      toast(t('not-applied'));
    }
    return episode.steps.length > after;
  }

  /** Delivers or drops a waiting message. One for a node that is down can only be lost. */
  const settle = ({ step, message }, kind) => apply(step.replace('deliver', isDown(message.to) ? 'drop' : kind));

  /** Settles a message once it is this click's turn, by which time the step that names it may be another. */
  function choosePacket({ message }) {
    const kind = tool.message;
    return act(() => {
      const packet = waiting().find(other => JSON.stringify(other.message) === JSON.stringify(message));
      return packet ? settle(packet, kind) : toast(t('not-applied'));
    });
  }

  /** Cuts the links between a node and some others in both directions, or heals them if all are cut. */
  async function toggleLinks(node, others) {
    const links = others.flatMap(other => [
        [node, other],
        [other, node],
      ]),
      open = links.filter(([from, to]) => !isCut(from, to));
    for (const link of open.length ? open : links) {
      if (!(await apply([open.length ? 'cut' : 'heal-link', ...link].join(' ')))) {
        return;
      }
    }
  }

  function useTool(node, kind) {
    const others = [...Object.keys(moment().timers), ...moment().down].filter(other => other !== node);
    return kind === 'isolate' && !isDown(node)
      ? toggleLinks(node, others)
      : apply((isDown(node) ? 'start' : kind) + ' ' + node);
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

  /** Carries out the clicks one at a time and in order, because each step follows the last. */
  async function act(action) {
    if (clicks.push(action) === 1) {
      $('app').ariaBusy = 'true';
      for (; clicks.length; clicks.shift()) {
        try {
          await clicks[0]();
        } catch {
          toast(t('offline'));
        }
      }
      $('app').ariaBusy = 'false';
    }
  }

  const deliveryButton = ({ step, message }) =>
    button(
      step.replace(/\W+/g, '-'),
      [
        h('b', {}, `${message.from} → ${message.to}: ${nameOfMessage(message)}`),
        h('small', {}, fieldsOfMessage(message)),
      ],
      () => choosePacket({ message }),
      { class: 'delivery' },
    );

  /** Draws the verdict on the steps up to the cursor, and what can be done with them. */
  function drawSession() {
    const steps = cursor(),
      later = episode.steps.length - steps,
      violations = notes.filter(note => note.kind === 'violation'),
      ahead = violations.length > 0 && violations.every(note => stepAt(note.time) > steps),
      before = episode.verdict === 'unknown' ? 'unknown' : 'valid',
      verdict = ahead ? before : lesson.verdict;
    drawVerdict(verdict, t(verdict === 'valid' ? 'verdict.so-far' : 'verdict.' + verdict));
    const save = () => act(() => command('save', { steps: cursor() })),
      restore = () => act(() => command('restore', {}, true));
    render($('session'), [saved, steps, later, replaced], () => [
      replaced > 0 && button('restore', t('restore', replaced), restore, { title: t('restore.about') }),
      saved[steps]
        ? h('code', { id: 'saved' }, t('saved', saved[steps]))
        : button('save', t(later ? 'save.first' : 'save', steps), save, { disabled: !steps }),
    ]);
    setText($('departure'), lesson.departure ? describeDeparture() : '');
    setText($('instruction'), replaying ? t('replaying') : later ? t('branching', later) : t('stopped'));
  }

  function draw(frame) {
    const settings = episode.header.match(/(?<=^set ).*/gm) ?? [];
    setText($('subject'), [episode.software, ...settings].join(' · '));
    drawSession();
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
  document.addEventListener('visibilitychange', () => document.hidden || act(load));
  act(() => load().then(view.followLink));
})();
