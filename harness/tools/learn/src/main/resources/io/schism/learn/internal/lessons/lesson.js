// A lesson, or the list of lessons. See io.schism.learn.internal.lessons.LessonSite for the data. The learner's answers
// are in the URL, so a link leads to the same place in the lesson.
'use strict';

Object.assign(TEXTS, {
  lessons: ['lessons', '课程'],
  'lessons.title': ['How replicated systems fail', '复制系统是怎样出错的'],
  'lessons.about': [
    'Predict what will happen, step through a recording of real servers, and choose the fix.',
    '先预测结果，再逐步查看真实服务器的录像，最后选择修复方法。',
  ],
  'lessons.all': ['All lessons', '全部课程'],
  'lesson.number': ['Lesson {0}', '第 {0} 课'],
  'lesson.right': ['✓ That is right.', '✓ 答对了。'],
  'lesson.wrong': ['✗ That is not right.', '✗ 不对。'],
  'lesson.again': ['Try another answer.', '请换一个答案。'],
  'lesson.recorded': ['Recorded on {0}. Step through it with ← and →.', '录制于 {0}。用 ← 和 → 逐步查看。'],
  'lesson.written': ['A hand-written history.', '手写的操作历史。'],
  'lesson.preview': ['Show the situation', '显示当前情形'],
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
  /** The storyboard of the recording in the viewer, if it is that of a schedule. */
  let story = null;
  $('viewer').hidden = false;
  const view = viewer($('viewer'), {
    onMove() {
      markLine();
      showSlide(false);
    },
    onEnd: () => showSlide(true),
    adjust: frame =>
      story
        ? { ...frame, factsOnly: shown < 0, firstEntry: d3.min(Object.keys(story.entryNames), id => parseInt(id)) }
        : frame,
    onDraw: frame => drawStory(story, frame),
  });
  $('topology').before(h('div', { id: 'board' }));
  $('replication').before(h('div', { id: 'objects' }));
  $('lecture').before(button('slide', t('lesson.slide'), () => showSlide(!$('text').classList.contains('slide'))));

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

  /** Opens the recording of an answer, or else the start of what the open question is about. */
  function openRecording(number) {
    shown = attempts()[number] ? number : -1;
    const experiment = experiments[(attempts()[shown]?.choice ?? progress().at(-1).question.choices[0]).experiment];
    const recording = shown < 0 ? beforeAnswer(experiment) : experiment.recording;
    story = experiment.story;
    view.open(
      recording,
      shown >= 0 && experiment.violation && experiment.software ? undefined : experiment.question - 1,
    );
    setText($('subject'), [t('lesson.number', lesson.link.number), experiment.software].filter(Boolean).join(' · '));
  }

  function look(number, time) {
    if (shown !== number) {
      openRecording(number);
    }
    updateLink({ answers: answers || null, show: number, t: null, step: null });
    if (time !== undefined) {
      view.goTo(time + 10);
    }
  }

  function markLine() {
    const lines = [...document.querySelectorAll('.experiment li button')],
      current = lines.findLast(
        line => +line.getAttribute('data-answer') === shown && +line.getAttribute('data-at') <= view.time(),
      );
    lines.forEach(line => line.setAttribute('aria-current', String(line === current)));
  }

  function answer(choice) {
    answers += LETTERS[choice];
    draw();
    shown = -1;
    look(answers.length - 1);
    // Continue reading, and tabbing, at the result.
    const result = $('result-' + shown);
    result.focus({ preventScroll: true });
    $('text').scrollTop = result.offsetTop - 12;
  }

  function drawResult({ choice, number }, question) {
    const { software, lines, schedule, run } = experiments[choice.experiment];
    const line = ({ time, text, kind }, i) =>
      button(`line-${number}-${i}`, text, () => look(number, time), {
        class: kind,
        'data-answer': number,
        'data-at': time,
      });
    return h(
      'div',
      { class: 'result', id: 'result-' + number, tabindex: -1 },
      h('div', { class: 'response' }, h('p', {}, h('b', {}, t(choice.correct ? 'lesson.right' : 'lesson.wrong')))),
      h(
        'div',
        { class: 'experiment' },
        h('small', {}, software ? t('lesson.recorded', software) : t('lesson.written')),
        h(
          'ol',
          {},
          lines.map((each, i) => h('li', {}, line(each, i))),
        ),
      ),
      prose(choice.why),
      prose(question.why),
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
          [h('span', { class: 'number' }, LETTERS[i]), h('span', {}, choice.text)],
          () => answer(i),
          {
            class: 'choice',
            disabled: !open || tried.some(each => each.choice === choice),
            'aria-pressed': String(attempt?.choice === choice),
          },
        ),
      );
    // Each prediction is about an experiment of its own, whose start the learner may want to see.
    const previews = number > 0 && !question.fix && !done;
    return h(
      'div',
      { class: 'question', role: 'group' },
      h('div', {}, prose(question.text)),
      previews &&
        h(
          'p',
          {},
          button('preview', t('lesson.preview'), () => look(-1)),
        ),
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
    render($('text'), answers, () => [
      h('h2', {}, lesson.link.title),
      prose(lesson.introduction),
      reached.map(drawQuestion),
      finished &&
        h(
          'div',
          { class: 'question', id: 'summary' },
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
