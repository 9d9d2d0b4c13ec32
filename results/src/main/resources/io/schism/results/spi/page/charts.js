// Draws each element that has data-chart: latency, rate and successes by node, with the faults shaded.
(() => {
  'use strict';
  const data = page.data.charts;
  const ROW = 15;
  const OUTCOME_LABELS = page.OUTCOMES;
  const OUTCOMES = Object.keys(OUTCOME_LABELS);
  const GLYPHS = {
    ok: 'h0',
    precondition: 'm-3,0a3,3 0 1 0 6,0a3,3 0 1 0 -6,0',
    unavailable: 'm-3,-3l6,6m0,-6l-6,6',
    info: 'm0,-4l4,7h-8z',
  };

  /** Draws a chart's frame: the time axis, one row per fault family above the plot, and the fault shading. */
  function frame(element, x, width, plotHeight) {
    const families = [...new Set([...data.faults.map(fault => fault.family), ...Object.keys(data.otherFaults)])];
    const top = families.length * ROW + 8,
      height = top + plotHeight + 26;
    const svg = d3.select(element).append('svg').attr('width', width).attr('height', height).attr('role', 'img');
    const [LEFT, right] = x.range(),
      [first, last] = x.domain(),
      clip = 'plot-' + element.getAttribute('data-chart');
    svg
      .append('clipPath')
      .attr('id', clip)
      .append('rect')
      .attr('x', LEFT)
      .attr('width', right - LEFT)
      .attr('height', height);
    const plot = svg.append('g').attr('clip-path', 'url(#' + clip + ')');
    families.forEach((family, i) =>
      svg
        .append('text')
        .attr('class', 'fault-name')
        .attr('x', LEFT - 8)
        .attr('y', 4 + (i + 1) * ROW - 4)
        .attr('text-anchor', 'end')
        .text(family),
    );
    Object.entries(data.otherFaults).forEach(([family, bars]) =>
      bars
        .filter(([start, stop]) => start < last && stop > first)
        .forEach(([start, stop, count]) => {
          const description =
            count +
            ' × ' +
            family +
            '\n' +
            page.formatTime(start) +
            ' to ' +
            page.formatTime(stop) +
            '\nsee faults.jsonl';
          plot
            .append('rect')
            .attr('class', 'fault-bar merged')
            .attr('x', x(start))
            .attr('y', 4 + families.indexOf(family) * ROW + 2)
            .attr('width', Math.max(1, x(stop) - x(start)))
            .attr('height', ROW - 4)
            .on('pointermove', event => page.show(description, event.clientX, event.clientY))
            .on('pointerleave', page.hide);
        }),
    );
    data.faults
      .filter(fault => fault.start < last && (fault.stop < 0 || fault.stop > first))
      .forEach(fault => {
        const from = x(fault.start),
          to = fault.stop < 0 ? right : x(fault.stop);
        const description =
          fault.name +
          '\n' +
          page.formatTime(fault.start) +
          ' to ' +
          (fault.stop < 0 ? 'the end, never healed' : page.formatTime(fault.stop)) +
          '\n' +
          (fault.verified ? fault.evidence : 'not verified');
        plot
          .append('rect')
          .attr('class', 'fault-band')
          .attr('x', from)
          .attr('y', top)
          .attr('width', Math.max(1, to - from))
          .attr('height', plotHeight);
        plot
          .append('rect')
          .attr('class', 'fault-bar' + (fault.verified ? '' : ' unverified'))
          .attr('data-time', fault.start)
          .attr('x', from)
          .attr('y', 4 + families.indexOf(fault.family) * ROW + 2)
          .attr('width', Math.max(2, to - from))
          .attr('height', ROW - 4)
          .on('pointermove', event => page.show(description, event.clientX, event.clientY))
          .on('pointerleave', page.hide);
      });
    svg
      .append('g')
      .attr('class', 'axis')
      .attr('transform', 'translate(0,' + (top + plotHeight) + ')')
      .call(page.timeAxis(x, width));
    return { svg, plot, x, left: LEFT, top, bottom: top + plotHeight };
  }

  function leftAxis(f, axis) {
    f.svg
      .append('g')
      .attr('class', 'axis')
      .attr('transform', 'translate(' + f.left + ',0)')
      .call(axis);
  }

  function latency(element, x, width) {
    const f = frame(element, x, width, 300);
    const points = OUTCOMES.flatMap(outcome => {
      const flat = data.latency[outcome],
        list = [];
      for (let i = 0; i < flat.length; i += 4) {
        list.push({
          outcome,
          at: flat[i] * 1e3,
          micros: Math.max(1, flat[i + 1]),
          f: data.functions[flat[i + 2]],
          process: flat[i + 3],
        });
      }
      return list;
    });
    const [low, high] = d3.extent(points, point => point.micros);
    const y = d3.scaleLog([low * 0.9, Math.max(high, low * 10) * 1.1], [f.bottom, f.top]);
    leftAxis(
      f,
      d3
        .axisLeft(y)
        .ticks(6, '')
        .tickFormat(micros => (Number.isInteger(Math.log10(micros)) ? page.duration(micros * 1e3) : '')),
    );
    const coordinates = point => [f.x(point.at), y(point.micros)];
    for (const outcome of OUTCOMES) {
      const path = points
        .filter(point => point.outcome === outcome)
        .map(point => 'M' + coordinates(point).map(v => v.toFixed(1)) + GLYPHS[outcome])
        .join('');
      f.plot
        .append('path')
        .attr('class', 'points ' + outcome)
        .attr('d', path);
    }
    // Break the step line at gaps: a line through an outage would suggest operations that did not occur.
    ['p50', 'p95', 'p99'].forEach((name, i) => {
      const steps = data.quantiles.map((q, at) => {
        const joined = at > 0 && data.quantiles[at - 1][0] === q[0] - 1;
        return (
          (joined ? 'L' : 'M') +
          f.x(q[0] * data.interval) +
          ',' +
          y(Math.max(1, q[i + 1])) +
          'H' +
          f.x((q[0] + 1) * data.interval)
        );
      });
      f.plot
        .append('path')
        .attr('class', 'quantile ' + name)
        .attr('d', steps.join(''));
    });
    const finder = d3.Delaunay.from(
      points,
      point => coordinates(point)[0],
      point => coordinates(point)[1],
    );
    f.svg
      .on('pointermove', event => {
        if (event.target.classList.contains('fault-bar')) {
          return;
        }
        const [px, py] = d3.pointer(event),
          point = points[finder.find(px, py)];
        if (
          point &&
          f.x(point.at) >= f.left &&
          Math.hypot(coordinates(point)[0] - px, coordinates(point)[1] - py) < 14
        ) {
          page.show(
            point.f +
              ', ' +
              OUTCOME_LABELS[point.outcome] +
              ', ' +
              page.duration(point.micros * 1e3) +
              '\nat ' +
              page.formatTime(point.at) +
              ', process ' +
              point.process,
            event.clientX,
            event.clientY,
          );
        } else {
          page.hide();
        }
      })
      .on('pointerleave', page.hide);
    f.svg.attr('aria-label', 'Latency of each operation over time, on a logarithmic scale');
    return f;
  }

  /** Splits the visible range into columns that hold several calls each; sum totals the counts in a column. */
  function columns(x) {
    const [first, last] = x.domain().map(nanos => nanos / data.slice);
    const calls = d3.sum(OUTCOMES, outcome => d3.sum(data.rate[outcome].slice(first, last)));
    const step = [1, 2, 5].find(step => (last - first) / step <= Math.min(120, calls / 10)) || 10;
    return d3.range(Math.floor(first / step) * step, Math.min(last, data.rate.ok.length), step).map(i => ({
      from: i * data.slice,
      to: Math.min(data.end, (i + step) * data.slice),
      sum: counts => d3.sum(counts.slice(i, i + step)),
      perSecond: counts => (d3.sum(counts.slice(i, i + step)) * 1e9) / (step * data.slice),
    }));
  }

  function rate(element, x, width) {
    const f = frame(element, x, width, 180),
      visibleColumns = columns(x);
    const maxRate = d3.max(OUTCOMES, outcome => d3.max(visibleColumns, column => column.perSecond(data.rate[outcome])));
    const y = d3.scaleLinear([0, maxRate || 1], [f.bottom, f.top]).nice();
    leftAxis(
      f,
      d3
        .axisLeft(y)
        .ticks(5)
        .tickFormat(value => value + '/s'),
    );
    const steps = counts =>
      visibleColumns.flatMap(column => [column.from, column.to].map(at => [f.x(at), y(column.perSecond(counts))]));
    f.plot
      .append('path')
      .attr('class', 'area')
      .attr(
        'd',
        d3.area(
          p => p[0],
          f.bottom,
          p => p[1],
        )(steps(data.rate.ok)),
      );
    for (const outcome of OUTCOMES) {
      f.plot
        .append('path')
        .attr('class', 'rate ' + outcome)
        .attr('d', d3.line()(steps(data.rate[outcome])));
    }
    f.svg
      .on('pointermove', event => {
        const at = f.x.invert(d3.pointer(event)[0]),
          column = visibleColumns.find(column => column.from <= at && at < column.to);
        if (column && !event.target.classList.contains('fault-bar')) {
          page.show(
            page.formatTime(column.from) +
              ' to ' +
              page.formatTime(column.to) +
              '\n' +
              OUTCOMES.map(outcome => column.sum(data.rate[outcome]) + ' ' + OUTCOME_LABELS[outcome]).join(', '),
            event.clientX,
            event.clientY,
          );
        }
      })
      .on('pointerleave', page.hide);
    f.svg.attr('aria-label', 'Operations per second over time, by outcome');
    return f;
  }

  function nodes(element, x, width) {
    const row = 24,
      f = frame(element, x, width, data.nodes.length * row),
      visibleColumns = columns(x);
    const maxServed = d3.max(data.nodes, node => d3.max(visibleColumns, column => column.sum(node.served))) || 1;
    data.nodes.forEach((node, line) => {
      f.svg
        .append('text')
        .attr('x', f.left - 8)
        .attr('y', f.top + line * row + 16)
        .attr('text-anchor', 'end')
        .text(node.name);
      for (const column of visibleColumns) {
        const served = column.sum(node.served),
          notServed = column.sum(node.notServed),
          from = f.x(column.from);
        const kind = served > 0 ? 'served' : notServed > 0 ? 'not-served' : 'empty';
        f.plot
          .append('rect')
          .attr('class', 'cell ' + kind)
          .attr('x', from)
          .attr('y', f.top + line * row + 3)
          .attr('width', Math.max(0.5, f.x(column.to) - from - 0.5))
          .attr('height', row - 6)
          .attr('opacity', kind === 'served' ? 0.25 + (0.75 * served) / maxServed : 0.8)
          .on('pointermove', event =>
            page.show(
              node.name + ', ' + page.formatTime(column.from) + '\n' + served + ' served, ' + notServed + ' not served',
              event.clientX,
              event.clientY,
            ),
          )
          .on('pointerleave', page.hide);
      }
    });
    f.svg.attr('aria-label', 'Responses by node over time');
    return f;
  }

  const charts = { latency, rate, nodes };
  if (data) {
    document
      .querySelectorAll('[data-chart]')
      .forEach(element =>
        page.axis.chart(element, (x, width) => charts[element.getAttribute('data-chart')](element, x, width)),
      );
  }
})();
