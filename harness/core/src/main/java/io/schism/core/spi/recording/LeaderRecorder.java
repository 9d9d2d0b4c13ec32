package io.schism.core.spi.recording;

import io.schism.checkers.spi.Records;
import io.schism.checkers.spi.history.FaultTimeline.Phase;
import io.schism.checkers.spi.replica.Observation;
import io.schism.core.spi.engine.Recorder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Writes the leader of each term to the history, so that checkers know whose clock measured a TTL. Writes only while a
 * clock is skewed, beginning with the leaders that were observed before. Thread-safe.
 */
final class LeaderRecorder {
    private final Recorder recorder;
    private final Set<Leader> observed = new HashSet<>();
    private final List<Leader> unrecorded = new ArrayList<>();
    private final Set<Long> clockFaults = new HashSet<>();

    private record Leader(String phase, long term, String leader) {}

    LeaderRecorder(Recorder recorder) {
        this.recorder = recorder;
    }

    /** Consumes a poll. Only a node's own claim counts, and only if it read its role and its term atomically. */
    synchronized void observed(Observation observation) {
        if (observation instanceof Observation.Status status && status.coherent() && status.leads()) {
            Leader leader = new Leader(Phase.LEADER_OBSERVED.id(), status.term(), status.node());
            if (observed.add(leader)) {
                unrecorded.add(leader);
                flush();
            }
        }
    }

    synchronized void clockSkewed(long fault) {
        clockFaults.add(fault);
        flush();
    }

    synchronized void healed(long fault) {
        clockFaults.remove(fault);
    }

    private void flush() {
        if (!clockFaults.isEmpty()) {
            unrecorded.forEach(leader -> recorder.recordNemesis("leader", Records.toJson(leader)));
            unrecorded.clear();
        }
    }
}
