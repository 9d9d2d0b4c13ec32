package io.schism.checkers.linear;

import io.schism.checkers.internal.model.VersionedRegister;
import io.schism.checkers.model.Action;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a call on a versioned register says, if its response has a version.
 *
 * @param version the version after the call
 * @param before the value that a compare-and-set replaced
 * @param after the value at that version, if the call shows it
 */
record VersionClaim(
        long version,
        boolean writes,
        @Nullable Object before,
        @Nullable Object after) {
    /** Returns the claim of an action, with its version counted from {@code origin}, or null if it has no version. */
    static @Nullable VersionClaim of(Action action, long origin) {
        if (action instanceof VersionedRegister.Read read && read.version() != null) {
            Object value = read.anyValue() ? null : Optional.ofNullable(read.value());
            return new VersionClaim(read.version() - origin, false, null, value);
        }
        if (action.resultingState() instanceof VersionedRegister.State state) {
            Object before =
                    action instanceof VersionedRegister.CompareAndSet cas ? Optional.ofNullable(cas.from()) : null;
            return new VersionClaim(state.version() - origin, true, before, Optional.ofNullable(state.value()));
        }
        return null;
    }

    /** Returns whether this call is after the other in every linearization. The reads of a version follow its write. */
    boolean follows(VersionClaim other) {
        return version > other.version || (version == other.version && other.writes && !writes);
    }
}
