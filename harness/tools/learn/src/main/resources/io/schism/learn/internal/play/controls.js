// The panels around the diagram: the selected node or link, the client, the active faults, failovers and settings.
'use strict';

const sameNodes = (some, others) => String([...some].sort()) === String([...others].sort());

/** Returns the actions for a selection. Each knows how to recognize its active fault, so that its button can heal it. */
function actionsFor(selected, frame) {
  const [a, b] = selected,
    on = family => fault => fault.family === family && sameNodes(fault.targets, selected);
  const cuts =
    (variant, ...links) =>
    fault =>
      fault.variant === variant && links.every(link => fault.cut.some(cut => String(cut) === String(link)));
  /** @type {[action: string, matches: Function, nodes?: string[]][]} */
  const actions =
    b === undefined
      ? [
          ['isolate', fault => on('partition')(fault) && fault.variant === 'one'],
          ['kill', on('kill')],
          ['pause', on('pause')],
          ['restart', () => false],
          ['skew', on('clock')],
          ['power', on('power')],
        ]
      : [
          ['cut', cuts('one-link', [a, b])],
          ['drop', cuts('one-link-drop-outbound', [a, b])],
          ['drop', cuts('one-link-drop-outbound', [b, a]), [b, a]],
          ['delay', on('packet')],
        ];
  return actions.map(([action, matches, nodes = selected]) => ({
    action,
    nodes,
    active: frame.faults.find(matches)?.id,
  }));
}

/** Marks a button as busy until its fault shows and the button is redrawn, or for 2 s. Ignores clicks in the meantime. */
function whileBusy(element, command) {
  if (element.ariaBusy !== 'true') {
    element.ariaBusy = 'true';
    command().then(accepted =>
      setTimeout(
        () => {
          element.ariaBusy = null;
        },
        accepted ? 2000 : 0,
      ),
    );
  }
}

/** Shows what can be done to the selected node or link. `offer` is null unless the cluster accepts commands. */
function drawInspector(selected, frame, offer, decoded) {
  const actions = offer && selected.length ? actionsFor(selected, frame) : [];
  render($('inspector'), [selected, actions, !!offer, decoded], () => {
    if (!actions.length) {
      return offer && [h('p', { class: 'hint' }, t('select')), decoded && messageControls(selected, offer)];
    }
    const reasons = d3.groups(
      actions.filter(({ action }) => offer.unavailable[action]),
      ({ action }) => offer.unavailable[action],
    );
    return [
      h('h2', {}, selected.length === 1 ? selected[0] : t('link', ...selected)),
      h(
        'div',
        { class: 'buttons', role: 'group' },
        actions.map(({ action, nodes, active }) =>
          button(
            action + '-' + nodes.join('-'),
            t((active ? 'undo.' : 'do.') + action, ...nodes),
            event =>
              whileBusy(event.currentTarget, () =>
                active ? send('heal', { id: active }) : send('inject', { action, nodes }),
              ),
            {
              class: active ? 'undo' : null,
              disabled: !!offer.unavailable[action],
              title: offer.unavailable[action] || t('about.' + action, ...nodes),
            },
          ),
        ),
      ),
      decoded && messageControls(selected, offer),
      reasons.length > 0 &&
        h(
          'details',
          { class: 'hint' },
          h('summary', {}, t('unavailable')),
          reasons.map(([reason, [{ action, nodes }]]) => h('p', {}, t('do.' + action, ...nodes) + ': ' + reason)),
        ),
    ];
  });
}

/** `afterViolation` is true if the call completed after the first violation, where the checker stops. A response has no check mark, because the checker may not have seen it yet. */
function describeCall(call, offending, afterViolation) {
  if (offending) {
    return ['outcome-invalid', '✗ ' + t('call.ok.' + call.f, call.value ?? t('call.nothing'))];
  }
  if (call.unchecked) {
    return ['info', '? ' + t('call.unchecked')];
  }
  const value = call.value === null ? t('call.nothing') : call.value;
  if (afterViolation && call.type === 'ok' && call.f === 'read') {
    return ['info', '? ' + t('call.after-violation', value)];
  }
  return {
    invoke: ['pending', '… ' + t('call.pending.' + call.f, value)],
    ok: ['ok', '← ' + t('call.ok.' + call.f, value)],
    fail: ['unavailable', '✕ ' + t('call.fail.' + call.f, value)],
    info: ['info', '? ' + t('call.info.' + call.f, value)],
  }[call.type];
}

