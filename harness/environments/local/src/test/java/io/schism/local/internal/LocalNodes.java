package io.schism.local.internal;

import io.schism.api.environment.Environment;
import java.nio.file.Path;
import java.util.Optional;

/** Creates local environments for the tests of systems. */
public final class LocalNodes {
    private LocalNodes() {}

    /** Returns an environment with the nodes n1, n2 and so on, which keep their logs and data in the directory. */
    public static Environment of(int count, Path directory) {
        return LocalEnvironment.create(LocalLayout.of(count, directory), Optional.empty(), Optional.empty());
    }
}
