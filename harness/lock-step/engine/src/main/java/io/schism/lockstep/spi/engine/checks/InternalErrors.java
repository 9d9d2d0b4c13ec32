package io.schism.lockstep.spi.engine.checks;

import io.schism.api.spi.process.CrashReport;
import io.schism.checkers.Anomaly;
import io.schism.checkers.SystemFailure;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.SteppedClients;
import io.schism.lockstep.spi.engine.cluster.SteppedClients.Invocation;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The step {@code check-logs}. A Java server catches the failed assertion that would end a Go program, logs it, and
 * goes on with half of the work done. A retry usually repairs that, so the log shows the bug long before a client does.
 */
public final class InternalErrors {
    private static final int MAX_FRAMES = 20;

    /** Dozens of stack traces. */
    private static final int FLOOD_BYTES = 64 * 1024;

    private static final String HARNESS = "io.schism.";
    private static final Pattern EXCEPTION =
            Pattern.compile("\\b(?:[a-z]\\w*+\\.)++([A-Z][\\w$]*+)(?<=Exception|Error)");
    private static final Pattern PROGRAMMING_ERROR = Pattern.compile(
            "java\\.(lang|util)\\.(AssertionError|(IllegalState|NullPointer|\\w*IndexOutOfBounds|NegativeArraySize"
                    + "|ClassCast|Arithmetic|ConcurrentModification|NoSuchElement)Exception)");
    private static final Pattern IO_ERROR = Pattern.compile("java\\.(io|nio\\.\\w+)\\.\\w+Exception");

    private final ClusterState state;

    /** The size of each node's log at the last call of {@link #floodsLog}. */
    private final Map<Node, Long> logSizes = new HashMap<>();

    public InternalErrors(ClusterState state) {
        this.state = state;
    }

    /** Returns whether the log of a crash shows a fatal, programming or I/O error, rather than a rejected setting. */
    public static boolean showsBug(List<String> log) {
        return CrashReport.in(log)
                        .filter(report -> report.severity() == CrashReport.Severity.FATAL)
                        .isPresent()
                || !in(String.join("\n", log)).isEmpty()
                || log.stream()
                        .anyMatch(line -> IO_ERROR.matcher(line).find()
                                || bugsIn(line).findAny().isPresent());
    }

    /**
     * Returns whether an internal error is among the causes of a crash, as when an asynchronous task has wrapped it.
     *
     * @param output all that the node has logged
     * @param crash the lines of the crash, which name its causes but may omit their frames
     */
    public static boolean causedCrash(String output, List<String> crash) {
        return in(output).values().stream()
                .anyMatch(error -> crash.contains("Caused by: " + error.lines().get(0)));
    }

    private static Stream<String> bugsIn(String error) {
        return PROGRAMMING_ERROR
                .matcher(error)
                .results()
                .map(found -> found.group(2))
                .filter(type -> !type.equals("IllegalStateException"));
    }

    /** Returns whether a node has logged an internal error, and {@link #FLOOD_BYTES} or more since the last call. */
    public boolean floodsLog() throws IOException {
        for (SteppedNode node : state.nodes()) {
            long size = node.output().size();
            long growth = size - Objects.requireNonNullElse(logSizes.put(node.name(), size), 0L);
            if (growth >= FLOOD_BYTES && !in(node.output().unimpaired()).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** Adds one failure for each kind of error that the nodes have logged or responded with. */
    public void check() throws IOException {
        checkLogs();
        checkResponses();
    }

    /**
     * Finds the programming errors that reach a client, which a server need not log. A null response ends as one too.
     * Adapters report ordinary failures as an {@code IllegalStateException}, and an application may throw anything.
     */
    private void checkResponses() {
        Map<String, Invocation> firstByType = new LinkedHashMap<>();
        for (SteppedClients.FailedRequest failed : state.clients().failed()) {
            bugsIn(failed.error()).forEach(type -> firstByType.putIfAbsent(type, failed.call()));
        }
        firstByType.forEach((type, call) -> state.log()
                .fail(
                        SystemFailure.INTERNAL_ERROR,
                        type + " at a client",
                        call.node(),
                        call.node() + " failed " + call.describe() + " with " + type,
                        call.response().flatMap(LockStep.Response::error).map(CrashReport::printable).stream()
                                .toList()));
    }

    private void checkLogs() throws IOException {
        Set<String> seen = new HashSet<>();
        for (SteppedNode node : state.nodes()) {
            allIn(node.started() ? node.output().unimpaired() : "").forEach((signature, report) -> {
                if (seen.add(signature)) {
                    report(node.name(), signature, report);
                }
            });
        }
    }

    private void report(Node node, String signature, CrashReport error) {
        if (isOfHarness(error)) {
            state.log().tolerate(Tolerance.HARNESS_ERROR);
            return;
        }
        state.log()
                .fail(
                        SystemFailure.INTERNAL_ERROR,
                        signature,
                        node,
                        node + " logged " + error.message() + " in " + error.frame(),
                        error.lines());
    }

    private static boolean isOfHarness(CrashReport error) {
        return error.frame().startsWith(HARNESS);
    }

    /** Like {@link #allIn}, without the errors that Schism's own code has thrown. */
    static Map<String, CrashReport> in(String log) {
        Map<String, CrashReport> errors = allIn(log);
        errors.values().removeIf(InternalErrors::isOfHarness);
        return errors;
    }

    /** Returns the first error of each signature, which consists of its type and the method that threw it. */
    private static Map<String, CrashReport> allIn(String log) {
        Map<String, CrashReport> errors = new LinkedHashMap<>();
        List<String> lines = log.lines().toList();
        for (int i = 0; i + 1 < lines.size(); i++) {
            if (isFrame(lines.get(i)) || !isFrame(lines.get(i + 1))) {
                continue;
            }
            // Any later exception in the line is a cause, which has a stack trace of its own.
            Matcher thrown = EXCEPTION.matcher(lines.get(i));
            if (thrown.find() && PROGRAMMING_ERROR.matcher(thrown.group()).matches()) {
                List<String> trace = new ArrayList<>(List.of(lines.get(i).substring(thrown.start())));
                lines.subList(i + 1, lines.size()).stream()
                        .takeWhile(InternalErrors::isFrame)
                        .limit(MAX_FRAMES)
                        .forEach(trace::add);
                CrashReport.in(trace)
                        .filter(report -> report.frame().contains("."))
                        .ifPresent(report -> errors.putIfAbsent(signatureOf(thrown.group(1), report), report));
            }
        }
        return errors;
    }

    /** A frame of the harness keeps its package, so that it cannot hide a server's method of the same name. */
    private static String signatureOf(String type, CrashReport error) {
        return new SystemFailure.Signature(type, isOfHarness(error) ? error.frame() : methodOf(error.frame()))
                .toString();
    }

    /** Returns whether both anomalies are internal errors that differ at most in the method that threw them. */
    public static boolean haveSameType(Anomaly one, Anomaly other) {
        return one.systemFailure().equals(Optional.of(SystemFailure.INTERNAL_ERROR))
                && one.systemFailure().equals(other.systemFailure())
                && one.signature()
                        .map(SystemFailure.Signature::error)
                        .equals(other.signature().map(SystemFailure.Signature::error));
    }

    private static boolean isFrame(String line) {
        return line.startsWith("\tat ");
    }

    /** Returns a frame without its package. A lambda counts as the method that contains it. */
    private static String methodOf(String frame) {
        int endOfPackage = frame.lastIndexOf('.', frame.lastIndexOf('.') - 1);
        return frame.substring(endOfPackage + 1).replace(".lambda$", ".");
    }
}
