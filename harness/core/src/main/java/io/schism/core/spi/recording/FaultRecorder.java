package io.schism.core.spi.recording;

import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent.FaultChanged;
import io.schism.api.spi.event.RunEvent.ReplicaObserved;
import io.schism.api.spi.storage.DeclaredStorage;
import io.schism.api.spi.storage.Storage;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.history.Effect;
import io.schism.checkers.spi.Records;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.FaultTimeline.Phase;
import io.schism.core.spi.engine.Recorder;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Aborted;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Begun;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Healed;
import io.schism.nemesis.spi.lifecycle.NemesisProblem;
import io.schism.results.spi.run.DataLoss;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.store.FaultLines;
import io.schism.results.spi.store.JsonLines;
import java.nio.file.Path;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Writes faults to {@code faults.jsonl} and, if they matter to checkers, to the history. Stalls, repairs and failures
 * of the harness are recorded like faults, but only in the history. Clock faults are accompanied by the
 * {@linkplain LeaderRecorder leaders}. Thread-safe.
 */
public final class FaultRecorder implements AutoCloseable {
    private final EventStream events;
    private final RunInfo info;
    private final Recorder recorder;
    private final JsonLines faults;
    private final LeaderRecorder leaders;
    private final AtomicLong unplannedEvents = new AtomicLong();
    private final LongSummaryStatistics stalls = new LongSummaryStatistics();

    FaultRecorder(EventStream events, RunInfo info, Recorder recorder, Path file) {
        this.events = events;
        this.info = info;
        this.recorder = recorder;
        this.faults = new JsonLines(file);
        this.leaders = new LeaderRecorder(recorder);
        events.subscribeDirect(ReplicaObserved.class, event -> leaders.observed(event.observation()));
        events.subscribeDirect(FaultChanged.class, event -> log(event.fault()));
        events.subscribeDirect(FaultChanged.class, event -> addToHistory(event.fault()));
        events.subscribeDirect(DeclaredStorage.Lost.class, this::recordLoss);
        events.subscribeDirect(HarnessFailed.class, this::recordFailure);
        events.subscribeDirect(StallDetector.Stalled.class, stall -> recordStall(stall.since(), stall.time()));
    }

    /** Runs {@code work}, which repairs a node, and records it as a fault so that checkers allow for its effects. */
    public void repair(String family, Effect effect, String name, Node node, Runnable work) {
        Subject repair = new Subject(family, nextId(), name, List.of(node.name()));
        record(repair, Phase.BEGUN, Effects.of(List.of(effect)));
        work.run();
        record(repair, Phase.HEALED);
    }

    /** Writes an event to {@code faults.jsonl} alone, so that no checker allows for it. */
    public void log(FaultEvent event) {
        faults.append(FaultLines.of(event));
    }

    private void addToHistory(FaultEvent event) {
        Subject fault = new Subject(event.planned().fault(), event.id(), event.name(), names(event.targets()));
        if (event.what() instanceof Begun begun) {
            long since = Math.max(0, event.time() - begun.latency().toNanos());
            List<List<String>> cut = begun.cut().stream().map(Link::ends).toList();
            record(
                    fault,
                    Phase.BEGUN,
                    new Injection(event.planned().variant(), since, names(begun.down()), cut),
                    Effects.of(event.effects()));
            if (event.effects().contains(Effect.SKEWS_CLOCK)) {
                leaders.clockSkewed(fault.id());
            }
        } else if (event.what() instanceof Healed) {
            leaders.healed(fault.id());
            record(fault, Phase.HEALED);
        } else if (event.what() instanceof Aborted aborted) {
            recordAttempt(event, aborted);
        } else if (event.what() instanceof NemesisProblem problem
                && problem.kind() == NemesisProblem.Kind.PARTIALLY_INJECTED) {
            record(fault, Phase.PARTIALLY_INJECTED, new Onset(event.time()));
        }
    }

    /**
     * Records a failed injection as a fault, so that checkers excuse what it may have disturbed. It has no effects,
     * because one such as {@link Effect#RESTORES_SNAPSHOT} would claim that data was lost. Only a clock fault keeps its
     * family and its skew. If the rollback failed, the fault never ends.
     */
    private void recordAttempt(FaultEvent event, Aborted aborted) {
        List<Effect> skew =
                event.effects().stream().filter(Effect.SKEWS_CLOCK::equals).toList();
        String family = skew.isEmpty() ? aborted.event() : event.planned().fault();
        Subject attempt = new Subject(family, nextId(), "failed attempt at " + event.name(), names(event.targets()));
        long since = Math.max(0, event.time() - aborted.latency().toNanos());
        record(attempt, Phase.BEGUN, new Attempt(since, List.of()), Effects.of(skew));
        if (aborted.rolledBack()) {
            record(attempt, Phase.HEALED);
        }
    }

    /** Records a stall of the harness JVM as a fault on all nodes. */
    private void recordStall(long from, long to) {
        String name = "harness stall of " + Formats.duration(to - from);
        Subject stall = new Subject(FaultPeriod.STALL, nextId(), name, info.nodes());
        record(stall, Phase.BEGUN, new Onset(from));
        record(stall, Phase.HEALED);
        stalls.accept(to - from);
    }

    private void recordLoss(DeclaredStorage.Lost lost) {
        Storage storage = lost.storage();
        DataLoss loss =
                new DataLoss(lost.time(), lost.node().name(), storage.directory(), storage.reason(), storage.hint());
        recorder.recordNemesis(DataLoss.FUNCTION, loss.toValue());
    }

    /** Marks in the history when the environment failed, so that later operations are not checked. */
    private void recordFailure(HarnessFailed failure) {
        Subject harness = new Subject("harness", nextId(), failure.message(), List.of());
        record(harness, Phase.HARNESS_FAILED, new Onset(failure.time()));
    }

    /** Returns an id for an event outside the plan. It is negative because planned faults have positive ids. */
    private long nextId() {
        return -unplannedEvents.incrementAndGet();
    }

    private void record(Subject fault, Phase phase, Record... details) {
        Value value = new Value(fault.id(), phase.id(), fault.name(), fault.targets());
        Record[] members = Stream.concat(Stream.of(value), Stream.of(details)).toArray(Record[]::new);
        recorder.recordNemesis(fault.family(), Records.toJson(members));
    }

    private static List<String> names(List<Node> nodes) {
        return nodes.stream().map(Node::name).toList();
    }

    private record Subject(String family, long id, String name, List<String> targets) {}

    /**
     * The value of a nemesis operation, in the format that {@link io.schism.checkers.spi.history.FaultTimeline}
     * reads.
     */
    private record Value(long id, String phase, String name, List<String> targets) {}

    private record Injection(String variant, long since, List<String> down, List<List<String>> cut) {}

    private record Effects(List<String> effects) {
        static Effects of(List<Effect> effects) {
            return new Effects(effects.stream().map(Effect::id).toList());
        }
    }

    private record Attempt(long since, List<String> down) {}

    private record Onset(long since) {}

    @Override
    public void close() {
        if (stalls.getCount() > 0) {
            events.note("the harness stalled for " + Formats.duration(stalls.getSum()) + " ("
                    + Formats.count(stalls.getCount(), "stall")
                    + " caused by suspension, garbage collection or CPU starvation);"
                    + " checkers treat a stall as a fault on all nodes");
        }
        faults.close();
    }
}
