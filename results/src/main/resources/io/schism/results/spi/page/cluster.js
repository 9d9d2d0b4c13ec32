// The cluster timeline of the report and of the live page: one row per node, with its roles, faults and client calls.

/**
 * Returns a function (element, x, width, inSteps) that draws the timeline into an empty element, with the time scale x.
 * With `inSteps`, the axis counts the steps of a schedule.
 * See io.schism.results.spi.cluster.Diagram for the format of the data.
 */
function clusterTimeline(data) {
  'use strict';
  const STRIP = 16,
    MARKED = 18,
    CALLS = 12,
    MAX_CALL_ROWS = 4,
    SLICE = 4,
    MAX_LABEL_WIDTH = 420,
    MAX_ROWS = 4,
    MAX_TAB_STOPS = 60,
    ROLE = 14,
    GAP = 4,
    CHAR_WIDTH = 6.4,
    MESSAGE_SPACING = 6;
  const { inLanguage } = page,
    TO = inLanguage(' to ', ' 至 ');
  const NONE = 0,
    OFFENDING = 2; // 1 marks the other calls of the evidence

  /** Assigns each item the first row in which its interval is free. Returns the number of rows. */
  function pack(items) {
    const ends = [];
    for (const item of items) {
      const free = ends.findIndex(end => end <= item.from);
      item.row = free >= 0 ? free : ends.length;
      ends[item.row] = item.to;
    }
    return ends.length;
  }

  /**
   * Places bars in rows, in the order given. A label goes inside its bar if it fits, and otherwise beside it. A bar loses
   * its label only if all rows are taken. Returns the number of rows.
   */
  function placeLabelled(items, x, font) {
    const [left, right] = x.range(),
      rows = [];
    const freeRow = (from, to) =>
      d3.range(MAX_ROWS).find(row => (rows[row] || []).every(taken => to <= taken[0] || from >= taken[1]));
    for (const item of items) {
      const to = Math.min(right, Math.max(x(item.to), Math.max(left, x(item.from)) + 3)),
        from = Math.min(to - 3, Math.max(left, x(item.from)));
      const label = (item.part === OFFENDING ? '✗ ' : '') + item.label,
        wanted = Math.min(MAX_LABEL_WIDTH, page.textWidth(label, font)) + 9;
      /** @type {[string, number][]} */
      const places = [
        ['inner', to - from],
        ['after', right - to],
        ['before', from - left],
      ];
      const [side, room] = places.find(place => place[1] >= wanted) || d3.greatest(places, place => place[1]);
      const width = side === 'inner' ? room : Math.min(room, wanted);
      let extent = [side === 'before' ? from - width : from, (side === 'after' ? to + width : to) + 1];
      let row = freeRow(...extent),
        text = page.fit(label, width - 8, font);
      if (row === undefined) {
        [extent, text] = [[from, to], ''];
        row = freeRow(from, to) ?? MAX_ROWS - 1;
      }
      (rows[row] ||= []).push(extent);
      item.place = { from, to, row, side, text };
    }
    return rows.length;
  }

  /** The compact page data, decoded into objects once. */
  function decode() {
    const nodes = [...data.nodes, ...(data.instances ?? [])].map((node, i) => ({
      name: node.name,
      isInstance: i >= data.nodes.length,
      roles: node.roles.map(([since, from, to, role, term]) => ({ since, from, to, role, term })),
      gaps: node.gaps.map(([from, to, label]) => ({ from, to, label })),
      faults: [...node.gaps, ...node.faults]
        .map(([from, to, label], n) => ({ from, to, label, down: n < node.gaps.length }))
        .concat(
          (data.logged ?? []).filter(event => event.node === node.name).map(event => ({ ...event, logged: true })),
          data.partitions.filter(partition => partition.nodes.includes(node.name)).map(partition => ({ ...partition })),
        )
        .sort((a, b) => a.from - b.from),
      calls: data.calls
        .filter(call => call[0] === i)
        .map(([, from, to, outcome, label, part]) => ({
          from: from * 1e3,
          to: to < 0 ? data.end : to * 1e3,
          open: to < 0,
          outcome: data.outcomes[outcome],
          label,
          part,
        })),
      counts: data.counts[i] ?? [[], [], []],
    }));
    // What concerns every node is drawn once, above them.
    const same = (a, b) => a.from === b.from && a.label === b.label;
    const shared = nodes[0].faults.filter(fault => nodes.every(node => node.faults.some(other => same(fault, other))));
    nodes.forEach(node => (node.faults = node.faults.filter(fault => !shared.some(other => same(fault, other)))));
    nodes[0].faults.unshift(...shared);
    const leaders = nodes.flatMap(node => node.roles.filter(span => span.role === 'leader'));
    for (const span of leaders) {
      span.staleFrom = d3.min(
        leaders.filter(other => other.term > span.term),
        other => other.from,
      );
    }
    nodes.forEach(node =>
      node.calls.forEach(call => {
        call.node = node;
      }),
    );
    return nodes;
  }

  /** Returns whether the visible part of a period is wide enough for its label. */
  const holdsLabel = ({ from, to, label }, x) =>
    Math.min(x(to), x.range()[1]) - Math.max(x(from), x.range()[0]) > page.textWidth(label, '11px') + 8;

  /** Sets the vertical positions of the nodes' rows for the visible range, and returns the total height. */
  function layOut(nodes, x, [first, last]) {
    const visible = item => item.from <= last && item.to >= first;
    let top = 2;
    for (const node of nodes) {
      node.strips = node.faults.filter(fault => visible(fault) && !(fault.down && holdsLabel(fault, x)));
      node.marked = node.calls
        .filter(call => call.part !== NONE && visible(call))
        .sort((a, b) => b.part - a.part || a.from - b.from);
      node.top = top;
      node.strip = top + 2;
      node.mark = node.strip + STRIP * placeLabelled(node.strips, x, '11px');
      node.call = node.mark + MARKED * placeLabelled(node.marked, x, 'bold 12px');
      // A client has no role, so its name is level with its calls.
      node.line = data.clientsOnly ? node.mark : node.call + CALLS + 1;
      top = node.bottom = Math.max(node.call + CALLS, node.line + ROLE) + GAP;
      if (node.isInstance) {
        // An instance of the application has only events and faults.
        node.line = node.strip;
        top = node.bottom = Math.max(node.mark, node.line + STRIP) + GAP;
      }
    }
    return top;
  }

  const addTooltip = page.addTooltip;

  /** Draws a bar that placeLabelled has placed. Selecting it selects the given time. */
  function drawLabelled(plot, item, className, y, height, description, time, focusable) {
    const { from, to, side, text } = item.place;
    const g = addTooltip(plot.append('g').attr('class', className), () => description)
      .attr('data-time', time)
      .attr('data-label', item.label)
      .attr('role', 'button')
      .attr('aria-label', description)
      .attr('tabindex', focusable ? 0 : null);
    g.append('rect')
      .attr('x', from)
      .attr('y', y)
      .attr('width', to - from)
      .attr('height', height);
    g.append('text')
      .attr('x', side === 'inner' ? from + 4 : side === 'before' ? from - 4 : to + 4)
      .attr('y', y + height - 3.5)
      .attr('text-anchor', side === 'before' ? 'end' : 'start')
      .attr('class', side)
      .text(text);
  }

  const formatPeriod = item =>
    page.formatTime(item.from) + TO + (item.to >= data.end ? inLanguage('the end', '结束') : page.formatTime(item.to));

  /** Draws partitions between adjacent nodes. If only one direction is dropped, an arrow shows which. */
  function drawPartitions(plot, nodes, x, [first, last]) {
    const visible = data.partitions.filter(partition => partition.from < last && partition.to > first);
    for (const partition of visible) {
      const from = Math.max(x(partition.from), x.range()[0]),
        to = Math.min(x(partition.to), x.range()[1]);
      const isBlocked = (a, b) =>
        partition.links.some(([sender, receiver]) => sender === a.name && receiver === b.name);
      const label = partition.label + '\n' + formatPeriod(partition);
      nodes
        .filter(node => partition.nodes.length < nodes.length && partition.nodes.includes(node.name))
        .forEach(node =>
          plot
            .append('rect')
            .attr('class', 'partitioned')
            .attr('x', from)
            .attr('y', node.top - GAP / 2 + 2)
            .attr('width', Math.max(1, to - from))
            .attr('height', node.bottom - node.top),
        );
      nodes.slice(1).forEach((below, i) => {
        const above = nodes[i],
          down = isBlocked(above, below),
          up = isBlocked(below, above);
        if (down || up) {
          const y = below.top - GAP / 2 + 2;
          const g = addTooltip(plot.append('g').attr('class', 'partition'), () => label);
          g.append('line').attr('x1', from).attr('x2', to).attr('y1', y).attr('y2', y);
          if (down !== up) {
            g.append('path').attr('d', `M${from},${y}h10l-5,${down ? 7 : -7}z`);
          }
        }
      });
    }
  }

  function drawRoles(plot, node, x, [first, last]) {
    const y = node.line + ROLE / 2,
      [left, right] = x.range();
    const line = (className, from, to) =>
      to > first &&
      from < last &&
      plot
        .append('line')
        .attr('class', 'role ' + className)
        .attr('x1', Math.max(left, x(from)))
        .attr('x2', Math.min(right, x(to)))
        .attr('y1', y)
        .attr('y2', y);
    let free = left,
      before = null;
    for (const span of node.roles) {
      if (span.since < span.from) {
        line('uncertain', span.since, span.from);
      }
      if (span.staleFrom < span.to) {
        line('leader', span.from, Math.max(span.from, span.staleFrom));
        line('leader stale', Math.max(span.from, span.staleFrom), span.to);
      } else {
        line(span.role, span.from, span.to);
      }
      const changed = !before || before.term !== span.term || before.role === 'leader' || span.role === 'leader';
      const at = Math.max(left, x(span.from)),
        label =
          (span.role === 'leader' ? inLanguage('leader, term ', '领导者，任期 ') : inLanguage('term ', '任期 ')) +
          span.term;
      if (changed && span.to > first && span.from < last && at + 2 >= free && at + label.length * CHAR_WIDTH < right) {
        const next = Math.min(right, x(span.to));
        if (next - at > label.length * CHAR_WIDTH) {
          plot
            .append('text')
            .attr('class', 'term ' + span.role)
            .attr('x', at + 4)
            .attr('y', y + 4)
            .text(label);
          free = at + label.length * CHAR_WIDTH + 8;
        }
      }
      before = span;
    }
    for (const gap of node.gaps.filter(gap => gap.from < last && gap.to > first)) {
      const from = Math.max(left, x(gap.from)),
        to = Math.min(right, x(gap.to));
      const g = addTooltip(plot.append('g').attr('class', 'gap'), () => gap.label + '\n' + formatPeriod(gap)).attr(
        'data-time',
        gap.from,
      );
      g.append('rect')
        .attr('x', from)
        .attr('y', y - ROLE / 2 - 1)
        .attr('width', Math.max(2, to - from))
        .attr('height', ROLE + 2);
      g.append('text')
        .attr('x', from + 4)
        .attr('y', y + 4)
        .text(holdsLabel(gap, x) ? gap.label : '');
    }
  }

  /** Counts a node's client calls per slice of the visible range. Slices are wide enough to be visible. */
  function slices(node, x, [first, last]) {
    const interval = data.interval,
      [served, unavailable, info] = node.counts,
      slices = [];
    const step = interval * Math.max(1, Math.ceil(SLICE / (x(interval) - x(0))));
    for (let from = Math.floor(first / step) * step; from < Math.min(last, data.end); from += step) {
      const begin = from / interval,
        end = Math.min((from + step) / interval, served.length);
      const [ok, failed, indeterminate] = [served, unavailable, info].map(counts => d3.sum(counts.slice(begin, end)));
      slices.push({
        node,
        from,
        to: from + step,
        ok,
        unavailable: failed,
        info: indeterminate,
        all: ok + failed + indeterminate,
      });
    }
    return slices;
  }

  /** Draws individual calls where all are available and distinguishable, and counts elsewhere. */
  function drawCalls(plot, nodes, x, [first, last]) {
    const counts = nodes.map(node => slices(node, x, [first, last]));
    const maxCalls = d3.max(counts, slices => d3.sum(slices, slice => slice.all));
    const visible = nodes.map(node => node.calls.filter(call => call.from < last && call.to > first));
    // With many clients per node, single calls would overlap, however far the user zooms in.
    const rows = maxCalls > (x(last) - x(first)) / 3 ? Infinity : d3.max(visible, pack);
    const detailedRanges = rows > MAX_CALL_ROWS ? [] : data.detailedRanges,
      rowHeight = CALLS / Math.max(2, rows);
    const inside = item =>
      detailedRanges.some(
        window => Math.max(item.from, first) >= window[0] && Math.min(item.to, last, data.end) <= window[1],
      );
    const counted = counts.flat().filter(slice => !inside(slice));
    const height = d3.scaleLinear([0, d3.max(counted, slice => slice.all) || 1], [0, CALLS]);
    const label = slice =>
      slice.node.name +
      ', ' +
      page.formatTime(slice.from) +
      TO +
      page.formatTime(slice.to) +
      '\n' +
      inLanguage(
        `${slice.ok} served, ${slice.unavailable} unavailable, ${slice.info} indeterminate`,
        `已处理 ${slice.ok}，不可用 ${slice.unavailable}，不确定 ${slice.info}`,
      );
    const bars = (kind, top) =>
      addTooltip(
        plot
          .append('g')
          .selectAll('rect')
          .data(counted.filter(slice => slice[kind]))
          .join('rect')
          .attr('class', 'count ' + kind)
          .attr('x', slice => x(slice.from))
          .attr('width', slice => Math.max(0.5, x(slice.to) - x(slice.from) - 0.5))
          .attr('y', slice => slice.node.call + CALLS - height(top(slice)))
          .attr('height', slice => height(slice[kind])),
        label,
      );
    bars('ok', slice => slice.ok);
    bars('unavailable', slice => slice.ok + slice.unavailable);
    bars('info', slice => slice.all);
    const calls = visible.flat().filter(inside);
    addTooltip(
      plot
        .append('g')
        .selectAll('rect')
        .data(calls)
        .join('rect')
        .attr('class', call => 'call ' + call.outcome + ['', ' involved', ' involved offending'][call.part])
        .attr('x', call => x(Math.max(call.from, first)))
        .attr('y', call => call.node.call + call.row * rowHeight)
        .attr('height', rowHeight - 1)
        .attr('data-time', call => (call.open ? call.from : call.to))
        .attr('data-label', call => call.label)
        .attr('width', call => Math.max(1.5, x(Math.min(call.to, last)) - x(Math.max(call.from, first)))),
      describe,
    );
  }

  const describe = call =>
    call.label +
    '\n' +
    page.OUTCOMES[call.outcome] +
    inLanguage(', client of ', '，客户端：') +
    call.node.name +
    '\n' +
    page.formatTime(call.from) +
    (call.open ? inLanguage(', no response', '，无响应') : TO + page.formatTime(call.to));

  /** Draws messages as arrows, thinned out per link to fit. Lost messages take priority. */
  function drawMessages(plot, nodes, x, [first, last]) {
    const free = new Map(),
      visible = [];
    const inside = data.messages.filter(
      ([from, to, sent, arrived]) => from >= 0 && to >= 0 && sent * 1e3 < last && Math.max(sent, arrived) * 1e3 > first,
    );
    for (const [from, to, sent, arrived, lost, body] of [
      ...inside.filter(message => message[4]),
      ...inside.filter(message => !message[4]),
    ]) {
      const at = x(sent * 1e3),
        link = from + '>' + to,
        occupied = free.get(link) || free.set(link, new Set()).get(link),
        slot = Math.floor(at / MESSAGE_SPACING);
      if (!occupied.has(slot)) {
        occupied.add(slot);
        visible.push({ from: nodes[from], to: nodes[to], sent: sent * 1e3, arrived: arrived * 1e3, lost, body });
      }
    }
    const path = message => {
      const top = message.from.line + ROLE / 2,
        bottom = message.to.line + ROLE / 2,
        begin = x(message.sent);
      if (message.lost) {
        const y = top + (bottom - top) * 0.4;
        return 'M' + begin + ',' + top + 'V' + y + 'm-3,-3l6,6m0,-6l-6,6';
      }
      const end = x(message.arrived),
        length = Math.hypot(end - begin, bottom - top),
        along = [(end - begin) / length, (bottom - top) / length];
      const side = turn =>
        end - 5 * along[0] + turn * 3 * along[1] + ',' + (bottom - 5 * along[1] - turn * 3 * along[0]);
      return (
        'M' + begin + ',' + top + 'L' + end + ',' + bottom + 'M' + side(1) + 'L' + end + ',' + bottom + 'L' + side(-1)
      );
    };
    addTooltip(
      plot
        .append('g')
        .selectAll('path')
        .data(visible)
        .join('path')
        .attr('class', message => 'message' + (message.lost ? ' lost' : ''))
        .attr('d', path),
      message =>
        message.from.name +
        ' to ' +
        message.to.name +
        ', ' +
        page.formatTime(message.sent) +
        (message.lost ? ', lost: ' + message.lost : ' to ' + page.formatTime(message.arrived)) +
        '\n' +
        message.body,
    );
  }

  function draw(element, nodes, x, width, inSteps) {
    const domain = x.domain(),
      [left, right] = x.range(),
      clip = 'cluster-plot',
      height = layOut(nodes, x, domain);
    const fewFaults = d3.sum(nodes, node => node.strips.length) <= MAX_TAB_STOPS;
    const axis = page.timeAxis(x, width);
    if (inSteps) {
      axis.tickValues(axis.tickValues().filter(nanos => nanos % 1e9 === 0)).tickFormat(nanos => nanos / 1e9);
    }
    const svg = d3
      .select(element)
      .append('svg')
      .attr('width', width)
      .attr('height', height + 20)
      .attr('role', 'group')
      .attr(
        'aria-label',
        inLanguage(
          'Cluster timeline: node roles, faults and client operations',
          '集群时间线：节点角色、故障和客户端操作',
        ),
      );
    svg
      .append('clipPath')
      .attr('id', clip)
      .append('rect')
      .attr('x', left)
      .attr('width', right - left)
      .attr('height', height);
    svg
      .append('g')
      .attr('class', 'axis')
      .attr('transform', 'translate(0,' + height + ')')
      .call(axis.tickSize(-height));
    const plot = svg.append('g').attr('clip-path', 'url(#' + clip + ')');
    drawPartitions(plot, nodes, x, domain);
    drawCalls(plot, nodes, x, domain);
    drawMessages(plot, nodes, x, domain);
    for (const node of nodes) {
      svg
        .append('text')
        .attr('class', 'node')
        .attr('x', left - 10)
        .attr('y', node.line + ROLE - 2)
        .attr('text-anchor', 'end')
        .text(node.name);
      node.strips.forEach(fault =>
        drawLabelled(
          plot,
          fault,
          fault.logged ? 'strip logged' : 'strip',
          node.strip + fault.place.row * STRIP,
          STRIP - 2,
          fault.label + '\n' + formatPeriod(fault),
          fault.from,
          fewFaults,
        ),
      );
      drawRoles(plot, node, x, domain);
      // The offending call comes first, so draw in reverse to keep it on top.
      [...node.marked]
        .reverse()
        .forEach(call =>
          drawLabelled(
            plot,
            call,
            'violation-call ' + (call.part === OFFENDING ? 'offending' : call.outcome),
            node.mark + call.place.row * MARKED,
            MARKED - 3,
            describe(call),
            call.open ? call.from : call.to,
            true,
          ),
        );
    }
    return { svg, top: 0, bottom: height };
  }

  const cluster = decode();
  return (element, x, width, inSteps) => draw(element, cluster, x, width, inSteps);
}

// A page that embeds a diagram shows it in each data-cluster element, on the time axis that all its charts share.
if (page.data.cluster) {
  const draw = clusterTimeline(page.data.cluster);
  document
    .querySelectorAll('[data-cluster]')
    .forEach(element => page.axis.chart(element, (x, width) => draw(element, x, width)));
  if (page.data.cluster.view) {
    page.axis.set(page.data.cluster.view);
  }
}
