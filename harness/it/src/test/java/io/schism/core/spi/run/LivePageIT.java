package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.Await;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.cli.CommandRun;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.learn.internal.lessons.LessonCatalog;
import io.schism.learn.internal.play.PlayOptions;
import io.schism.learn.internal.play.PlayRun;
import io.schism.learn.internal.play.Playground;
import io.schism.learn.internal.play.Stage;
import io.schism.learn.internal.play.SteppedPlay;
import io.schism.linux.Requires;
import io.schism.lockstep.spi.step.SteppedProcess;
import io.schism.nemesis.Polling;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Uses the live page in a browser, as its user would. */
@Timeout(600)
class LivePageIT {
    private static final String OVERFLOWS = "document.documentElement.scrollWidth > innerWidth";

    /** The size in pixels of the smallest text that the viewer shows, subscripts aside. */
    private static final String SMALLEST_TYPE = """
            Math.min(...[...$('viewer').querySelectorAll(':not(.entry * + .term)')]
              .filter(e => e.checkVisibility() && [...e.childNodes].some(child => child instanceof Text))
              .map(e => parseFloat(getComputedStyle(e).fontSize) * (e.getScreenCTM?.().a ?? 1)))""";

    /** Starting a browser is slow, so the tests share one. */
    @SuppressWarnings("NullAway.Init")
    private static Browser browser;

    @TempDir
    Path runs;

    @BeforeAll
    static void startBrowser() throws Exception {
        browser = new Browser();
    }

    @AfterEach
    void leavePage() {
        browser.open(URI.create("about:blank"));
        browser.consoleErrors(); // the page has lost its server
    }

    @AfterAll
    static void closeBrowser() throws Exception {
        if (browser != null) {
            browser.close();
        }
    }

    @Test
    void showsStaleReadOfIsolatedLeaderUnlessReadsAreLinearizable() {
        Requires.etcd();
        PlayOptions options = etcdOptions(Map.of("read", "serializable", "pre-vote", "on"), "partition");
        List<RunOutcome> outcomes = new CopyOnWriteArrayList<>();
        try (Stage stage = new Stage(Stage.Mode.PLAY, "en", 0)) {
            Playground playground = new Playground(stage, new PlayRun(options, line -> {}), line -> {});
            CompletableFuture<Void> session = CompletableFuture.runAsync(() -> playground.run(outcomes::add));
            try {
                browser.setViewport(1400, false);
                browser.open(stage.address());

                String old = isolateLeaderAndWriteElsewhere();
                assertThat(browser.evaluate("$('kill-" + old + "').disabled").asBoolean())
                        .isTrue();
                assertThat(text("inspector")).contains("this run does not offer kill");
                assertThat(callUntilOk("read", old)).containsPattern("read \\d+");
                browser.await("$('step').textContent.includes('was partitioned')");
                assertThat(text("step")).startsWith("Stale read: read on " + old);
                assertThat(count(".request.offending")).isOne();
                assertThat(count(".lane.cut")).isEqualTo(4);
                assertThat(text("replication")).contains("x=");
                assertThat(text("node-" + old)).contains("x = ").doesNotContain("votes");
                assertThat(count("#log-" + old + " .entry:not(.prefix)")).isPositive();
                assertThat(callUntilOk("read", old)).matches("\\? read \\d+ \\(no longer checked\\)");

                // A new tab on a phone shows the same.
                browser.setViewport(400, true);
                browser.evaluate("document.body.replaceChildren()");
                browser.open(stage.address());
                browser.await("!!document.querySelector('#history .violation-call.offending')");
                assertThat(browser.evaluate(OVERFLOWS).asBoolean()).isFalse();
                browser.setViewport(1400, false);

                browser.clickOn("#settings summary");
                browser.evaluate("$('set-read').value = 'linearizable'");
                browser.clickOn("#restart");
                browser.await("$('subject').textContent.includes('read=linearizable')");
                old = isolateLeaderAndWriteElsewhere();
                assertThat(call("read", old)).containsAnyOf("read failed", "no response");
                assertThat(text("refusal")).contains(old + " cannot reach a quorum", "read=linearizable");
                browser.evaluate("$('finish').focus()");
                browser.press("Enter");
                assertThat(text("result")).contains("Run finished", "--set read=linearizable");
                assertThat(browser.evaluate("!!$('violation')").asBoolean()).isFalse();
                Await.until("both runs have ended", () -> outcomes.size() == 2);
            } finally {
                playground.stop();
                session.join();
            }
        }

        assertThat(linearizability(outcomes.get(0))).isEqualTo(Verdict.INVALID);
        assertThat(linearizability(outcomes.get(1))).isEqualTo(Verdict.VALID);
        assertThat(outcomes).allSatisfy(LivePageIT::assertReplayable);
    }

