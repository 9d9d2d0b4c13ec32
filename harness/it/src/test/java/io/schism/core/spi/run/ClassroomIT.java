package io.schism.core.spi.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.learn.internal.lessons.LessonCatalog;
import io.schism.learn.internal.lessons.LessonSite;
import io.schism.learn.internal.lessons.Recordings;
import io.schism.learn.internal.play.LiveServer;
import io.schism.learn.internal.play.SteppedPlay;
import io.schism.linux.Requires;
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

/** Reloads, shares and presents the lessons and {@code play --lock-step} in a browser, as a class would. */
@Timeout(600)
class ClassroomIT {
    private static final URI BLANK = URI.create("about:blank");
    private static final String EMPTY = "system etcd\ncluster voters=3\nset pre-vote=off\n";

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
        Requires.program("chromium", "chromium");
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
        assertThat(browser.consoleErrors()).noneMatch(error -> error.contains("exceptionThrown"));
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
    void presentsLessonWithOneKeyAndStaysInLecture() {
        open("2.html#lecture");
        List<String> slides = new ArrayList<>();
        while (!slides.contains("summary")) {
            String slide = browser.evaluate("currentSlide() ?? ''").asString();
            slides.add(slide);
            assertThat(browser.evaluate("(b => b.scrollHeight - b.clientHeight)($('step').firstChild)")
                            .asInt())
                    .as("the cut part of the sentence, in pixels")
                    .isLessThan(10);
            if (slide.equals("attempt-0")) {
                assertThat(text(".on-slide .response")).contains("When one acknowledgement has reached n1.");
            }
            browser.press("PageDown");
        }
        assertThat(slides).containsSubsequence("introduction", "", "open-question", "attempt-0", "", "summary");

        awaitPage("3.html");
        assertThat(browser.evaluate("currentSlide()").asString()).isEqualTo("introduction");
        browser.setViewport(390, 720, true);
        browser.clickOn("#slide");
        browser.clickOn("#slide");
        browser.press("b");
        assertThat(choices()).isEqualTo("b");
        browser.clickOn("#lecture");
        assertThat(text(".lecture, .slide")).isEmpty();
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
        Requires.etcd();
        SteppedProcess.unsupportedReason().ifPresent(Assumptions::abort);
        SteppedPlay.Options options =
                new SteppedPlay.Options(Plugins.installed(), schedule, Optional.empty(), Map.of(), runs);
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
