package io.schism.api.spi.admin;

import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.process.CrashReport;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.api.system.Leadership;
import io.schism.api.system.Lifecycle;
import io.schism.base.spi.linkage.CauseChain;
import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.linkage.LinkageLog;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.base.spi.thread.Deadline;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.workloads.client.StoreException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/** Waits for a cluster to become ready. */
public final class Readiness {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration EXIT_GRACE = Duration.ofSeconds(2);
    private static final int LOG_TAIL_LINES = 15;
    private static final Duration LOG_SCAN_INTERVAL = Duration.ofSeconds(5);
    private static final int SCANNED_LINES = 2_000;

    private Readiness() {}

    /**
     * Blocks until every node is healthy and a leader is known.
     *
     * @return the leader
     * @throws EnvironmentException if the timeout expires or a node exits; the message names the node and includes the
     *     last error of its probe and the tail of its log. A linkage error in the probe, or an unhandled
     *     one in a log, ends the wait.
     */
    public static Node await(Environment environment, Database system, Duration deadline) {
        try {
            return poll(environment, system, deadline);
        } catch (LinkageError e) {
            throw new EnvironmentException("the client of " + system.name() + " cannot run: " + Linkage.describe(e), e);
        }
    }

    private static Node poll(Environment environment, Database system, Duration deadline) {
        Deadline end = Deadline.after(deadline);
        Deadline nextScan = Deadline.after(LOG_SCAN_INTERVAL);
        Map<Node, RuntimeException> lastErrors = new ConcurrentHashMap<>();
        DeadNodeDetector detector = new DeadNodeDetector(environment.processes(), PROBE_TIMEOUT);
        while (true) {
            Map<Node, Boolean> healthy = NodePoll.query(
                    environment.nodes(),
                    node -> probe(system, ClientContext.of(environment, node, PROBE_TIMEOUT), lastErrors));
            boolean all = healthy.size() == environment.nodes().size();
            Optional<Node> leader = all ? Leadership.of(system).leader(environment, PROBE_TIMEOUT) : Optional.empty();
            if (leader.isPresent()) {
                return leader.get();
            }
            List<Node> missing = environment.nodes().stream()
                    .filter(node -> !healthy.containsKey(node))
                    .toList();
            missing.forEach(node -> failOnFatalError(environment, system, node));
            Optional<Node> dead = detector.first(missing);
            if (dead.isPresent()) {
                failOnLinkageError(environment, system, dead.get());
                // The operating system reports the exit before the JVM does, so the system may need a moment to know
                // why.
                Deadline explainBy = Deadline.after(system instanceof Lifecycle ? EXIT_GRACE : Duration.ZERO);
                failOnFatalError(environment, system, dead.get());
                while (!explainBy.passed()) {
                    pause();
                    failOnFatalError(environment, system, dead.get());
                }
                throw new EnvironmentException(dead.get() + " exited before " + system.name() + " was ready"
                        + CrashReport.clause(environment.logTail(dead.get(), SCANNED_LINES))
                        + possibleCause(environment, system, dead.get())
                        + "\nlast lines of its log:\n"
                        + environment.logTail(dead.get(), LOG_TAIL_LINES));
            }
            boolean late = end.passed();
            if (late || nextScan.passed()) {
                environment.nodes().forEach(node -> failOnLinkageError(environment, system, node));
                nextScan = Deadline.after(LOG_SCAN_INTERVAL);
            }
            if (late) {
                throw notReady(environment, system, deadline, missing, lastErrors);
            }
            pause();
        }
    }

    /**
     * Probes a node once, and returns whether it is ready.
     *
     * @throws LinkageError if one made the probe fail, which then says nothing about the node
     */
    public static boolean isReady(Database system, ClientContext context) {
        try {
            return system.ready(context);
        } catch (StoreException e) {
            Linkage.rethrow(e);
            return false;
        }
    }

    /** Probes a node once, and returns the error in one line; empty if the probe returned, ready or not. */
    public static Optional<String> probeError(Environment environment, Database system, Node node) {
        try {
            var _ = system.ready(ClientContext.of(environment, node, PROBE_TIMEOUT));
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(describe(e));
        }
    }

    private static Optional<Boolean> probe(Database system, ClientContext context, Map<Node, RuntimeException> errors) {
        try {
            return Optional.of(system.ready(context)).filter(yes -> yes);
        } catch (RuntimeException e) {
            errors.put(context.node(), e);
            throw e;
        }
    }

    /** A node may start despite an error that it has handled, such as one about an optional feature. */
    private static void failOnLinkageError(Environment environment, Database system, Node node) {
        linkageError(environment, system, node, handled -> true).ifPresent(explanation -> {
            throw new EnvironmentException(system.name() + " cannot start: " + explanation);
        });
    }