    @Test
    void causesSplitVoteByClickingAndStepsThroughIt() {
        Requires.etcd();
        PlayOptions options = etcdOptions(Map.of("pre-vote", "off"), "message");
        try (Stage stage = new Stage(Stage.Mode.PLAY, "en", 0)) {
            Playground playground = new Playground(stage, new PlayRun(options, line -> {}), line -> {});
            CompletableFuture<Void> session = CompletableFuture.runAsync(() -> playground.run(outcome -> {}));
            try {
                browser.setViewport(1400, false);
                browser.open(stage.address());
                browser.await("document.querySelector('.member .detail')?.textContent.startsWith('x =')");

                // No vote request arrives and no leader is heard, so two nodes stand in one term, however slow they
                // are.
                browser.clickOn("#hold");
                browser.await("document.querySelectorAll('.fault-row').length === 1");
                browser.evaluate("$('kind').value = 'appends'; $('kind').dispatchEvent(new Event('change'))");
                browser.clickOn("#discard");
                browser.await("$('remark').textContent.startsWith('Split vote')");
                assertThat(text("held-list")).contains("vote request", "last entry");

                // Stepping starts from the end, and leaves the votes held.
                browser.clickOn("#back");
                browser.await("!$('live').disabled");
                browser.evaluate("$('position').value = 0; $('position').dispatchEvent(new Event('input'))");
                browser.evaluate("$('forward').focus()");
                List<String> steps = new ArrayList<>();
                while (steps.stream().noneMatch(step -> step.startsWith("Fault: hold vote messages on all links"))
                        || !remark().startsWith("Split vote in term")) {
                    assertThat(browser.evaluate("$('position').value < +$('position').max")
                                    .asBoolean())
                            .as("a split vote among %s", steps)
                            .isTrue();
                    browser.press("Enter");
                    steps.add(text("step"));
                }
                assertThat(steps).anyMatch(step -> step.contains("wins term"));
                assertThat(count(".member[data-role=candidate]")).isGreaterThan(1);

                browser.clickOn("#live");
                String release = browser.await("document.querySelector('.held-row button')?.id")
                        .asString();
                browser.clickOn("#" + release);
                browser.await("!$('" + release + "')");
                browser.clickOn("#heal-all");
                browser.await("$('held').hidden");
                callUntilOk("write", leaderOtherThan("none"));
                browser.setViewport(400, false);
                browser.await("!(" + OVERFLOWS + ")");
                assertThat(browser.consoleErrors()).isEmpty();
            } finally {
                playground.stop();
                session.join();
            }
        }
    }

