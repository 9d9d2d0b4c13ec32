package io.schism.core.spi.run;

import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent.FaultChanged;
import io.schism.api.spi.event.RunEvent.ReplicaObserved;
import io.schism.checkers.spi.replica.Observation;
import io.schism.core.spi.engine.Engine;
import io.schism.core.spi.engine.OperationCounts;
import io.schism.core.spi.recording.InterimVerdict;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Begun;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Healed;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The live status of a run: its phase, operation counts, leader and active faults. Thread-safe. */
public final class RunProgress {
    private final Map<Integer, String> faults = new ConcurrentSkipListMap<>();
    /** The latest status of each node that responded to the last poll. */
    private final Map<String, Observation.Status> statuses = new ConcurrentHashMap<>();

    private volatile boolean leaderSeen;
    private volatile PhaseStart phaseStart = new PhaseStart(Phase.STARTING, System.nanoTime());
    private volatile @Nullable Engine engine;
    private volatile @Nullable Duration stoppedAfter;
    private volatile @Nullable InterimVerdict verdict;

    /** The phases of a run, in order. */
    public enum Phase {
        STARTING("starting"),
        PRELOADING("preloading"),
        RUNNING("running"),
        HEALING("healing"),
        FINAL_READS("final reads"),
        STOPPING("stopping the nodes"),
        CHECKING("checking"),
        REPORTING("writing the report");

        private final String label;

        Phase(String label) {
            this.label = label;
        }

        @Override
        public String toString() {
            return label;
        }
    }

    /** Creates the status of a run that is starting. */
    public RunProgress(EventStream events) {
        events.subscribeDirect(FaultChanged.class, event -> trackFault(event.fault()));
        events.subscribeDirect(ReplicaObserved.class, event -> trackLeader(event.observation()));
        events.subscribeDirect(InterimVerdict.Changed.class, event -> verdict = event.verdict());
    }

    void enter(Phase phase) {
        phaseStart = new PhaseStart(phase, System.nanoTime());
    }

    /** Records a request to stop the run early. */
    void stop() {
        stoppedAfter = inPhase();
    }

    /** Returns whether the run was stopped early. */
    boolean stopped() {
        return stoppedAfter != null;
    }

    /** Returns how long the phase had been running when the stop was requested, or zero if the run was not stopped. */
    Duration stoppedAfter() {
        return Objects.requireNonNullElse(stoppedAfter, Duration.ZERO);
    }

    void follow(Engine currentEngine) {
        engine = currentEngine;
    }

    private void trackFault(FaultEvent event) {
        int id = event.planned().id();
        if (event.what() instanceof Begun) {
            faults.put(id, event.name());
        } else if (event.what() instanceof Healed) {
            faults.remove(id);
        }
    }

    private void trackLeader(Observation observation) {
        if (observation instanceof Observation.Status status) {
            statuses.put(status.node(), status);
            if (status.leads()) {
                leaderSeen = true;
            }
        } else if (observation instanceof Observation.NoResponse silence
                && silence.query() == Observation.Query.STATUS) {
            statuses.remove(silence.node());
        }
    }

    /**
     * Describes the leader with the highest term, as of the last status poll: {@code leader n2, term 3} or {@code no
     * leader}. Empty if no node has ever reported that it leads.
     */
    public Optional<String> describeLeader() {
        return statuses.values().stream()
                .filter(Observation.Status::leads)
                .max(Comparator.comparingLong(Observation.Status::term))
                .map(leader -> "leader " + leader.node() + ", term " + leader.term())
                .or(() -> leaderSeen ? Optional.of("no leader") : Optional.empty());
    }

    /** Returns what the checkers have found so far, or empty before they start. */
    public Optional<InterimVerdict> verdictSoFar() {
        return Optional.ofNullable(verdict);
    }

    /** Returns the current phase. */
    public Phase phase() {
        return phaseStart.phase;
    }

    /** Returns the time spent in the current phase. */
    public Duration inPhase() {
        return Duration.ofNanos(System.nanoTime() - phaseStart.at);
    }

    /** Returns the names of the active faults, in plan order. */
    public List<String> faults() {
        return List.copyOf(faults.values());
    }

    /** Returns the operation counts, or empty before the workload starts. */
    public Optional<OperationCounts> operations() {
        return Optional.ofNullable(engine).map(Engine::progress);
    }

    private record PhaseStart(Phase phase, long at) {}
}
