// Draws the cluster at one moment: its nodes and its clients, the links, and the messages on them.
// A frame is as in
// io.schism.learn.internal.play.Frame. If messages are decoded, it has `packets`, and each node has a member `raft`.
// With `factsOnly`, the picture leaves the conclusions to the reader: stale leaders, lost quorums and split votes.
'use strict';

/** Returns the role to show for a node: "stale" for a leader of an outdated term, and "unknown" if there is none. */
function roleOf(node, frame) {
  const role = (node.role || 'unknown').toLowerCase();
  const newer = other => other.role?.toLowerCase() === role && other.term > node.term;
  return role === 'leader' && !frame.factsOnly && frame.nodes.some(newer) ? 'stale' : role;
}

const quorumOf = frame => Math.floor(frame.nodes.length / 2) + 1;

/** Returns whether a node runs, and has open links in both directions to a majority, which includes itself. */
function reachesQuorum(node, frame) {
  const cut = (from, to) => frame.links.some(link => link.cut && link.from === from.name && link.to === to.name);
  const reached = frame.nodes.filter(other => !other.down && !cut(node, other) && !cut(other, node));
  return !node.down && reached.length >= quorumOf(frame);
}

/** Returns whether the system has terms, and therefore presumably quorums. */
const hasTerms = frame => frame.nodes.some(node => node.term > 0);

/** Returns what keeps a node from working, or an empty string. */
function troubleOf(node, frame) {
  const peers = frame.links.filter(link => link.from === node.name || link.to === node.name);
  if (node.down) {
    return hasText('down.' + node.down) ? t('down.' + node.down) : node.down;
  }
  if (peers.length && peers.every(link => link.cut)) {
    return t('isolated');
  }
  if (hasTerms(frame) && !frame.factsOnly && !reachesQuorum(node, frame)) {
    return t('no-quorum');
  }
  if (node.silent) {
    return t('silent');
  }
  const skews = fault => fault.effects.includes('skews-clock') && fault.targets.includes(node.name);
  return frame.faults.some(skews) ? t('skewed') : '';
}

const describeLink = link =>
  link.from +
  ' → ' +
  link.to +
  ': ' +
  [
    link.cut ? t('link.cut') : link.impaired ? t('link.impaired') : t('link.open'),
    link.bytesPerSecond >= 0 && !link.cut && formatTraffic(link.bytesPerSecond),
  ]
    .filter(Boolean)
    .join(', ');

/** Returns the third line of a node's card: its part in an open election, or else its value or commit index. */
function detailOf(node, frame) {
  const { raft, term } = node,
    chosen = frame.nodes.find(other => other.name === raft?.vote);
  // A vote matters only while its candidate stands, even if the term has no leader any more.
  const open = chosen?.role?.toLowerCase() === 'candidate' && chosen.term === term;
  if (open && raft.term === term && !node.down && raft.role !== 'pre-candidate') {
    return raft.votes.length ? t('votes', raft.votes.length, frame.nodes.length) : t('voted', raft.vote);
  }
  const commit = raft?.commit ?? node.commit;
  return raft?.value && !node.down ? t('value', raft.value) : commit >= 0 ? t('commit', formatCount(commit)) : '';
}

/**
 * Creates the diagram in an element, which it fills. A selection is an array of one node name, or of the two ends of a
 * link. Sizes are for type of 20 units, which are scaled to the element's font size.
 *
 * @param onSelect called with a selection and whether the keyboard made it; undefined if nothing can be selected
 * @param onPacket called with a packet that was chosen
 */
