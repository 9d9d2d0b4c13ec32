package io.schism.core.internal.supervisor;

import io.schism.api.environment.Environment;
import io.schism.api.environment.Launcher;
import io.schism.api.spi.admin.NodeLinkage;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent.LineLogged;
import io.schism.api.spi.event.RunEvent.OperationRecorded;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.linkage.LinkageLog;
import io.schism.nemesis.control.Node;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stops a run at the first linkage error of a client or a node. What follows it shows only that the class path is
 * wrong, while earlier violations still count. Thread-safe.
 */
public final class LinkageWatch {
    /** How long before Schism reads a line of a log the error may have affected a response. */
    private static final Duration LOG_DELAY = Duration.ofSeconds(2);

    private final Environment environment;
    private final Launcher system;
    private final Runnable stop;
    private final Map<Node, LinkageLog> logs = new HashMap<>();
    private volatile @Nullable Failure first;

    /**
     * A linkage error.
     *
     * @param time the nanoseconds since the start of the run from which it may have had an effect
     * @param message supplies one line; call it late, because a stack trace is logged line by line
     */
    public record Failure(long time, Supplier<String> message) {}

    private LinkageWatch(Environment environment, Launcher system, Runnable stop) {
        this.environment = environment;
        this.system = system;
        this.stop = stop;
    }

    /**
     * Starts to watch the events of a run. Call this before the logs are read.
     *
     * @param stop ends the workload; called from any thread
     */
    public static LinkageWatch start(EventStream events, Environment environment, Launcher system, Runnable stop) {
        LinkageWatch watch = new LinkageWatch(environment, system, stop);
        events.subscribeDirect(OperationRecorded.class, event -> watch.completed(event.operation()));
        events.subscribeDirect(LineLogged.class, watch::logged);
        return watch;
    }

    /** Returns the first linkage error so far. */
    public Optional<Failure> failure() {
        return Optional.ofNullable(first);
    }

    private void completed(Operation operation) {
        if (operation.declaredErrorKind() == ErrorKind.LINKAGE_ERROR) {
            fail(new Failure(operation.time(), () -> "in a client, " + operation.error()));
        }
    }

    private synchronized void logged(LineLogged event) {
        LinkageLog log = logs.computeIfAbsent(event.node(), node -> new LinkageLog());
        log.accept(event.line());
        if (log.found()) {
            fail(new Failure(Math.max(0, event.time() - LOG_DELAY.toNanos()), () -> explain(log, event.node())));
        }
    }

    private synchronized String explain(LinkageLog log, Node node) {
        return NodeLinkage.explain(log, node, environment, system).orElseThrow();
    }

    private synchronized void fail(Failure failure) {
        if (first == null) {
            first = failure;
            stop.run();
        }
    }
}
