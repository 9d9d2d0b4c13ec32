// Shows the merged node logs in the data-log element, with the faults and the calls of the violation between the lines.
// See io.schism.results.spi.logs.MergedLog for the data format.
(() => {
  'use strict';
  const data = page.data.logs,
    root = document.querySelector('[data-log]');
  if (!data || !root) {
    return;
  }
  // Only the rows around the current one are in the document, because a page may hold more than ten thousand.
  const RADIUS = 150,
    EDGE = 200,
    SLOW_INJECTION_MS = 50,
    LEVELS = ['debug', 'info', 'warn', 'error'];
  const MIN_REPEATS = 3,
    REPEAT_GAP_NANOS = 1e9;
  const folding = /** @type {HTMLInputElement} */ (root.querySelector('[name=fold]'));
  const list = /** @type {HTMLElement} */ (root.querySelector('.lines')),
    level = root.querySelector('select'),
    search = /** @type {HTMLInputElement} */ (root.querySelector('[type=search]'));
  const back = /** @type {HTMLElement} */ (root.querySelector('[data-action=back]')),
    toViolation = /** @type {HTMLElement} */ (root.querySelector('[data-action=violation]'));
  const violation = page.data.axis.violation,
    hiddenNodes = new Set();

  const lines = data.entries.map(([micros, file, level, line, omitted, skew, text, template]) => ({
    time: micros * 1e3,
    kind: LEVELS[level],
    level,
    line,
    omitted,
    skew: skew * 1e3,
    text,
    template,
    ...data.files[file],
    name: data.files[file].path + ':' + line,
  }));

  /** Returns the events that the harness recorded. No filter hides them, so that they remain as landmarks. */
  function events() {
    const faults = (page.data.charts ? page.data.charts.faults : []).flatMap(fault => [
      // A slow injection has effects before it is complete.
      ...(fault.injectionMs > SLOW_INJECTION_MS
        ? [{ time: fault.start - fault.injectionMs * 1e6, kind: 'injecting', text: fault.name }]
        : []),
      { time: fault.start, kind: 'fault', text: fault.name + (fault.verified ? '' : ' (not verified)') },
      ...(fault.stop < 0 ? [] : [{ time: fault.stop, kind: 'healed', text: fault.name }]),
    ]);
    const cluster = page.data.recording.timeline;
    const calls = cluster.calls
      .filter(call => call[5])
      .map(([node, from, to, outcome, label, part]) => ({
        time: Math.max(from, to) * 1e3,
        node: cluster.nodes[node].name,
        kind: part === 2 ? 'violation' : 'client',
        text:
          label + ' (' + page.OUTCOMES[cluster.outcomes[outcome]] + ', sent at ' + page.formatTime(from * 1e3) + ')',
      }));
    const unattributed = violation >= 0 && !calls.some(call => call.kind === 'violation');
    return [
      ...faults,
      ...calls,
      ...(unattributed
        ? [{ time: violation, kind: 'violation', text: document.querySelector('header .reason').textContent }]
        : []),
    ];
  }

  const all = [...lines, ...events().map((event, i) => ({ ...event, name: 'event-' + i }))].sort(
    (a, b) => a.time - b.time,
  );
  const repeats = new Map();
  let rows = [],
    current = null,
    marker = null,
    first = 0,
    last = 0,
    origin = null;

  /** Hides the repeats of a message at a node behind the first one. An event or a pause ends a series. */
  function fold(unfolded) {
    const open = new Map(),
      series = [];
    for (const row of unfolded) {
      const key = row.template + row.path,
        earlier = open.get(key);
      if (!row.path) {
        open.clear();
      } else if (earlier && !row.omitted && row.time - earlier.at(-1).time < REPEAT_GAP_NANOS) {
        earlier.push(row);
      } else {
        series.push([row]);
        open.set(key, series.at(-1));
      }
    }
    series.filter(each => each.length > MIN_REPEATS).forEach(each => repeats.set(each[0], each.slice(1)));
    const hidden = new Set([...repeats.values()].flat());
    return unfolded.filter(row => !hidden.has(row));
  }

  /** Returns what to look for. Either spelling of a lease finds both, and the lines have names for member IDs. */
  function spellingsOf(text) {
    const lease = page.data.leaseIds.map(id => [id.recorded, id.printed]).find(both => both.includes(text)),
      named = Object.entries(data.members).reduce(
        (phrase, [id, node]) => phrase.replaceAll(id.toLowerCase(), node.toLowerCase()),
        text,
      );
    return lease ?? [text, named];
  }

  function filter() {
    const text = search.value.trim().toLowerCase();
    const terms = spellingsOf(text);
    rows = all.filter(
      row =>
        !row.path ||
        (!hiddenNodes.has(row.node) &&
          row.level >= level.value &&
          terms.some(term => row.text.toLowerCase().includes(term))),
    );
    root.querySelector('.matches').textContent =
      d3.format(',')(rows.filter(row => row.path).length) + ' of ' + d3.format(',')(lines.length) + ' entries';
    if (marker) {
      rows.splice(d3.bisector(row => row.time).right(rows, marker.time), 0, marker);
    }
    repeats.clear();
    if (folding.checked && !text) {
      rows = fold(rows);
    }
  }

  function child(parent, tag, className, text) {
    return parent.appendChild(Object.assign(document.createElement(tag), { className, textContent: text }));
  }

  function element(row, index) {
    const item = document.createElement('div');
    item.className = 'row ' + row.kind + (row.path ? '' : ' event');
    item.id = 'log-row-' + index;
    item.dataset.index = index;
    item.setAttribute('role', 'option');
    item.setAttribute('aria-selected', String(row === current));
    if (row.omitted) {
      child(
        item,
        'span',
        'omitted',
        '⋯ ' +
          d3.format(',')(row.omitted) +
          ' earlier ' +
          (row.omitted === 1 ? 'line' : 'lines') +
          ' only in ' +
          row.path,
      );
    }
    child(item, 'span', 'time', page.formatTime(row.time));
    child(item, 'span', 'node', row.node || '');
    child(item, 'span', 'level', row.kind);
    const text = child(item, 'span', 'text', '');
    if (row.skew) {
      child(text, 'span', 'skew', 'timestamp ' + (row.skew < 0 ? '−' : '+') + page.duration(Math.abs(row.skew))).title =
        "The line's own timestamp differs from the run's clock by this much";
    }
    if (repeats.has(row)) {
      const folded = repeats.get(row);
      child(
        text,
        'span',
        'repeats',
        '+' + d3.format(',')(folded.length) + ' similar until ' + page.formatTime(folded.at(-1).time),
      );
    }
    text.append(row.text);
    const wall = new Date(page.data.origin + row.time / 1e6).toISOString();
    child(item, 'span', 'source', (row.path ? row.name + ', ' : '') + wall);
    return item;
  }

  const elementAt = index => document.getElementById('log-row-' + index);

  function render(center) {
    first = Math.max(0, center - RADIUS);
    last = Math.min(rows.length, center + RADIUS);
    list.replaceChildren(...rows.slice(first, last).map((row, i) => element(row, first + i)));
  }

  /** Makes a row the current one, and scrolls it to the middle or just into view. */
  function goTo(index, centered) {
    current = rows[index];
    if (centered || index < first || index >= last) {
      render(index);
      centered = true;
    }
    const item = elementAt(index);
    if (!item) {
      return; // no row matches the filter
    }
    list.querySelectorAll('[aria-selected=true]').forEach(other => other.setAttribute('aria-selected', 'false'));
    item.setAttribute('aria-selected', 'true');
    list.setAttribute('aria-activedescendant', item.id);
    const bottomAligned = item.offsetTop + item.offsetHeight - list.clientHeight;
    // The lines before an event explain it, so they get most of the room.
    list.scrollTop = Math.min(
      item.offsetTop,
      centered ? bottomAligned + list.clientHeight / 4 : Math.max(list.scrollTop, bottomAligned),
    );
  }

  /** Shows a time: the event that happened then, or else a marker between the lines. */
  function showTime(time, label) {
    const event = d3.least(
      all.filter(row => !row.path && Math.abs(row.time - time) < 1e3),
      row => (row.kind === 'violation' ? 0 : 1),
    );
    marker = event ? null : { time, kind: 'selected', text: label || '' };
    filter();
    goTo(rows.indexOf(event || marker), true);
  }

  function refilter() {
    const previous = current;
    filter();
    const index = rows.indexOf(previous);
    goTo(index >= 0 ? index : d3.bisector(row => row.time).center(rows, previous ? previous.time : 0), true);
  }

  function choose(index) {
    goTo(Math.max(0, Math.min(rows.length - 1, index)), false);
    if (current) {
      page.axis.select(current.time, '', list);
      updateLink({ log: current.name ?? null, at: 'logs' });
    }
  }

  // Near either end of the rendered rows, render others around those in view, which keep their place.
  list.addEventListener('scroll', () => {
    if (
      (list.scrollTop < EDGE && first > 0) ||
      (list.scrollHeight - list.scrollTop - list.clientHeight < EDGE && last < rows.length)
    ) {
      const anchor = /** @type {HTMLElement[]} */ ([...list.children]).find(
        item => item.offsetTop + item.offsetHeight > list.scrollTop,
      );
      const index = Number(anchor.dataset.index),
        offset = anchor.offsetTop - list.scrollTop;
      render(index);
      list.scrollTop = elementAt(index).offsetTop - offset;
    }
  });
  list.addEventListener('click', event => {
    const item = /** @type {Element} */ (event.target).closest('.row');
    if (item) {
      choose(Number(item.getAttribute('data-index')));
    }
  });
  list.addEventListener('keydown', event => {
    const step = { ArrowUp: -1, ArrowDown: 1, PageUp: -12, PageDown: 12, Home: -rows.length, End: rows.length }[
      event.key
    ];
    if (step) {
      event.preventDefault();
      choose(rows.indexOf(current) + step);
    }
  });
  for (const node of new Set(data.files.map(file => file.node))) {
    const label = child(root.querySelector('fieldset'), 'label', '', ' ' + node);
    const box = Object.assign(document.createElement('input'), { type: 'checkbox', checked: true, value: node });
    box.addEventListener('change', () => {
      hiddenNodes[box.checked ? 'delete' : 'add'](node);
      refilter();
    });
    label.prepend(box);
  }
  level.addEventListener('change', refilter);
  search.addEventListener('input', refilter);
  folding.addEventListener('change', refilter);
  document.querySelectorAll('[data-search]').forEach(button =>
    button.addEventListener('click', () => {
      search.value = button.getAttribute('data-search');
      refilter();
    }),
  );
  toViolation.hidden = violation < 0;
  toViolation.addEventListener('click', () => page.axis.select(violation));
  back.addEventListener('click', () => {
    back.hidden = true;
    scrollTo(0, origin.top);
    origin.element.focus({ preventScroll: true });
  });
  // A collapsed list cannot be scrolled.
  const section = root.closest('details');
  section.addEventListener('toggle', () => section.open && refilter());
  page.axis.onSelect((time, label, source) => {
    if (source === list) {
      return;
    }
    // The viewer stays in view. From elsewhere, jump to the log and offer the way back.
    const jumps = source && !source.closest('#viewer');
    section.open ||= !!jumps;
    showTime(time, label);
    updateLink({ log: null, at: jumps ? 'logs' : null });
    if (jumps) {
      origin = { element: source, top: scrollY };
      back.hidden = false;
      root.scrollIntoView({ block: 'center' });
      list.focus({ preventScroll: true });
    }
  });

  const members = Object.entries(data.members)
    .map(([id, node]) => node + ' = ' + id)
    .sort();
  document.querySelector('[data-members]').textContent =
    members.length === 0
      ? ''
      : 'Member IDs appear as node names' + (members.length > 9 ? '.' : ' (' + members.join(', ') + ').');
  if (violation >= 0) {
    showTime(violation);
  } else {
    filter();
    // Skip the start-up: open at the first fault, or else where the clients began.
    const start = rows.findIndex(row => row.kind === 'fault');
    goTo(start >= 0 ? start : d3.bisector(row => row.time).center(rows, 0), true);
  }

  // Go to the row that the URL names, which a fold of repeats might hide, or else to its time.
  onLink(() => {
    const name = linkParameters().get('log'),
      linked = all.find(row => row.name === name);
    if (linked) {
      folding.checked &&= rows.includes(linked);
      current = linked;
      if (!linkParameters().has('at')) {
        unfold(root);
      }
      refilter();
      page.axis.mark(linked.time);
    } else if (!Number.isNaN(linkedTime())) {
      showTime(linkedTime());
    }
  });
})();
