package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Operation;
import io.schism.cli.PublishedSchemas;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.etcd.internal.release.EtcdReleases;
import io.schism.results.spi.metrics.Aggregates;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.verdict.Failure;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code store} against the servers that applications reach instead of etcd itself. */
class CompatibleServersIT {
    private static final String KINE = "0.17.8";

    @TempDir
    Path runs;

    private RunOptions options(String system, int seconds) {
        return new RunOptions()
                .system(system)
                .nodes(1)
                .faults("none")
                .timeLimit(Duration.ofSeconds(seconds))
                .runs(runs);
    }

    private RunOptions proxy(int seconds) {
        NeedsEtcd.version("3.7");
        return options("etcd", seconds).program("3.7").settings(Map.of("proxy", "grpc"));
    }

    private RunOptions kine(int seconds) {
        NeedsEtcd.kine(KINE);
        return options("kine", seconds).program(KINE);
    }

    private static List<String> bugs(RunOutcome outcome) {
        return RunStore.open(outcome.directory()).readFailures().stream()
                .map(Failure::bug)
                .toList();
    }

    private static RunOutcome assertDetects(String bug, RunOptions options, int maxRuns) {
        RunOutcome outcome = WholeRun.until(options, maxRuns, run -> bugs(run).contains(bug));
        assertThat(bugs(outcome)).contains(bug);
        return outcome;
    }

    /**
     * The proxy may show its bugs in any run of {@code store}, so the verdict comes from a workload without watches.
     */
    @Test
    void clientsReachEtcdThroughTheProxy() {
        RunOutcome outcome = WholeRun.of(proxy(2).workload("register"));

        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.VALID);
        assertThat(outcome.directory().resolve("nodes/n1/grpc-proxy.log"))
                .content(StandardCharsets.UTF_8)
                .contains("gRPC proxy");
    }

    @Test
    void listsWhatTheProxyDoesNotImplement() {
        assertThat(WholeRun.of(proxy(1).workload("kubernetes")).combined().notTested())
                .contains("streamed-ranges", "watch-progress-requests");
    }

    @Test
    void kineLosesPutsAndWhatItLacksIsNotTested() {
        RunOutcome outcome = assertDetects("kine-lost-put", kine(5), 10);

        assertThat(String.join("\n", outcome.record().notes())).contains("leases, locks", "delete is not implemented");
        assertThat(outcome.combined().notTested()).contains("serializable-reads", "key-versions");
        assertThat(Aggregates.of(outcome.record()).metrics().all().preconditionFailed())
                .isLessThanOrEqualTo(outcome.record().history().operations().stream()
                        .filter(each -> each.type() == Operation.Type.FAIL && !each.unsupported())
                        .count());
        PublishedSchemas.assertValidVerdict(outcome.directory());
    }

    /** The control of the test above: the same adapter and workload, with etcd as the server. */
    @Test
    void etcdFromATemplateIsValid() {
        NeedsEtcd.version("3.7");
        String command = EtcdReleases.ofThisMachine().program("3.7")
                + " --name {name} --data-dir {data} --listen-client-urls http://{client}"
                + " --advertise-client-urls http://{client} --listen-peer-urls http://{peer}"
                + " --initial-advertise-peer-urls http://{advertised-peer} --initial-cluster {peer-urls}";

        RunOutcome outcome = WholeRun.of(options("etcd-api", 2).settings(Map.of("command", command)));

        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.VALID);
        assertThat(outcome.record().notes()).noneMatch(note -> note.startsWith("not tested"));
        assertThat(outcome.combined().find("scope").orElseThrow().guarantees()).isEmpty();
    }

    @Test
    @Tag("soak")
    void detectsTheBacklogThatTheProxySkips() {
        Predicate<RunOutcome> missedEvents = run -> run.combined()
                .allEvidence()
                .map(Evidence::anomaly)
                .anyMatch(Set.of(Anomaly.MISSED_EVENTS, Anomaly.WATCHES_DIVERGED)::contains);

        assertThat(WholeRun.until(proxy(60), 3, missedEvents)).matches(missedEvents);
    }
}
