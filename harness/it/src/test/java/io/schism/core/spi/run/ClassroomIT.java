package io.schism.core.spi.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.learn.internal.lessons.Lesson;
import io.schism.learn.internal.lessons.LessonCatalog;
import io.schism.learn.internal.lessons.LessonSite;
import io.schism.learn.internal.lessons.Recordings;
import io.schism.learn.internal.play.LiveServer;
import io.schism.learn.internal.play.SteppedPlay;
import io.schism.lockstep.spi.step.SteppedProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reloads, shares and presents the lessons and {@code play --lock-step} in a browser, as a class would. */
@Timeout(600)
class ClassroomIT {
    private static final URI BLANK = URI.create("about:blank");
    private static final String EMPTY = "system etcd\ncluster voters=3\nset pre-vote=off\n";
    private static final int MAX_PRESSES = 30;

    /** The answers and scores that the browser keeps. */
    private static final String KEPT =
            "Object.entries(localStorage).filter(([key]) => key !== SERVED_AT).sort().join()";

    /** The part of the viewer's sentence that is cut off, in pixels. */
    private static final String CUT_OFF = "(b => b.scrollHeight - b.clientHeight)($('step').firstChild)";

    @SuppressWarnings("NullAway.Init")
    private static Browser browser;

    @SuppressWarnings("NullAway.Init")
    private static LessonSite site;

    @SuppressWarnings("NullAway.Init")
    private LiveServer lessons;

    @TempDir
    Path runs;

    @BeforeAll
    static void startBrowser() throws Exception {
        browser = new Browser();
        site = new LessonSite(LessonCatalog.builtIn(), new Recordings(LessonCatalog.builtIn(), Plugins.installed()));
    }

    @BeforeEach
    void serveLessons() {
        lessons = serve(0);
        browser.setViewport(1280, 720, false);
        open("index.html");
        browser.evaluate("localStorage.clear()");
    }

    @AfterEach
    void leavePage() {
        browser.open(BLANK);
        lessons.close();
        assertThat(browser.consoleErrors()).noneMatch(error -> error.startsWith(BrowserProtocol.UNCAUGHT));
    }

    @AfterAll
    static void closeBrowser() throws Exception {
        if (browser != null) {
            browser.close();
        }
    }

    @Test
    void keepsAnswersAcrossLanguagesListAndOwnEarlierLink() {
        open("18.html");
        answer("b");
        String earlier = browser.evaluate("location.hash").asString();
        browser.clickOn("#choice-b");
        assertThat(choices()).isEqualTo("bb");

        follow("#languages a", "18.zh.html");
        assertThat(choices()).isEqualTo("bb");
        assertThat(text("#board")).contains("文件").doesNotContain("file", "lock", "if ");
        follow("#home", "index.zh.html");
        assertThat(text("a[href^=\"18.\"] small")).isEqualTo("1/2");
        follow("a[href^=\"18.\"]", "18.zh.html");
        assertThat(choices()).isEqualTo("bb");

        open("18.html" + earlier);
        assertThat(choices()).isEqualTo("bb");
        assertThat(text("#linked")).isEmpty();
    }

    @Test
    void keepsOwnAnswersAndFirstScoreThroughOthersLinkAndRetake() {
        open("4.html#answers=d");
        assertThat(choices()).isEqualTo("d");
        browser.clickOn("#own");
        answer("a");
        assertThat(text(".choice.right")).startsWith("dn3, in term 4.");

        open("4.html#answers=d");
        assertThat(text("#linked")).contains("do not count");
        open("4.html");
        assertThat(choices()).isEqualTo("a");

        browser.clickOn("#restart");
        answer("d");
        assertThat(text("#summary")).contains("1 of 1", "Your first score, 0 of 1, stays.");
        open("index.html");
        assertThat(text("a[href^=\"4.\"] small")).isEqualTo("0/1");
    }