    private static Optional<String> linkageError(
            Environment environment, Database system, Node node, Predicate<String> tolerated) {
        List<String> lines = environment.logTail(node, SCANNED_LINES).lines().toList();
        return NodeLinkage.explain(LinkageLog.of(lines, tolerated), node, environment, system);
    }

    /** Returns a clause about a handled linkage error, which may be why a node has not started; empty without one. */
    private static String possibleCause(Environment environment, Database system, Node node) {
        return linkageError(environment, system, node, handled -> false)
                .map(explanation -> "; a possible cause: " + explanation)
                .orElse("");
    }

    private static void failOnFatalError(Environment environment, Database system, Node node) {
        Lifecycle.of(system).fatalError(node).ifPresent(reason -> {
            boolean ofClient = Lifecycle.of(system)
                    .clientFailure(node, Duration.ofMinutes(1))
                    .isPresent();
            String log = ofClient ? "" : environment.logTail(node, LOG_TAIL_LINES);
            throw new EnvironmentException(log.isBlank() ? reason : reason + "\nlast lines of its log:\n" + log);
        });
    }

    private static EnvironmentException notReady(
            Environment environment,
            Database system,
            Duration deadline,
            List<Node> missing,
            Map<Node, RuntimeException> lastErrors) {
        if (missing.isEmpty()) {
            Node node = environment.nodes().get(0);
            return new EnvironmentException(system.name() + " has no leader after " + deadline.toSeconds()
                    + " s although every node responds; if a node did become leader, check the adapter's roles()"
                    + " or leader()\nlast lines of " + node + "'s log:\n" + environment.logTail(node, LOG_TAIL_LINES));
        }
        Node first = missing.get(0);
        String lastError = missing.stream()
                .filter(lastErrors::containsKey)
                .findFirst()
                .map(node -> " (last error for " + node + ": " + describe(Objects.requireNonNull(lastErrors.get(node)))
                        + ")")
                .orElse("");
        String log = environment.logTail(first, LOG_TAIL_LINES);
        return new EnvironmentException(
                system.name() + " is not ready after " + deadline.toSeconds() + " s: no response from "
                        + String.join(", ", missing.stream().map(Node::name).toList()) + lastError
                        + possibleCause(environment, system, first)
                        + (log.isBlank() ? "" : "\nlast lines of " + first + "'s log:\n" + log));
    }

    /** Returns an error in one line, with its root cause if the message omits that. */
    private static String describe(RuntimeException error) {
        String text = error instanceof StoreException ? String.valueOf(error.getMessage()) : error.toString();
        Throwable root = CauseChain.root(error);
        boolean omitted = root.getMessage() != null && !text.contains(root.getMessage());
        return CrashReport.printable(omitted ? text + ", caused by " + root : text);
    }

    private static void pause() {
        if (!Polling.sleep(POLL_INTERVAL)) {
            throw new EnvironmentException("interrupted while waiting for the nodes");
        }
    }

    /**
     * Detects dead nodes in an environment that may hang, such as an unresponsive Docker engine. A node whose state is
     * unknown is not considered dead. At most one query per node is in flight. Not thread-safe.
     */
    private static final class DeadNodeDetector {
        private final ProcessControl processes;
        private final Duration limit;
        private final Map<Node, CompletableFuture<State>> pendingQueries = new HashMap<>();

        /** Creates a detector that waits at most {@code limit} in total for each round of queries. */
        DeadNodeDetector(ProcessControl processes, Duration limit) {
            this.processes = processes;
            this.limit = limit;
        }

        /** Returns the first of these nodes that is known to be dead. */
        Optional<Node> first(List<Node> nodes) {
            nodes.forEach(node -> pendingQueries.computeIfAbsent(node, this::queryState));
            Deadline end = Deadline.after(limit);
            Optional<Node> dead = Optional.empty();
            for (Node node : nodes) {
                Optional<State> state = awaitState(node, end.remainingNanos());
                if (dead.isEmpty() && state.equals(Optional.of(State.DEAD))) {
                    dead = Optional.of(node);
                }
            }
            return dead;
        }

        private CompletableFuture<State> queryState(Node node) {
            CompletableFuture<State> future = new CompletableFuture<>();
            DaemonThread.start("state of " + node, () -> {
                try {
                    future.complete(processes.state(node));
                } catch (RuntimeException | Error e) {
                    future.completeExceptionally(e); // a failed query does not mean that the node is dead
                }
            });
            return future;
        }

        private Optional<State> awaitState(Node node, long nanos) {
            CompletableFuture<State> future = pendingQueries.getOrDefault(node, new CompletableFuture<>());
            try {
                State state = future.get(Math.max(nanos, 1), TimeUnit.NANOSECONDS);
                pendingQueries.remove(node);
                return Optional.of(state);
            } catch (TimeoutException e) {
                return Optional.empty();
            } catch (ExecutionException e) {
                pendingQueries.remove(node);
                return Optional.empty();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return Optional.empty();
            }
        }
    }
}
