// Presents a lesson as a deck of slides. The URL holds the number of the slide and the choices of the class; a lecture
// neither reads nor writes what the browser keeps for a learner.
'use strict';

/**
 * Returns the slides of a lesson. Each has the `answers` given so far, and the number of the answer whose recording is
 * `shown`, or -1 for the situation before a question. It is a `time` in that recording, or a `part` of the text.
 *
 * @param {string} chosen the letters that the class has chosen; the right answer is revealed for the other questions
 */
function deckOf(questions, experiments, chosen) {
  let answers = chosen;
  for (let last; !(last = progressIn(questions, answers).at(-1)).done;) {
    answers += LETTERS[last.question.choices.findIndex(choice => choice.correct)].toUpperCase();
  }
  const slide = (given, shown, content) => ({ answers: answers.slice(0, given), shown, ...content });
  /** A recording without sentences is shown once, at a default time. */
  const pictures = (given, shown, lines, otherwise) =>
    (lines.length ? [...new Set(lines.map(line => line.time + 10))] : [otherwise]).map(time =>
      slide(given, shown, { time }),
    );
  const slidesOf = ({ question, attempts }, place) => {
    const opening = experiments[question.choices[0].experiment],
      // A fix is about the recording before it, and its own is new from the start.
      hasSituation = place === 0 || !question.fix;
    return [
      hasSituation ? pictures(attempts[0].number, -1, situationOf(opening), opening.question - 1) : [],
      attempts.map(({ choice, number }) => {
        const experiment = experiments[choice.experiment],
          told = hasSituation ? situationOf(experiment).length : 0;
        return [
          slide(number, -1, { part: 'open-question' }),
          slide(number + 1, number, { part: 'attempt-' + number }),
          pictures(number + 1, number, experiment.lines.slice(told), Infinity),
        ];
      }),
    ];
  };
  const reached = progressIn(questions, answers),
    last = reached.at(-1).attempts.at(-1).number;
  return [
    slide(0, -1, { part: 'introduction' }),
    ...reached.map(slidesOf).flat(Infinity),
    slide(last + 1, last, { part: 'summary' }),
  ];
}

/** Returns the id of the part of the text that is the slide, or undefined while the picture shows. */
const currentSlide = () => $('text').dataset.slide || undefined;

/** Covers the picture with the part of the text that has an id, or else uncovers it. */
function showPart(id = '') {
  const text = $('text');
  text.dataset.slide = id;
  text.classList.toggle('slide', !!id);
  [...text.children].forEach(part => part.classList.toggle('on-slide', !!id && part.id === id));
}

/** Scrolls a text that is too long for the screen up (-1) or down (1), and returns whether there was more to see. */
function scrollSlide(direction) {
  const text = $('text'),
    margin = parseFloat(getComputedStyle(text).paddingBottom),
    hidden = direction < 0 ? text.scrollTop : text.scrollHeight - text.clientHeight - text.scrollTop;
  text.scrollTop += direction * 0.8 * text.clientHeight;
  return hidden > margin;
}

/**
 * Creates the lecture of a lesson.
 *
 * @param {Function} drawSlide draws the text and the recording of a slide
 */
function lectureOf(questions, experiments, drawSlide) {
  let deck = [],
    index = 0;

  function show(wanted) {
    const next = Math.max(0, Math.min(deck.length - 1, wanted));
    drawSlide(deck[next]);
    index = next;
    showPart(deck[index].part);
    [$('text'), $('viewer')].forEach(element => element.scrollTo(0, 0));
    drawNumber();
  }

  const drawNumber = () => setText($('slide-number'), `${index + 1}/${deck.length}`);

  function goTo(wanted) {
    show(wanted);
    updateLink({ lecture: index ? index + 1 : '', t: null, step: null });
  }

  /** Opens the slide that the URL names, or else the first. */
  function followLink() {
    const link = linkParameters(),
      chosen = link.get('class') ?? '',
      valid = progressIn(questions, chosen).flatMap(step => step.attempts).length;
    deck = deckOf(questions, experiments, chosen.slice(0, valid));
    show((parseInt(link.get('lecture')) || 1) - 1);
  }

  /** Goes on or back by a number of slides, so that a remote's two keys suffice. The next lesson follows the last. */
  function turn(count) {
    if (Math.abs(count) === 1 && currentSlide() && scrollSlide(count)) {
      return;
    }
    if (count === 1 && index === deck.length - 1) {
      $('next-lesson').click();
    } else {
      goTo(index + count);
    }
  }

  /** Takes the choice of the class on the open question, and shows its result. */
  function choose(letter) {
    const chosen = deck[index].answers + letter;
    deck = deckOf(questions, experiments, chosen);
    updateLink({ class: chosen });
    goTo(index + 1);
  }

  /** Shows the question that the slide leads to or answers. */
  function showQuestion() {
    const { answers, shown } = deck[index],
      given = shown < 0 ? answers.length : shown;
    goTo(deck.findIndex(slide => slide.part === 'open-question' && slide.answers.length === given));
  }

  /** Continues from the last sentence up to a time, to which the lecturer has moved within a picture. */
  function moveTo(time) {
    const current = deck[index],
      isSibling = slide => !slide.part && slide.answers === current.answers && slide.shown === current.shown;
    if (current && !current.part) {
      const passed = deck.findLastIndex(slide => isSibling(slide) && slide.time - 10 <= time);
      index = Math.max(passed, deck.findIndex(isSibling));
      drawNumber();
    }
  }

  return { followLink, turn, choose, showQuestion, moveTo };
}
