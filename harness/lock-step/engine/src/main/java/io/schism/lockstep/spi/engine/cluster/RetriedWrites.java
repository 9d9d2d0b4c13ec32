package io.schism.lockstep.spi.engine.cluster;

import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.cluster.SteppedClients.Invocation;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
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
    private final LockStep.Servers servers;
    private final NodeRoster nodes;
    private final SteppedClients clients;
    private final Optional<StoreClients> store;
    private final Optional<ApplicationClients> application;
    private final EpisodeLog log;
    private final NavigableMap<Integer, Write> writes = new TreeMap<>();

    private record Write(String argument, Invocation first, RetryWindow window, long time) {
        WriteState state() {
            return WriteState.of(
                    first.attempts().stream().anyMatch(Invocation::succeeded),
                    first.attempts().stream()
                            .allMatch(attempt -> attempt.response().isPresent()));
        }
    }

    RetriedWrites(
            LockStep.Servers servers,
            NodeRoster nodes,
            SteppedClients clients,
            Optional<StoreClients> store,
            Optional<ApplicationClients> application,
            EpisodeLog log) {
        this.servers = servers;
        this.nodes = nodes;
        this.clients = clients;
        this.store = store;
        this.application = application;
        this.log = log;
    }

    /** Returns for how long servers recognize a call ID; empty if they have none. */
    public static Optional<Duration> windowOf(LockStep.Servers servers) {
        return servers instanceof EmbeddedServers embedded ? embedded.retryWindow() : Optional.empty();
    }

    /** Returns the step for a new write, with a call ID if the episode supports that. */
    public ScheduleStep newWrite(Node node) {
        ScheduleStep write = ScheduleStep.of(StepKind.WRITE, node);
        return store.isEmpty() && windowOf(servers).isPresent()
                ? write.with("call=" + (writes.isEmpty() ? 1 : writes.lastKey() + 1))
                : write;
    }

    /** Returns the steps that retry the writes in a state at a node, oldest first. */
    public List<ScheduleStep> retriesAt(SteppedNode node, WriteState state) {
        if (store.isPresent()) {
            return store.get().retriesAt(node, state);
        }
        return writes.values().stream()
                .filter(write -> write.state() == state && mayRetry(write, node))
                .map(write -> ScheduleStep.of(StepKind.WRITE, node.name()).with(write.argument()))
                .toList();
    }

    /** Returns the state of the write that a step would retry, if it is a retry. */
    Optional<WriteState> stateOf(ScheduleStep step) {
        return step.kind() == StepKind.RETRY
                ? store.flatMap(all -> all.stateOf(step.request().orElseThrow()))
                : Optional.ofNullable(writes.get(step.callId())).map(Write::state);
    }

    private boolean mayRetry(Write write, SteppedNode node) {
        return write.window().isOpenAt(node, windowOf(servers).orElseThrow())
                && application
                        .map(all -> all.mayRetry(write.first(), write.time(), node.name()))
                        .orElse(true);
    }

    /** Returns the attempt that a step with a call ID makes at a node; empty if the step does not apply. */
    Optional<Invocation> attempt(SteppedNode node, ScheduleStep step) {
        Write earlier = writes.get(step.callId());
        Invocation attempt;
        if (earlier == null) {
            attempt = clients.invoke(node.name(), clients.request(step), ApplicationClients.callOf(step));
            writes.put(step.callId(), new Write(step.argument(), attempt, new RetryWindow(nodes), log.now()));
        } else if (earlier.argument().equals(step.argument()) && mayRetry(earlier, node)) {
            attempt = clients.retry(node.name(), earlier.first());
        } else {
            return Optional.empty();
        }
        clients.identify(attempt, step.callId());
        return Optional.of(attempt);
    }
}