    @Test
    void sharesAnswersWithSecondTab() {
        open("18.html");
        answer("a");

        browser.evaluate("!!(window.tab = open('18.html'))");
        browser.await("!!tab.document.getElementById('choice-b')");
        browser.evaluate("tab.document.getElementById('choice-b').click()");
        browser.await("!!$('summary')");
        browser.evaluate("tab.close()");

        assertThat(choices()).isEqualTo("ab");
    }

    @Test
    void continuesAfterRestartOnlyOnceBrowserHasNewToken() {
        open("4.html");
        answer("a");
        URI old = URI.create(browser.evaluate("location.href").asString());
        browser.open(BLANK);
        lessons.close();
        lessons = serve(old.getPort());

        browser.open(old);
        assertThat(text("#restarted")).contains("Open the one that it printed");
        assertThat(browser.evaluate("document.documentElement.outerHTML").asString())
                .doesNotContain(lessons.address().getPath().replace("/", ""), "Two candidates");

        open("index.html");
        browser.evaluate("location.href = '" + old + "'");
        awaitPage("4.html");
        assertThat(choices()).isEqualTo("a");
    }

    @Test
    void presentsEachLessonInFewSlidesAndGoesBackTheSameWay() {
        for (Lesson lesson : LessonCatalog.builtIn().all()) {
            open(lesson.number() + ".html#lecture");
            List<String> slides = new ArrayList<>(List.of(slide()));
            int presses = 0;
            for (; !slides.getLast().startsWith("summary") && presses <= MAX_PRESSES; presses++) {
                assertThat(browser.evaluate(CUT_OFF).asInt()).as(slide()).isLessThan(10);
                turn("PageDown", slides);
            }
            assertThat(presses).as("presses in lesson " + lesson.number()).isLessThanOrEqualTo(MAX_PRESSES);
            assertThat(slides.getFirst()).startsWith("introduction");
            assertThat(slides)
                    .filteredOn(slide -> slide.startsWith("open-question"))
                    .hasSameSizeAs(lesson.questions());

            List<String> back = new ArrayList<>(List.of(slide()));
            for (int i = 0; i < presses; i++) {
                turn("PageUp", back);
            }
            assertThat(back).isEqualTo(slides.reversed());
        }
        assertThat(browser.evaluate(KEPT).asString()).isEmpty();
    }

    @Test
    void presentsLessonApartFromLearnersAnswers() {
        open("16.html");
        answer("a");
        String kept = browser.evaluate(KEPT).asString();

        browser.clickOn("#lecture");
        assertThat(slide()).startsWith("introduction");
        browser.clickOn("#slide");
        assertThat(choices()).isEmpty();
        browser.press("c");
        assertThat(text(".on-slide .response")).contains("That is right");
        browser.press("PageDown");
        String shared = slide();
        open("16.html" + browser.evaluate("location.hash").asString());
        assertThat(slide()).isEqualTo(shared);
        assertThat(choices()).isEqualTo("c");
        browser.press("End");
        assertThat(slide()).startsWith("summary");

        browser.press("Escape");
        assertThat(text(".lecture, .slide")).isEmpty();
        assertThat(choices()).isEqualTo("a");
        assertThat(browser.evaluate(KEPT).asString()).isEqualTo(kept);

        browser.clickOn("#lecture");
        browser.press("End");
        browser.press("PageDown");
        awaitPage("17.html");
        assertThat(slide()).startsWith("introduction");
    }

    @ParameterizedTest
    @CsvSource({"844, 390", "667, 375", "390, 844"})
    void keepsWayOutOfLectureInViewOnPhone(int width, int height) {
        browser.setViewport(width, height, false);
        for (String lesson : List.of("5", "14", "18")) {
            open(lesson + ".html#lecture");
            while (!slide().startsWith("summary")) {
                assertThat(reachable("lecture")).as(slide()).isTrue();
                if (width > height && lesson.equals("14") && slide().startsWith("picture")) {
                    assertThat(browser.evaluate("$('viewer').scrollHeight").asInt())
                            .as(slide())
                            .isLessThanOrEqualTo(height);
                }
                browser.press("PageDown");
            }
        }
    }

