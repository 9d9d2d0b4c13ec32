package io.schism.lockstep.spi.engine;

import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.SteppedClients.Invocation;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The writes that a client can send again: the {@code write} steps with a call ID, and the requests of the store. All
 * attempts at a write are one operation in the history. Not thread-safe.
 */
public final class RetriedWrites {
    private final SteppedCluster cluster;
    private final NavigableMap<Integer, Write> writes = new TreeMap<>();

    /** What a client knows about its write. */
    public enum WriteState {
        /** No attempt has succeeded, and one has no response. */
        PENDING,
        /** Every attempt has returned an error. */
        FAILED,
        /** An attempt has succeeded. */
        COMPLETED;

        static WriteState of(boolean succeeded, boolean ended) {
            if (succeeded) {
                return COMPLETED;
            }
            return ended ? FAILED : PENDING;
        }
    }

    private record Write(String argument, Invocation first, RetryWindow window, long time) {
        WriteState state() {
            return WriteState.of(
                    first.attempts.stream().anyMatch(Invocation::succeeded),
                    first.attempts.stream().allMatch(attempt -> attempt.response.isPresent()));
        }
    }

    RetriedWrites(SteppedCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns for how long servers recognize a call ID; empty if they have none. */
    static Optional<Duration> windowOf(LockStep.Servers servers) {
        return servers instanceof EmbeddedServers embedded ? embedded.retryWindow() : Optional.empty();
    }

    /** Returns the step for a new write, with a call ID if the episode supports that. */
    public ScheduleStep newWrite(Node node) {
        ScheduleStep write = ScheduleStep.of(StepKind.WRITE, node);
        return cluster.store.isEmpty() && windowOf(cluster.servers).isPresent()
                ? write.with("call=" + (writes.isEmpty() ? 1 : writes.lastKey() + 1))
                : write;
    }

    /** Returns the steps that retry the writes in a state at a node, oldest first. */
    public List<ScheduleStep> retriesAt(SteppedNode node, WriteState state) {
        if (cluster.store.isPresent()) {
            return cluster.store.get().retriesAt(node, state);
        }
        return writes.values().stream()
                .filter(write -> write.state() == state && mayRetry(write, node))
                .map(write -> ScheduleStep.of(StepKind.WRITE, node.name()).with(write.argument()))
                .toList();
    }

    /** Returns the state of the write that a step would retry, if it is a retry. */
    Optional<WriteState> stateOf(ScheduleStep step) {
        return step.kind() == StepKind.RETRY
                ? cluster.store.flatMap(store -> store.stateOf(step.request().orElseThrow()))
                : Optional.ofNullable(writes.get(step.callId())).map(Write::state);
    }

    private boolean mayRetry(Write write, SteppedNode node) {
        return write.window().isOpenAt(node, windowOf(cluster.servers).orElseThrow())
                && cluster.application
                        .map(all -> all.mayRetry(write.first(), write.time(), node.name()))
                        .orElse(true);
    }

    /** Sends the attempt of a step with a call ID, and returns whether the step applied. */
    boolean send(SteppedNode node, ScheduleStep step) throws IOException {
        Write earlier = writes.get(step.callId());
        Invocation attempt;
        if (earlier == null) {
            attempt =
                    cluster.clients.invoke(node.name(), cluster.clients.request(step), ApplicationClients.callOf(step));
            writes.put(step.callId(), new Write(step.argument(), attempt, new RetryWindow(cluster), cluster.log.now()));
        } else if (earlier.argument().equals(step.argument()) && mayRetry(earlier, node)) {
            attempt = cluster.clients.retry(node.name(), earlier.first());
        } else {
            return false;
        }
        cluster.clients.identify(attempt, step.callId());
        cluster.send(node, attempt);
        return true;
    }
}
