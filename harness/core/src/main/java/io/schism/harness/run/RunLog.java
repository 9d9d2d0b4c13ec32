package io.schism.harness.run;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Formats;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Stalls;
import io.schism.harness.environment.Environment;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.InternalFailure;
import io.schism.harness.run.engine.Clock;
import io.schism.harness.run.engine.Recorder;
import io.schism.harness.run.replica.ReplicaWatch;
import io.schism.harness.run.replica.RoleWatch;
import io.schism.harness.system.Database;
import io.schism.nemesis.Coverage;
import io.schism.nemesis.run.FaultEvent;
import io.schism.nemesis.run.FaultEvent.Begun;
import io.schism.nemesis.run.FaultEvent.Healed;
import io.schism.nemesis.run.Problem;
import io.schism.nemesis.run.ScenarioScheduler;
import io.schism.nemesis.target.Node;
import io.schism.results.BugLabel;
import io.schism.results.RunInfo;
import io.schism.results.RunRecord;
import io.schism.results.cluster.CoverageChecker;
import io.schism.results.cluster.NearMisses;
import io.schism.results.report.Report;
import io.schism.results.store.JsonLines;
import io.schism.results.store.RunDirectory;
import io.schism.workloads.client.Replica;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes the run directory: the history and faults as they happen, the verdict and report at the end. Thread-safe. */
final class RunLog implements ScenarioScheduler.Feedback, AutoCloseable {
    private final RunDirectory directory;
    private final RunInfo info;
    private final Recorder recorder;
    private final JsonLines faults;
    private final Clock clock;
    private final AtomicLong unplannedEvents = new AtomicLong();
    private final UnsavedWrites unsaved = new UnsavedWrites();
    private final StallDetector detector;
    private final LongSummaryStatistics stalls = new LongSummaryStatistics();
    private @Nullable RoleWatch roles;
    private final List<String> notes = Collections.synchronizedList(new ArrayList<>());

    private RunLog(RunDirectory directory, RunInfo info, Recorder recorder, JsonLines faults, Clock clock) {
        this.directory = directory;
        this.info = info;
        this.recorder = recorder;
        this.faults = faults;
        this.clock = clock;
        this.detector = new StallDetector(clock, this::recordStall);
    }

    /** Opens the files, starts the clock of the run, and starts to record stalls of the harness. */
    static RunLog open(RunDirectory directory, RunInfo info) {
        RunLog log = open(directory, info, Clock.startingNow());
        log.detector.start();
        return log;
    }

    /**
     * Opens the files without starting the stall detector's thread. The detector then reads the clock only on closing,
     * and records the whole time since opening as one harness stall if that time exceeds the stall threshold.
     */
    static RunLog open(RunDirectory directory, RunInfo info, Clock clock) {
        try {
            return new RunLog(
                    directory,
                    info,
                    Recorder.open(directory.historyFile(), clock, info::nodeOf),
                    new JsonLines(directory.faultsFile()),
                    clock);
        } catch (IOException e) {
            throw new EnvironmentException(
                    "cannot write " + directory.historyFile() + " (" + e.getMessage()
                            + "); specify a writable directory with --runs",
                    e);
        }
    }

    Recorder recorder() {
        return recorder;
    }

    /** Returns the nanoseconds since the start of the run. */
    long nanos() {
        return clock.nanos();
    }

    /**
     * Starts polling and recording the status of the nodes. Returns null if the system does not support
     * {@link Replica}.
     */
    @Nullable ReplicaWatch watch(Database system, Environment environment) {
        return system.capabilities().contains(Replica.class)
                ? ReplicaWatch.start(system, environment, clock::nanos, directory.replicasFile())
                : null;
    }

    /** Records the role changes of the nodes until this log is closed. */
    void watchRoles(Database system, Environment environment) {
        roles = RoleWatch.start(system, environment, clock::nanos, directory.rolesFile());
    }

    /** Adds a one-sentence note to the verdict. */
    void note(String message) {
        notes.add(message);
    }

    /**
     * Runs {@code work}, which re-adds a node with empty state, and records it as a membership fault so that checkers
     * allow for the lost state.
     */
    void readmit(Node node, Runnable work) {
        long id = nextId();
        recordReadmission(id, node, "begun");
        work.run();
        recordReadmission(id, node, "healed");
    }

    private void recordReadmission(long id, Node node, String phase) {
        phase("membership", id, phase, node + " rejoins the cluster", List.of(node), Map.of());
    }

    /** Records an event of a fault in {@code faults.jsonl} and, if it matters to checkers, in the history. */
    void fault(FaultEvent event) {
        faults.append(event);
        unsaved.record(event);
        if (event.what() instanceof Begun begun) {
            Map<String, Object> extraFields = new LinkedHashMap<>();
            extraFields.put("since", Math.max(0, event.time() - begun.latency().toNanos()));
            extraFields.put("down", begun.down().stream().map(Node::name).toList());
            extraFields.put(
                    "cut",
                    begun.cut().stream()
                            .map(link -> List.of(link.from().name(), link.to().name()))
                            .toList());
            phase(event, "begun", extraFields);
        } else if (event.what() instanceof Healed) {
            phase(event, "healed", Map.of());
        } else if (event.what() instanceof Problem problem && problem.kind() == Problem.Kind.PARTIALLY_INJECTED) {
            phase(event, CombinedChecker.HALF_DONE, Map.of("since", event.time()));
        }
    }

