// Draws each element that has data-timeline: a line for each process and its successors, a bar for each operation.
(() => {
  'use strict';
  const LANE = 34,
    ORDERED_LANE = 52,
    BAR = 22,
    TOP = 26,
    FAULT_ROW = 16,
    MAX_FAULT_ROWS = 12,
    CHAR_WIDTH = 6.8,
    MIN_WIDTH = 640,
    FAILURE_LABEL_WIDTH = 240;
  const OUTCOMES = {
    ok: 'ok',
    precondition: 'fail: precondition failed',
    unavailable: 'fail: unavailable',
    info: 'indeterminate: may take effect at any later time, or never',
  };

  function describe(bar, timed) {
    const lines = [bar.label, bar.where, OUTCOMES[bar.outcome] + (bar.error ? ' (' + bar.error + ')' : '')];
    if (timed) {
      lines.push(
        bar.stop < 0
          ? 'invoked ' + page.formatTime(bar.start) + ', never completed'
          : page.formatTime(bar.start) +
              ' to ' +
              page.formatTime(bar.stop) +
              ', ' +
              page.duration(bar.stop - bar.start),
      );
    }
    lines.push('operations ' + bar.operations);
    return lines.join('\n');
  }

  /** Builds the x scale. "order" spaces events evenly, so a short call is readable next to a long one. */
  function scales(timeline, scale, width, zoom) {
    const bars = timeline.bars;
    // With about one call per lane, labels have the whole lane, so the timeline need not be wider than the screen.
    const sparse = bars.length <= 1.5 * timeline.lanes.length && !timeline.orders.paths.length;
    if (scale === 'order' || !timeline.timed) {
      const events = d3.max(bars, bar => Math.max(bar.from, bar.to)) + 1;
      const margin = sparse ? 16 : 150,
        unit = Math.max(sparse ? 0 : 38, Math.min(110, (width - margin) / events)) * zoom;
      const times = bars.flatMap(bar => (bar.stop < 0 ? [bar.start] : [bar.start, bar.stop])).sort(d3.ascending);
      return {
        total: Math.max(width, events * unit + margin),
        begin: bar => bar.from * unit + 8,
        end: bar => (bar.to < 0 ? Infinity : bar.to * unit + 8),
        at: nanos => d3.bisectLeft(times, nanos) * unit,
      };
    }
    const first = d3.min(bars, bar => bar.start);
    const last = d3.max(bars, bar => Math.max(bar.start, bar.stop));
    const total = Math.max(width, Math.max(width, sparse ? 0 : MIN_WIDTH) * zoom);
    const x = d3.scaleLinear([first, Math.max(last, first + 1)], [8, total - 30]);
    return {
      total,
      axis: x,
      begin: bar => x(bar.start),
      end: bar => (bar.stop < 0 ? Infinity : x(bar.stop)),
      at: nanos => Math.max(0, Math.min(total, x(nanos))),
    };
  }

  /** Shades the time in which any fault was active, and draws each fault as a labelled bar below the lanes. */
  function drawFaults(svg, faults, s, top) {
    const band = svg.append('g').attr('class', 'fault-bands');
    faults.forEach((fault, row) => {
      const to = Math.max(3, fault.stop < 0 ? s.total : s.at(fault.stop)),
        from = Math.min(s.at(fault.start), to - 3),
        y = top + 4 + row * FAULT_ROW;
      band
        .append('rect')
        .attr('x', from)
        .attr('y', TOP)
        .attr('width', to - from)
        .attr('height', top - TOP);
      const g = page.addTooltip(
        svg.append('g').attr('class', 'strip').attr('data-time', fault.start),
        () => fault.name,
      );
      g.append('rect')
        .attr('x', from)
        .attr('y', y)
        .attr('width', to - from)
        .attr('height', FAULT_ROW - 2);
      g.append('text')
        .attr('x', Math.max(4, Math.min(from + 4, s.total - page.textWidth(fault.name, '11px') - 4)))
        .attr('y', y + FAULT_ROW - 5.5)
        .text(fault.name)
        .datum({ from, to });
    });
  }

  function drawAxis(svg, s, height) {
    if (s.axis) {
      const ticks = Math.max(2, Math.floor(s.total / 130));
      svg
        .append('g')
        .attr('class', 'axis')
        .attr('transform', 'translate(0,' + (TOP - 4) + ')')
        .call(
          d3
            .axisTop(s.axis)
            .ticks(ticks)
            .tickSize(-height)
            .tickFormat(nanos => (s.axis(nanos) < 24 ? '' : page.formatTime(nanos))),
        );
    } else {
      svg.append('text').attr('class', 'muted').attr('x', 8).attr('y', 16).text('event order → (not to scale)');
    }
  }

  /** Places the label inside the bar if it fits. Otherwise it takes the most room: on into the free lane, or before the bar. */
  function placeLabel(bar, font, previous, from, to, next) {
    const needed = page.textWidth(bar.label, font) + 10;
    const places = [
      { x: from + 5, room: to - from },
      { x: to + 4, room: next - to },
      { x: from - 4, room: from - previous, anchor: 'end' },
      { x: from + 5, room: next - from },
    ];
    const place = places.find(each => each.room >= needed) || d3.greatest(places, each => each.room);
    return { ...place, text: page.fit(bar.label, place.room - 10, font) };
  }

  /** Draws one partial linearization: a linearization point in each bar, and the resulting state. */
  function drawOrder(svg, timeline, s, lane, path) {
    const steps = [];
    let x = 0;
    path.forEach((step, i) => {
      const bar = timeline.bars[step.bar];
      x = Math.max(x + 16, s.begin(bar) + 12);
      x = Math.min(x, Math.max(s.begin(bar) + 2, Math.min(s.end(bar), s.total) - 6));
      steps.push({ x, y: TOP + bar.lane * lane + 6 + BAR, label: i + 1 + '. then ' + step.state });
    });
    const failing = timeline.bars[timeline.orders.failing];
    const line = steps.map(step => [step.x, step.y + 7]);
    svg.append('path').attr('class', 'order').attr('d', d3.line()(line));
    steps.forEach(step => {
      svg
        .append('circle')
        .attr('class', 'order-step')
        .attr('cx', step.x)
        .attr('cy', step.y + 7)
        .attr('r', 4);
      svg
        .append('text')
        .attr('class', 'order-text')
        .attr('x', step.x + 7)
        .attr('y', step.y + 21)
        .text(step.label);
    });
    if (failing) {
      const label = '✗ inconsistent with state ' + path[path.length - 1].state;
      const right = s.begin(failing) + label.length * CHAR_WIDTH > s.total;
      svg
        .append('text')
        .attr('class', 'failing-text')
        .attr('x', right ? s.total - 6 : s.begin(failing) + 2)
        .attr('text-anchor', right ? 'end' : 'start')
        .attr('y', TOP + failing.lane * lane + 6 + BAR + 13)
        .text(label);
    }
  }

  function drawBars(svg, timeline, s, lane, scrolls) {
    const byLane = d3.group(timeline.bars, bar => bar.lane),
      selectable = timeline.timed && page.data.logs;
    for (const bars of byLane.values()) {
      [...bars]
        .sort((a, b) => a.from - b.from)
        .forEach((bar, i, sorted) => {
          const from = s.begin(bar),
            end = s.end(bar);
          const visibleEnd = Math.min(Math.max(end, from + 3), s.total - 12);
          const next = i + 1 < sorted.length ? s.begin(sorted[i + 1]) : s.total;
          const open = end === Infinity;
          const to = open ? Math.max(from + 12, Math.min(next - 6, s.total - 12)) : visibleEnd;
          const y = TOP + bar.lane * lane + 6;
          const description = describe(bar, timeline.timed),
            offending = bar === timeline.bars[timeline.offending];
          const g = svg
            .append('g')
            .attr('class', 'bar ' + bar.outcome + (bar.marked ? ' marked' : '') + (offending ? ' failing' : ''))
            .attr('tabindex', 0)
            .attr('role', selectable ? 'button' : 'img')
            .attr('aria-label', description)
            .attr('data-time', selectable ? Math.max(bar.start, bar.stop) : null)
            .attr('data-label', bar.label);
          if (bar.outcome === 'info') {
            g.append('line')
              .attr('x1', to)
              .attr('x2', s.total)
              .attr('y1', y + BAR + 2)
              .attr('y2', y + BAR + 2);
          }
          g.append('rect')
            .attr('x', from)
            .attr('y', y)
            .attr('width', Math.max(3, to - from))
            .attr('height', BAR);
          // A label before its bar could be scrolled out of view, or be taken for that of the previous bar.
          const font = offending || bar.marked ? 'bold 12px' : '12px',
            label = placeLabel(bar, font, scrolls || i > 0 ? from : 0, from, to, next);
          g.append('text')
            .attr('x', label.x)
            .attr('y', y + BAR - 7)
            .attr('text-anchor', label.anchor)
            .text(label.text);
          page.addTooltip(g, () => description);
        });
    }
  }

  function draw(parts, timeline, state, width) {
    const path = timeline.orders.paths[state.order],
      lane = path ? ORDERED_LANE : LANE;
    const faults = timeline.faults.slice(-MAX_FAULT_ROWS),
      lanesBottom = TOP + timeline.lanes.length * lane;
    const height = lanesBottom + faults.length * FAULT_ROW + 8;
    const names = d3.select(parts.names),
      lanes = d3.select(parts.lanes);
    names.selectAll('*').remove();
    lanes.selectAll('*').remove();
    const laneNames = timeline.lanes.map(name => (width < MIN_WIDTH ? name.replace('process ', 'p') : name));
    const nameWidth = Math.min(170, width * 0.34, 14 + d3.max(laneNames, name => page.textWidth(name)));
    const side = names.append('svg').attr('width', nameWidth).attr('height', height);
    laneNames.forEach((name, i) =>
      side
        .append('text')
        .attr('x', 8)
        .attr('y', TOP + i * lane + 6 + BAR - 7)
        .text(page.fit(name, nameWidth - 10)),
    );
    const s = scales(timeline, state.scale, width - nameWidth - 4, state.zoom);
    const svg = lanes.append('svg').attr('width', s.total).attr('height', height);
    drawFaults(svg, faults, s, lanesBottom);
    drawAxis(svg, s, height - TOP);
    timeline.lanes.forEach((name, i) =>
      svg
        .append('line')
        .attr('class', 'lane-line')
        .attr('x1', 0)
        .attr('x2', s.total)
        .attr('y1', TOP + (i + 1) * lane)
        .attr('y2', TOP + (i + 1) * lane),
    );
    drawBars(svg, timeline, s, lane, s.total > width - nameWidth);
    state.axis = s.axis;
    state.cursorLine = s.axis
      ? svg.append('line').attr('class', 'cursor-line').attr('y1', TOP).attr('y2', height).attr('visibility', 'hidden')
      : null;
    svg
      .on('pointermove', event => s.axis && page.axis.cursor(s.axis.invert(d3.pointer(event)[0])))
      .on('pointerleave', () => page.axis.cursor(null));
    if (path) {
      drawOrder(svg, timeline, s, lane, path);
    }
    return s;
  }

  /** Scrolls to the marked bars, which need not be at the beginning. */
  function scrollToEvidence(parts, timeline, s) {
    const failing = timeline.bars[timeline.offending];
    const marked = failing ? [failing] : timeline.bars.filter(bar => bar.marked);
    if (marked.length) {
      const left = d3.min(marked, s.begin) - 12;
      const right =
        Math.max(
          d3.max(marked, bar => Math.min(s.end(bar), s.total)),
          failing ? left + FAILURE_LABEL_WIDTH : 0,
        ) + 12;
      parts.lanes.scrollLeft = Math.max(0, Math.min(left, right - parts.lanes.clientWidth));
    }
  }

  function button(tools, text, label, onClick) {
    const element = document.createElement('button');
    element.type = 'button';
    element.textContent = text;
    element.setAttribute('aria-label', label);
    element.addEventListener('click', onClick);
    tools.append(element);
    return element;
  }

  function span(tools, className, text) {
    const element = document.createElement('span');
    element.className = className;
    element.textContent = text;
    tools.append(element);
  }

  /** Uses the time scale only if calls are visible on it; a 1 ms call in a 30 s range is not. */
  function bestScale(timeline, preferredScale) {
    const lengths = timeline.bars.filter(bar => bar.stop >= 0).map(bar => bar.stop - bar.start);
    const span = d3.max(timeline.bars, bar => Math.max(bar.start, bar.stop)) - d3.min(timeline.bars, bar => bar.start);
    return timeline.timed && preferredScale === 'time' && d3.median(lengths) > span / 150 ? 'time' : 'order';
  }

  function build(element) {
    const timeline = page.data.timelines[element.dataset.timeline];
    const state = { scale: bestScale(timeline, element.dataset.scale), zoom: 1, order: 0 };
    const tools = document.createElement('div'),
      view = document.createElement('div');
    const parts = { names: document.createElement('div'), lanes: document.createElement('div') };
    tools.className = 'tools legend';
    view.className = 'view';
    parts.names.className = 'names';
    parts.lanes.className = 'lanes';
    view.append(parts.names, parts.lanes);
    element.append(tools, view);
    page.axis.onCursor(nanos => {
      if (state.cursorLine) {
        const x = nanos === null ? -1 : state.axis(nanos);
        state.cursorLine
          .attr('visibility', x < 0 ? 'hidden' : null)
          .attr('x1', x)
          .attr('x2', x);
      }
    });
    // Keep the name of a long fault in view.
    parts.lanes.addEventListener('scroll', () =>
      d3
        .select(parts.lanes)
        .selectAll('.strip text')
        .attr('dx', fault => Math.max(0, Math.min(parts.lanes.scrollLeft, fault.to) - fault.from)),
    );
    let width = 0;
    const redraw = () => scrollToEvidence(parts, timeline, draw(parts, timeline, state, width));
    const choices = {};
    const choose = scale => {
      state.scale = scale;
      for (const [name, choice] of Object.entries(choices)) {
        choice.setAttribute('aria-pressed', String(name === scale));
      }
      redraw();
    };
    if (timeline.timed) {
      choices.order = button(tools, 'by order', 'space events evenly', () => choose('order'));
      choices.time = button(tools, 'by time', 'space events by time', () => choose('time'));
      choices[state.scale].setAttribute('aria-pressed', 'true');
    }
    button(tools, '−', 'narrower', () => {
      state.zoom = Math.max(0.25, state.zoom / 1.6);
      redraw();
    });
    button(tools, '+', 'wider', () => {
      state.zoom = Math.min(40, state.zoom * 1.6);
      redraw();
    });
    const orders = timeline.orders.paths.length;
    if (orders) {
      const orderLabel = () => 'possible order ' + (state.order + 1) + ' of ' + orders;
      const next = button(tools, orderLabel(), 'show the next possible order', () => {
        state.order = (state.order + 1) % orders;
        next.textContent = orderLabel();
        redraw();
      });
      span(tools, 'order', '●─● linearization order');
    }
    span(tools, 'ok', '■ ok');
    span(tools, 'precondition', '■ failed (struck through)');
    span(tools, 'info', '■┄ indeterminate');
    if (timeline.bars.some(bar => bar.marked)) {
      span(tools, 'marked', '▣ evidence');
    }
    if (timeline.offending >= 0) {
      span(tools, 'failing', '■ violation');
    }
    if (timeline.faults.length) {
      span(tools, 'fault', '▒ active fault');
    }
    page.responsive(element, newWidth => {
      width = newWidth;
      redraw();
    });
  }

  document.querySelectorAll('[data-timeline]').forEach(build);
})();
