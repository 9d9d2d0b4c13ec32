package io.schism.nightly.internal.format;

import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.run.RunInfo;
import java.util.Optional;

/**
 * Reads the targets that early builds have stored only as a name: the software, and after a comma the environment and
 * other details.
 */
public final class TargetNames {
    private TargetNames() {}

    /**
     * Returns the target that has a stored name.
     *
     * @param system the system of the stored test, if it names one
     * @param search whether the run was a search
     * @param canary whether the run had a seeded bug, so that the name says nothing about its software
     */
    public static TestTarget read(String name, Optional<String> system, boolean search, boolean canary) {
        String named = system.orElseGet(() -> name.split("[ ,]", 2)[0]);
        return new TestTarget(
                name, named, canary ? named : name.split(", ", 2)[0], search || name.endsWith(RunInfo.LOCK_STEP));
    }
}
