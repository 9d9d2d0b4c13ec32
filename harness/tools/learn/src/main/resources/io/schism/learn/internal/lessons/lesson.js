// A lesson, or the list of lessons. See io.schism.learn.internal.lessons.LessonSite for the data. The browser keeps the
// learner's answers. They are in the URL too, so a link leads to the same place, but never replaces its reader's own.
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
  'lesson.solution': ['The right answer is {0}: {1}', '正确答案是 {0}：{1}'],
  'lesson.restart': ['Start again', '重新开始'],
  'lesson.linked': ['These answers come from a link, and do not count as yours.', '这些答案来自链接，不计入你的成绩。'],
  'lesson.own': ['Go to mine', '回到我的答案'],
  'lesson.first-score': ['Your first score, {0} of {1}, stays.', '你的首次成绩 {0}/{1} 保持不变。'],
  'lesson.again': ['Try another answer', '换一个答案'],
  'lesson.recorded': ['Recorded on {0}. Choose Next to continue.', '录制于 {0}。点击“下一步”继续。'],
  'lesson.continue': ['Next ›', '下一步 ›'],
  'lesson.next-question': ['Next question', '下一个问题'],
  'lesson.slide': ['Question', '问题'],
  'lesson.run': ['Run it yourself', '自己运行'],
  'lesson.lab': [
    'In the lab, the case {0} tests this in a Raft node that you write:',
    '在实验中，用例 {0} 会在你自己编写的 Raft 节点上检验这一点：',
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
  const { language, translations, index, chapters, lesson } = page.data;

  if (TOKEN_PATH.test(location.pathname)) {
    store(SERVED_AT, location.pathname.match(TOKEN_PATH)[0]);
  }
  document.documentElement.lang = language;
  document.body.className = lesson ? 'lesson' : 'index';
  $('home').setAttribute('href', index);
  setText($('section'), t('lessons'));
  $('languages').append(
    ...Object.entries(translations)
      .filter(([other]) => other !== language)
      .map(([other, href]) =>
        h(
          'a',
          { href, lang: other, onclick: event => (event.target.hash = location.hash) },
          other === 'zh' ? '中文' : 'English',
        ),
      ),
  );
  if (!lesson) {
    const mark = (points = 0, questions = 0) => (points === questions ? '✓ ' : '') + points + '/' + questions;
    const link = entry =>
      h(
        'a',
        { href: entry.file },
        h('span', { class: 'number' }, entry.number),
        entry.title,
        firstScore(entry) && h('small', { title: t('lesson.score', ...firstScore(entry)) }, mark(...firstScore(entry))),
      );
    const drawList = () =>
      render(
        $('text'),
        chapters.map(({ lessons }) => lessons.map(firstScore)),
        () => [
          h('h2', {}, t('lessons.title')),
          h('p', {}, t('lessons.about')),
          h(
            'div',
            { class: 'chapters' },
            chapters.map(({ title, lessons }) => h('section', {}, h('h3', {}, title), lessons.map(link))),
          ),
        ],
      );
    onStored(drawList);
    drawList();
    return;
  }

  const experiments = lesson.experiments.map(experiment => ({ ...experiment, ...decodeExperiment(experiment) }));
  /** The letters that have been chosen, in order, and which of those answers the viewer shows, or -1. */
  let answers = '',
    shown = -1;
  /** Whether the answers are those of a link, and not the learner's. */
  let linked = false;
  /** The experiment in the viewer. */
  let current = experiments[0];
  /** The number of the last question whose situation the learner has seen in full, and how far the first is told. */
  let seen = -1,
    toldUntil = 0;
  /** Whether the page shows the slides of a lecture. */
  let presenting = false;
  const lecture = lectureOf(lesson.questions, experiments, drawSlide);
  $('viewer').hidden = false;
  const view = viewer($('viewer'), {
    onMove() {
      if (presenting) {
        lecture.moveTo(view.time());
      } else if (shown < 0) {
        toldUntil = Math.max(toldUntil, view.time());
        seen = current.lines.some(line => isAhead(line) && line.time < current.question) ? seen : progress().length - 1;
        draw();
        $('text').scrollTop = $('text').scrollHeight;
      }
      markLine();
    },
    onLecture() {
      updateLink({ class: null, t: null, step: null });
      followLink();
    },
    onTurn: lecture.turn,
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
  $('lecture').before(h('span', { id: 'slide-number' }), button('slide', t('lesson.slide'), lecture.showQuestion));
  $('languages').before(button('restart', t('lesson.restart'), restart));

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
    if (presenting) {
      lecture.turn(1);
    } else if (next) {
      view.goTo(next.time + 10);
    } else {
      readAt($('text').lastElementChild);
    }
  }

  /** Continues reading, and tabbing, at an element of the text. */
  function readAt(element) {
    element.focus({ preventScroll: true });
    element.scrollIntoView({ block: 'nearest' });
  }

  function drawSlide(slide) {
    answers = slide.answers;
    draw();
    openRecording(slide.shown, slide.time);
  }

  const prose = text =>
    text
      .split(/\n\s*\n/)
      .filter(Boolean)
      .map(paragraph => h('p', {}, paragraph));

  const progress = () => progressIn(lesson.questions, answers);
  const attempts = () => progress().flatMap(step => step.attempts);
  const points = () =>
    progress().flatMap(({ attempts: [first] }) => (first ? [+(first.choice.correct && !first.revealed)] : []));

  /** Opens the recording of an answer, or else the situation that the open question is about, at any time given. */
  function openRecording(number, time) {
    shown = attempts()[number] ? number : -1;
    current = experiments[(attempts()[shown]?.choice ?? progress().at(-1).question.choices[0]).experiment];
    if (shown >= 0) {
      const atViolation = current.violation && current.story;
      view.open(current.recording, time ?? (atViolation ? undefined : current.question - 1));
    } else {
      const [first] = answers ? [] : situationOf(current);
      view.open(beforeAnswer(current), time ?? (first ? first.time + 10 : current.question - 1));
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

  function keepAnswers() {
    if (!linked) {
      storeAnswers(lesson.link, answers, points(), lesson.questions.length);
    }
  }

  function answer(letter) {
    answers += letter;
    keepAnswers();
    draw();
    shown = -1;
    look(answers.length - 1);
    readAt($('result-' + shown));
  }

  /** Shows the answers that the browser keeps. */
  function showOwn() {
    updateLink({ answers: null, show: null, t: null, step: null });
    followLink();
  }

  /** Takes the lesson again, which leaves the first score as it is. */
  function restart() {
    answers = '';
    keepAnswers();
    showOwn();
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

  function drawResult({ choice, revealed, number }, question) {
    const experiment = experiments[choice.experiment],
      { lines, schedule, run } = experiment,
      right = question.choices.findIndex(each => each.correct);
    const response = [
      !revealed && t(choice.correct ? 'lesson.right' : 'lesson.wrong'),
      (revealed || !(choice.correct || question.fix)) &&
        t('lesson.solution', LETTERS[right], question.choices[right].text),
    ];
    // The choices that are left follow the whole result, and may be out of view.
    const retry =
      question.fix &&
      !choice.correct &&
      number === answers.length - 1 &&
      button('retry', t('lesson.again'), () => readAt($('open-question')), { class: 'prompt' });
    return h(
      'div',
      { class: 'result', id: 'result-' + number, tabindex: -1 },
      h('div', { class: 'response' }, h('p', {}, h('b', {}, present(response).join(' ')), ' ', retry)),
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
          h('pre', {}, playCommands(experiment)),
          run.notes
            .filter(note => note.kind === 'violation')
            .map(note => h('p', {}, t('lesson.checker', describeViolation(callsOf(run), note)[0]))),
        ),
    );
  }

  /** The sentences hold for the release of the recording, but another etcd may be the default. */
  function playCommands({ schedule, software }) {
    const release = /^etcd (\d+\.\d+)/.exec(software)?.[1];
    return release
      ? `./schism fetch etcd ${release}\n./schism play ${schedule} --binary ${release}`
      : './schism play ' + schedule;
  }

  function drawQuestion({ question, attempts: tried, done }, number) {
    const drawChoice = (choice, i, attempt) => {
      const right = attempt && choice.correct && (attempt.choice === choice || !question.fix),
        chosen = attempt?.choice === choice && !attempt.revealed;
      return button(
        attempt ? null : 'choice-' + LETTERS[i],
        [
          h('span', { class: 'number' }, LETTERS[i]),
          h('span', {}, choice.text),
          (right || chosen) && h('b', {}, right ? '✓' : '✗'),
        ],
        () => (presenting ? lecture.choose : answer)(LETTERS[i]),
        {
          class: right ? 'choice right' : 'choice',
          disabled: !!attempt || tried.some(each => each.choice === choice),
          'aria-pressed': String(chosen),
        },
      );
    };
    /** Returns an attempt with its result, or without one, the open choices. Each can be a slide. */
    const part = (attempt, i) =>
      h(
        'div',
        {
          class: i ? 'question again' : 'question',
          id: attempt ? 'attempt-' + attempt.number : 'open-question',
          role: 'group',
          tabindex: -1,
        },
        h('div', {}, prose(question.text)),
        i > 0 && h('p', { class: 'prompt' }, t('lesson.again')),
        question.choices.map((choice, place) => drawChoice(choice, place, attempt)),
        attempt && drawResult(attempt, question),
      );
    // A prediction is about an experiment of its own, which the learner sees first.
    if (!question.fix && !done && number > seen && !presenting) {
      const show = () => {
        look(-1);
        readAt($('text').lastElementChild);
      };
      return (
        number > 0 &&
        h('p', { tabindex: -1 }, button('next-question', t('lesson.next-question'), show, { class: 'primary' }))
      );
    }
    return [...tried, ...(done ? [] : [null])].map(part);
  }

  function drawScore() {
    const score = [d3.sum(points()), lesson.questions.length],
      first = firstScore(lesson.link) ?? score;
    return h(
      'div',
      { class: 'score' },
      h('p', {}, t('lesson.score', ...score)),
      first[0] !== score[0] && h('small', {}, t('lesson.first-score', ...first)),
    );
  }

  function drawSummary() {
    const next = lesson.next ? lesson.next.file + (presenting ? '#lecture' : '') : index;
    return h(
      'div',
      { class: 'question', id: 'summary', tabindex: -1 },
      !presenting && drawScore(),
      prose(lesson.summary),
      lesson.lab && [
        h('p', {}, t('lesson.lab', lesson.lab.name)),
        h('pre', {}, './schism maelstrom raft --bin NODE --case ' + lesson.lab.name),
      ],
      h(
        'p',
        {},
        h('a', { id: 'next-lesson', href: next }, lesson.next ? t('lesson.next', lesson.next.title) : t('lessons.all')),
      ),
    );
  }

  function draw() {
    const reached = progress(),
      situation = situationOf(experiments[0]).filter(line => answers || line.time <= toldUntil);
    $('restart').hidden = presenting || linked || !answers;
    render($('text'), [answers, linked, presenting, seen, situation.length], () => [
      h('div', { id: 'introduction' }, h('h2', {}, lesson.link.title), prose(lesson.introduction)),
      drawSituation(reached[0], situation),
      reached.map(drawQuestion),
      reached.at(-1).done && drawSummary(),
    ]);
    render($('linked'), linked, () => linked && [t('lesson.linked'), ' ', button('own', t('lesson.own'), showOwn)]);
  }

  /** Opens the answers that the URL names. An earlier link of the learner's own leads into those that are kept. */
  function followAnswers() {
    const link = linkParameters(),
      own = ownAnswers(lesson.link),
      given = link.get('answers') ?? '';
    linked = own !== undefined && !own.startsWith(given);
    answers = linked || own === undefined ? given : own;
    answers = answers.slice(0, attempts().length);
    [seen, toldUntil] = [-1, 0];
    showPart();
    draw();
    // A moment in a link without answers is one of the first situation.
    const number = link.get('show') ?? (link.has('step') && !given ? 0 : (given || answers).length - 1);
    openRecording(+number < 0 && given !== answers ? given.length : +number);
    $('text').scrollTop = ($('attempt-' + shown)?.offsetTop ?? 0) - 12;
  }

  function followLink() {
    presenting = linkParameters().has('lecture');
    if (presenting) {
      linked = false;
      lecture.followLink();
    } else {
      followAnswers();
    }
    view.followLink();
  }

  document.addEventListener('keydown', ({ key, ctrlKey, metaKey, altKey }) => {
    if (currentSlide() === 'open-question' && !ctrlKey && !metaKey && !altKey) {
      $('choice-' + key.toLowerCase())?.click();
    }
  });
  onStored(() => {
    if (!presenting && !linked && (ownAnswers(lesson.link) ?? answers) !== answers) {
      showOwn();
    }
  });
  onLink(followLink);
})();
