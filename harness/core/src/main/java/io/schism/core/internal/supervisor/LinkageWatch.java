package io.schism.core.internal.supervisor;

import io.schism.api.environment.Environment;
import io.schism.api.environment.Launcher;
import io.schism.api.spi.admin.NodeLinkage;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent.LineLogged;
import io.schism.api.spi.event.RunEvent.OperationRecorded;
import io.schism.api.spi.process.CrashReport;
import io.schism.base.spi.linkage.LinkageLog;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.nemesis.control.Node;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stops a run at the first linkage error of a client or a node. What follows it shows only that the class path is
 * wrong, while earlier violations still count.
 *
 * <p>Products log such errors for optional features when they start. An error that a node has handled and logged before
 * the cluster went on to serve requests is therefore only noted, also when a restarted node logs it again. Thread-safe.
 */
public final class LinkageWatch {
    /** How long before Schism reads a line of a log the error may have affected a response. */
    private static final Duration LOG_DELAY = Duration.ofSeconds(2);

    private final Environment environment;
    private final Launcher system;
    private final Runnable stop;
    private final Map<Node, LinkageLog> logs = new HashMap<>();
    private final Set<String> startupErrors = new LinkedHashSet<>();
    private boolean starting;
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

    /**
     * Tolerates the handled errors in what the nodes have logged so far. Call this only if the cluster serves requests.
     *
     * @param readLogs publishes those lines before it returns
     * @return a note about the errors, if there are any
     */
    public Optional<String> tolerateStartup(Runnable readLogs) {
        synchronized (this) {
            starting = true;
        }
        readLogs.run();
        synchronized (this) {
            starting = false;
            return startupErrors.stream()
                    .findFirst()
                    .map(error -> "ignored " + Formats.count(startupErrors.size(), "linkage error")
                            + " that the nodes logged before they served requests: " + CrashReport.printable(error)
                            + (startupErrors.size() > 1 ? ", ..." : ""));
        }
    }

    /** Returns whether a handled error, given by its class and message, is one that the cluster has started with. */
    public synchronized boolean tolerates(String error) {
        if (starting) {
            startupErrors.add(error);
        }
        return startupErrors.contains(error);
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
        LinkageLog log = logs.computeIfAbsent(event.node(), node -> new LinkageLog(this::tolerates));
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
