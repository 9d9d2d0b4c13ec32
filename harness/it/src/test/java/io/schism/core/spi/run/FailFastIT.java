package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.event.RunEvent.OperationRecorded;
import io.schism.api.system.ClientContext;
import io.schism.api.system.CompositeSession;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.cli.PublishedSchemas;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.recording.InterimVerdict;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.local.solo.SoloProvider;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.Resources;
import io.schism.results.spi.spec.KnownBug;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a store that starts to drop writes in the middle of a run. */
@Timeout(180)
class FailFastIT {
    private static final long BUG_INDEX = 1_000;

    @TempDir
    Path runs;

    private final AtomicBoolean dropping = new AtomicBoolean();
    private final List<InterimVerdict> verdicts = new CopyOnWriteArrayList<>();

    @Test
    void stopsSoonAfterBugIsSwitchedOn() {
        RunOutcome outcome = run(Duration.ofHours(8), BUG_INDEX);

        assertThat(outcome.combined().parts())
                .filteredOn(part -> part.verdict() != Verdict.VALID)
                .extracting(CheckResult::checker, CheckResult::verdict)
                .containsExactly(tuple("linearizable", Verdict.INVALID));
        assertThat(verdicts).extracting(InterimVerdict::verdict).containsExactly(Verdict.VALID, Verdict.INVALID);
        // Each call takes two lines, so this is what 400 calls per second record in ten seconds at most.
        assertThat(outcome.record().activity().size()).isBetween(BUG_INDEX, BUG_INDEX + 8_000);
        assertThat(outcome.record().notes()).anyMatch(note -> note.startsWith("--fail-fast stopped the run"));
        assertThat(outcome.directory().resolve("data/n1/journal")).isNotEmptyFile();
        assertThat(outcome.directory().resolve("report.html")).isNotEmptyFile();
        PublishedSchemas.assertValidVerdict(outcome.directory());
    }

    @Test
    void stopsForViolationThatPrecedesTheWorkload() {
        InterimVerdict violation = new InterimVerdict(List.of("protocol"), List.of(), List.of());

        RunOutcome outcome = run(
                Duration.ofHours(8),
                Long.MAX_VALUE,
                run -> run.events().subscribeDirect(InterimVerdict.Changed.class, event -> {
                    if (run.progress().phase() == RunProgress.Phase.STARTING
                            && event.verdict().violated().isEmpty()) {
                        run.events().publish(new InterimVerdict.Changed(event.time(), violation));
                    }
                }));

        assertThat(outcome.combined().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(outcome.record().notes()).anyMatch(note -> note.startsWith("--fail-fast stopped the run"));
    }

    @Test
    void runsToTheEndWithoutTheBug() throws IOException {
        RunOutcome outcome = run(Duration.ofSeconds(3), Long.MAX_VALUE);

        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.VALID);
        assertThat(verdicts).extracting(InterimVerdict::verdict).containsExactly(Verdict.VALID);
        assertThat(outcome.directory().resolve("data")).doesNotExist();
        assertThat(outcome.record().resources().series(Resources.Metric.DATA)).containsOnlyKeys("n1");
        assertThat(Files.readAllLines(outcome.directory().resolve("resources.jsonl")))
                .allMatch(line -> PublishedSchemas.RESOURCES.validate(line).isEmpty());
    }

    @Test
    void continuesPastAcceptedViolationsAndStopsAtTheFirstThatIsNot() {
        Result stopped = run(Duration.ofHours(8), BUG_INDEX, run -> run.accept(baseline("another-bug")))
                .result();

        assertThat(stopped.observed().failedFast()).isTrue();
        assertThat(stopped.status()).isEqualTo("invalid");

        Baseline baseline = baseline(stopped.rejected().get(0).id());
        Result continued = run(Duration.ofSeconds(12), BUG_INDEX, run -> run.accept(baseline))
                .result();

        assertThat(continued.observed().failedFast()).isFalse();
        assertThat(continued.status()).as(continued.reason()).isEqualTo("accepted");
    }

    private static Baseline baseline(String id) {
        return new Baseline(List.of(KnownBug.of(id, "known")));
    }

    private RunOutcome run(Duration timeLimit, long bugIndex) {
        return run(timeLimit, bugIndex, run -> {});
    }

    private RunOutcome run(Duration timeLimit, long bugIndex, Consumer<TestRun> prepare) {
        RunOptions options = RunConfiguration.builder()
                .system(new Provider())
                .nodes(1)
                .faults("none")
                .timeLimit(timeLimit)
                .rate(400)
                .seed(1)
                .runs(runs);
        options.failFastByDefault();
        TestRun run = new TestRun(options.build(), line -> {});
        run.events()
                .subscribe(
                        OperationRecorded.class,
                        event -> dropping.set(event.operation().index() >= bugIndex));
        run.events().subscribeDirect(InterimVerdict.Changed.class, event -> verdicts.add(event.verdict()));
        prepare.accept(run);
        return run.execute();
    }

    private final class Provider implements DatabaseProvider {
        @Override
        public String name() {
            return "dropping";
        }

        @Override
        public Database create(SystemOptions options) {
            return new DroppingDatabase(new SoloProvider().create(options), dropping);
        }
    }

    private record DroppingDatabase(Database solo, AtomicBoolean dropping) implements Database {
        @Override
        public LaunchSpec launch(NodeConfig node, List<NodeConfig> all) {
            return solo.launch(node, all);
        }

        @Override
        public boolean ready(ClientContext context) {
            return solo.ready(context);
        }

        @Override
        public Set<Class<?>> capabilities() {
            return solo.capabilities();
        }

        @Override
        public Session connect(ClientContext context) {
            Session session = solo.connect(context);
            return new CompositeSession(session::close, new DroppingStore(session.require(KeyValue.class), dropping));
        }
    }

    private record DroppingStore(KeyValue store, AtomicBoolean dropping) implements KeyValue {
        @Override
        public Optional<Versioned> get(String key) {
            return store.get(key);
        }

        @Override
        public long put(String key, String value) {
            return dropping.get() ? 0 : store.put(key, value);
        }

        @Override
        public boolean compareAndSet(String key, String expected, String replacement) {
            return store.compareAndSet(key, expected, replacement);
        }
    }
}
