// A lesson, or the list of lessons. See io.schism.learn.internal.lessons.LessonSite for the data. The learner's answers
// are in the URL, so a link leads to the same place in the lesson.
'use strict';

Object.assign(TEXTS, {
  lessons: ['lessons', '课程'],
  'lessons.title': ['How Raft works, and how replicated systems fail', 'Raft 怎样工作，复制系统怎样出错'],
  'lessons.about': [
    'Step through a recording of real servers, predict what happens next, and choose the fix. New to Raft? Start with lesson 1.',
    '逐步查看真实服务器的录像，预测接下来的结果，再选择修复方法。初次接触 Raft？请从第 1 课开始。',
  ],
  'lessons.all': ['All lessons', '全部课程'],
  'lesson.number': ['Lesson {0}', '第 {0} 课'],
  'lesson.right': ['✓ That is right.', '✓ 答对了。'],
  'lesson.wrong': ['✗ That is not right.', '✗ 不对。'],
  'lesson.again': ['Try another answer.', '请换一个答案。'],
  'lesson.recorded': ['Recorded on {0}. Choose Next to continue.', '录制于 {0}。点击“下一步”继续。'],
  'lesson.continue': ['Next ›', '下一步 ›'],
  'lesson.next-question': ['Next question', '下一个问题'],
  'lesson.slide': ['Question', '问题'],
  'lesson.run': ['Run it yourself', '自己运行'],
  'lesson.lab': [
    'In the lab, the case {0} tests this in a Raft node that you write. See {1}.',
    '在实验中，用例 {0} 会在你自己编写的 Raft 节点上检验这一点。参见 {1}。',
  ],
  'lesson.score': ['{0} of {1} at the first try', '一次答对 {0}/{1}'],
  'lesson.next': ['Next: {0}', '下一课：{0}'],
  'lesson.checker': ['The checker says: {0}', '检查器的结论：{0}'],
});

/** Returns the recording of an experiment, the lines that tell its story, and the time up to which it gives nothing away. */
function decodeExperiment({ run, moments, story }) {
  if (!story) {
    const timeline = { ...run.timeline, counts: run.timeline.counts.map(() => [[], [], []]) };
    return { recording: { ...run, timeline, clientsOnly: true }, lines: [], question: Infinity };
  }
  const recording = withStory(run, moments, story);
  return {
    recording,
    lines: recording.notes.filter(note => note.kind !== 'step'),
    question: (story.question + 1) * STEP_NANOS,
  };
}

/** Returns a recording as far as it may be seen before the learner answers. */
function beforeAnswer({ recording, question }) {
  const { timeline } = recording,
    end = Math.min(question, timeline.end);
  const calls = timeline.calls.map(call => call.with(5, Math.min(1, call[5])));
  return { ...recording, until: question, timeline: { ...timeline, calls, end, view: null } };
}

/** Returns a frame without the concepts that the text has yet to define: 'term', 'log' or 'quorum'. */
function withoutConcepts(frame, hidden) {
  const [term, log, quorum] = ['term', 'log', 'quorum'].map(concept => hidden.includes(concept));
  return {
    ...frame,
    factsOnly: frame.factsOnly || quorum,
    nodes: frame.nodes.map(node => ({
      ...node,
      term: term ? -1 : node.term,
      raft: log && node.raft ? { ...node.raft, commit: -1 } : node.raft,
    })),
    packets: frame.packets
      .filter(({ message }) => !log || /vote|heartbeat/.test(message.type))
      .map(packet => (term || log ? { ...packet, message: { ...packet.message, original: '' } } : packet)),
  };
}

