// Draws failover time against tolerated pause, and a heat map of all settings. Times are in milliseconds.
(() => {
  "use strict";
  const { settings, front, measured, chosen, pauseMs: pause } = page.data;
  const words = millis => page.duration(millis * 1e6);
  const name = setting => words(setting.heartbeatMs) + "/" + words(setting.electionTimeoutMs);
  const same = (a, b) => Boolean(a && b) && a.heartbeatMs === b.heartbeatMs && a.electionTimeoutMs === b.electionTimeoutMs;
  const works = settings.filter(setting => setting.works);

  function describe(setting) {
    return name(setting) + " (simulated)\nfailover p50 " + words(setting.failoverP50Ms) + ", p90 " + words(setting.failoverP90Ms)
      + "\npauses up to " + words(setting.toleratedPauseMs) + " cause no election";
  }

  function addTooltip(selection, text) {
    selection.on("pointermove", (event, datum) => page.show(text(datum), event.clientX, event.clientY)).on("pointerleave", page.hide);
  }

  function drawFront(element, width) {
    const left = 62, right = 30, top = 14, bottom = 300;
    const found = measured.map(each => ({ ...each, setting: settings.find(setting => same(setting, each)) })).filter(each => each.setting);
    const longest = d3.max([...works.map(setting => setting.failoverP50Ms), ...found.map(each => each.failoverP50Ms)]);
    const x = d3.scaleLinear([0, d3.max([pause, ...works.map(setting => setting.toleratedPauseMs)])], [left, width - right]).nice();
    const y = d3.scaleLinear([0, longest * 1.15], [bottom, top]).nice();
    const svg = d3.select(element).append("svg").attr("width", width).attr("height", bottom + 44).attr("role", "img")
      .attr("aria-label", "Median failover time against the longest tolerated leader pause");
    svg.append("g").attr("class", "axis").attr("transform", "translate(0," + bottom + ")").call(d3.axisBottom(x).ticks(width / 90).tickFormat(words));
    svg.append("g").attr("class", "axis").attr("transform", "translate(" + left + ",0)").call(d3.axisLeft(y).ticks(6).tickFormat(words));
    svg.append("text").attr("class", "quiet").attr("x", width - right).attr("y", bottom + 38).attr("text-anchor", "end").text("longest tolerated leader pause");
    svg.append("text").attr("class", "quiet").attr("x", left + 8).attr("y", top + 6).text("outage, median");
    svg.append("line").attr("class", "tune-pause").attr("x1", x(pause)).attr("x2", x(pause)).attr("y1", top + 14).attr("y2", bottom);
    const leftward = x(pause) > width / 2;
    svg.append("text").attr("class", "fault-name").attr("x", x(pause) + (leftward ? -6 : 6)).attr("y", bottom - 8)
      .attr("text-anchor", leftward ? "end" : "start").text(words(pause) + " must be tolerated");
    svg.append("path").attr("class", "tune-front").attr("d", d3.line(s => x(s.toleratedPauseMs), s => y(s.failoverP50Ms))(front));
    addTooltip(svg.append("g").selectAll("circle").data(works).join("circle").attr("class", "tune-simulated")
      .attr("cx", s => x(s.toleratedPauseMs)).attr("cy", s => y(s.failoverP50Ms)).attr("r", 4), describe);
    const marks = svg.append("g").selectAll("g").data(found).join("g").attr("class", each => "tune-measured" + (same(each, chosen) ? " chosen" : ""))
      .attr("transform", each => "translate(" + x(each.setting.toleratedPauseMs) + ",0)");
    marks.append("line").attr("y1", each => y(each.failoverP50IntervalMs.low ?? each.failoverP50Ms))
      .attr("y2", each => Math.max(top, y(each.failoverP50IntervalMs.high ?? each.failoverP50Ms)));
    marks.append("rect").attr("x", -5).attr("y", each => y(each.failoverP50Ms) - 5).attr("width", 10).attr("height", 10);
    // Labels go above and to the left of the front, except for the first settings.
    const first = each => x(each.setting.toleratedPauseMs) < left + 150;
    marks.append("text").attr("x", each => first(each) ? 10 : -10).attr("y", each => y(each.failoverP50Ms) + (first(each) ? 18 : -8))
      .attr("text-anchor", each => first(each) ? "start" : "end").text(each => name(each) + (same(each, chosen) ? ", chosen" : ""));
    addTooltip(marks, each => name(each) + " (measured)\n" + each.failovers + " failovers: p50 " + words(each.failoverP50Ms) + ", p90 "
      + words(each.failoverP90Ms));
  }

  function drawSettings(element, width) {
    const left = 62, right = 14, row = 26, top = 4;
    const elections = [...new Set(settings.map(setting => setting.electionTimeoutMs))].sort(d3.ascending);
    const share = setting => setting.heartbeatPercent, shares = [...new Set(settings.map(share))].sort(d3.ascending);
    const x = d3.scaleBand(elections, [left, width - right]).padding(0.06), bottom = top + shares.length * row;
    const shade = d3.scaleLog([d3.min(works, s => s.failoverP50Ms), d3.max(works, s => s.failoverP50Ms)], [0.12, 0.75]);
    const svg = d3.select(element).append("svg").attr("width", width).attr("height", bottom + 44).attr("role", "img").attr("aria-label", "Median failover time of all settings");
    shares.forEach((percent, line) => svg.append("text").attr("class", "quiet").attr("x", left - 8).attr("y", top + line * row + 17).attr("text-anchor", "end").text(percent + " %"));
    const every = Math.ceil(elections.length * 64 / (width - left - right));
    elections.forEach((election, i) => i % every === 0 && svg.append("text").attr("class", "quiet").attr("x", x(election) + x.bandwidth() / 2).attr("y", bottom + 16)
      .attr("text-anchor", "middle").text(words(election)));
    svg.append("text").attr("class", "quiet").attr("x", width - right).attr("y", bottom + 36).attr("text-anchor", "end").text("election timeout; rows: heartbeat as a fraction of it");
    const cells = svg.append("g").selectAll("g").data(settings).join("g")
      .attr("transform", s => "translate(" + x(s.electionTimeoutMs) + "," + (top + shares.indexOf(share(s)) * row) + ")");
    cells.append("rect").attr("class", s => "tune-cell" + (same(s, chosen) ? " chosen" : "")).attr("width", x.bandwidth()).attr("height", row - 3)
      .attr("fill-opacity", s => s.works ? shade(s.failoverP50Ms) : 0);
    cells.filter(s => !s.works || s.toleratedPauseMs < pause).append("text").attr("class", "quiet").attr("x", x.bandwidth() / 2).attr("y", 16).attr("text-anchor", "middle").text("×");
    cells.filter(s => s.works && s.toleratedPauseMs >= pause && x.bandwidth() > 46).append("text").attr("x", x.bandwidth() / 2).attr("y", 16).attr("text-anchor", "middle").text(s => words(s.failoverP50Ms));
    addTooltip(cells, describe);
  }

  const charts = { front: drawFront, settings: drawSettings };
  document.querySelectorAll("[data-tune]").forEach(element => page.responsive(element, width => {
    element.replaceChildren();
    if (works.length > 0) {
      charts[element.dataset.tune](element, width);
    }
  }));
})();
