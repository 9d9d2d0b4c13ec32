// Helpers shared by all charts: page data, the tooltip, duration formatting and the common time axis.
const page = (() => {
  'use strict';
  const data = JSON.parse(document.getElementById('data').textContent);
  const tooltip = document.getElementById('tooltip');

  /** Returns the text that is in the page's language. */
  const inLanguage = (english, chinese) => (data.language === 'zh' ? chinese : english);

  const OUTCOMES = {
    ok: inLanguage('ok', '成功'),
    precondition: inLanguage('precondition failed', '前提条件不满足'),
    unavailable: inLanguage('unavailable', '不可用'),
    info: inLanguage('indeterminate', '不确定'),
  };

  /** Shows the tooltip at a window position. Sets plain text, so a system's response is never parsed as HTML. */
  function show(text, x, y) {
    tooltip.textContent = text;
    tooltip.hidden = false;
    const box = tooltip.getBoundingClientRect();
    tooltip.style.left = Math.max(4, Math.min(x + 14, innerWidth - box.width - 8)) + 'px';
    tooltip.style.top = (y + 18 + box.height > innerHeight ? Math.max(4, y - box.height - 12) : y + 18) + 'px';
  }

  function hide() {
    tooltip.hidden = true;
  }

  /** Gives the elements of a D3 selection a tooltip on hover and on keyboard focus. */
  function addTooltip(selection, text) {
    return selection
      .on('pointermove', (event, d) => show(text(d), event.clientX, event.clientY))
      .on('pointerleave blur', hide)
      .on('focus', (event, d) => {
        const box = event.currentTarget.getBoundingClientRect();
        show(text(d), box.left, box.bottom - 10);
      });
  }

  const pen = document.createElement('canvas').getContext('2d');

  /** Returns the width in pixels of a label in a chart. The font is a CSS weight and size. */
  function textWidth(text, font = '12px') {
    pen.font = font + ' system-ui, sans-serif';
    return pen.measureText(text).width;
  }

  /** Truncates a label to a width in pixels. */
  function fit(text, width, font) {
    let length = Math.max(0, Math.min(text.length, Math.floor(width / 3)));
    if (length === text.length && textWidth(text, font) <= width) {
      return text;
    }
    for (let needed; length > 1 && (needed = textWidth(text.slice(0, length) + '…', font)) > width;) {
      length = Math.min(length - 1, Math.floor((length * width) / needed));
    }
    return length > 1 ? text.slice(0, length) + '…' : '';
  }

  /** Formats nanoseconds with three significant digits and a unit. */
  function duration(nanos) {
    if (nanos === 0) {
      return '0';
    }
    /** @type {[number, string][]} */
    const units = [
      [1e9, 's'],
      [1e6, 'ms'],
      [1e3, 'µs'],
    ];
    const [size, unit] = units.find(([s]) => nanos >= s) || [1, 'ns'];
    return (size === 1 ? nanos : Number((nanos / size).toPrecision(3))) + ' ' + unit;
  }

  function formatTime(nanos) {
    return data.recording?.lockStep ? 'step ' + Math.floor(nanos / 1e9) : (nanos / 1e9).toFixed(3) + ' s';
  }

  /** Returns a bottom axis for a time scale, labeled in seconds or, for a long range, in minutes or hours. */
  function timeAxis(x, width) {
    const [from, to] = x.domain();
    const [size, unit] = to - from > 3 * 3600e9 ? [3600e9, 'h'] : to - from > 600e9 ? [60e9, 'min'] : [1e9, 's'];
    return d3
      .axisBottom(x)
      .tickValues(d3.ticks(from / size, to / size, width / 110).map(tick => tick * size))
      .tickFormat(nanos => +(nanos / size).toFixed(6) + ' ' + unit);
  }

  /** Draws now and again whenever the width changes. A drawing is never narrower than its margins and labels. */
  function responsive(element, draw) {
    const MIN_WIDTH = 200;
    let width = 0;
    const redraw = () => {
      const newWidth = Math.floor(element.clientWidth);
      if (newWidth > 0 && newWidth !== width) {
        width = newWidth;
        draw(Math.max(MIN_WIDTH, newWidth));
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
    const LEFT = 92,
      NARROW_LEFT = 40,
      RIGHT = 18,
      MIN_RANGE = 1e6;
    const fullRange = [0, Math.max(end, MIN_RANGE)],
      changeListeners = [],
      cursorListeners = [],
      markListeners = [],
      selectListeners = [];
    let domain = fullRange,
      scheduled = false,
      marked = null;

    /**
     * Sets the visible range, clamped to the run.
     *
     * @param {number[]} range
     */
    function set([from, to]) {
      const length = Math.max(MIN_RANGE, Math.min(to - from, fullRange[1]));
      const start = Math.max(0, Math.min(from, fullRange[1] - length));
      domain = [start, start + length];
      if (!scheduled) {
        scheduled = true;
        requestAnimationFrame(() => {
          scheduled = false;
          changeListeners.forEach(listener => listener(domain));
        });
      }
    }

    /** Gives the axis another end, on a page that shows several runs or a growing one, and sets the visible range. */
    function reset(newEnd, range) {
      fullRange[1] = Math.max(newEnd, MIN_RANGE);
      set(range || fullRange);
    }

    /** Zooms in (factor below 1) or out around a fixed point in time. */
    function zoom(factor, center) {
      set([center - (center - domain[0]) * factor, center + (domain[1] - center) * factor]);
    }

    function cursor(nanos) {
      cursorListeners.forEach(listener => listener(nanos));
    }

    /** Marks a time in every chart. */
    function mark(nanos) {
      marked = nanos;
      markListeners.forEach(listener => listener());
    }

    /** Marks a time, and moves the viewer and the node logs to it. The label and the element that was selected are optional. */
    function select(nanos, label, source) {
      if (selectListeners.length) {
        mark(nanos);
        selectListeners.forEach(listener => listener(nanos, label, source));
      }
    }

    // Any element with data-time, in nanoseconds, selects that time.
    const selectElement = element => element && select(Number(element.dataset.time), element.dataset.label, element);
    document.addEventListener('click', event =>
      selectElement(/** @type {Element} */ (event.target).closest('[data-time]')),
    );
    document.addEventListener('keydown', event => {
      if (
        (event.key === 'Enter' || event.key === ' ') &&
        /** @type {Element} */ (event.target).matches('g[data-time]')
      ) {
        event.preventDefault();
        selectElement(event.target);
      }
    });

    /**
     * Binds a chart to the axis: redraws it when the range or width changes, marks violations, shows the shared
     * cross-hair, zooms by drag, wheel and keys. draw(x, width) fills the empty element; it returns the svg and the top and bottom
     * of the plot in it.
     */
    function chart(element, draw) {
      let width = 0,
        x = d3.scaleLinear(),
        plot = null,
        line = null,
        markLine = null,
        drag = null,
        left = LEFT;
      const drawMark = () =>
        markLine &&
        markLine
          .attr('visibility', marked !== null && marked >= domain[0] && marked <= domain[1] ? null : 'hidden')
          .attr('x1', x(marked))
          .attr('x2', x(marked));
      const redraw = () => {
        // The cluster timeline needs its margin only for node names, which are usually short.
        left = element.matches('.short-names') ? NARROW_LEFT : LEFT;
        x = d3.scaleLinear(domain, [left, width - RIGHT]);
        if (element.contains(document.activeElement)) {
          element.focus({ preventScroll: true });
        }
        element.replaceChildren();
        plot = draw(x, width);
        const layer = plot.svg.append('g').attr('class', 'over');
        marks
          .filter(at => at >= domain[0] && at <= domain[1])
          .forEach(at =>
            layer
              .append('line')
              .attr('class', 'violation-marker')
              .attr('x1', x(at))
              .attr('x2', x(at))
              .attr('y1', plot.top)
              .attr('y2', plot.bottom),
          );
        markLine = layer.append('line').attr('class', 'selected-time').attr('y1', plot.top).attr('y2', plot.bottom);
        drawMark();
        line = layer.append('g').attr('class', 'cross-hair').attr('visibility', 'hidden');
        line.append('line').attr('y1', plot.top).attr('y2', plot.bottom);
        line
          .append('text')
          .attr('y', plot.bottom + 18)
          .attr('text-anchor', 'middle');
      };
      const pointerX = event =>
        Math.max(left, Math.min(event.clientX - element.getBoundingClientRect().left, width - RIGHT));
      changeListeners.push(() => width && redraw());
      markListeners.push(drawMark);
      addToolbar(element);
      cursorListeners.push(nanos => {
        if (line) {
          const visible = nanos !== null && nanos >= domain[0] && nanos <= domain[1];
          line
            .attr('visibility', visible ? null : 'hidden')
            .attr('transform', 'translate(' + (visible ? x(nanos) : 0) + ',0)');
          line.select('text').text(visible ? formatTime(nanos) : '');
        }
      });
      element.classList.add('timed');
      element.tabIndex = 0;
      element.addEventListener('pointerdown', event => {
        drag = event.button === 0 ? { from: pointerX(event), selection: null } : null;
      });
      element.addEventListener('pointermove', event => {
        const currentX = pointerX(event);
        cursor(x.invert(currentX));
        if (drag && !drag.selection && Math.abs(currentX - drag.from) > 6) {
          element.setPointerCapture(event.pointerId);
          drag.selection = plot.svg
            .append('rect')
            .attr('class', 'selection')
            .attr('y', plot.top)
            .attr('height', plot.bottom - plot.top);
        }
        if (drag && drag.selection) {
          drag.selection.attr('x', Math.min(currentX, drag.from)).attr('width', Math.abs(currentX - drag.from));
        }
      });
      element.addEventListener('pointerup', event => {
        if (drag && drag.selection) {
          set([drag.from, pointerX(event)].sort((a, b) => a - b).map(x.invert));
        } else if (drag && !(/** @type {Element} */ (event.target).closest('[data-time]'))) {
          select(x.invert(pointerX(event)));
        }
        drag = null;
      });
      element.addEventListener('pointercancel', () => {
        drag = null;
        redraw();
      });
      element.addEventListener('pointerleave', () => cursor(null));
      element.addEventListener('dblclick', () => set(fullRange));
      // The wheel alone scrolls the page. Ctrl+wheel and pinch zoom the chart instead of the page.
      element.addEventListener(
        'wheel',
        event => {
          if (event.ctrlKey || event.metaKey) {
            event.preventDefault();
            zoom(Math.exp(event.deltaY / 300), x.invert(pointerX(event)));
          }
        },
        { passive: false },
      );
      element.addEventListener('keydown', event => {
        const step = (domain[1] - domain[0]) / 5;
        const action = {
          '+': () => zoom(0.5, middle()),
          '=': () => zoom(0.5, middle()),
          '-': () => zoom(2, middle()),
          0: () => set(fullRange),
          ArrowLeft: () => set([domain[0] - step, domain[1] - step]),
          ArrowRight: () => set([domain[0] + step, domain[1] + step]),
          Enter: event.target === element && (() => select(middle(), '', element)),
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

    const middle = () => (domain[0] + domain[1]) / 2;

    /** Puts the visible range and the zoom controls above a chart, unless its section already has them. */
    function addToolbar(element) {
      const section = element.closest('section, .section') || document.body;
      if (section.querySelector('.zoom')) {
        return;
      }
      const bar = d3.create('div').attr('class', 'zoom tools'),
        range = bar.append('span');
      const button = (text, label, action) =>
        bar.append('button').attr('type', 'button').attr('aria-label', label).text(text).on('click', action);
      button('−', inLanguage('zoom out', '缩小'), () => zoom(2, middle()));
      button('+', inLanguage('zoom in', '放大'), () => zoom(0.5, middle()));
      const whole = button(inLanguage('whole run', '全程'), inLanguage('show the whole run', '显示全程'), () =>
        set(fullRange),
      );
      const update = () => {
        whole.attr('aria-pressed', String(domain[0] <= 0 && domain[1] >= fullRange[1]));
        range.text(formatTime(domain[0]) + inLanguage(' to ', ' 至 ') + formatTime(domain[1]));
      };
      changeListeners.push(update);
      update();
      element.before(bar.node());
    }

    return {
      get domain() {
        return domain;
      },
      fullRange,
      marks,
      set,
      reset,
      zoom,
      cursor,
      mark,
      select,
      chart,
      onSelect: listener => selectListeners.push(listener),
      onChange: listener => changeListeners.push(listener),
      onCursor: listener => cursorListeners.push(listener),
    };
  })();

  // Browsers break lines after a hyphen, which would split command-line options.
  document.querySelectorAll('pre.command').forEach(command =>
    command.replaceChildren(
      ...command.textContent.split(' ').flatMap(argument => {
        const span = document.createElement('span');
        span.textContent = argument;
        return [span, ' '];
      }),
    ),
  );

  // A table that scrolls sideways must be reachable by keyboard.
  document
    .querySelectorAll('.scroll, .paper')
    .forEach(box =>
      responsive(box, () =>
        box.scrollWidth > box.clientWidth ? box.setAttribute('tabindex', '0') : box.removeAttribute('tabindex'),
      ),
    );

  document.addEventListener('keydown', event => event.key === 'Escape' && hide());
  document.addEventListener('scroll', hide, { passive: true, capture: true });
  return {
    data,
    inLanguage,
    OUTCOMES,
    show,
    hide,
    addTooltip,
    textWidth,
    fit,
    duration,
    formatTime,
    timeAxis,
    responsive,
    axis,
  };
})();
