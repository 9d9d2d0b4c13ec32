package io.schism.maelstrom.internal.bus;

import io.schism.base.spi.text.Texts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Collects protocol violations. The first violation of each kind is logged immediately and stored; repeats are only
 * counted. Thread-safe.
 */
public final class ProtocolViolations {
    private static final int MAX_EXCERPT_LENGTH = 200;

    private final Map<String, Violation> violations = new LinkedHashMap<>();
    private final Consumer<String> log;
    private volatile Consumer<String> onRefusal = message -> {};

    public ProtocolViolations(Consumer<String> log) {
        this.log = log;
    }

    /** The severity of a violation. */
    public enum Severity {
        /** Reported to the user, but does not affect the verdict. */
        WARNING,
        /** Schism dropped a message beyond one of its limits, which makes the run unknown. */
        REFUSAL,
        /** Makes the run invalid. */
        ERROR
    }

    /**
     * A protocol violation.
     *
     * @param node the node that first committed it
     * @param severity its severity
     * @param message a description with the offending message, the problem and the expected behaviour
     * @param count the number of occurrences: on this node for errors, on all nodes for warnings
     */
    public record Violation(String node, Severity severity, String message, long count) {}

    /**
     * Records a violation.
     *
     * @param kind the deduplication key; repeats of a violation must use the same key
     * @param message a one-line description that starts with the node's name
     */
    public void add(String node, String kind, Severity severity, String message) {
        // Errors are deduplicated per node, warnings across all nodes.
        String key = severity == Severity.ERROR ? node + " " + kind : kind;
        synchronized (violations) {
            Violation previous = violations.get(key);
            violations.put(
                    key,
                    previous == null
                            ? new Violation(node, severity, message, 1)
                            : new Violation(previous.node(), severity, previous.message(), previous.count() + 1));
            if (previous != null) {
                return;
            }
        }
        if (severity == Severity.REFUSAL) {
            onRefusal.accept(message);
        }
        log.accept(message);
    }

    /** Sets what learns of the first {@link Severity#REFUSAL} of each kind, on the thread that reports it. */
    public void onRefusal(Consumer<String> listener) {
        onRefusal = listener;
    }

    /** Returns all violations, in order of first occurrence. */
    public List<Violation> all() {
        synchronized (violations) {
            return new ArrayList<>(violations.values());
        }
    }

    /** Prepares node output for use in a message: replaces control characters with spaces and truncates long text. */
    public static String excerpt(String text) {
        return Texts.blankControls(Texts.truncate(text, MAX_EXCERPT_LENGTH));
    }
}
