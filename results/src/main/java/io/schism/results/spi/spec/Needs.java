package io.schism.results.spi.spec;

import io.schism.base.spi.text.Formats;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one reproducer of a failure needs. Another reproducer of the same bug may need less. Immutable.
 *
 * @param faults the faults and events, the most ordinary first
 * @param settings the settings that differ from the user's. {@value #NODES} stands for a cluster of one or two voters.
 * @param shrunk whether shrinking has removed all that it could; otherwise, the failure may need only some of these
 */
public record Needs(List<Need> faults, Map<String, String> settings, boolean shrunk) {
    /** The key in {@link #settings} for the number of voters. */
    public static final String NODES = "nodes";

    /** Orders needs from the most ordinary: by their number of settings, their rarest fault, and their faults. */
    public static final Comparator<Needs> ORDINARY_FIRST = Comparator.comparingInt(
                    (Needs needs) -> needs.settings.size())
            .thenComparing(Needs::frequency)
            .thenComparingInt(needs -> needs.faults.size());

    /** Of a longer list that is not shrunk, most items are irrelevant. */
    private static final int MAX_LISTED = 5;

    public Needs {
        faults = faults.stream().distinct().sorted().toList();
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    }

    /** Returns whether the reproducer runs with the user's settings. */
    public boolean ownSettings() {
        return settings.isEmpty();
    }

    /** Returns whether these needs include all of the others. */
    public boolean include(Needs others) {
        return faults.containsAll(others.faults) && settings.entrySet().containsAll(others.settings.entrySet());
    }

    private Need.Frequency frequency() {
        return faults.stream().map(Need::frequency).max(Enum::compareTo).orElse(Need.Frequency.ROUTINE);
    }

    /** Returns a clause that claims no more than is known, such as {@code needs a restart} or {@code with a restart}. */
    public String summarize() {
        if (shrunk) {
            return "needs " + describe();
        }
        return faults.size() + settings.size() <= MAX_LISTED
                ? "with " + describe()
                : "not shrunk, with " + Formats.count(faults.size(), "kind") + " of fault and "
                        + Formats.count(settings.size(), "other setting");
    }

    /** Returns the settings as {@code NAME=VALUE}, joined by {@code or}. */
    public String describeSettings() {
        return settings.entrySet().stream().map(String::valueOf).collect(Collectors.joining(" or "));
    }

    /** Returns text such as {@code a restart, a snapshot, pre-vote=off}, or {@code no fault}. */
    public String describe() {
        return Stream.concat(
                        faults.isEmpty()
                                ? Stream.of("no fault")
                                : faults.stream().map(Need::label),
                        settings.entrySet().stream().map(String::valueOf))
                .collect(Collectors.joining(", "));
    }
}
