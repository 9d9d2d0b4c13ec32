// Draws each element that has data-resource: one line per node over time.
(() => {
  'use strict';
  const HEIGHT = 150,
    TOP = 8;

  function draw(element, chart, x, width) {
    const [left, right] = x.range(),
      bottom = TOP + HEIGHT,
      clip = 'resource-' + element.getAttribute('data-resource');
    const format = chart.bytes
      ? value =>
          d3
            .format('.3~s')(value)
            .replace(/(\D?)$/, ' $1B')
      : d3.format(',');
    const y = d3
      .scaleLinear([0, d3.max(chart.lines, line => d3.max(line.points, point => point[1])) || 1], [bottom, TOP])
      .nice();
    const svg = d3
      .select(element)
      .append('svg')
      .attr('width', width)
      .attr('height', bottom + 26)
      .attr('role', 'img')
      .attr('aria-label', element.dataset.title + ' over time');
    svg
      .append('clipPath')
      .attr('id', clip)
      .append('rect')
      .attr('x', left)
      .attr('width', right - left)
      .attr('height', bottom + 1);
    svg
      .append('g')
      .attr('class', 'axis')
      .attr('transform', 'translate(0,' + bottom + ')')
      .call(page.timeAxis(x, width));
    svg
      .append('g')
      .attr('class', 'axis')
      .attr('transform', 'translate(' + left + ',0)')
      .call(d3.axisLeft(y).ticks(4).tickFormat(format));
    const path = d3.line(
      point => x(point[0] * 1e6),
      point => y(point[1]),
    );
    chart.lines.forEach(line =>
      svg
        .append('path')
        .attr('class', 'series series-' + line.line)
        .attr('clip-path', 'url(#' + clip + ')')
        .attr('d', path(line.points)),
    );
    svg
      .on('pointermove', event => {
        const millis = x.invert(d3.pointer(event)[0]) / 1e6;
        const values = chart.lines.map(
          line => line.node + ': ' + format(d3.least(line.points, point => Math.abs(point[0] - millis))[1]),
        );
        page.show(values.join('\n'), event.clientX, event.clientY);
      })
      .on('pointerleave', page.hide);
    return { svg, top: TOP, bottom };
  }

  document
    .querySelectorAll('[data-resource]')
    .forEach(element =>
      page.axis.chart(element, (x, width) =>
        draw(element, page.data.resources[element.getAttribute('data-resource')], x, width),
      ),
    );
})();
