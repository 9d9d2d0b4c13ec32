// Where a string of answers leads in a lesson. A capital letter is an answer that a lecturer has revealed.
'use strict';

const LETTERS = 'abcd';

/** Returns the questions that answers reach, each with its attempts. A fix is chosen until it is right. */
function progressIn(questions, answers) {
  const reached = [];
  let number = 0;
  for (const question of questions) {
    const step = { question, attempts: [], done: false };
    reached.push(step);
    const chosen = () => question.choices[LETTERS.indexOf(answers[number]?.toLowerCase())];
    while (!step.done && chosen()) {
      const choice = chosen();
      step.attempts.push({ choice, revealed: !LETTERS.includes(answers[number]), number: number++ });
      step.done = choice.correct || !question.fix;
    }
    if (!step.done) {
      break;
    }
  }
  return reached;
}

/** Returns the sentences of an experiment that come before its question. */
const situationOf = ({ lines, question }) => lines.filter(line => line.time < question);
