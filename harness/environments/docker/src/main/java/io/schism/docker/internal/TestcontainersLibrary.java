package io.schism.docker.internal;

import io.schism.api.spi.library.LibraryUse;
import io.schism.api.spi.library.UserLibrary;
import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import java.util.Optional;

/** Checks the Testcontainers that the user's project provides, without loading it. */
public final class TestcontainersLibrary {
    private TestcontainersLibrary() {}

    /**
     * Checks that a supported version is on the class path.
     *
     * @throws UsageException if Testcontainers is absent or too old
     */
    public static void require() {
        UserLibrary.require("testcontainers", LibraryUse.CONTAINERS, TestcontainersLibrary.class);
    }

    /** Returns what to add or upgrade, or empty if a supported version is on the class path. */
    static Optional<String> unsupportedReason() {
        try {
            require();
            return Optional.empty();
        } catch (InputException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
