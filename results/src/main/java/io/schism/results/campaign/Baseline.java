package io.schism.results.campaign;

import java.time.LocalDate;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The failures that do not fail a campaign. Immutable.
 *
 * @param entries the accepted failures; of several entries with one id, the first counts
 */
public record Baseline(List<Entry> entries) {
    public static final Baseline EMPTY = new Baseline(List.of());

    public Baseline {
        Set<String> ids = new HashSet<>();
        entries = entries.stream().filter(entry -> ids.add(entry.id())).toList();
    }

    /**
     * An accepted failure.
     *
     * @param id the failure's {@link Fingerprint}
     * @param reason why it is accepted
     * @param issue the URL of its bug report; may be empty
     * @param until the last day on which the entry applies, as {@code 2027-01-31}; empty if it never expires
     * @param builtin whether the entry ships with Schism; such an entry is not reported if its failure does not occur
     */
    public record Entry(String id, String reason, String issue, String until, boolean builtin) {
        /** Returns whether the entry no longer applies on the given day. */
        boolean expired(LocalDate today) {
            return !until.isEmpty() && today.isAfter(LocalDate.parse(until));
        }

        /** Returns the issue if it is safe to link to, and otherwise an empty string. */
        String link() {
            return issue.matches("https?://\\S+") ? issue : "";
        }
    }

    /** Returns a baseline with further entries, which do not override the present ones. */
    public Baseline plus(List<Entry> others) {
        return new Baseline(Stream.concat(entries.stream(), others.stream()).toList());
    }

    Optional<Entry> find(String id) {
        return entries.stream().filter(entry -> entry.id().equals(id)).findFirst();
    }
}
