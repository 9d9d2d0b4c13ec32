package io.schism.nightly.internal.store;

import java.util.Optional;

/**
 * A known bug that a campaign has warned of.
 *
 * @param harm the worst that its entry names; empty if it names none, and so may do any
 */
public record BugWarning(String id, Optional<ClientHarm> harm) {
    /** Returns whether it warns of this bug, with this harm or a worse one. */
    public boolean covers(String bug, ClientHarm seen) {
        return id.equals(bug) && harm.stream().allMatch(rated -> rated.compareTo(seen) <= 0);
    }
}
