package io.schism.api.spi.event;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.replica.Observation;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.run.Resources;
import org.jspecify.annotations.Nullable;

/**
 * Something that happened during a run. The nested records are the events of every run; other sources declare records
 * of their own. Implementations must be immutable.
 */
public interface RunEvent {
    /** Returns when the event happened, on the {@linkplain EventStream#nanos clock of the run}. */
    long time();

    /** The cluster is ready and the clock has started. Precedes all operations and faults. */
    record HistoryStarted(long time) implements RunEvent {}

    /** An invocation, a completion or a nemesis operation was added to the history. Published in index order. */
    record OperationRecorded(Operation operation) implements RunEvent {
        @Override
        public long time() {
            return operation.time();
        }
    }

    /** A fault took a step in its life cycle, as stored in {@code faults.jsonl}. */
    record FaultChanged(FaultEvent fault) implements RunEvent {
        @Override
        public long time() {
            return fault.time();
        }
    }

    /** A node is about to be started: at first, after a fault or after a crash. Precedes all that the process does. */
    record ProcessStarting(long time, Node node) implements RunEvent {}

    /**
     * A node's process has ended, before the teardown.
     *
     * @param requested whether the nemesis ended it. Other exits are polled for, and may be published after the
     *     restart.
     */
    record ProcessExited(long time, Node node, boolean requested) implements RunEvent {}

    /** A node keeps exiting without becoming ready. The run is invalid, and the node is left dead. */
    record RestartFailed(long time, Node node) implements RunEvent {}

    /** A node logged a line. Logs are read every 25 ms, if the environment provides them during the run. */
    record LineLogged(long time, Node node, String line) implements RunEvent {}

    /** A node logged or reported a new role or term. The role is null if the node stopped reporting one. */
    record RoleChanged(long time, Node node, @Nullable Role role, long term) implements RunEvent {}

    /** A node was polled for its status or state hash, which happens about once per second. */
    record ReplicaObserved(Observation observation) implements RunEvent {
        @Override
        public long time() {
            return observation.occasion().responseTime();
        }
    }

    /** The resource usage of a node or of the harness was measured. */
    record ResourcesSampled(long time, Resources.Sample sample) implements RunEvent {}

    /**
     * A node sent more than Schism reads, which a correct one may do. The run ends, and is unknown unless it shows an
     * earlier violation.
     */
    record InputRefused(long time, String message) implements RunEvent {}

    /** One sentence for the notes of the verdict and the report. It does not affect the verdict. */
    record Noted(long time, String message) implements RunEvent {}
}
