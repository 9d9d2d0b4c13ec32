package io.schism.nightly.internal.assess;

import io.schism.nightly.internal.store.ClientHarm;
import io.schism.results.spi.spec.KnownBug;
import java.util.Comparator;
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
