package io.schism.harness.run;

import io.schism.checkers.history.FaultPeriod;
import io.schism.harness.environment.Environment;
import io.schism.harness.system.ClientContext;
import io.schism.harness.system.Database;
import io.schism.harness.system.NodePoll;
import io.schism.nemesis.DaemonThread;
import io.schism.nemesis.Polling;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProcessControl.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Explains why a cluster did not recover: which nodes are down, after which fault, and with which errors. */
final class RecoveryFailure {
    /** How long to wait for unhealthy nodes to exit. Nodes that restart together crash at slightly different times. */
    private static final Duration SETTLE = Duration.ofSeconds(3);

    /** Bounds the whole diagnosis, because a container engine may hang. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(1);
    private static final int LOG_LINES = 200;
    private static final int MAX_ERROR_LENGTH = 300;

    /** The fault families that stop a node and restart it with its existing data. */
    private static final Set<String> RESTARTING = Set.of("kill", "terminate", "restart", "power");

    /** Patterns for the log line that explains an exit, most specific first. */
    private static final List<Pattern> ERROR_LINES = List.of(
            Pattern.compile("^(panic: |fatal error: |Exception in thread |Caused by: )|^[\\w.$]+(Exception|Error)(:|$)"
                    + "|\"level\":\"(fatal|panic)\"|\\bFATAL\\b| C \\| "),
            Pattern.compile("(?i)error|exception|fatal|panic|fail"));

    /** Matches the message and error fields of a JSON log line. The other fields are metadata and a stack trace. */
    private static final Pattern JSON_FIELD = Pattern.compile("\"(?:msg|error)\":\"((?:[^\"\\\\]++|\\\\.)*+)\"");

    private RecoveryFailure() {}

    /** Returns the explanation in one line; empty if every node is healthy, or the environment does not respond. */
    static Optional<String> diagnose(Environment environment, Database system, List<FaultPeriod> faults) {
        FutureTask<Optional<String>> diagnosis = new FutureTask<>(() -> inspect(environment, system, faults));
        DaemonThread.start("recovery diagnosis", diagnosis);
        try {
            return diagnosis.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty(); // the caller falls back to its own error message
        } finally {
            diagnosis.cancel(true);
        }
    }

    private static Optional<String> inspect(Environment environment, Database system, List<FaultPeriod> faults) {
        long deadline = System.nanoTime() + SETTLE.toNanos();
        List<Node> unhealthy;
        List<Node> dead;
        do {
            Map<Node, Boolean> healthy = NodePoll.query(
                    environment.nodes(),
                    node -> Optional.of(system.ready(ClientContext.of(environment, node, HEALTH_TIMEOUT))));
            unhealthy = environment.nodes().stream()
                    .filter(node -> !healthy.getOrDefault(node, false))
                    .toList();
            dead = unhealthy.stream()
                    .filter(node -> environment.processes().state(node) == State.DEAD)
                    .toList();
        } while (dead.size() < unhealthy.size()
                && System.nanoTime() < deadline
                && Polling.sleep(Duration.ofMillis(100)));
        // Prefer the dead nodes: running nodes are also unhealthy once the quorum is lost.
        Map<String, String> logs = new LinkedHashMap<>();
        (dead.isEmpty() ? unhealthy : dead)
                .forEach(node -> logs.put(node.name(), environment.logTail(node, LOG_LINES)));
        return logs.isEmpty()
                ? Optional.empty()
                : Optional.of(describe(logs, environment.nodes().size(), !dead.isEmpty(), faults));
    }

    /**
     * Describes nodes that are down.
     *
     * @param logs the end of each such node's log, by node name
     * @param exited whether their processes have exited; otherwise they run but are not healthy
     */
    static String describe(Map<String, String> logs, int clusterSize, boolean exited, List<FaultPeriod> faults) {
        Optional<FaultPeriod> restart = faults.stream()
                .filter(fault ->
                        RESTARTING.contains(fault.family()) && fault.targets().containsAll(logs.keySet()))
                .reduce((earlier, later) -> later);
        boolean all = logs.size() == clusterSize;
        String names = String.join(", ", logs.keySet());
        String summary;
        if (!exited) {
            summary = all ? "no node became ready" : names + " did not become ready";
        } else if (restart.isPresent()) {
            summary = all ? "no node could restart" : names + " could not restart";
        } else {
            summary = (all ? "every node" : names) + " exited";
        }
        Map<String, List<String>> nodesByError = new LinkedHashMap<>();
        logs.forEach((node, log) -> nodesByError
                .computeIfAbsent(lastError(log), error -> new ArrayList<>())
                .add(node));
        return summary
                + restart.map(fault -> " after \"" + fault.name() + "\"").orElse("")
                + nodesByError.entrySet().stream()
                        .map(error -> String.join(", ", error.getValue()) + ": " + error.getKey())
                        .collect(Collectors.joining("; ", " (", ")"));
    }

    private static String lastError(String log) {
        for (Pattern pattern : ERROR_LINES) {
            // Indented lines are stack frames.
            Optional<String> line = log.lines()
                    .filter(each -> !each.isBlank() && !Character.isWhitespace(each.charAt(0)))
                    .filter(pattern.asPredicate())
                    .reduce((earlier, later) -> later);
            if (line.isPresent()) {
                return quote(line.get());
            }
        }
        return log.lines()
                .filter(line -> !line.isBlank())
                .reduce((earlier, later) -> later)
                .map(RecoveryFailure::quote)
                .orElse("no error was logged");
    }

    private static String quote(String line) {
        List<String> fields = new ArrayList<>();
        for (Matcher field = JSON_FIELD.matcher(line); field.find(); ) {
            fields.add(field.group(1));
        }
        String text = (fields.isEmpty() ? line.strip() : String.join(": ", fields)).replaceAll("[\\p{Cc}\\p{Cf}]", " ");
        return text.length() > MAX_ERROR_LENGTH ? text.substring(0, MAX_ERROR_LENGTH) + "…" : text;
    }
}