/** Shows the client. `violation` is the time of the violation that the checker has found, or undefined. */
function drawClient(run, controls, violation) {
  const offer = controls?.offer,
    panel = $('client');
  panel.hidden = !offer;
  if (!offer) {
    return;
  }
  const names = run.frame.nodes.map(node => node.name),
    { load, calls, nextValue } = controls.requests;
  const sendLoad = () => send('load', { rate: +$input('rate').value, reads: $input('reads').checked });
  const showRate = () => setText($('rate-value'), t('load.rate', $input('rate').value));
  render(panel, run.number, () => [
    h('h2', { title: t('client.about') }, t('client')),
    names.map(node =>
      h(
        'div',
        { class: 'client-row' },
        h('b', {}, node),
        button('write-' + node, '', () => send('call', { node, f: 'write' })),
        button('read-' + node, t('read'), () => send('call', { node, f: 'read' }), {
          'aria-label': t('read.at', node),
        }),
        h('output', { id: 'result-' + node }),
      ),
    ),
    h('div', { id: 'refusal', class: 'hint' }),
    h(
      'div',
      { class: 'load' },
      h('label', { for: 'rate' }, t('load')),
      h('input', {
        id: 'rate',
        type: 'range',
        min: 0,
        max: 200,
        step: 5,
        value: load.rate,
        oninput: showRate,
        onchange: sendLoad,
      }),
      h('span', { id: 'rate-value' }),
    ),
    h(
      'label',
      { class: 'check' },
      h('input', { id: 'reads', type: 'checkbox', checked: load.reads, onchange: sendLoad }),
      t('load.reads'),
    ),
    offer.endpoints.length > 0 &&
      h(
        'details',
        { id: 'endpoints' },
        h('summary', {}, t('endpoints')),
        h('pre', {}, offer.endpoints.map((endpoint, i) => names[i] + '  ' + endpoint).join('\n')),
        h('p', { class: 'hint' }, t('endpoints.about', offer.key)),
      ),
  ]);
  showRate();
  names.forEach((node, i) => {
    setText($('write-' + node), t('write', nextValue));
    $('write-' + node).setAttribute('aria-label', t('write.at', nextValue, node));
    const call = calls.findLast(call => call.node === i),
      result = $('result-' + node);
    const offending = !!call && call.completed === violation;
    const afterViolation = !!call && call.completed > violation;
    render(result, [call, offending, afterViolation], () => {
      const [kind, text] = call ? describeCall(call, offending, afterViolation) : [];
      return call && h('span', { class: 'outcome ' + kind, title: call.error || null }, text);
    });
  });
  drawRefusal(run.frame, calls.at(-1), controls.settings);
}

/** Explains a read that a node without a quorum has not served, and leads to the setting that decides this. */
function drawRefusal(frame, call, settings) {
  const node = frame.nodes[call?.node],
    mode = settings.find(({ name }) => name === 'read')?.value,
    failed = call?.f === 'read' && ['fail', 'info'].includes(call.type),
    refused = failed && mode && !node.down && hasTerms(frame) && !reachesQuorum(node, frame);
  const showSetting = () => {
    $('settings').toggleAttribute('open', true);
    $('set-read').focus();
  };
  render(
    $('refusal'),
    [refused, node?.name],
    () =>
      refused && [h('p', {}, t('read.refused', node.name, mode)), button('change-read', t('read.change'), showSetting)],
  );
}

function drawFaults(frame, operable) {
  const faults = frame.faults.map(fault => ({
    id: fault.id,
    name: nameOfFault(fault),
    verified: !!fault.happened,
    // Measurements are described in English only.
    evidence: page.data.language === 'en' ? fault.evidence : '',
  }));
  $('active').hidden = !faults.length;
  render($('active'), [faults, operable], () => [
    h(
      'div',
      { class: 'heading' },
      h('h2', {}, t('faults')),
      operable && button('heal-all', t('heal.all'), () => send('heal-all')),
    ),
    faults.map(fault =>
      h(
        'div',
        { class: 'fault-row' + (fault.verified ? ' verified' : '') },
        h(
          'div',
          {},
          h('b', {}, fault.name),
          h(
            'small',
            {},
            fault.verified
              ? '✓ ' + t('faults.verified') + (fault.evidence && ': ' + fault.evidence)
              : t('faults.unverified'),
          ),
        ),
        operable &&
          button('heal-' + fault.id, t('heal'), () => send('heal', { id: fault.id }), {
            'aria-label': t('heal') + ': ' + fault.name,
          }),
      ),
    ),
  ]);
}

function drawFailovers(failovers) {
  const longest = d3.max(failovers, ({ failover }) => failover.nanos);
  $('failovers').hidden = !failovers.length;
  render($('failovers'), failovers, () => [
    h('h2', { title: t('failovers.about') }, t('failovers')),
    failovers
      .slice()
      .reverse()
      .map(({ failover, settings }) => {
        const bar = h('i');
        bar.style.width = (100 * failover.nanos) / longest + '%';
        return h(
          'div',
          { class: 'failover' },
          h('b', {}, page.duration(failover.nanos)),
          h(
            'div',
            {},
            bar,
            h(
              'small',
              {},
              t(
                'failovers.row',
                nameOfFault({ family: failover.fault.split(/\W/)[0], name: failover.fault }),
                failover.leader,
                failover.term,
              ),
            ),
            h(
              'small',
              {},
              Object.entries(settings)
                .map(setting => setting.join(' '))
                .join(', '),
            ),
          ),
        );
      }),
  ]);
}

/** Shows the settings, which can be changed only by starting a new cluster. */
function drawSettings(run, controls, ready) {
  const panel = $('settings');
  panel.hidden = page.data.mode !== 'play' || !controls;
  if (panel.hidden) {
    return;
  }
  const field = ({ name, value, description, choices }) =>
    h(
      'label',
      { title: description.replaceAll('`', '') },
      name,
      choices.length
        ? h(
            'select',
            { name, id: 'set-' + name },
            choices.map(choice => h('option', { selected: choice === value }, choice)),
          )
        : h('input', { name, id: 'set-' + name, value, size: 8, required: true, spellcheck: 'false' }),
    );
  const restart = event => {
    event.preventDefault();
    send('restart', { settings: Object.fromEntries(new FormData(event.target)) });
  };
  render(panel, run.number, () => [
    h('summary', {}, t('settings')),
    h('p', { class: 'hint' }, t('settings.about')),
    h('form', { onsubmit: restart }, controls.settings.map(field), h('button', { id: 'restart' }, t('settings.apply'))),
  ]);
  $('restart').toggleAttribute('disabled', !ready);
}
