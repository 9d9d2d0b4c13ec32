// Draws the measured failovers, failover time against tolerated pause, and all settings. Times are in milliseconds.
(() => {
  'use strict';
  const { settings = [], front, measured, chosen, maxOutageMs: limit } = page.data;
  const formatMillis = millis => page.duration(millis * 1e6);
  const formatSetting = setting => formatMillis(setting.heartbeatMs) + '/' + formatMillis(setting.electionTimeoutMs);
  const sameSetting = (a, b) =>
    Boolean(a && b) && a.heartbeatMs === b.heartbeatMs && a.electionTimeoutMs === b.electionTimeoutMs;
  const viable = settings.filter(setting => setting.works);

  function describe(setting) {
    return (
      formatSetting(setting) +
      ' (simulated)\nfailover p50 ' +
      formatMillis(setting.failoverP50Ms) +
      ', p90 ' +
      formatMillis(setting.failoverP90Ms) +
      '\npauses up to ' +
      formatMillis(setting.toleratedPauseMs) +
      ' cause no election' +
      setting.unmet.map(requirement => '\nfails on ' + requirement).join('')
    );
  }

  function addTooltip(selection, text) {
    selection
      .on('pointermove', (event, datum) => page.show(text(datum), event.clientX, event.clientY))
      .on('pointerleave', page.hide);
  }

  // One strip per setting and clock, with a dot for each failover and a bar at the p90.
  function drawFailovers(element, width) {
    const margin = 24,
      row = 64;
    const strips = measured
      .flatMap(real => [
        { ...real.virtual, label: real.setting + ', virtual clock' },
        { ...real, label: real.setting + ', real time' },
      ])
      .filter(strip => strip.failovers > 0);
    const bottom = strips.length * row;
    const longest = d3.max([limit, ...strips.map(strip => strip.failoverMaxMs)]);
    const x = d3.scaleLinear([0, longest * 1.1], [margin, width - margin]).nice();
    const svg = d3
      .select(element)
      .append('svg')
      .attr('width', width)
      .attr('height', bottom + 44)
      .attr('role', 'img')
      .attr('aria-label', 'The time of each measured failover');
    const axis = d3
      .axisBottom(x)
      .ticks(width / 90)
      .tickFormat(formatMillis);
    svg.append('g').attr('class', 'axis').attr('transform', `translate(0,${bottom})`).call(axis);
    const addRule = (parent, millis, from, to) =>
      parent.append('line').attr('x1', x(millis)).attr('x2', x(millis)).attr('y1', from).attr('y2', to);
    strips.forEach((strip, index) => {
      const group = svg.append('g').attr('transform', `translate(0,${index * row})`);
      const label = strip.label + ': p90 ' + formatMillis(strip.failoverP90Ms);
      group.append('text').attr('x', margin).attr('y', 16).text(label);
      group
        .selectAll('circle')
        .data(strip.failoversMs)
        .join('circle')
        .attr('class', 'tune-failover')
        .attr('cx', x)
        .attr('cy', (_, i) => 28 + ((i * 7) % 26))
        .attr('r', 3);
      addRule(group, strip.failoverP90Ms, 22, 60).attr('class', 'tune-p90');
    });
    if (limit) {
      addRule(svg, limit, 0, bottom).attr('class', 'tune-limit');
      svg
        .append('text')
        .attr('class', 'fault-name')
        .attr('x', x(limit))
        .attr('y', bottom + 36)
        .attr('text-anchor', 'middle')
        .text('limit ' + formatMillis(limit));
    }
  }

  function drawFront(element, width) {
    const left = 62,
      right = 30,
      top = 14,
      bottom = 300;
    const measurements = measured
      .map(measurement => ({ ...measurement, setting: settings.find(setting => sameSetting(setting, measurement)) }))
      .filter(measurement => measurement.setting);
    const longest = d3.max([
      ...viable.map(setting => setting.failoverP50Ms),
      ...measurements.map(measurement => measurement.failoverP50Ms),
    ]);
    const x = d3.scaleLinear([0, d3.max(viable, setting => setting.toleratedPauseMs)], [left, width - right]).nice();
    const y = d3.scaleLinear([0, longest * 1.15], [bottom, top]).nice();
    const svg = d3
      .select(element)
      .append('svg')
      .attr('width', width)
      .attr('height', bottom + 44)
      .attr('role', 'img')
      .attr('aria-label', 'Median failover time against the longest tolerated leader pause');
    svg
      .append('g')
      .attr('class', 'axis')
      .attr('transform', 'translate(0,' + bottom + ')')
      .call(
        d3
          .axisBottom(x)
          .ticks(width / 90)
          .tickFormat(formatMillis),
      );
    svg
      .append('g')
      .attr('class', 'axis')
      .attr('transform', 'translate(' + left + ',0)')
      .call(d3.axisLeft(y).ticks(6).tickFormat(formatMillis));
    svg
      .append('text')
      .attr('class', 'muted')
      .attr('x', width - right)
      .attr('y', bottom + 38)
      .attr('text-anchor', 'end')
      .text('longest tolerated leader pause');
    svg
      .append('text')
      .attr('class', 'muted')
      .attr('x', left + 8)
      .attr('y', top + 6)
      .text('median failover time');
    svg
      .append('path')
      .attr('class', 'tune-front')
      .attr(
        'd',
        d3.line(
          s => x(s.toleratedPauseMs),
          s => y(s.failoverP50Ms),
        )(front),
      );
    addTooltip(
      svg
        .append('g')
        .selectAll('circle')
        .data(viable)
        .join('circle')
        .attr('class', s => 'tune-simulated' + (sameSetting(s, chosen) ? ' chosen' : ''))
        .attr('opacity', s => (s.verdict === 'invalid' ? 0.35 : 1))
        .attr('cx', s => x(s.toleratedPauseMs))
        .attr('cy', s => y(s.failoverP50Ms))
        .attr('r', 4),
      describe,
    );
    const marks = svg
      .append('g')
      .selectAll('g')
      .data(measurements)
      .join('g')
      .attr('class', measurement => 'tune-measured' + (sameSetting(measurement, chosen) ? ' chosen' : ''))
      .attr('transform', measurement => 'translate(' + x(measurement.setting.toleratedPauseMs) + ',0)');
    marks
      .append('line')
      .attr('y1', measurement => y(measurement.failoverP50IntervalMs.low ?? measurement.failoverP50Ms))
      .attr('y2', measurement => Math.max(top, y(measurement.failoverP50IntervalMs.high ?? measurement.failoverP50Ms)));
    marks
      .append('rect')
      .attr('x', -5)
      .attr('y', measurement => y(measurement.failoverP50Ms) - 5)
      .attr('width', 10)
      .attr('height', 10);
    // Labels go above and to the left of the front, except for the first settings.
    const first = measurement => x(measurement.setting.toleratedPauseMs) < left + 150;
    marks
      .append('text')
      .attr('x', measurement => (first(measurement) ? 10 : -10))
      .attr('y', measurement => y(measurement.failoverP50Ms) + (first(measurement) ? 18 : -8))
      .attr('text-anchor', measurement => (first(measurement) ? 'start' : 'end'))
      .text(measurement => formatSetting(measurement) + (sameSetting(measurement, chosen) ? ', chosen' : ''));
    addTooltip(
      marks,
      measurement =>
        formatSetting(measurement) +
        ' (measured)\n' +
        measurement.failovers +
        ' failovers: p50 ' +
        formatMillis(measurement.failoverP50Ms) +
        ', p90 ' +
        formatMillis(measurement.failoverP90Ms),
    );
  }

  function drawSettings(element, width) {
    const left = 62,
      right = 14,
      row = 26,
      top = 4;
    const elections = [...new Set(settings.map(setting => setting.electionTimeoutMs))].sort(d3.ascending);
    const heartbeatPercent = setting => setting.heartbeatPercent,
      percentages = [...new Set(settings.map(heartbeatPercent))].sort(d3.ascending);
    const x = d3.scaleBand(elections, [left, width - right]).padding(0.06),
      bottom = top + percentages.length * row;
    const shade = d3.scaleLog(
      [d3.min(viable, s => s.failoverP50Ms), d3.max(viable, s => s.failoverP50Ms)],
      [0.12, 0.75],
    );
    const svg = d3
      .select(element)
      .append('svg')
      .attr('width', width)
      .attr('height', bottom + 44)
      .attr('role', 'img')
      .attr('aria-label', 'Median failover time of all settings');
    percentages.forEach((percent, line) =>
      svg
        .append('text')
        .attr('class', 'muted')
        .attr('x', left - 8)
        .attr('y', top + line * row + 17)
        .attr('text-anchor', 'end')
        .text(percent + ' %'),
    );
    const labelStep = Math.ceil((elections.length * 64) / (width - left - right));
    elections.forEach(
      (election, i) =>
        i % labelStep === 0 &&
        svg
          .append('text')
          .attr('class', 'muted')
          .attr('x', x(election) + x.bandwidth() / 2)
          .attr('y', bottom + 16)
          .attr('text-anchor', 'middle')
          .text(formatMillis(election)),
    );
    svg
      .append('text')
      .attr('class', 'muted')
      .attr('x', width - right)
      .attr('y', bottom + 36)
      .attr('text-anchor', 'end')
      .text('election timeout; rows: heartbeat as a fraction of it');
    const cells = svg
      .append('g')
      .selectAll('g')
      .data(settings)
      .join('g')
      .attr(
        'transform',
        s => 'translate(' + x(s.electionTimeoutMs) + ',' + (top + percentages.indexOf(heartbeatPercent(s)) * row) + ')',
      );
    cells
      .append('rect')
      .attr('class', s => 'tune-cell' + (sameSetting(s, chosen) ? ' chosen' : ''))
      .attr('width', x.bandwidth())
      .attr('height', row - 3)
      .attr('fill-opacity', s => (s.works ? shade(s.failoverP50Ms) : 0));
    cells
      .filter(s => s.verdict !== 'valid')
      .append('text')
      .attr('class', 'muted')
      .attr('x', x.bandwidth() / 2)
      .attr('y', 16)
      .attr('text-anchor', 'middle')
      .text(s => (s.verdict === 'invalid' ? '×' : '?'));
    cells
      .filter(s => s.verdict === 'valid' && x.bandwidth() > 46)
      .append('text')
      .attr('x', x.bandwidth() / 2)
      .attr('y', 16)
      .attr('text-anchor', 'middle')
      .text(s => formatMillis(s.failoverP50Ms));
    addTooltip(cells, describe);
  }

  const charts = { failovers: drawFailovers, front: drawFront, settings: drawSettings };
  document.querySelectorAll('[data-tune]').forEach(element =>
    page.responsive(element, width => {
      element.replaceChildren();
      if (viable.length > 0 || element.getAttribute('data-tune') === 'failovers') {
        charts[element.getAttribute('data-tune')](element, width);
      }
    }),
  );
})();
