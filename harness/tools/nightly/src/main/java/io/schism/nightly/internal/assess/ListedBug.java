package io.schism.nightly.internal.assess;

import io.schism.nightly.internal.store.BugWarning;
import io.schism.nightly.internal.store.ClientHarm;
import io.schism.results.spi.spec.KnownBug;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A bug of the catalog that a target has, given its version and its settings. Immutable.
 *
 * @param version the version of the tested build
 * @param harm the worst that its entry names; empty if it names none
 */
public record ListedBug(KnownBug bug, String version, Optional<ClientHarm> harm) {
    /** Reads the harm from the entry, which is too slow to repeat for every comparison of a sort. */
    public ListedBug(KnownBug bug, String version) {
        this(
                bug,
                version,
                bug.corrupts()
                        ? Optional.of(ClientHarm.DATA_LOSS)
                        : bug.anomalies().stream().map(ClientHarm::of).min(Comparator.naturalOrder()));
    }

    /** Returns whether it can harm a client, as far as its entry says. */
    public boolean mayHarm() {
        return harm.filter(ClientHarm.NONE::equals).isEmpty();
    }

    /** Returns those that {@link #mayHarm}, by id and without some ids. */
    static List<BugWarning> warnings(List<ListedBug> bugs, List<String> without) {
        return bugs.stream()
                .filter(listed -> listed.mayHarm() && !without.contains(listed.bug.id()))
                .map(listed -> new BugWarning(listed.bug.id(), listed.harm))
                .distinct()
                .sorted(Comparator.comparing(BugWarning::id))
                .toList();
    }

    public String software() {
        return bug.withCaveat((bug.system() + " " + version).strip(), version);
    }

    /** Returns a sentence that says who must act, and how. */
    public String action() {
        String advice = bug.advice(version);
        if (advice.isEmpty()) {
            return "Operator: no fix or workaround is known.";
        }
        return bug.actor(version) + ": " + advice + ".";
    }
}
