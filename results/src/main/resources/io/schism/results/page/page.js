// Helpers shared by all charts: page data, the tooltip, duration formatting and the common time axis.
const page = (() => {
  "use strict";
  const data = JSON.parse(document.getElementById("data").textContent);
  const tooltip = document.getElementById("tooltip");

  /** Shows the tooltip at a window position. Sets plain text, so a system's response is never parsed as HTML. */
  function show(text, x, y) {
    tooltip.textContent = text;
    tooltip.hidden = false;
    const box = tooltip.getBoundingClientRect();
    tooltip.style.left = Math.max(4, Math.min(x + 14, innerWidth - box.width - 8)) + "px";
    tooltip.style.top = (y + 18 + box.height > innerHeight ? Math.max(4, y - box.height - 12) : y + 18) + "px";
  }

  function hide() {
    tooltip.hidden = true;
  }

  /** Formats nanoseconds with three significant digits and a unit. */
  function duration(nanos) {
    if (nanos === 0) {
      return "0";
    }
    const units = [[1e9, "s"], [1e6, "ms"], [1e3, "µs"]];
    const [size, unit] = units.find(([s]) => nanos >= s) || [1, "ns"];
    return (size === 1 ? nanos : Number((nanos / size).toPrecision(3))) + " " + unit;
  }

  function formatTime(nanos) {
    return (nanos / 1e9).toFixed(3) + " s";
  }

  /** Returns a bottom axis for a time scale, labeled in seconds or, for a long range, in minutes or hours. */
  function timeAxis(x, width) {
    const [from, to] = x.domain();
    const [size, unit] = to - from > 3 * 3600e9 ? [3600e9, "h"] : to - from > 600e9 ? [60e9, "min"] : [1e9, "s"];
    return d3.axisBottom(x).tickValues(d3.ticks(from / size, to / size, width / 110).map(tick => tick * size))
      .tickFormat(nanos => +(nanos / size).toFixed(6) + " " + unit);
  }

  /** Draws now and again whenever the width changes. */
  function responsive(element, draw) {
    let width = 0;
    const redraw = () => {
      const newWidth = Math.floor(element.clientWidth);
      if (newWidth > 0 && newWidth !== width) {
        width = newWidth;
        draw(newWidth);
      }
    };
    new ResizeObserver(redraw).observe(element);
    redraw();
  }

  /**
   * The time axis shared by all charts, in nanoseconds since the start of the run.
   * Zooming or hovering over one chart applies to all of them.
   */
  const axis = (() => {
    const { end, marks } = data.axis || { end: 1, marks: [] };
    const LEFT = 84, RIGHT = 18, MIN_RANGE = 1e6, MAX_RANGE = Math.max(end, MIN_RANGE);
    const fullRange = [0, MAX_RANGE], changeListeners = [], cursorListeners = [];
    let domain = fullRange, scheduled = false;

    /** Sets the visible range, clamped to the run. */
    function set([from, to]) {
      const length = Math.max(MIN_RANGE, Math.min(to - from, MAX_RANGE));
      const start = Math.max(0, Math.min(from, MAX_RANGE - length));
      domain = [start, start + length];
      if (!scheduled) {
        scheduled = true;
        requestAnimationFrame(() => {
          scheduled = false;
          changeListeners.forEach(listener => listener(domain));
        });
      }
    }

    /** Zooms in (factor below 1) or out around a fixed point in time. */
    function zoom(factor, center) {
      set([center - (center - domain[0]) * factor, center + (domain[1] - center) * factor]);
    }

    function cursor(nanos) {
      cursorListeners.forEach(listener => listener(nanos));
    }

    /**
     * Binds a chart to the axis: redraws it when the range or width changes, marks violations, shows the shared
     * cross-hair, zooms by drag, wheel and keys. draw(x, width) fills the empty element; it returns the svg and the top and bottom
     * of the plot in it.
     */
    function chart(element, draw) {
      let width = 0, x = d3.scaleLinear(), plot = null, line = null, drag = null;
      const redraw = () => {
        x = d3.scaleLinear(domain, [LEFT, width - RIGHT]);
        element.replaceChildren();
        plot = draw(x, width);
        const layer = plot.svg.append("g").attr("class", "over");
        marks.filter(at => at >= domain[0] && at <= domain[1]).forEach(at =>
          layer.append("line").attr("class", "violation-marker").attr("x1", x(at)).attr("x2", x(at)).attr("y1", plot.top).attr("y2", plot.bottom));
        line = layer.append("g").attr("class", "cross-hair").attr("visibility", "hidden");
        line.append("line").attr("y1", plot.top).attr("y2", plot.bottom);
        line.append("text").attr("y", plot.bottom + 18).attr("text-anchor", "middle");
      };
      const pointerX = event => Math.max(LEFT, Math.min(event.clientX - element.getBoundingClientRect().left, width - RIGHT));
      changeListeners.push(() => width && redraw());
      cursorListeners.push(nanos => {
        if (line) {
          const visible = nanos !== null && nanos >= domain[0] && nanos <= domain[1];
          line.attr("visibility", visible ? null : "hidden").attr("transform", "translate(" + (visible ? x(nanos) : 0) + ",0)");
          line.select("text").text(visible ? formatTime(nanos) : "");
        }
      });
      element.classList.add("timed");
      element.tabIndex = 0;
      element.addEventListener("pointerdown", event => {
        drag = event.button === 0 ? { from: pointerX(event), selection: null } : null;
      });
      element.addEventListener("pointermove", event => {
        const currentX = pointerX(event);
        cursor(x.invert(currentX));
        if (drag && !drag.selection && Math.abs(currentX - drag.from) > 6) {
          element.setPointerCapture(event.pointerId);
          drag.selection = plot.svg.append("rect").attr("class", "selection").attr("y", plot.top).attr("height", plot.bottom - plot.top);
        }
        if (drag && drag.selection) {
          drag.selection.attr("x", Math.min(currentX, drag.from)).attr("width", Math.abs(currentX - drag.from));
        }
      });
      element.addEventListener("pointerup", event => {
        if (drag && drag.selection) {
          set([drag.from, pointerX(event)].sort((a, b) => a - b).map(x.invert));
        }
        drag = null;
      });
      element.addEventListener("pointercancel", () => {
        drag = null;
        redraw();
      });
      element.addEventListener("pointerleave", () => cursor(null));
      element.addEventListener("dblclick", () => set(fullRange));
      // The wheel alone scrolls the page. Ctrl+wheel and pinch zoom the chart instead of the page.
      element.addEventListener("wheel", event => {
        if (event.ctrlKey || event.metaKey) {
          event.preventDefault();
          zoom(Math.exp(event.deltaY / 300), x.invert(pointerX(event)));
        }
      }, { passive: false });
      element.addEventListener("keydown", event => {
        const step = (domain[1] - domain[0]) / 5;
        const action = {
          "+": () => zoom(0.5, middle()), "=": () => zoom(0.5, middle()), "-": () => zoom(2, middle()), "0": () => set(fullRange),
          ArrowLeft: () => set([domain[0] - step, domain[1] - step]), ArrowRight: () => set([domain[0] + step, domain[1] + step]),
        }[event.key];
        if (action && !event.ctrlKey && !event.metaKey && !event.altKey) {
          event.preventDefault();
          action();
        }
      });
      responsive(element, newWidth => {
        width = newWidth;
        redraw();
      });
    }

    /** Shows a toolbar with the visible range and zoom controls while zoomed in. */
    const bar = document.createElement("div"), rangeLabel = document.createElement("span");
    bar.id = "zoom";
    bar.hidden = true;
    bar.append(rangeLabel);
    const middle = () => (domain[0] + domain[1]) / 2;
    for (const [text, label, action] of [["−", "zoom out", () => zoom(2, middle())], ["+", "zoom in", () => zoom(0.5, middle())],
      ["whole run", "show the whole run", () => set(fullRange)]]) {
      const button = document.createElement("button");
      button.type = "button";
      button.textContent = text;
      button.setAttribute("aria-label", label);
      button.addEventListener("click", action);
      bar.append(button);
    }
    document.body.append(bar);
    changeListeners.push(() => {
      bar.hidden = domain[0] <= 0 && domain[1] >= MAX_RANGE;
      rangeLabel.textContent = formatTime(domain[0]) + " to " + formatTime(domain[1]);
    });

    return {
      get domain() {
        return domain;
      },
      fullRange, marks, set, zoom, cursor, chart,
      onChange: listener => changeListeners.push(listener),
      onCursor: listener => cursorListeners.push(listener),
    };
  })();

  // Browsers break lines after a hyphen, which would split command-line options.
  document.querySelectorAll("pre.command").forEach(command => command.replaceChildren(...command.textContent.split(" ").flatMap(argument => {
    const span = document.createElement("span");
    span.textContent = argument;
    return [span, " "];
  })));

  // Printing clips wide diagrams, so expand the tables that hold the same data.
  addEventListener("beforeprint", () => document.querySelectorAll("details").forEach(details => { details.open = true; }));
  document.addEventListener("keydown", event => event.key === "Escape" && hide());
  document.addEventListener("scroll", hide, { passive: true, capture: true });
  return { data, show, hide, duration, formatTime, timeAxis, responsive, axis };
})();
