package io.schism.harness.system.maelstrom.bus;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Collects protocol violations. The first violation of each kind is logged immediately and stored; repeats are only
 * counted. Thread-safe.
 */
public final class Mistakes {
    private static final int LONGEST = 200;

    private final Map<String, Mistake> found = new LinkedHashMap<>();
    private final Consumer<String> narrator;

    public Mistakes(Consumer<String> narrator) {
        this.narrator = narrator;
    }

    /** The severity of a violation. */
    public enum Weight {
        /** Reported to the user, but does not affect the verdict. */
        HARMLESS,
        /** Makes the run invalid. */
        GRAVE
    }

    /**
     * A protocol violation.
     *
     * @param node the node that first committed it
     * @param weight its severity
     * @param sentence a description with the offending message, the problem and the expected behaviour
     * @param times the number of occurrences: on this node for errors, on all nodes for warnings
     */
    public record Mistake(String node, Weight weight, String sentence, long times) {}

    /**
     * Records a violation.
     *
     * @param kind the deduplication key; repeats of a violation must use the same key
     * @param sentence a one-line description that starts with the node's name
     */
    public void add(String node, String kind, Weight weight, String sentence) {
        // Errors are deduplicated per node, warnings across all nodes.
        String key = weight == Weight.GRAVE ? node + " " + kind : kind;
        synchronized (found) {
            Mistake before = found.get(key);
            found.put(
                    key,
                    before == null
                            ? new Mistake(node, weight, sentence, 1)
                            : new Mistake(before.node(), weight, before.sentence(), before.times() + 1));
            if (before != null) {
                return;
            }
        }
        narrator.accept(sentence);
    }

    /** Returns all violations, in order of first occurrence. */
    public List<Mistake> all() {
        synchronized (found) {
            return new ArrayList<>(found.values());
        }
    }

    /** Prepares node output for use in a message: replaces control characters with spaces and truncates long text. */
    public static String quoted(String text) {
        String line = text.replaceAll("\\p{Cntrl}", " ");
        return line.length() <= LONGEST ? line : line.substring(0, LONGEST) + "…";
    }
}
