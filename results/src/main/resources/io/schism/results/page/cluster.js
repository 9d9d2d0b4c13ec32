// The cluster timeline of the report and of the live page: one row per node, with its roles, faults and client calls.

/**
 * Returns a function (element, x, width) that draws the timeline into an empty element, with the time scale x.
 * See io.schism.results.cluster.Diagram for the format of the data.
 */
function clusterTimeline(data) {
  "use strict";
  const STRIP = 14, MARKED = 18, CALLS = 26, MIN_CALL_HEIGHT = 3, SLICE = 4, MAX_LABEL_CHARS = 48, ROLE = 10, TERM = 14, GAP = 16, CHAR_WIDTH = 6.4, MESSAGE_SPACING = 6;
  const [NONE, EVIDENCE, OFFENDING] = [0, 1, 2];

  /** Packs intervals into rows without overlap, sharing a row if none is free. Returns the number of rows. */
  function pack(items, maxRows) {
    const ends = [];
    for (const item of items) {
      const free = ends.findIndex(end => end <= item.from);
      item.row = free >= 0 ? free : ends.length < maxRows ? ends.length : d3.minIndex(ends);
      ends[item.row] = Math.max(ends[item.row] || 0, item.to);
    }
    return ends.length;
  }

  /** The compact page data, decoded into objects once. */
  function decode() {
    const nodes = data.nodes.map((node, i) => ({
      name: node.name,
      roles: node.roles.map(([since, from, to, role, term]) => ({ since, from, to, role, term })),
      gaps: node.gaps.map(([from, to, label]) => ({ from, to, label })),
      strips: node.clocks.map(([from, to, label]) => ({ from, to, label, kind: "clock" }))
        .concat(data.partitions.filter(partition => partition.nodes[0] === node.name).map(partition => ({ ...partition, kind: "network" })))
        .sort((a, b) => a.from - b.from),
      calls: data.calls.filter(call => call[0] === i).map(([, from, to, outcome, label, part]) =>
        ({ from: from * 1e3, to: to < 0 ? data.end : to * 1e3, open: to < 0, outcome: data.outcomes[outcome], label, part })),
      counts: data.counts[i],
    }));
    const leaders = nodes.flatMap(node => node.roles.filter(span => span.role === "leader"));
    for (const span of leaders) {
      span.staleFrom = d3.min(leaders.filter(other => other.term > span.term), other => other.from);
    }
    let top = 4;
    for (const node of nodes) {
      node.calls.forEach(call => { call.node = node; });
      node.marked = node.calls.filter(call => call.part !== NONE);
      node.top = top;
      node.strip = top + 2;
      node.mark = node.strip + STRIP * pack(node.strips, 3);
      node.call = node.mark + MARKED * Math.min(2, node.marked.length);
      node.row = CALLS / Math.max(2, pack(node.calls, Math.floor(CALLS / MIN_CALL_HEIGHT)));
      node.line = node.call + CALLS + 4;
      top = node.bottom = node.line + ROLE + TERM + GAP;
    }
    return { nodes, height: top };
  }

  const addTooltip = (selection, label) => selection
    .on("pointermove", (event, d) => page.show(label(d), event.clientX, event.clientY)).on("pointerleave", page.hide);

  const formatPeriod = item => page.formatTime(item.from) + " to " + (item.to >= data.end ? "the end" : page.formatTime(item.to));

  /** Draws partitions between adjacent nodes; arrows show the direction of dropped messages. */
  function drawPartitions(plot, nodes, x, [first, last]) {
    const visible = data.partitions.filter(partition => partition.from < last && partition.to > first);
    for (const partition of visible) {
      const from = Math.max(x(partition.from), x.range()[0]), to = Math.min(x(partition.to), x.range()[1]);
      const isBlocked = (a, b) => partition.links.some(([sender, receiver]) => sender === a.name && receiver === b.name);
      const label = partition.label + "\n" + formatPeriod(partition);
      nodes.filter(node => partition.nodes.length < nodes.length && partition.nodes.includes(node.name)).forEach(node =>
        plot.append("rect").attr("class", "partitioned").attr("x", from).attr("y", node.top - GAP / 2 + 2).attr("width", to - from)
          .attr("height", node.bottom - node.top));
      nodes.slice(1).forEach((below, i) => {
        const above = nodes[i], down = isBlocked(above, below), up = isBlocked(below, above);
        if (down || up) {
          const y = below.top - GAP / 2 + 2;
          const g = addTooltip(plot.append("g").attr("class", "partition"), () => label);
          g.append("line").attr("x1", from).attr("x2", to).attr("y1", y).attr("y2", y);
          const arrows = d3.range(from + 12, to - 4, 64).map(at => (down ? "M" + at + "," + (y - 8) + "h8l-4,6z" : "")
            + (up ? "M" + at + "," + (y + 8) + "h8l-4,-6z" : "")).join("");
          g.append("path").attr("d", arrows);
        }
      });
    }
  }

  /** Draws a node's faults as bars, with labels truncated to fit. */
  function drawStrips(plot, node, x, [first, last]) {
    for (const strip of node.strips.filter(strip => strip.from < last && strip.to > first)) {
      const from = Math.max(x(strip.from), x.range()[0]), to = Math.min(x(strip.to), x.range()[1]), y = node.strip + strip.row * STRIP;
      const g = addTooltip(plot.append("g").attr("class", "strip " + strip.kind), () => strip.label + "\n" + formatPeriod(strip));
      g.append("rect").attr("x", from).attr("y", y).attr("width", Math.max(2, to - from)).attr("height", STRIP - 2);
      g.append("text").attr("x", from + 4).attr("y", y + STRIP - 5).text(fit(strip.label, to - from - 6));
    }
  }

  function fit(text, availableWidth) {
    const maxChars = Math.floor(availableWidth / CHAR_WIDTH);
    return text.length <= maxChars ? text : maxChars < 4 ? "" : text.slice(0, maxChars - 1) + "…";
  }

  function drawRoles(plot, node, x, [first, last]) {
    const y = node.line + ROLE / 2, [left, right] = x.range();
    const line = (className, from, to) => to > first && from < last && plot.append("line").attr("class", "role " + className)
      .attr("x1", Math.max(left, x(from))).attr("x2", Math.min(right, x(to))).attr("y1", y).attr("y2", y);
    let free = left, before = null;
    for (const span of node.roles) {
      if (span.since < span.from) {
        line("uncertain", span.since, span.from);
      }
      if (span.staleFrom < span.to) {
        line("leader", span.from, Math.max(span.from, span.staleFrom));
        line("leader stale", Math.max(span.from, span.staleFrom), span.to);
      } else {
        line(span.role, span.from, span.to);
      }
      const changed = !before || before.term !== span.term || before.role === "leader" || span.role === "leader";
      const at = Math.max(left, x(span.from)), label = (span.role === "leader" ? "leader, term " : "term ") + span.term;
      if (changed && span.to > first && span.from < last && at + 2 >= free && at < right - 20) {
        const next = Math.min(right, x(span.to));
        if (span.role === "leader" || next - at > 24) {
          plot.append("text").attr("class", "term " + span.role).attr("x", at + 2).attr("y", y + ROLE / 2 + TERM - 3).text(label);
          free = at + label.length * CHAR_WIDTH + 8;
        }
      }
      before = span;
    }
    for (const gap of node.gaps.filter(gap => gap.from < last && gap.to > first)) {
      const from = Math.max(left, x(gap.from)), to = Math.min(right, x(gap.to));
      const g = addTooltip(plot.append("g").attr("class", "gap"), () => gap.label + "\n" + formatPeriod(gap));
      g.append("rect").attr("x", from).attr("y", y - ROLE / 2 - 1).attr("width", Math.max(2, to - from)).attr("height", ROLE + 2);
      g.append("text").attr("x", from + 3).attr("y", y + 4).text(fit(gap.label, to - from - 4));
    }
  }

  /** Counts a node's client calls per slice of the visible range. Slices are wide enough to be visible. */
  function slices(node, x, [first, last]) {
    const interval = data.interval, [served, unavailable, info] = node.counts, slices = [];
    const step = interval * Math.max(1, Math.ceil(SLICE / (x(interval) - x(0))));
    for (let from = Math.floor(first / step) * step; from < Math.min(last, data.end); from += step) {
      const begin = from / interval, end = Math.min((from + step) / interval, served.length);
      const [ok, failed, indeterminate] = [served, unavailable, info].map(counts => d3.sum(counts.slice(begin, end)));
      slices.push({ node, from, to: from + step, ok, unavailable: failed, info: indeterminate, all: ok + failed + indeterminate });
    }
    return slices;
  }

  /** Draws individual calls where all are available and distinguishable, and counts elsewhere. */
  function drawCalls(plot, nodes, x, [first, last]) {
    const counts = nodes.map(node => slices(node, x, [first, last]));
    const maxCalls = d3.max(counts, slices => d3.sum(slices, slice => slice.all));
    const detailedRanges = maxCalls > (x(last) - x(first)) / 3 ? [] : data.detailedRanges;
    const inside = item => detailedRanges.some(window => Math.max(item.from, first) >= window[0] && Math.min(item.to, last, data.end) <= window[1]);
    const counted = counts.flat().filter(slice => !inside(slice));
    const height = d3.scaleLinear([0, d3.max(counted, slice => slice.all) || 1], [0, CALLS]);
    const label = slice => slice.node.name + ", " + page.formatTime(slice.from) + " to " + page.formatTime(slice.to) + "\n" + slice.ok
      + " served, " + slice.unavailable + " unavailable, " + slice.info + " indeterminate";
    const bars = (kind, top) => addTooltip(plot.append("g").selectAll("rect").data(counted.filter(slice => slice[kind])).join("rect")
      .attr("class", "count " + kind).attr("x", slice => x(slice.from)).attr("width", slice => x(slice.to) - x(slice.from) - 0.5)
      .attr("y", slice => slice.node.call + CALLS - height(top(slice))).attr("height", slice => height(slice[kind])), label);
    bars("ok", slice => slice.ok);
    bars("unavailable", slice => slice.ok + slice.unavailable);
    bars("info", slice => slice.all);
    const calls = nodes.flatMap(node => node.calls).filter(call => call.from < last && call.to > first && inside(call));
    addTooltip(plot.append("g").selectAll("rect").data(calls).join("rect").attr("class", call => "call " + call.outcome + (call.part ? " involved" : ""))
      .attr("x", call => x(Math.max(call.from, first))).attr("y", call => call.node.call + call.row * call.node.row)
      .attr("height", call => call.node.row - (call.node.row > 4 ? 1 : 0.5))
      .attr("width", call => Math.max(1.5, x(Math.min(call.to, last)) - x(Math.max(call.from, first)))), describe);
  }

  const describe = call => call.label + "\n" + { ok: "ok", precondition: "precondition failed", unavailable: "unavailable", info: "indeterminate" }[call.outcome]
    + ", client of " + call.node.name + "\n" + page.formatTime(call.from) + (call.open ? ", no response" : " to " + page.formatTime(call.to));

  /** Draws messages as arrows, thinned out per link to fit. Lost messages take priority. */
  function drawMessages(plot, nodes, x, [first, last]) {
    const free = new Map(), visible = [];
    const inside = data.messages.filter(([from, to, sent, arrived]) => from >= 0 && to >= 0 && sent * 1e3 < last && Math.max(sent, arrived) * 1e3 > first);
    for (const [from, to, sent, arrived, lost, body] of [...inside.filter(message => message[4]), ...inside.filter(message => !message[4])]) {
      const at = x(sent * 1e3), link = from + ">" + to, occupied = free.get(link) || free.set(link, new Set()).get(link), slot = Math.floor(at / MESSAGE_SPACING);
      if (!occupied.has(slot)) {
        occupied.add(slot);
        visible.push({ from: nodes[from], to: nodes[to], sent: sent * 1e3, arrived: arrived * 1e3, lost, body });
      }
    }
    const path = message => {
      const top = message.from.line + ROLE / 2, bottom = message.to.line + ROLE / 2, begin = x(message.sent);
      if (message.lost) {
        const y = top + (bottom - top) * 0.4;
        return "M" + begin + "," + top + "V" + y + "m-3,-3l6,6m0,-6l-6,6";
      }
      const end = x(message.arrived), length = Math.hypot(end - begin, bottom - top), along = [(end - begin) / length, (bottom - top) / length];
      const side = turn => (end - 5 * along[0] + turn * 3 * along[1]) + "," + (bottom - 5 * along[1] - turn * 3 * along[0]);
      return "M" + begin + "," + top + "L" + end + "," + bottom + "M" + side(1) + "L" + end + "," + bottom + "L" + side(-1);
    };
    addTooltip(plot.append("g").selectAll("path").data(visible).join("path").attr("class", message => "message" + (message.lost ? " lost" : "")).attr("d", path),
      message => message.from.name + " to " + message.to.name + ", " + page.formatTime(message.sent)
        + (message.lost ? ", lost: " + message.lost : " to " + page.formatTime(message.arrived)) + "\n" + message.body);
  }

  /** Draws the calls of the violation, labelled where there is room. The offending call takes priority. */
  function drawViolation(plot, node, x, [first, last]) {
    const [left, right] = x.range(), rows = [[], []];
    const free = (row, from, to) => rows[row].every(occupied => to <= occupied.from || from >= occupied.to);
    const calls = node.marked.filter(call => call.from < last && call.to > first).sort((a, b) => b.part - a.part || a.from - b.from);
    for (const call of calls) {
      const from = Math.max(left, x(call.from)), to = Math.max(from + 3, Math.min(right, x(call.to)));
      const fullLabel = (call.part === OFFENDING ? "✗ " : "") + call.label, availableWidth = Math.max(to - from, from - left, right - to) - 10;
      let label = fit(fullLabel, Math.min(MAX_LABEL_CHARS * CHAR_WIDTH, availableWidth));
      const labelWidth = label.length * CHAR_WIDTH + 8, inner = to - from > labelWidth, before = !inner && to + labelWidth > right;
      const begin = inner || !before ? from : from - labelWidth, end = (inner || before ? to : to + labelWidth) + 4;
      let row = [0, 1].find(row => free(row, begin, end));
      if (row === undefined) {
        label = "";
        row = free(0, from, to) ? 0 : 1;
      }
      rows[row].push(label ? { from: begin, to: end } : { from, to });
      const y = node.mark + row * MARKED;
      const g = addTooltip(plot.append("g").attr("class", "violation-call" + (call.part === OFFENDING ? " offending" : "")), () => describe(call));
      g.append("rect").attr("x", from).attr("y", y).attr("width", to - from).attr("height", MARKED - 3);
      g.append("text").attr("x", inner ? from + 4 : before ? from - 4 : to + 4).attr("y", y + MARKED - 7)
        .attr("text-anchor", before ? "end" : "start").attr("class", inner ? "inner" : null).text(label);
      if (!label) {
        g.lower(); // keep other labels visible
      }
    }
  }

  function draw(element, { nodes, height }, x, width) {
    const domain = x.domain(), [left, right] = x.range(), clip = "cluster-plot";
    const svg = d3.select(element).append("svg").attr("width", width).attr("height", height + 26).attr("role", "img")
      .attr("aria-label", "Cluster timeline: node roles, faults and client operations");
    svg.append("clipPath").attr("id", clip).append("rect").attr("x", left).attr("width", right - left).attr("height", height);
    svg.append("g").attr("class", "axis").attr("transform", "translate(0," + height + ")")
      .call(page.timeAxis(x, width).tickSize(-height));
    const plot = svg.append("g").attr("clip-path", "url(#" + clip + ")");
    drawPartitions(plot, nodes, x, domain);
    drawCalls(plot, nodes, x, domain);
    drawMessages(plot, nodes, x, domain);
    for (const node of nodes) {
      svg.append("text").attr("class", "node").attr("x", left - 10).attr("y", node.line + ROLE).attr("text-anchor", "end").text(node.name);
      drawStrips(plot, node, x, domain);
      drawRoles(plot, node, x, domain);
      drawViolation(plot, node, x, domain);
    }
    return { svg, top: 0, bottom: height };
  }

  const cluster = decode();
  return (element, x, width) => draw(element, cluster, x, width);
}

// A page that embeds a diagram shows it in each data-cluster element, on the time axis that all its charts share.
if (page.data.cluster) {
  const draw = clusterTimeline(page.data.cluster);
  document.querySelectorAll("[data-cluster]").forEach(element => page.axis.chart(element, (x, width) => draw(element, x, width)));
  if (page.data.cluster.view) {
    page.axis.set(page.data.cluster.view);
  }
}