    @Test
    void offersAnotherAnswerBesideWrongFix() {
        open("16.html#answers=b");
        browser.clickOn("#choice-b");

        assertThat(reachable("retry")).isTrue();
        browser.clickOn("#retry");
        assertThat(reachable("choice-c")).isTrue();
    }

    @Test
    void offersToRunAnExperimentOnTheReleaseOfItsRecording() {
        open("4.html#answers=d");

        assertThat(text("details.experiment pre"))
                .isEqualTo("./schism fetch etcd 3.7\n./schism play split-vote.schedule --binary 3.7");
    }

    @Test
    void explainsCheckersViolationInChinese() {
        open("16.zh.html#answers=b");

        assertThat(text("details.experiment p")).contains("正确的系统不会给出“n1：读取").doesNotContainPattern("[a-z]{4}");
    }

    @Test
    void keepsStepsAcrossReloadOutdatedTabAndLink() throws IOException {
        play(EMPTY, page -> {
            step("#node-n2", 1);
            step("#node-n3", 2);
            assertThat(text("#remark")).as("n1 can still vote").isEmpty();
            step("#node-n1", 3);
            assertThat(text("#remark")).startsWith("Split vote in term 3: n1, n2, n3");

            reopen(page);
            assertThat(text("#moment")).isEqualTo("step 3");

            // What another tab sends.
            browser.evaluate("send('step', { version: 3, after: 3, step: 'stop n1' })");
            step("#node-n2", 4);
            assertThat(text("#toast")).startsWith("Another tab has changed the steps");

            // The second click arrives while the first is replayed.
            reopen(page.resolve("#step=0"));
            browser.evaluate("$('tool-tick').click();"
                    + " ['n2', 'n3'].forEach(node => $('node-' + node).dispatchEvent(new Event('click')))");
            awaitStep(2);
            step("#restore", 4);

            browser.clickOn("#back");
            step("#save", 3);
            assertThat(text("#saved")).endsWith("1.schedule");
        });

        assertThat(stepsOf("1.schedule")).containsExactly("timeout n2", "timeout n3", "timeout n1");
        assertThat(stepsOf("2.schedule")).containsExactly("timeout n2", "timeout n3", "timeout n1", "stop n1");
    }

    @Test
    void announcesSplitVoteAfterTheStepsOfTheGuide() {
        play(EMPTY, _ -> {
            step("#node-n2", 1);
            step("#node-n3", 2);
            step(".packet[data-link=n2-n3]", 3);
            assertThat(text("#step")).startsWith("n3 refuses");
            browser.clickOn("#tool-stop");
            step("#node-n1", 4);

            assertThat(text("#remark")).startsWith("Split vote in term 3: n2, n3");
        });
    }

    @Test
    void saysWhereSentencesNoLongerApply() {
        play(EMPTY + "timeout n2 -> nothing\n# n2 stays silent.\n", _ -> {
            assertThat(text("#departure")).startsWith("From step 1, etcd").endsWith("no longer apply.");
            assertThat(text("#step")).doesNotContain("stays silent");
        });
    }

    @Test
    void agreesWithLessonOnVerdictAndSavesItsSentences() {
        Verdict verdict = play(LessonCatalog.builtIn().schedule("expiring-lock.schedule"), page -> {
            assertThat(text("#verdict")).endsWith("Valid so far");
            browser.evaluate(
                    "$('position').value = $('position').max; $('position').dispatchEvent(new Event('input'))");
            browser.await("$('verdict').textContent.endsWith('Invalid')");
            assertThat(text("#step")).contains("file should be BBB, but is AAA");
        });

        assertThat(verdict).isEqualTo(Verdict.INVALID);
        assertThat(runs.resolve("play/1.schedule"))
                .content(UTF_8)
                .contains("#: draw lock lock", "#: client Anna", "# The lock is free", "# zh: ", "#: require file=BBB");
    }