    @Test
    void keepsCandidatesWhileTimeStandsStillAndContinuesFromEarlierStep() throws IOException {
        Requires.etcd();
        SteppedProcess.unsupportedReason().ifPresent(Assumptions::abort);
        String empty = "system etcd\ncluster voters=3\nset pre-vote=off\n";
        SteppedPlay.Options options =
                new SteppedPlay.Options(Plugins.installed(), empty, Optional.empty(), Map.of(), runs);
        try (SteppedPlay play = new SteppedPlay(options, "en", 0)) {
            CompletableFuture<URI> address = new CompletableFuture<>();
            CompletableFuture<Verdict> session = CompletableFuture.supplyAsync(() -> play.run(address::complete));
            try {
                browser.setViewport(1280, 720, false);
                browser.open((URI) CompletableFuture.anyOf(address, session).join());
                step("#node-n2", 1);
                step("#node-n3", 2);
                assertThat(count(".member[data-role=candidate]")).isEqualTo(2);

                // Ten election timeouts in real time. The step afterwards shows the term that the servers are in.
                Polling.sleep(Duration.ofSeconds(10));
                step(".packet[data-link=n2-n3]", 3);
                assertThat(text("step")).startsWith("n3 refuses: it has voted for itself");
                assertThat(text("undelivered")).contains("n3 → n2: vote refusedterm 3");
                assertThat(browser.evaluate("document.documentElement.scrollHeight")
                                .asInt())
                        .isEqualTo(720);

                browser.clickOn("#back");
                browser.clickOn("#back");
                browser.await("$('moment').textContent === 'step 1'");
                browser.clickOn("#tool-tick");
                step("#node-n3", 2);
                assertThat(count(".member[data-role=candidate]")).isOne();
                assertThat(browser.evaluate("+document.querySelector('#node-n3 .elapsed').getAttribute('width')")
                                .asDouble())
                        .isPositive();
                browser.clickOn("#lecture");
                browser.clickOn("#tool-drop");
                step(".packet[data-link=n2-n3]", 3);
                browser.clickOn("#tool-stop");
                step("#node-n1", 4);
                assertThat(count(".member.down")).isOne();
                step("#deliver-all", 5);
                step("#link-n2-n3 .handle", 7);
                assertThat(count(".lane.cut")).isEqualTo(2);
                step("#node-n1", 8);
                assertThat(count(".member.down")).isZero();
                browser.clickOn("#lecture");

                browser.clickOn("#save");
                assertThat(text("saved")).endsWith("1.schedule");
                assertThat(browser.consoleErrors()).isEmpty();
            } finally {
                play.stop();
            }
            assertThat(session.join()).isEqualTo(Verdict.VALID);
        }
        assertThat(Files.readAllLines(runs.resolve("play/1.schedule")))
                .filteredOn(line -> line.contains("->"))
                .extracting(line -> line.substring(0, line.indexOf("->")).strip())
                .containsExactly(
                        "timeout n2",
                        "tick n3",
                        "drop vote n2>n3",
                        "stop n1",
                        "drop vote n2>n1",
                        "cut n2 n3",
                        "cut n3 n2",
                        "start n1");
    }

    @Test
    void continuesLessonAtItsQuestionWithItsNames() {
        NeedsEtcd.version("3.7");
        SteppedProcess.unsupportedReason().ifPresent(Assumptions::abort);
        String figure8 = LessonCatalog.builtIn().schedule("figure-8.schedule");
        SteppedPlay.Options options =
                new SteppedPlay.Options(Plugins.installed(), figure8, Optional.of("3.7"), Map.of(), runs);
        try (SteppedPlay play = new SteppedPlay(options, "en", 0)) {
            CompletableFuture<URI> address = new CompletableFuture<>();
            CompletableFuture<Verdict> session = CompletableFuture.supplyAsync(() -> play.run(address::complete));
            try {
                browser.setViewport(1280, 720, false);
                browser.open((URI) CompletableFuture.anyOf(address, session).join());

                assertThat(text("step")).startsWith("A is on three of five servers");
                assertThat(Stream.of("n1", "n2", "n3", "n4", "n5").map(LivePageIT::namedEntries))
                        .containsExactly("AC", "A", "AC", "", "B");
                assertThat(count("#undelivered details .delivery")).isPositive();
                assertThat(browser.consoleErrors()).isEmpty();
            } finally {
                play.stop();
            }
            assertThat(session.join()).isEqualTo(Verdict.VALID);
        }
    }

