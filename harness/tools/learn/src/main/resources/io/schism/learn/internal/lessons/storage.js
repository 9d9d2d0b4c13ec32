// What the browser keeps for the lessons. It may forbid that, and then the answers are only in the URL.
'use strict';

/** The key of the path, with its token, at which this browser last saw `schism learn`. */
const SERVED_AT = 'schism-served-at';

const TOKEN_PATH = /^\/[0-9a-f]{32}\//;

/** Returns a stored text: null if there is none, and undefined if the browser stores nothing. */
function stored(key) {
  try {
    return localStorage.getItem(key);
  } catch {
    return undefined;
  }
}

function store(key, text) {
  try {
    localStorage.setItem(key, text);
  } catch {
    // See above.
  }
}

/** Calls a listener whenever another tab or page may have stored something. */
function onStored(listener) {
  addEventListener('storage', listener);
  addEventListener('pageshow', event => event.persisted && listener());
}

/** Returns the letters that the learner has chosen in a lesson, or undefined if the browser stores nothing. */
function ownAnswers({ id }) {
  const answers = stored(`schism-${id}-answers`);
  return answers === null ? '' : answers;
}

/** Stores the answers. `points` has a 1 or 0 for each answered question, of which only the first ever counts. */
function storeAnswers({ id }, answers, points, questions) {
  const before = stored(`schism-${id}-points`) ?? '',
    first = before + points.join('').slice(before.length);
  store(`schism-${id}-answers`, answers);
  store(`schism-${id}-points`, first);
  if (first.length === questions) {
    store(`schism-${id}-score`, d3.sum([...first]) + '/' + questions);
  }
}

/** Returns the points and the questions of the learner's first score, if there is one. It may be under the number. */
const firstScore = ({ id, number }) =>
  (stored('schism-' + number) ?? stored(`schism-${id}-score`))?.match(/\d+/g)?.map(Number);
