// Helpers for building elements. Text is never parsed as HTML.
'use strict';

const $ = id => document.getElementById(id);
const $input = id => /** @type {HTMLInputElement} */ ($(id));

/** Creates an element. Attributes that start with "on" are listeners; false and null leave out an attribute or a child. */
function h(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes || {})) {
    if (name.startsWith('on')) {
      element.addEventListener(name.slice(2), value);
    } else if (value !== false && value !== null && value !== undefined) {
      element.setAttribute(name, value === true ? '' : value);
    }
  }
  element.append(...present(children));
  return element;
}

const present = children => [children].flat(Infinity).filter(child => child || child === 0);

const button = (id, label, onclick, attributes) => h('button', { type: 'button', id, onclick, ...attributes }, label);

/**
 * Rebuilds an element's content only if the inputs have changed, so that polling does not swallow a click or a text
 * selection. Keeps the keyboard focus on the element with the same id. Returns whether it rebuilt.
 */
function render(element, inputs, build) {
  const key = JSON.stringify(inputs);
  if (element.renderedFrom === key) {
    return false;
  }
  element.renderedFrom = key;
  const focused = element.contains(document.activeElement) && document.activeElement.id;
  element.replaceChildren(...present(build()));
  if (focused && $(focused)) {
    $(focused).focus({ preventScroll: true });
  }
  return true;
}

function setText(element, text) {
  if (element.textContent !== text) {
    element.textContent = text;
  }
}

const formatSeconds = nanos => (nanos / 1e9).toFixed(1) + ' s';
const formatCount = number => number.toLocaleString('en-US');
const formatTraffic = bytes =>
  bytes < 1000 ? bytes + ' B/s' : d3.format('.3~s')(bytes).replace(/(\D)$/, ' $1') + 'B/s';