    @Test
    void opensExportedFigure8FromFileAndStepsThroughItInLargeType() {
        CommandRun export = CommandRun.of("learn", "--export", runs.toString());
        assertThat(export.exit()).as(export.err()).isZero();
        browser.setViewport(1280, 720, false);
        browser.open(runs.resolve("14.html"));
        continueToQuestion();

        assertThat(List.of("n1", "n2", "n3", "n4", "n5").stream().map(LivePageIT::namedEntries))
                .containsExactly("AC", "A", "AC", "", "B");
        assertThat(count("#node-n5.down")).isOne();
        assertThat(text("replication")).contains("@ a started node's address");
        assertThat(browser.evaluate("$('position').value === $('position').max").asBoolean())
                .as("the outcome is hidden")
                .isTrue();

        browser.clickOn("#lecture");
        browser.clickOn("#slide");
        while (!browser.evaluate("!currentSlide()").asBoolean()) {
            browser.press("PageDown");
        }
        while (!text("step").startsWith("n3 refuses: its last term is 4")) {
            assertThat(browser.evaluate("$('position').value === $('position').max")
                            .asBoolean())
                    .isFalse();
            browser.pressWithShift("ArrowRight");
        }
        URI moment = URI.create(browser.evaluate("location.href").asString());
        assertThat(moment.getFragment()).contains("lecture", "step=");
        browser.open(URI.create("about:blank"));
        browser.open(moment);
        assertThat(text("step")).startsWith("n3 refuses: its last term is 4");
        assertThat(browser.evaluate(SMALLEST_TYPE).asDouble()).isGreaterThanOrEqualTo(20);

        while (browser.evaluate("$('position').value !== $('position').max").asBoolean()) {
            browser.pressWithShift("ArrowRight");
        }
        assertThat(namedEntries("n2")).isEqualTo("B");

        browser.open(runs.resolve("18.html"));
        continueToQuestion();
        browser.clickOn("#choice-b");
        String violation = text("step");
        browser.clickOn("#lecture");
        while (!text("step").equals(violation)) {
            browser.press("PageDown");
        }
        assertThat(count(".actor")).isEqualTo(2);
        assertThat(text("board")).contains("lockAnnaoutdated", "lockBenlease: 9 s left", "fileAAA");
        assertThat(browser.evaluate(SMALLEST_TYPE).asDouble()).isGreaterThanOrEqualTo(20);
        assertThat(browser.consoleErrors()).isEmpty();
    }

    @Test
    void drawsNothingThatTheTextHasNotDefinedOrThatGivesTheAnswerAway() {
        CommandRun export = CommandRun.of("learn", "--export", runs.toString());
        assertThat(export.exit()).as(export.err()).isZero();
        browser.setViewport(1280, 720, false);

        browser.open(runs.resolve("1.html"));
        assertThat(count(".choice")).isZero();
        while (!text("step").contains("called the term")) {
            assertThat(text("topology")).doesNotContain("term");
            browser.clickOn("#continue");
        }
        assertThat(text("node-n1")).contains("term 3", "1 of 3 votes");
        continueToQuestion();
        assertThat(text("topology")).doesNotContain("commit");
        assertThat(browser.evaluate("$('replication').offsetHeight").asInt()).isZero();
        browser.evaluate("$('choice-a').focus()");
        browser.press("Home");
        assertThat(text("step")).startsWith("Three servers have just restarted");
        browser.setViewport(390, false);
        browser.await("$('viewer').getBoundingClientRect().bottom <= $('choice-a').getBoundingClientRect().top");
        assertThat(browser.evaluate(OVERFLOWS).asBoolean()).isFalse();
        browser.setViewport(1280, 720, false);

        browser.open(runs.resolve("2.html"));
        assertThat(browser.evaluate("$('replication').offsetHeight").asInt()).isPositive();

        browser.open(runs.resolve("22.html"));
        continueToQuestion();
        assertThat(text("viewer")).doesNotContain("quorum");
        browser.clickOn("#choice-a");
        assertThat(remark()).startsWith("No quorum");
        assertThat(count("#choice-a")).isZero();
        browser.clickOn("#next-question");
        assertThat(count("#choice-a")).isOne();
        assertThat(text("viewer")).doesNotContain("quorum");
        assertThat(browser.consoleErrors()).isEmpty();
    }

