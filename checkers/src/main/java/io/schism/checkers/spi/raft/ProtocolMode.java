package io.schism.checkers.spi.raft;

import io.schism.checkers.UsageException;
import java.util.Locale;
import java.util.stream.Stream;

/** How the check of the Raft protocol affects the verdict of a run. */
public enum ProtocolMode {
    /** Nothing is observed. */
    OFF,
    /** Violations and gaps are shown, but leave the verdict alone. */
    ADVISORY,
    /**
     * A violation is invalid, unless it is a known bug of the tested release. Syncs are observed wherever FUSE works.
     * What cannot be checked is shown. The default.
     */
    AUTO,
    /** Like {@link #AUTO}, but a gap is unknown, and so are syncs that are not seen. */
    ENFORCE,
    /** Like {@link #ENFORCE}, but known bugs are invalid too. */
    STRICT;

    /** Returns whether a run whose protocol was not checked from start to end cannot be valid. */
    public boolean requiresCheck() {
        return this == ENFORCE || this == STRICT;
    }

    /** Returns the value of {@code --protocol}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the mode with this id.
     *
     * @throws UsageException if there is none
     */
    public static ProtocolMode parse(String id) {
        return Stream.of(values())
                .filter(mode -> mode.id().equals(id))
                .findFirst()
                .orElseThrow(() ->
                        new UsageException("--protocol (" + id + ") must be off, advisory, auto, enforce or strict"));
    }
}
