package io.schism.nightly.internal.execute;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.verdict.Judge;
import io.schism.base.spi.json.Json;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nightly.internal.assess.Upgrade;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.plan.PinnedBuilds;
import io.schism.nightly.internal.plan.PlanOptions;
import io.schism.nightly.internal.plan.Plans;
import io.schism.nightly.internal.process.MachineCapacity;
import io.schism.nightly.internal.process.RunProcess.ProcessOutcome;
import io.schism.nightly.internal.process.Runner;
import io.schism.nightly.internal.replay.RunReproducer;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.result.Attribution;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunFile;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Runs a whole {@link Campaign} on two builds whose runs are simulated in this process. A run stores real files, and
 * takes a minute on a fake clock, unless {@link #duration} says otherwise.
 */
public final class SimulatedCampaign {
    public static final String TARGET = "etcd 3.7.5 custom, local";

    /** The episodes of each search. */
    static final long EPISODES = 70;

    /** Stands for a run that could not be checked completely. */
    static final Failure INCONCLUSIVE = new Failure("nemesis", Anomaly.UNSPECIFIED, "", 1, "a fault was not healed");

    /** Stands for a run that another checker left undecided. */
    static final Failure UNCHECKED = new Failure("replay", Anomaly.UNSPECIFIED, "", 1, "the time limit was reached");

    /** Stands for a run that announced a violation, and died without a verdict. */
    static final Failure ANNOUNCED = new Failure("run", Anomaly.UNSPECIFIED, "", 1, "replay reported a violation");

    /** Stands for a run that ended before its workload, because the user's adapter failed. */
    static final Failure BROKEN_ADAPTER = new Failure("run", Anomaly.UNSPECIFIED, "", 1, "the adapter failed");

    private static final List<Failure> UNDECIDED = List.of(INCONCLUSIVE, UNCHECKED);
    private static final Plugins PLUGINS = Plugins.installed();
    private static final String REFERENCE = "/old/etcd";

    /** The kinds of run. */
    public enum Kind {
        PLANNED,
        SEARCH,
        REGRESSION,
        ON_BUILD,
        ON_REFERENCE
    }

    /**
     * A run that the campaign has asked for.
     *
     * @param number its position among those of its kind, counted from 1
     */
    public record Call(Kind kind, long number, TestSpec test) {}

    public final List<Call> calls = new ArrayList<>();
    final List<String> lines = new ArrayList<>();
    Duration budget = Duration.ofHours(8);
    public int plannedRuns = 1;
    public int shard = 1;
    public int shards = 1;
    String system = "etcd";
    String version = "3.7.5";
    String build = KnownBugs.RELEASE;
    String referenceVersion = "3.7.0";
    Map<String, String> settings = Map.of();
    Baseline baseline = Baseline.EMPTY;
    Optional<Path> regressions = Optional.empty();

    /** The log of n1 in every run, whose clock starts at the epoch. If it is set, each failure has evidence on n1. */
    Optional<String> nodeLog = Optional.empty();

    Optional<Path> matrix = Optional.empty();
    String name = "simulated";
    List<String> workloads = List.of("register");
    List<String> faults = List.of("kill@one");
    Map<String, String> leftOut = Map.of();
    Map<String, Omission.Cause> causes = Map.of();
    public boolean explores;
    Optional<Upgrade> upgrade = Optional.empty();
    boolean keepsSettings;

    /** Whether the build is its own reference. */
    boolean unchanged;

    final SimulatedIncidents incidents = new SimulatedIncidents();

    /** The failures that each search lists as old. */
    List<Finding> listed = List.of();

    MachineCapacity capacity = MachineCapacity.SINGLE;
    Function<TestSpec, Duration> duration = test -> Duration.ofMinutes(1);

    /** The evidence of the failures with the same anomaly, in place of that of {@link #nodeLog}. */
    List<Evidence> evidence = List.of();

    /** The results that every run has besides its failures. */
    List<CheckResult> measurements = List.of();

    private final Path runs;
    private final AtomicLong clock = new AtomicLong();

    public SimulatedCampaign(Path runs) {
        this.runs = runs;
    }

    /** Runs or resumes the campaign. {@code behavior} returns the failures of each run. */
    public CampaignReport run(Function<Call, List<Failure>> behavior) {
        CampaignTarget target = new CampaignTarget(
                system + " " + version + " custom, local",
                TestSpec.parse("--system " + system + " --env local --binary /new/" + system)
                        .withSettings(settings)
                        .withOptional(TestKey.KEEP_SETTINGS, Optional.of(true).filter(_ -> keepsSettings)),
                workloads,
                faults,
                1,
                leftOut,
                explores ? "etcd 3.7.5 custom, lock-step" : "",
                new PinnedBuilds(
                        new PinnedBuilds.Build("new", version, ""),
                        new PinnedBuilds.Build("old", unchanged ? version : referenceVersion, ""),
                        REFERENCE,
                        false,
                        unchanged,
                        "",
                        upgrade.orElse(null)),
                "",
                causes,
                Map.of(),
                List.of(),
                List.of());
        Campaign campaign = new Campaign(
                PLUGINS,
                List.of(),
                directory(),
                budget,
                Plans.options(matrix),
                new PlanOptions(Optional.of(1L), Optional.empty(), plannedRuns, shard, shards, capacity),
                baseline,
                Long.MAX_VALUE,
                lines::add,
                clock::get,
                (read, progress) -> List.of(target),
                base -> new SimulatedRunner(base, behavior));
        regressions.ifPresent(campaign::replayFirst);
        return campaign.run();
    }

    public CampaignDirectory directory() {
        return CampaignDirectory.named(runs, name);
    }

    Duration elapsed() {
        return Duration.ofNanos(clock.get());
    }

    private synchronized Call addCall(Kind kind, TestSpec test) {
        Call call = new Call(kind, count(kind) + 1, test);
        calls.add(call);
        return call;
    }

    public synchronized long count(Kind kind) {
        return calls.stream().filter(call -> call.kind == kind).count();
    }

    private final class SimulatedRunner implements Runner {
        private final Path base;
        private final Function<Call, List<Failure>> behavior;
        private String printed = "";
        private boolean adapterFailed;

        SimulatedRunner(Path base, Function<Call, List<Failure>> behavior) {
            this.base = base;
            this.behavior = behavior;
        }

        @Override
        public ProcessOutcome run(List<String> arguments, TestSpec test) {
            clock.addAndGet(duration.apply(test).toNanos());
            Kind kind = switch (arguments.get(0)) {
                case CampaignRun.REPLAY -> Kind.REGRESSION;
                case CampaignRun.EXPLORE -> Kind.SEARCH;
                default -> Kind.PLANNED;
            };
            if (base.endsWith("trials")) {
                kind = test.get(TestKey.BINARY).equals(REFERENCE) ? Kind.ON_REFERENCE : Kind.ON_BUILD;
            }
            Call call = addCall(kind, test);
            return store(
                    kind == Kind.REGRESSION
                            ? TestFile.read(Path.of(arguments.get(1))).overriddenBy(test)
                            : test,
                    behavior.apply(call));
        }

        private List<Evidence> evidenceOf(Failure failure) {
            if (!evidence.isEmpty()) {
                return evidence.stream()
                        .filter(each -> each.anomaly().equals(failure.anomaly()))
                        .toList();
            }
            return nodeLog.stream()
                    .map(log -> new Evidence(failure.anomaly(), failure.message(), log, List.of(), Map.of(), null)
                            .withNodes(List.of("n1"))
                            .withTime(0))
                    .toList();
        }

        private ProcessOutcome store(TestSpec test, List<Failure> results) {
            adapterFailed = results.contains(BROKEN_ADAPTER);
            if (adapterFailed) {
                return new ProcessOutcome(null, BROKEN_ADAPTER.message(), null, duration.apply(test));
            }
            List<Failure> failures =
                    results.stream().filter(each -> !UNDECIDED.contains(each)).toList();
            List<CheckResult> parts = new ArrayList<>(List.of(CheckResult.valid("workload", "simulated")));
            results.forEach(each -> parts.add(CheckResult.of(
                            each.checker(),
                            UNDECIDED.contains(each) ? Verdict.UNKNOWN : Verdict.INVALID,
                            each.message(),
                            Map.of())
                    .withEvidence(evidenceOf(each))));
            parts.addAll(measurements);
            long expected = failures.stream()
                    .filter(each -> Fingerprint.meets(new RunReproducer(test).expected(), each))
                    .count();
            printed = Json.line(Map.of("failed", expected, "episodes", EPISODES));
            try {
                Path run = Files.createTempDirectory(Files.createDirectories(base.resolve("runs")), "run");
                Files.createFile(run.resolve("history.jsonl"));
                boolean hasIncidents = !SimulatedIncidents.of(test).isEmpty();
                if (hasIncidents) {
                    parts.add(incidents.store(run, test));
                }
                CheckResult result = CheckResult.compose("run", parts);
                Files.writeString(run.resolve(TestFile.NAME), TestFile.format(test));
                RunStore.open(run)
                        .writeInfo(new RunInfo(
                                "register",
                                system,
                                "",
                                hasIncidents ? SimulatedIncidents.MEMBERS : List.of(),
                                0,
                                0,
                                Instant.EPOCH,
                                Instant.EPOCH,
                                null,
                                List.of(),
                                RunInfo.configurationOf(test, TestSpec.EMPTY),
                                Map.of(KnownBugs.BUILD, build)));
                if (!listed.isEmpty() && test.has(TestKey.AGAINST)) {
                    var reference = new ReferenceComparison.Build(system, "", unchanged, REFERENCE);
                    RunFile.COMPARISON.write(
                            run, new ReferenceComparison(reference, EPISODES, 1, 0, 0, listed, List.of()));
                }
                if (nodeLog.isPresent()) {
                    Files.writeString(
                            Files.createDirectories(run.resolve("nodes/n1")).resolve("output.log"), nodeLog.get());
                }
                if (!results.contains(ANNOUNCED)) {
                    RunStore.open(run)
                            .writeVerdict(
                                    Judge.run(Observed.of(result), Attribution.of(failures), List.of()), List.of());
                }
                return new ProcessOutcome(result.verdict(), result.reason(), run, duration.apply(test));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public <T> Optional<T> printed(Class<T> type) {
            return Json.read(printed, type);
        }

        @Override
        public Optional<ProcessOutcome> adopt(Instant notBefore) {
            return Optional.empty();
        }

        @Override
        public Runner sibling(Path directory) {
            return new SimulatedRunner(base, behavior);
        }

        @Override
        public boolean cutShort() {
            return false;
        }

        @Override
        public boolean rejectedArguments() {
            return false;
        }

        @Override
        public Optional<Path> adapterError() {
            return Optional.of(Path.of("adapter-error.txt")).filter(file -> adapterFailed);
        }

        @Override
        public void recorded() {}

        @Override
        public void failFast(boolean enabled) {}

        @Override
        public void stopAfter(Duration limit) {}

        @Override
        public void stop() {}
    }
}
