// The fragment of a page's URL names its view, so that a link opens what its sender saw. Each script keeps its own
// parameters there.
'use strict';

/** Returns the parameters in the fragment. A plain anchor, such as #scope, is the parameter `at`. */
function linkParameters() {
  const fragment = location.hash.slice(1);
  return new URLSearchParams(/[=&]|^(lecture)?$/.test(fragment) ? fragment : { at: fragment });
}

/** Changes parameters in the fragment. null removes one, and an empty string makes it a flag. */
function updateLink(changes) {
  const parameters = linkParameters(),
    before = String(parameters);
  Object.entries(changes).forEach(([name, value]) =>
    value === null ? parameters.delete(name) : parameters.set(name, value),
  );
  if (String(parameters) !== before) {
    const fragment = String(parameters).replace(/=(?=&|$)/g, '');
    history.replaceState(null, '', '#' + fragment.replace(/%2C|%2F|%3A/g, decodeURIComponent));
  }
}

/** Returns the time that the parameter `t` names, in nanoseconds, or NaN. */
const linkedTime = () => Math.round(parseFloat(linkParameters().get('t')) * 1e9);

/** Calls a function now, and whenever the reader goes to another fragment. */
function onLink(follow) {
  addEventListener('hashchange', follow);
  follow();
}