    private static void continueToQuestion() {
        while (count("#choice-a") == 0) {
            String before = text("step");
            browser.clickOn("#continue");
            assertThat(text("step")).isNotEqualTo(before);
        }
    }

    private static String namedEntries(String node) {
        return browser.evaluate(
                        "[...document.querySelectorAll('#log-" + node + " .entry b')].map(b => b.textContent).join('')")
                .asString();
    }

    /** Clicks something in lock-step, and waits until it has become the step with the given number. */
    private static void step(String selector, int number) {
        browser.await("$('app').ariaBusy === 'false'");
        browser.clickOn(selector);
        browser.await("$('app').ariaBusy === 'false' && $('moment').textContent === 'step " + number + "'");
    }

    private static String remark() {
        return browser.evaluate("$('remark').textContent").asString();
    }

    private static int count(String selector) {
        return browser.evaluate("document.querySelectorAll('" + selector + "').length")
                .asInt();
    }

    /** Returns the isolated node. */
    private static String isolateLeaderAndWriteElsewhere() {
        browser.await("$('result-n1')?.textContent.includes('wrote')"); // the run's own first write
        String old = leaderOtherThan("none");
        callUntilOk("write", old);
        browser.clickOn("#node-" + old);
        browser.clickOn("#isolate-" + old);
        browser.await("!!document.querySelector('.fault-row.verified')");
        callUntilOk("write", leaderOtherThan(old));
        return old;
    }

    private static String leaderOtherThan(String node) {
        return browser.await("document.querySelector('[data-role=leader]:not(#node-" + node + ")')?.id.slice(5)")
                .asString();
    }

    /** Repeats a request until it succeeds, because on a busy machine it may time out. */
    private static String callUntilOk(String f, String node) {
        while (true) {
            String result = call(f, node);
            if (result.startsWith("←") || result.startsWith("✗") || result.startsWith("? read")) {
                return result;
            }
        }
    }

    /** Clicks a button of the client, and returns the result that appears beside it. */
    private static String call(String f, String node) {
        String result = "$('result-" + node + "')";
        browser.evaluate(result + ".replaceChildren()");
        browser.clickOn("#" + f + "-" + node);
        return browser.await(result + ".querySelector('.outcome:not(.pending)')?.textContent")
                .asString();
    }

    private static String text(String id) {
        return browser.await("document.getElementById('" + id + "')?.textContent")
                .asString();
    }

    private static Verdict linearizability(RunOutcome outcome) {
        return outcome.combined().parts().stream()
                .filter(part -> part.checker().equals("linearizable"))
                .map(CheckResult::verdict)
                .findFirst()
                .orElseThrow();
    }

    private static void assertReplayable(RunOutcome outcome) {
        Path file = outcome.directory().resolve("faults.jsonl");
        List<PlannedFault> plan = RunStore.open(outcome.directory()).readPlan().faults();
        Object timeLimit = outcome.record().info().configuration().get("time-limit");

        assertThat(outcome.record().faults()).singleElement().matches(FaultPeriod::verified);
        assertThat(plan).singleElement().satisfies(fault -> {
            assertThat(fault.parameters()).containsKeys("nodes", "leader");
            assertThat(fault.at()).isLessThan(Duration.parse("PT" + timeLimit));
        });
        assertThat(outcome.record().info().commandLine())
                .startsWith("schism", "test")
                .endsWith("--time-limit", String.valueOf(timeLimit), "--plan", file.toString());
    }

    private PlayOptions etcdOptions(Map<String, String> settings, String faults) {
        Plugins plugins = Plugins.installed();
        return new PlayOptions(
                plugins,
                List.of("schism"),
                plugins.system("etcd"),
                3,
                Optional.empty(),
                settings,
                faults,
                Duration.ofMinutes(9),
                runs);
    }
}
