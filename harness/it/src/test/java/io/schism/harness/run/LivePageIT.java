package io.schism.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.harness.Await;
import io.schism.harness.Requires;
import io.schism.harness.play.PlayOptions;
import io.schism.harness.play.PlayRun;
import io.schism.harness.play.Playground;
import io.schism.harness.play.Stage;
import io.schism.harness.plugin.Plugins;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.results.FaultWindow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Uses the live page in a browser, as its user would. */
@Timeout(600)
class LivePageIT {
    private static final String OVERFLOWS = "document.documentElement.scrollWidth > innerWidth";

    @TempDir
    Path runs;

    @Test
    void showsStaleReadOfIsolatedLeaderUnlessReadsAreLinearizable() throws Exception {
        Requires.program("chromium", "chromium");
        Requires.etcd();
        Plugins plugins = Plugins.installed();
        PlayOptions options = new PlayOptions(
                plugins,
                List.of("schism"),
                plugins.system("etcd"),
                3,
                Optional.empty(),
                Map.of("read", "serializable", "pre-vote", "on"),
                "partition",
                Duration.ofMinutes(9),
                runs);
        List<RunOutcome> outcomes = new CopyOnWriteArrayList<>();
        try (Stage stage = new Stage(Stage.Mode.PLAY, "en", 0);
                Browser browser = new Browser()) {
            Playground playground = new Playground(stage, new PlayRun(options, line -> {}), line -> {});
            CompletableFuture<Void> session = CompletableFuture.runAsync(() -> playground.run(outcomes::add));
            try {
                browser.setViewport(1400, false);
                browser.open(stage.address());

                String old = isolateLeaderAndWriteElsewhere(browser);
                assertThat(browser.evaluate("$('kill-" + old + "').disabled").asBoolean())
                        .isTrue();
                assertThat(text(browser, "inspector")).contains("this run does not offer kill");
                assertThat(callUntilOk(browser, "read", old)).containsPattern("read \\d+");
                assertThat(text(browser, "violation")).contains("Stale read: read on " + old, "was partitioned");
                assertThat(text(browser, "moment")).startsWith("Frozen at");

                // A new tab on a phone shows the same.
                browser.setViewport(400, true);
                browser.evaluate("document.body.replaceChildren()");
                browser.open(stage.address());
                browser.await("!!document.querySelector('#history .violation-call.offending')");
                assertThat(browser.evaluate(OVERFLOWS).asBoolean()).isFalse();
                browser.setViewport(1400, false);

                browser.evaluate("$('set-read').value = 'linearizable'");
                browser.clickOn("#restart");
                browser.await("$('subject').textContent.includes('read=linearizable')");
                old = isolateLeaderAndWriteElsewhere(browser);
                assertThat(call(browser, "read", old)).contains("read failed");
                browser.evaluate("$('finish').focus()");
                browser.pressEnter();
                assertThat(text(browser, "result")).contains("Run finished", "--set read=linearizable");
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

    /** Returns the isolated node. */
    private static String isolateLeaderAndWriteElsewhere(Browser browser) {
        String old = leaderOtherThan(browser, "none");
        callUntilOk(browser, "write", old);
        browser.clickOn("#node-" + old);
        browser.clickOn("#isolate-" + old);
        browser.await("!!document.querySelector('.fault-row.verified')");
        callUntilOk(browser, "write", leaderOtherThan(browser, old));
        return old;
    }

    private static String leaderOtherThan(Browser browser, String node) {
        return browser.await("document.querySelector('[data-role=leader]:not(#node-" + node + ")')?.id.slice(5)")
                .asText();
    }

    /** Repeats a request until it succeeds, because on a busy machine it may time out. */
    private static String callUntilOk(Browser browser, String f, String node) {
        while (true) {
            String result = call(browser, f, node);
            if (result.startsWith("✓") || result.startsWith("✗")) {
                return result;
            }
        }
    }

    /** Clicks a button of the client, and returns the result that appears beside it. */
    private static String call(Browser browser, String f, String node) {
        // The run starts with a write of its own at n1.
        browser.await("$('result-n1')?.querySelector('.outcome:not(.pending)') != null");
        String result = "$('result-" + node + "')";
        browser.evaluate(result + ".replaceChildren()");
        browser.clickOn("#" + f + "-" + node);
        return browser.await(result + ".querySelector('.outcome:not(.pending)')?.textContent")
                .asText();
    }

    private static String text(Browser browser, String id) {
        return browser.await("document.getElementById('" + id + "')?.textContent")
                .asText();
    }

    private static Verdict linearizability(RunOutcome outcome) {
        return outcome.result().parts().stream()
                .filter(part -> part.checker().equals("linearizable"))
                .map(CheckResult::verdict)
                .findFirst()
                .orElseThrow();
    }

    private static void assertReplayable(RunOutcome outcome) {
        Path file = outcome.directory().resolve("faults.jsonl");
        List<PlannedFault> plan = PlanFile.read(file).faults();
        Object timeLimit = outcome.record().info().configuration().get("time-limit");

        assertThat(outcome.record().faults()).singleElement().matches(FaultWindow::verified);
        assertThat(plan).singleElement().satisfies(fault -> {
            assertThat(fault.parameters()).containsKeys("nodes", "leader");
            assertThat(fault.at()).isLessThan(Duration.parse("PT" + timeLimit));
        });
        assertThat(outcome.record().info().commandLine())
                .startsWith("schism", "test")
                .endsWith("--time-limit", String.valueOf(timeLimit), "--plan", file.toString());
    }
}