    /**
     * Records a stall of the harness JVM as a fault on all nodes. The stall has no {@code planned} line in
     * {@code faults.jsonl}, so a replay of the plan omits it.
     */
    private void recordStall(long from, long to) {
        long id = nextId();
        String name = "harness stall of " + Formats.duration(to - from);
        List<Node> nodes = info.nodes().stream().map(Node::new).toList();
        phase(Stalls.FAMILY, id, "begun", name, nodes, Map.of("since", from));
        phase(Stalls.FAMILY, id, "healed", name, nodes, Map.of());
        stalls.accept(to - from);
        try {
            faults.append(new StallEvent(id, "begun", from, Stalls.FAMILY, name, info.nodes()));
            faults.append(new StallEvent(id, "healed", to, Stalls.FAMILY, name, info.nodes()));
        } catch (UncheckedIOException e) {
            note(name + " is in the history, but could not be written to faults.jsonl: " + e.getMessage());
        }
    }

    /** A line of {@code faults.jsonl}, with the keys of a {@link FaultEvent}. */
    private record StallEvent(long id, String event, long time, String fault, String name, List<String> targets) {}

    /** Marks in the history when the environment failed, so that later operations are not checked. */
    void internalFailure(InternalFailure failure) {
        long since = Math.max(0, nanos() - (System.nanoTime() - failure.nanoTime()));
        phase(
                "harness",
                nextId(),
                CombinedChecker.HARNESS_FAILED,
                failure.message(),
                List.of(),
                Map.of("since", since));
    }

    /** Returns an id for an event outside the plan. It is negative because planned faults have positive ids. */
    private long nextId() {
        return -unplannedEvents.incrementAndGet();
    }

    private void phase(FaultEvent event, String phase, Map<String, Object> extraFields) {
        phase(event.planned().fault(), event.planned().id(), phase, event.name(), event.targets(), extraFields);
    }

    /** Records a nemesis operation in the format that {@link io.schism.checkers.history.FaultPeriod} reads. */
    private void phase(
            String family, long id, String phase, String name, List<Node> targets, Map<String, Object> extraFields) {
        Map<String, Object> value = new LinkedHashMap<>();
        value.put("id", id);
        value.put("phase", phase);
        value.put("name", name);
        value.put("targets", targets.stream().map(Node::name).toList());
        value.putAll(extraFields);
        recorder.recordNemesis(family, value);
    }

    /** Returns a violation if a power failure of all the given nodes definitely lost acknowledged writes. */
    Optional<CheckResult> unsavedWrites(List<Node> nodes) {
        return unsaved.findViolation(recorder.history(), nodes);
    }

    /** Closes the history and returns it. */
    History history() {
        detector.close();
        recorder.close();
        if (stalls.getCount() > 0) {
            note("the harness stalled for " + Formats.duration(stalls.getSum()) + " ("
                    + Formats.count(stalls.getCount(), "stall")
                    + " caused by suspension, garbage collection or CPU starvation);"
                    + " checkers treat a stall as a fault on all nodes");
        }
        recorder.problem().ifPresent(this::note);
        return recorder.history();
    }

    /**
     * Returns a checker that counts the fault coverage of the run: which bug-prone conditions, such as snapshot
     * installations, occurred. Snapshot installations are counted only after this log is closed.
     */
    CoverageChecker coverage() {
        return new CoverageChecker(info, directory.readFaults(), directory.readRoles(), directory.readSnapshots());
    }

    @Override
    public Set<Coverage> missing() {
        return coverage().uncovered(recorder.history());
    }

    @Override
    public boolean nearMissSince(Duration time) {
        return NearMisses.since(time.toNanos(), info, directory.readFaults(), recorder.history());
    }

    /**
     * Writes the verdict, then labels it with the known bug that the run matches, if any, and writes the report. The
     * verdict remains even if labeling or reporting fails.
     */
    RunOutcome conclude(CheckResult result, History history, Function<RunRecord, Optional<BugLabel>> recognition) {
        RunInfo finalInfo = info.endedAt(Instant.now());
        directory.writeInfo(finalInfo);
        NodeLogScan.notes(directory.path()).forEach(this::note);
        directory.writeVerdict(result, List.copyOf(notes));
        RunRecord record = record(finalInfo, result, history);
        BugLabel label = null;
        try {
            label = recognition.apply(record).orElse(null);
        } catch (RuntimeException | OutOfMemoryError e) {
            note("the run could not be compared with the known bugs: "
                    + Heap.exhaustion(e).orElseGet(e::toString));
        }
        if (label != null) {
            note(label.describe());
        }
        if (!record.notes().equals(List.copyOf(notes))) {
            directory.writeVerdict(result, List.copyOf(notes), label);
            record = record(finalInfo, result, history);
        }
        try {
            directory.writeReport(Report.html(record, directory.path().toString()));
            Report.picture(record).ifPresent(directory::writePicture);
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
            // The report contains arbitrary responses of the system; a rendering error must not lose the verdict.
            note("the report could not be written: " + Heap.exhaustion(e).orElseGet(e::toString));
            directory.writeVerdict(result, List.copyOf(notes), label);
            record = record(finalInfo, result, history);
        }
        return new RunOutcome(directory.path(), result, record);
    }

    private RunRecord record(RunInfo finalInfo, CheckResult result, History history) {
        return new RunRecord(
                finalInfo,
                history,
                directory.readFaults(),
                result,
                List.copyOf(notes),
                directory.readRoles(),
                directory.readTraffic(result));
    }

    @Override
    public void close() {
        detector.close();
        recorder.close();
        faults.close();
        if (roles != null) {
            roles.close();
        }
    }
}