    private static LiveServer serve(int port) {
        LiveServer server = new LiveServer(port);
        site.files().forEach(server::page);
        server.refuseWith(LessonSite.restartPage("en"));
        return server;
    }

    /** Uses the page of a session in lock-step, and then finishes it as Ctrl-C does. */
    private Verdict play(String schedule, Consumer<URI> use) {
        NeedsEtcd.version("3.7");
        SteppedProcess.unsupportedReason().ifPresent(Assumptions::abort);
        SteppedPlay.Options options =
                new SteppedPlay.Options(Plugins.installed(), schedule, Optional.of("3.7"), Map.of(), runs);
        try (SteppedPlay play = new SteppedPlay(options, "en", 0)) {
            CompletableFuture<URI> address = new CompletableFuture<>();
            CompletableFuture<Verdict> session = CompletableFuture.supplyAsync(() -> play.run(address::complete));
            try {
                URI page = (URI) CompletableFuture.anyOf(address, session).join();
                reopen(page);
                use.accept(page);
            } finally {
                play.stop();
                session.join();
            }
            play.save();
            return session.join();
        }
    }

    private List<String> stepsOf(String file) throws IOException {
        return Files.readAllLines(runs.resolve("play").resolve(file)).stream()
                .filter(line -> line.contains("->"))
                .map(line -> line.substring(0, line.indexOf("->")).strip())
                .toList();
    }

    private static void reopen(URI page) {
        browser.open(BLANK);
        browser.open(page);
        browser.await("$('app').ariaBusy === 'false'");
    }

    private static void step(String selector, int number) {
        browser.clickOn(selector);
        awaitStep(number);
    }

    private static void awaitStep(int number) {
        browser.await("$('app').ariaBusy === 'false'");
        assertThat(text("#moment")).isEqualTo("step " + number);
    }

    private void open(String page) {
        browser.open(BLANK);
        browser.open(lessons.address().resolve(page));
    }

    private void follow(String link, String page) {
        browser.evaluate("document.querySelector('" + link + "').click()");
        awaitPage(page);
    }

    private void awaitPage(String page) {
        browser.until("location.pathname === '" + lessons.address().getPath() + page
                + "' && document.readyState === 'complete'");
    }

    /** Goes on to the first question, and answers it. */
    private static void answer(String letter) {
        while (text("#choice-a").isEmpty()) {
            browser.clickOn("#continue");
        }
        browser.clickOn("#choice-" + letter);
    }

    /** Returns the part of the text that the lecture shows, or else its moment and sentence. */
    private static String slide() {
        return browser.evaluate("(currentSlide() ?? 'picture ' + $('moment').textContent + $('step').textContent)"
                        + " + ' ' + $('slide-number').textContent")
                .asString();
    }

    /** Presses a key, and adds the slide unless the key has only scrolled it. */
    private static void turn(String key, List<String> slides) {
        browser.press(key);
        String slide = slide();
        if (!slide.equals(slides.getLast())) {
            slides.add(slide);
        }
    }

    /** Returns whether an element can be clicked without scrolling. */
    private static boolean reachable(String id) {
        return browser.evaluate("""
                (element => {
                  const box = element.getBoundingClientRect();
                  return [box.top + 2, box.bottom - 2].every(y =>
                    element.contains(document.elementFromPoint(box.x + box.width / 2, y)));
                })($('%s'))""".formatted(id)).asBoolean();
    }

    /** Returns the letters of the choices that are marked as chosen. */
    private static String choices() {
        return text(".choice[aria-pressed=true] .number");
    }

    /** Returns the text of all elements that match a selector. */
    private static String text(String selector) {
        return browser.evaluate(
                        "[...document.querySelectorAll('" + selector + "')].map(each => each.textContent).join('')")
                .asString();
    }
}
