package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.event.RunEvent;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the faults that operators cause against releases of etcd, whose known bugs serve as the seeded ones. */
@Timeout(600)
class OperatorFaultsIT {
    private static final int MAX_RUNS = 3;
    private static final String INVALID_REQUESTS = fault(1, "operator", "invalid-requests", "\"target\":\"all\"");

    @TempDir
    Path directory;

    @Test
    void detectsTheRejectedUpdate() throws IOException {
        assertDetected("etcd-rejected-update-applied", run("3.7", "register", 3, INVALID_REQUESTS));
    }

    @Test
    void detectsTheRejectedUpdateWhileNoClientWrites() throws IOException {
        String pause = fault(1, "idle", "catch-up", "").replace("100ms", "4s");
        String requests =
                fault(2, "operator", "invalid-requests", "\"target\":\"all\"").replace("\"id\":1", "\"id\":2");

        assertDetected("etcd-rejected-update-applied", run("3.7", "register", 6, pause + requests));
    }

    @Test
    void passesAReleaseOnWhichRejectedRequestsHaveNoEffect() throws IOException {
        RunOutcome outcome = WholeRun.of(run("3.6", "register", 3, INVALID_REQUESTS));

        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isNotEqualTo(Verdict.INVALID);
        assertThat(outcome.record().faults()).singleElement().matches(FaultPeriod::verified);
    }

    @Test
    void detectsTheLeaseThatEndsEarlyDuringARetune() throws IOException {
        String retune = fault(1, "retune", "revert", "\"target\":\"follower\"").replace("100ms", "6s");

        assertDetected("etcd-lease-ends-early-in-retune", run("3.7", "store", 9, retune));
    }

    @Test
    void reportsWhatARecoveryLosesWithoutFailing() throws IOException {
        for (String source : List.of("force-new-cluster", "snapshot")) {
            RunOutcome outcome =
                    untilFaultEnds(run("3.7", "register", 120, fault(1, "recover", source, "\"target\":\"follower\"")));

            assertThat(outcome.combined().verdict())
                    .as(outcome.combined().reason())
                    .isNotEqualTo(Verdict.INVALID);
            assertThat(outcome.record().faults())
                    .singleElement()
                    .extracting(period -> period.effect().evidence())
                    .asString()
                    .containsPattern(
                            "so it lost [\\d,]+ writes?, up to revision [\\d,]+, and used revision [\\d,]+ again");
        }
    }

    @Test
    void passesAReleaseThatRefusesUnsafeChanges() throws IOException {
        RunOutcome outcome = WholeRun.of(run("3.7", "register", 4, fault(1, "operator", "unsafe-changes", "")));

        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isNotEqualTo(Verdict.INVALID);
        assertThat(outcome.record().faults())
                .singleElement()
                .extracting(period -> period.effect().evidence())
                .asString()
                .contains("MemberRemove", "MemberAdd")
                .doesNotContain("accepted");
    }

    @Test
    void passesRestartsAfterAdministrativeRequests() throws IOException {
        RunOutcome outcome = WholeRun.of(
                run("3.7", "register", 16, fault(5, "idle", "restart", "").replace("100ms", "8s")));

        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isNotEqualTo(Verdict.INVALID);
        assertThat(outcome.combined().parts()).anyMatch(part -> part.checker().equals("admin-effects"));
    }

    /** Keeps the clients writing for as long as the only fault takes, and then stops the run. */
    private static RunOutcome untilFaultEnds(RunOptions options) {
        TestRun run = new TestRun(options.build(), line -> {});
        run.events().subscribe(RunEvent.FaultChanged.class, event -> {
            FaultEvent.Details step = event.fault().what();
            if (step instanceof FaultEvent.Healed || step instanceof FaultEvent.Skipped) {
                run.stop();
            }
        });
        return run.execute();
    }

    private static void assertDetected(String bug, RunOptions options) {
        RunOutcome outcome =
                WholeRun.until(options, MAX_RUNS, each -> bugs(each).contains(bug));

        assertThat(bugs(outcome)).as(outcome.combined().reason()).contains(bug).doesNotContain("");
    }

    private static List<String> bugs(RunOutcome outcome) {
        return RunStore.open(outcome.directory()).readFailures().stream()
                .map(Failure::bug)
                .toList();
    }

    private static String fault(int second, String family, String variant, String parameters) {
        return """
                {"id":1,"event":"planned","at":"%ds","hold":"100ms","fault":"%s","variant":"%s","seed":1,"parameters":{%s}}
                """.formatted(second, family, variant, parameters);
    }

    private RunOptions run(String version, String workload, int seconds, String plan) throws IOException {
        NeedsEtcd.version(version);
        return RunConfiguration.builder()
                .system("etcd")
                .program(version)
                .nodes(3)
                .workload(workload)
                .settings(Map.of("auth", "on", "corrupt-check", "1s"))
                .rate(150)
                .plan(Files.writeString(directory.resolve("plan.jsonl"), plan))
                .timeLimit(Duration.ofSeconds(seconds))
                .seed(1)
                .runs(directory.resolve("runs"));
    }
}
