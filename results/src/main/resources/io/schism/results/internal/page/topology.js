// Draws the cluster at one moment: its nodes, its links, and the messages on them. A frame is as in
// io.schism.learn.internal.play.Frame. If messages are decoded, it has `packets`, and each node has a member `raft`.
'use strict';

/** Returns the role to show for a node: "stale" for a leader of an outdated term, and "unknown" if there is none. */
function roleOf(node, frame) {
  const role = (node.role || 'unknown').toLowerCase();
  return role === 'leader' && frame.nodes.some(other => other.role?.toLowerCase() === role && other.term > node.term)
    ? 'stale'
    : role;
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
    return t('isolated') + (hasTerms(frame) ? ', ' + t('no-quorum') : '');
  }
  if (hasTerms(frame) && !reachesQuorum(node, frame)) {
    return t('no-quorum');
  }
  if (node.silent) {
    return t('silent');
  }
  return frame.faults.some(fault => fault.family === 'clock' && fault.targets.includes(node.name)) ? t('skewed') : '';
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

/**
 * Creates the diagram in an element. A selection is an array of one node name, or of the two ends of a link.
 *
 * @param onSelect called with a selection and whether the keyboard made it; null if nothing can be selected
 * @param onInspect called with a message that was chosen
 */
function topology(element, onSelect, onInspect) {
  const CARD = { width: 146, height: 84 },
    MARGIN = 16,
    LANE = 7,
    FLIGHT_MILLIS = 700;
  const svg = d3.select(element).append('svg').attr('role', 'group').attr('aria-label', t('cluster'));
  const linkLayer = svg.append('g'),
    nodeLayer = svg.append('g'),
    flyingLayer = svg.append('g').attr('class', 'flying').attr('aria-hidden', true),
    packetLayer = svg.append('g');
  const remark = d3.select(element).append('p').attr('class', 'remark').attr('id', 'remark').attr('role', 'status');
  /** The last message that was launched, by link and type. */
  const launched = new Map();
  let places = new Map();

  /** Places the nodes on an ellipse that fills the element. A narrow element scales the drawing down. */
  function layout(names) {
    const count = names.length;
    const width = Math.max(Math.min(element.clientWidth, count <= 3 ? 680 : 780), count <= 3 ? 440 : 110 * count);
    const height = count <= 2 ? 130 : count === 3 ? 330 : Math.max(440, 75 * count);
    const start = count === 2 ? Math.PI : count === 4 ? (-3 * Math.PI) / 4 : -Math.PI / 2;
    const points = names
      .map((name, i) => start + (2 * Math.PI * i) / count)
      .map(angle => [Math.cos(angle), Math.sin(angle)].map(v => +v.toFixed(6)));
    const scale = (axis, size, card) =>
      d3.scaleLinear(
        d3.extent(points, point => point[axis]),
        [MARGIN + card / 2, size - MARGIN - card / 2],
      );
    const x = scale(0, width, CARD.width),
      y = scale(1, height, CARD.height);
    svg.attr('viewBox', [0, 0, width, height]).style('max-width', width + 'px');
    return new Map(names.map((name, i) => [name, [x(points[i][0]), y(points[i][1])]]));
  }

  const selectable = (group, names) => (onSelect ? operable(group, (d, byKey) => onSelect(names(d), byKey)) : group);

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
    const names = [...places.keys()],
      find = (from, to) => frame.links.find(link => link.from === from && link.to === to);
    const pairs = d3
      .cross(names, names)
      .filter(([a, b]) => names.indexOf(a) < names.indexOf(b))
      .map(([a, b]) => {
        const [ax, ay] = places.get(a),
          [bx, by] = places.get(b),
          length = Math.hypot(bx - ax, by - ay);
        // Links between opposite nodes cross in the center, so their handles move aside.
        const opposite = names.length > 2 && 2 * (names.indexOf(b) - names.indexOf(a)) === names.length;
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
      .attr('aria-pressed', pair => String(selected) === String(pair.ends))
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
      .classed('cut', lane => lane.cut)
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
        text('name', left + 12, 26);
        text('epoch', -left - 12, 25);
        text('part', left + 12, 47);
        text('indexes', left + 12, 63);
        text('indexes applied', left + 12, 76);
        text('value', -left - 12, 76);
        const tag = group.append('g').attr('class', 'tag').attr('transform', `translate(0,${top})`);
        tag.append('rect').attr('y', -11).attr('height', 19).attr('rx', 9.5);
        tag.append('text').attr('y', 3);
        return group;
      });
    const role = node => roleOf(node, frame),
      trouble = node => troubleOf(node, frame);
    const index = (key, value) => (value < 0 ? '' : t(key, formatCount(value)));
    groups
      .attr('transform', node => `translate(${places.get(node.name)})`)
      .attr('data-role', role)
      .classed('down', node => !!node.down)
      .classed('silent', node => !!node.silent)
      .attr('aria-pressed', node => String(selected) === node.name)
      .attr('aria-label', node =>
        [node.name, t('role.' + role(node)), index('term', node.term), trouble(node)].filter(Boolean).join(', '),
      );
    groups.select('.name').text(node => node.name);
    groups.select('.epoch').text(node => index('term', node.term));
    groups
      .select('.part')
      .text(
        node =>
          (({ leader: '★ ', stale: '☆ ', candidate: '◆ ', 'pre-candidate': '◇ ' })[role(node)] || '') +
          t('role.' + role(node)),
      );
    const vote = node =>
      node.raft.term === node.term && !node.down ? describeVote(node.raft, role(node), frame.nodes.length) : '';
    groups.select('.indexes').text(node => (node.raft ? vote(node) : index('commit', node.commit)));
    groups
      .select('.applied')
      .text(node => (node.raft ? index('commit', node.raft.commit) : index('applied', node.applied)));
    groups
      .select('.value')
      .text(node => (node.raft?.value && !node.down ? page.fit(t('value', node.raft.value), 66, '700 12.5px') : ''));
    const tagWidth = node => page.textWidth(trouble(node), '700 11.5px') + 18;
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

  /** Returns the transform that puts a message on its lane, between the sender's edge (0) and the receiver's (1). */
  function along({ from, to }, progress) {
    const [ax, ay] = places.get(from),
      [bx, by] = places.get(to),
      [dx, dy] = [bx - ax, by - ay];
    const edge = Math.min((CARD.width / 2 + 14) / Math.abs(dx), (CARD.height / 2 + 14) / Math.abs(dy)),
      share = edge + progress * (1 - 2 * edge),
      aside = (LANE + 4) / Math.hypot(dx, dy);
    return `translate(${ax + share * dx + aside * dy},${ay + share * dy - aside * dx})`;
  }

  const isPlaced = message => places.has(message.from) && places.has(message.to);

  function drawDot(group, message) {
    const symbol = symbolOfMessage(message),
      radius = symbol ? 9 : 3.5;
    group
      .append('circle')
      .attr('class', 'halo')
      .attr('r', radius + 4);
    group.append('circle').attr('r', radius);
    group.append('text').attr('y', 4).text(symbol);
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
            operable(enter.append('g'), packet => onInspect(packet.message)),
            describe,
          )
          .each(function (packet) {
            drawDot(d3.select(this), packet.message);
          }),
      )
      .attr('class', packet => [classOfMessage(packet.message), packet.fate, packet.current ? 'current' : ''].join(' '))
      .attr('aria-label', describe)
      .attr('transform', packet => along(packet.message, packet.progress));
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
        .attr('transform', along(message, moving ? 0 : 0.25))
        .transition()
        .duration(FLIGHT_MILLIS * end)
        .ease(d3.easeLinear)
        .attr('transform', along(message, moving ? end : 0.25))
        .remove();
    }
  }

  /** Updates the diagram. `sent` are the latest messages of a live cluster. */
  function draw(frame, selected, sent) {
    places = layout(frame.nodes.map(node => node.name));
    drawLinks(frame, selected);
    drawNodes(frame, selected);
    drawPackets(frame.packets ?? []);
    if (sent) {
      launch(sent);
    } else {
      flyingLayer.selectChildren().remove();
    }
    const stuck = hasTerms(frame) && !frame.nodes.some(node => reachesQuorum(node, frame));
    setText(remark.node(), stuck ? t('no-quorum.cluster', quorumOf(frame), frame.nodes.length) : frame.note || '');
  }

  return { draw };
}