function topology(element, onSelect, onPacket) {
  const CARD = { width: 168, height: 90 },
    FONT = 20,
    MARGIN = 16,
    LANE = 8,
    DOT = 15,
    FLIGHT_MILLIS = 700,
    /** No node has this name. */
    CLIENT = '';
  const svg = d3.select(element).append('svg').attr('role', 'group').attr('aria-label', t('cluster'));
  const callLayer = svg.append('g'),
    linkLayer = svg.append('g'),
    clientLayer = svg.append('g'),
    nodeLayer = svg.append('g'),
    flyingLayer = svg.append('g').attr('class', 'flying').attr('aria-hidden', true),
    packetLayer = svg.append('g');
  /** The last message that was launched, by link and type. */
  const launched = new Map();
  let places = new Map(),
    /** Whether the clients are above the nodes, because the element is too narrow to have them at the side. */
    upright = false;

  /** Places the client and the nodes on an ellipse, so that no link passes behind a card. */
  function layout(names) {
    const all = [CLIENT, ...names];
    upright = all.length > 4 && element.clientWidth < element.clientHeight;
    const [minWidth, minHeight] = upright
      ? [540, 105 * all.length]
      : all.length <= 4
        ? [560, 320]
        : [120 * all.length, 68 * all.length];
    const scale = Math.min(
      parseFloat(getComputedStyle(element).fontSize) / FONT,
      element.clientWidth / minWidth,
      element.clientHeight / minHeight,
    );
    const [width, height] =
      scale > 0 ? [element.clientWidth / scale, element.clientHeight / scale] : [minWidth, minHeight];
    const points = all
      .map((name, i) => Math.PI * (upright ? 1.5 : 1) + (2 * Math.PI * i) / all.length)
      .map(angle => [Math.cos(angle), Math.sin(angle)].map(v => +v.toFixed(6)));
    const spread = (axis, size, card) =>
      d3.scaleLinear(
        d3.extent(points, point => point[axis]),
        [MARGIN + card / 2, size - MARGIN / 2 - card / 2],
      );
    const x = spread(0, width, CARD.width),
      y = spread(1, height, CARD.height);
    svg.attr('viewBox', [0, 0, width, height]);
    return new Map(all.map((name, i) => [name, [x(points[i][0]), y(points[i][1])]]));
  }

  const selectable = (group, names) =>
    onSelect ? operable(group, (d, byKey) => onSelect(names(d), byKey)) : group.attr('role', 'group');

  const operable = (group, action) =>
    group
      .attr('tabindex', 0)
      .attr('role', 'button')
      .on('click', (event, d) => action(d, false))
      .on('keydown', (event, d) => {
        if (event.key === 'Enter' || event.key === ' ') {
          event.preventDefault();
          action(d, true);
        }
      });

  function drawLinks(frame, selected) {
    const names = frame.nodes.map(node => node.name),
      lost = new Set(frame.packets?.filter(packet => packet.fate === 'lost').map(packet => linkOf(packet.message))),
      find = (from, to) => frame.links.find(link => link.from === from && link.to === to);
    const pairs = d3
      .cross(names, names)
      .filter(([a, b]) => names.indexOf(a) < names.indexOf(b))
      .map(([a, b]) => {
        const [ax, ay] = places.get(a),
          [bx, by] = places.get(b),
          length = Math.hypot(bx - ax, by - ay);
        // Links between opposite nodes cross in the center, so their handles move aside.
        const opposite = names.length > 3 && 2 * (names.indexOf(b) - names.indexOf(a)) === places.size;
        return {
          id: a + '-' + b,
          ends: [a, b],
          ax,
          ay,
          length,
          angle: (Math.atan2(by - ay, bx - ax) * 180) / Math.PI,
          handle: length * (opposite ? 0.36 : 0.5),
          lanes: [find(a, b), find(b, a)],
        };
      });
    const groups = linkLayer
      .selectAll('g.link')
      .data(pairs, pair => pair.id)
      .join(enter => {
        const group = selectable(
          enter
            .append('g')
            .attr('class', 'link')
            .attr('id', pair => 'link-' + pair.id),
          pair => pair.ends,
        )
          .on('pointermove', (event, pair) =>
            page.show(pair.lanes.map(describeLink).join('\n'), event.clientX, event.clientY),
          )
          .on('pointerleave', page.hide);
        group.append('line').attr('class', 'target');
        [0, 1].forEach(() => {
          const lane = group.append('g').attr('class', 'lane');
          lane.append('line').attr('class', 'wire');
          lane.append('line').attr('class', 'flow');
        });
        const handle = group.append('g').attr('class', 'handle');
        handle.append('circle').attr('r', 13);
        handle.append('path');
        return group;
      });
    groups
      .attr('transform', pair => `translate(${pair.ax},${pair.ay}) rotate(${pair.angle})`)
      .attr(
        'aria-label',
        pair => t('link', ...pair.ends) + (pair.lanes.some(lane => lane.cut) ? ', ' + t('link.cut') : ''),
      )
      .attr('aria-pressed', pair => (onSelect ? String(selected) === String(pair.ends) : null))
      .classed('broken', pair => pair.lanes.some(lane => lane.cut || lane.impaired));
    groups.select('.target').attr('x2', pair => pair.length);
    groups
      .select('.handle')
      .attr('transform', pair => `translate(${pair.handle},0)`)
      .select('path')
      .attr('d', symbol)
      .attr('transform', ({ lanes: [forth, back], angle }) => (forth.cut === back.cut ? `rotate(${-angle})` : null));
    groups
      .selectAll('g.lane')
      .data(pair => pair.lanes.map((link, i) => ({ ...link, length: pair.length, back: i === 1 })))
      .classed('cut', lane => lane.cut || lost.has(linkOf(lane)))
      .classed('impaired', lane => lane.impaired)
      .classed('busy', lane => lane.bytesPerSecond > 0 && !frame.packets)
      .each(function (lane) {
        const y = lane.back ? LANE : -LANE;
        d3.select(this)
          .selectAll('line')
          .attr('x1', lane.back ? lane.length : 0)
          .attr('x2', lane.back ? 0 : lane.length)
          .attr('y1', y)
          .attr('y2', y);
        d3.select(this)
          .select('.flow')
          .attr('stroke-width', Math.min(7, 1.5 + Math.floor(Math.log10(1 + Math.max(0, lane.bytesPerSecond)))));
      });
  }

  /** Returns the symbol on a link's handle: a cross if it is cut, a wave if impaired, and otherwise an arrow per open direction. */
  function symbol({ lanes: [forth, back] }) {
    if (forth.cut && back.cut) {
      return 'M-5,-5L5,5M5,-5L-5,5';
    }
    if (forth.cut || back.cut) {
      return forth.cut ? 'M6,0H-6m4,-4l-4,4l4,4' : 'M-6,0H6m-4,-4l4,4l-4,4';
    }
    return forth.impaired || back.impaired ? 'M-7,0q3.5,-8 7,0t7,0' : 'M-5,-2.5H5l-3,-3M5,2.5H-5l3,3';
  }

  function drawNodes(frame, selected) {
    const left = -CARD.width / 2,
      top = -CARD.height / 2;
    const groups = nodeLayer
      .selectAll('g.member')
      .data(frame.nodes, node => node.name)
      .join(enter => {
        const group = selectable(
          enter
            .append('g')
            .attr('class', 'member')
            .attr('id', node => 'node-' + node.name),
          node => [node.name],
        );
        const box = (name, grow) =>
          group
            .append('rect')
            .attr('class', name)
            .attr('x', left - grow)
            .attr('y', top - grow)
            .attr('width', CARD.width + 2 * grow)
            .attr('height', CARD.height + 2 * grow)
            .attr('rx', 12 + grow);
        box('ring', 5);
        box('box', 0);
        const text = (name, x, y) =>
          group
            .append('text')
            .attr('class', name)
            .attr('x', x)
            .attr('y', top + y);
        group
          .append('rect')
          .attr('y', top + 7)
          .attr('height', 25)
          .attr('rx', 6)
          .attr('class', 'term-color');
        text('name', left + 10, 26);
        text('epoch', -left - 10, 26);
        text('part', left + 10, 50);
        text('detail', left + 10, 73);
        page
          .addTooltip(group.append('g').attr('class', 'timer'), () => t('timer'))
          .attr('transform', `translate(${left + 10},${-top - 9})`)
          .selectAll('rect')
          .data(['track', 'elapsed'])
          .join('rect')
          .attr('class', name => name)
          .attr('width', CARD.width - 20)
          .attr('height', 5);
        const tag = group.append('g').attr('class', 'tag').attr('transform', `translate(0,${top})`);
        tag.append('rect').attr('y', -16).attr('height', 24).attr('rx', 12);
        tag.append('text').attr('y', 3);
        return group;
      });
    const role = node => roleOf(node, frame),
      trouble = node => troubleOf(node, frame);
    groups
      .attr('transform', node => `translate(${places.get(node.name)})`)
      .attr('data-role', role)
      .classed('down', node => !!node.down)
      .classed('silent', node => !!node.silent)
      .attr('aria-pressed', node => (onSelect ? String(selected) === node.name : null));
    groups.select('.name').text(node => node.name);
    groups.select('.epoch').text(node => (node.term < 0 ? '' : t('term', node.term)));
    const termWidth = node => (node.term < 0 ? 0 : page.textWidth(t('term', node.term), FONT + 'px') + 8);
    groups
      .select('.term-color')
      .attr('class', node => 'term-color ' + classOfTerm(node.term))
      .attr('x', node => -left - 6 - termWidth(node))
      .attr('width', termWidth);
    const fit = text => page.fit(text, CARD.width - 14, FONT + 'px');
    groups.select('.part').text(node => (role(node) === 'leader' ? '★ ' : '') + t('role.' + role(node)));
    groups.select('.detail').text(node => fit(detailOf(node, frame)));
    groups
      .select('.timer')
      .attr('display', node => (node.timer >= 0 && !node.down && role(node) !== 'leader' ? null : 'none'))
      .select('.elapsed')
      .attr('width', node => Math.min(1, node.timer ?? 0) * (CARD.width - 20));
    const tagWidth = node => page.textWidth(trouble(node), FONT + 'px') + 18;
    groups
      .select('.tag rect')
      .attr('x', node => -tagWidth(node) / 2)
      .attr('width', tagWidth);
    groups
      .select('.tag')
      .attr('display', node => (trouble(node) ? null : 'none'))
      .select('text')
      .text(trouble);
  }

  /** Draws each client with its latest call, and a line to each node that it waits for or has just heard from. */
  function drawClients(calls, named) {
    const GAP = 10,
      clients = named.length ? named : [CLIENT],
      [x, y] = places.get(CLIENT),
      [width, height] = [CARD.width + 12, 66];
    const placeOf = client => {
      const offset = clients.indexOf(client) - (clients.length - 1) / 2;
      return upright ? [x + offset * (width + GAP), y] : [x, y + offset * (height + GAP)];
    };
    const clientOf = call => call.client || CLIENT,
      route = call => clientOf(call) + '/' + call.node;
    const start = call => {
      const [cx, cy] = placeOf(clientOf(call));
      return upright ? [cx, cy + height / 2] : [cx + width / 2, cy];
    };
    const shown = [...new Map(calls.map(call => [route(call), call])).values()].filter(
      call => (call.pending || call.current) && places.has(call.node) && clients.includes(clientOf(call)),
    );
    const kind = call => (call.pending ? 'pending' : call.offending ? 'offending' : call.outcome);
    const groups = callLayer
      .selectAll('g')
      .data(shown, route)
      .join(enter => enter.append('g').call(group => ['line', 'path'].forEach(shape => group.append(shape))))
      .attr('class', call => 'request ' + kind(call));
    const end = call => places.get(call.node);
    groups
      .select('line')
      .attr('x1', call => start(call)[0])
      .attr('y1', call => start(call)[1])
      .attr('x2', call => end(call)[0])
      .attr('y2', call => end(call)[1]);
    groups
      .select('path')
      .attr('d', call => (call.pending ? 'M-11,-11L13,0L-11,11z' : 'M11,-11L-13,0L11,11z'))
      .attr('transform', call => {
        const [ax, ay] = start(call),
          [dx, dy] = [end(call)[0] - ax, end(call)[1] - ay];
        return `translate(${ax + 0.3 * dx},${ay + 0.3 * dy}) rotate(${(Math.atan2(dy, dx) * 180) / Math.PI})`;
      });
    clientLayer
      .selectAll('g')
      .data(clients)
      .join(enter =>
        enter.append('g').call(group =>
          group
            .append('rect')
            .attr('x', -width / 2)
            .attr('y', -height / 2)
            .attr('width', width)
            .attr('height', height)
            .attr('rx', height / 2),
        ),
      )
      .attr('transform', client => `translate(${placeOf(client)})`)
      .each(function (client) {
        const own = shown.filter(call => clientOf(call) === client),
          latest = own.find(call => call.current) ?? own.at(-1),
          text = latest && (latest.pending ? requestOf(latest) : latest.label).replace(/^(key|if|若\S*) [^:]*: /, '');
        d3.select(this)
          .attr('class', 'client ' + (latest ? kind(latest) : ''))
          .selectAll('text')
          .data([client || t('client'), text].filter(Boolean))
          .join('text')
          .attr('y', (line, i) => (text ? 24 * i - 7 : 7))
          .text(line => page.fit(line, width - 16, FONT + 'px'));
      });
  }

  /**
   * Returns the transform that puts a message beside its lane, between the sender's edge (0) and the receiver's (1), and
   * a number of places further on.
   */
  function along({ from, to }, progress, place = 0) {
    const [ax, ay] = places.get(from),
      [bx, by] = places.get(to),
      [dx, dy] = [bx - ax, by - ay],
      length = Math.hypot(dx, dy);
    const edge = Math.min((CARD.width / 2 + DOT + 8) / Math.abs(dx), (CARD.height / 2 + DOT + 8) / Math.abs(dy)),
      share = edge + progress * (1 - 2 * edge) + (place * (2 * DOT + 12)) / length,
      aside = (DOT + 1) / length;
    return `translate(${ax + share * dx + aside * dy}px,${ay + share * dy - aside * dx}px)`;
  }

  const isPlaced = message => places.has(message.from) && places.has(message.to);

  /** Returns the transform that turns a shape toward the receiver of a message. */
  function heading({ from, to }) {
    const [[ax, ay], [bx, by]] = [places.get(from), places.get(to)];
    return `rotate(${(Math.atan2(by - ay, bx - ax) * 180) / Math.PI})`;
  }

  function drawDot(group, message) {
    const symbol = symbolOfMessage(message),
      radius = symbol ? DOT : 8;
    group
      .append('circle')
      .attr('class', 'halo')
      .attr('r', radius + 4);
    group
      .append('path')
      .attr('class', 'tip')
      .attr('d', `M${radius - 3},-9L${radius + 13},0L${radius - 3},9z`)
      .attr('transform', heading(message));
    group.append('circle').attr('r', radius);
    group.append('text').attr('y', 7).text(symbol);
    group.append('path').attr('class', 'strike').attr('d', 'M-16,16L16,-16');
  }

  /** Draws the messages that stand still, because they are held or the time does. */
  function drawPackets(packets) {
    const describe = ({ message, fate }) => describeMessage(message) + (fate ? ' · ' + t('message.' + fate) : '');
    packetLayer
      .selectAll('g.packet')
      .data(
        packets.filter(packet => isPlaced(packet.message)),
        packet => packet.message.id,
      )
      .join(enter =>
        page
          .addTooltip(
            operable(enter.append('g'), packet => onPacket(packet)),
            describe,
          )
          .each(function (packet) {
            drawDot(d3.select(this), packet.message);
          }),
      )
      .attr('class', packet => [classOfMessage(packet.message), packet.fate, packet.current ? 'current' : ''].join(' '))
      .attr('aria-label', describe)
      .attr('data-link', packet => packet.message.from + '-' + packet.message.to)
      .style('transform', packet => along(packet.message, packet.progress ?? 0.08, packet.place))
      .select('.tip')
      .attr('transform', packet => heading(packet.message));
  }

  /**
   * Animates messages that were just sent, far slower than they travel, and only some of a steady stream.
   * One that was not delivered vanishes on the way.
   */
  function launch(messages) {
    const moving = !matchMedia('(prefers-reduced-motion: reduce)').matches,
      now = performance.now();
    for (const { message, delivered } of messages.filter(each => isPlaced(each.message))) {
      const key = [message.type, message.from, message.to].join(),
        last = launched.get(key);
      if (document.hidden || last?.id === message.id || now - last?.time < FLIGHT_MILLIS / 2) {
        continue;
      }
      launched.set(key, { id: message.id, time: now });
      const end = delivered ? 1 : 0.35;
      flyingLayer
        .append('g')
        .attr('class', classOfMessage(message))
        .call(drawDot, message)
        .style('transform', along(message, moving ? 0 : 0.25))
        .transition()
        .duration(FLIGHT_MILLIS * end)
        .ease(d3.easeLinear)
        .style('transform', along(message, moving ? end : 0.25))
        .remove();
    }
  }

  /** Updates the diagram. `sent` are the latest messages of a live cluster. */
  function draw(frame, selected, sent) {
    places = layout(frame.nodes.map(node => node.name));
    drawLinks(frame, selected);
    drawNodes(frame, selected);
    drawClients(frame.calls ?? [], frame.clients ?? []);
    drawPackets(frame.packets ?? []);
    if (sent) {
      launch(sent);
    } else {
      flyingLayer.selectChildren().remove();
    }
  }

  return { draw };
}