(() => {
  'use strict';
  const { language, translations, index, chapters, lesson } = page.data,
    LETTERS = 'abcd';

  /** Reads or writes the score of a lesson. A browser may forbid that, which only loses the score. */
  function score(number, text) {
    try {
      return text ? localStorage.setItem('schism-' + number, text) : localStorage.getItem('schism-' + number);
    } catch {
      return null;
    }
  }

  document.documentElement.lang = language;
  document.body.className = lesson ? 'lesson' : 'index';
  $('home').setAttribute('href', index);
  setText($('section'), t('lessons'));
  $('languages').append(
    ...Object.entries(translations)
      .filter(([other]) => other !== language)
      .map(([other, href]) => h('a', { href, lang: other }, other === 'zh' ? '中文' : 'English')),
  );
  if (!lesson) {
    const link = ({ number, title, file }) =>
      h('a', { href: file }, h('span', { class: 'number' }, number), title, h('small', {}, score(number)));
    $('text').append(
      h('h2', {}, t('lessons.title')),
      h('p', {}, t('lessons.about')),
      h(
        'div',
        { class: 'chapters' },
        chapters.map(({ title, lessons }) => h('section', {}, h('h3', {}, title), lessons.map(link))),
      ),
    );
    return;
  }

  const experiments = lesson.experiments.map(experiment => ({ ...experiment, ...decodeExperiment(experiment) }));
  /** The letters that the learner has chosen, in order, and which of those answers the viewer shows, or -1. */
  let answers = '',
    shown = -1;
  /** The experiment in the viewer. */
  let current = experiments[0];
  /** The number of the last question whose situation the learner has seen in full, and how far the first is told. */
  let seen = -1,
    toldUntil = 0;
  $('viewer').hidden = false;
  const view = viewer($('viewer'), {
    onMove() {
      if (shown < 0) {
        toldUntil = Math.max(toldUntil, view.time());
        seen = current.lines.some(line => isAhead(line) && line.time < current.question) ? seen : progress().length - 1;
        draw();
        $('text').scrollTop = $('text').scrollHeight;
      }
      markLine();
      showSlide(false);
    },
    onEnd: () => showSlide(true),
    adjust,
    ownsKeys: true,
    onDraw(frame) {
      $('viewer').setAttribute('data-hidden', hiddenAt(frame.time).join(' '));
      drawStory(current.story, frame);
    },
  });
  $('moment').after(button('continue', t('lesson.continue'), tellNext, { class: 'primary' }));
  $('topology').before(h('div', { id: 'board' }));
  $('replication').before(h('div', { id: 'objects' }));
  $('lecture').before(button('slide', t('lesson.slide'), () => showSlide(!$('text').classList.contains('slide'))));

  const isAhead = line => line.time > view.time();
  const hiddenAt = time =>
    Object.keys(current.hiddenUntil).filter(concept => current.hiddenUntil[concept] > stepAt(time));

  function adjust(frame) {
    if (!current.story) {
      return frame;
    }
    const firstEntry = d3.min(Object.keys(current.story.entryNames), id => parseInt(id));
    return withoutConcepts({ ...frame, firstEntry, factsOnly: shown < 0 }, hiddenAt(frame.time));
  }

  /** Moves to the next sentence, and after the last one to the open question or the summary. */
  function tellNext() {
    const next = current.lines.find(line => isAhead(line) && (shown >= 0 || line.time < current.question));
    if (next) {
      view.goTo(next.time + 10);
    } else if ($('viewer').classList.contains('lecture')) {
      showSlide(true);
    } else {
      readAt($('text').lastElementChild);
    }
  }

  /** Continues reading, and tabbing, at an element of the text. */
  function readAt(element) {
    element.focus({ preventScroll: true });
    element.scrollIntoView({ block: 'nearest' });
  }

  /** Covers the lecture with the text, at the result that the viewer shows or else at the open question. */
  function showSlide(on) {
    const opens = on && !$('text').classList.contains('slide');
    $('text').classList.toggle('slide', on);
    $('slide').setAttribute('aria-pressed', String(on));
    if (opens) {
      const start = $('result-' + shown) ?? /** @type {HTMLElement} */ ($('text').lastElementChild);
      $('text').scrollTop = start.offsetTop - 12;
    }
  }

  const prose = text =>
    text
      .split(/\n\s*\n/)
      .filter(Boolean)
      .map(paragraph => h('p', {}, paragraph));

  /** Returns the questions that have been reached, each with its attempts. A fix is chosen until it is right. */
  function progress() {
    const reached = [];
    let number = 0;
    for (const question of lesson.questions) {
      const step = { question, attempts: [], done: false };
      reached.push(step);
      while (!step.done && question.choices[LETTERS.indexOf(answers[number])]) {
        const choice = question.choices[LETTERS.indexOf(answers[number])];
        step.attempts.push({ choice, number: number++ });
        step.done = choice.correct || !question.fix;
      }
      if (!step.done) {
        break;
      }
    }
    return reached;
  }

  const attempts = () => progress().flatMap(step => step.attempts);
  const situationOf = ({ lines, question }) => lines.filter(line => line.time < question);

  /** Opens the recording of an answer, or else the situation that the open question is about. */
  function openRecording(number) {
    shown = attempts()[number] ? number : -1;
    current = experiments[(attempts()[shown]?.choice ?? progress().at(-1).question.choices[0]).experiment];
    if (shown >= 0) {
      view.open(current.recording, current.violation && current.story ? undefined : current.question - 1);
    } else {
      const [first] = answers ? [] : situationOf(current);
      view.open(beforeAnswer(current), first ? first.time + 10 : current.question - 1);
    }
    setText($('subject'), [t('lesson.number', lesson.link.number), current.software].filter(Boolean).join(' · '));
  }

  function look(number, time) {
    if (shown !== number) {
      openRecording(number);
    }
    updateLink({ answers: answers || null, show: number, t: null, step: null });
    if (time !== undefined) {
      view.goTo(time + 10);
      $('viewer').scrollIntoView({ block: 'nearest' });
    }
  }

  function markLine() {
    const lines = [...document.querySelectorAll('.experiment li button')],
      latest = lines.findLast(
        line => +line.getAttribute('data-answer') === shown && +line.getAttribute('data-at') <= view.time(),
      );
    lines.forEach(line => line.setAttribute('aria-current', String(line === latest)));
  }

  function answer(choice) {
    answers += LETTERS[choice];
    draw();
    shown = -1;
    look(answers.length - 1);
    readAt($('result-' + shown));
  }

  /** Lists sentences, each of which leads to its moment in the recording of an answer. */
  const drawLines = (lines, number) =>
    h(
      'ol',
      {},
      lines.map(({ time, text, kind }) =>
        h(
          'li',
          {},
          button(`line-${number}-${time}`, text, () => look(number, time), {
            class: kind,
            'data-answer': number,
            'data-at': time,
          }),
        ),
      ),
    );

  /** Lists the sentences before the first question, as far as the learner has come. */
  function drawSituation({ question, attempts: tried }, lines) {
    const { software } = experiments[question.choices[0].experiment];
    return (
      software &&
      h(
        'div',
        { class: 'experiment' },
        h('small', {}, t('lesson.recorded', software)),
        drawLines(lines, tried.length ? 0 : -1),
      )
    );
  }

  function drawResult({ choice, number }, question) {
    const experiment = experiments[choice.experiment],
      { lines, schedule, run } = experiment;
    return h(
      'div',
      { class: 'result', id: 'result-' + number, tabindex: -1 },
      h('div', { class: 'response' }, h('p', {}, h('b', {}, t(choice.correct ? 'lesson.right' : 'lesson.wrong')))),
      prose(choice.why),
      prose(question.why),
      h(
        'div',
        { class: 'experiment' },
        drawLines(number ? lines : lines.slice(situationOf(experiment).length), number),
      ),
      schedule &&
        h(
          'details',
          { class: 'experiment' },
          h('summary', {}, t('lesson.run')),
          h('pre', {}, './schism play ' + schedule),
          run.notes.filter(note => note.kind === 'violation').map(note => h('p', {}, t('lesson.checker', note.text))),
        ),
    );
  }

  function drawQuestion({ question, attempts: tried, done }, number) {
    const choices = (attempt, open) =>
      question.choices.map((choice, i) =>
        button(
          open ? 'choice-' + LETTERS[i] : null,
          [h('span', { class: 'number' }, done && choice.correct ? '✓' : LETTERS[i]), h('span', {}, choice.text)],
          () => answer(i),
          {
            class: 'choice',
            disabled: !open || tried.some(each => each.choice === choice),
            'aria-pressed': String(attempt?.choice === choice),
          },
        ),
      );
    // A prediction is about an experiment of its own, which the learner sees first.
    if (!question.fix && !done && number > seen) {
      const show = () => {
        look(-1);
        readAt($('text').lastElementChild);
      };
      return (
        number > 0 &&
        h('p', { tabindex: -1 }, button('next-question', t('lesson.next-question'), show, { class: 'primary' }))
      );
    }
    return h(
      'div',
      { class: 'question', role: 'group', tabindex: -1 },
      h('div', {}, prose(question.text)),
      tried.map((attempt, i) => [
        i > 0 && h('p', {}, t('lesson.again')),
        choices(attempt, false),
        drawResult(attempt, question),
      ]),
      !done && [tried.length > 0 && h('p', {}, t('lesson.again')), choices(null, true)],
    );
  }

  function draw() {
    const reached = progress(),
      finished = reached.length === lesson.questions.length && reached.at(-1).done,
      points = reached.filter(step => step.attempts[0]?.choice.correct).length;
    if (finished) {
      score(lesson.link.number, `✓ ${points}/${reached.length}`);
    }
    const situation = situationOf(experiments[0]).filter(line => answers || line.time <= toldUntil);
    render($('text'), [answers, seen, situation.length], () => [
      h('div', { id: 'introduction' }, h('h2', {}, lesson.link.title), prose(lesson.introduction)),
      drawSituation(reached[0], situation),
      reached.map(drawQuestion),
      finished &&
        h(
          'div',
          { class: 'question', id: 'summary', tabindex: -1 },
          h('div', {}, h('p', {}, t('lesson.score', points, reached.length))),
          prose(lesson.summary),
          lesson.lab && [
            h('p', {}, t('lesson.lab', lesson.lab.name, 'docs/' + lesson.lab.guide)),
            h('pre', {}, './schism maelstrom raft --bin NODE --case ' + lesson.lab.name),
          ],
          h(
            'p',
            {},
            h(
              'a',
              { href: lesson.next?.file ?? index },
              lesson.next ? t('lesson.next', lesson.next.title) : t('lessons.all'),
            ),
          ),
        ),
    ]);
  }

  function followLink() {
    const link = linkParameters();
    answers = link.get('answers') ?? '';
    answers = answers.slice(0, attempts().length);
    draw();
    openRecording(+(link.get('show') ?? answers.length - 1));
    $('text').scrollTop = ($('result-' + shown)?.offsetTop ?? 0) - 12;
    view.followLink();
  }

  addEventListener('hashchange', followLink);
  followLink();
})();
