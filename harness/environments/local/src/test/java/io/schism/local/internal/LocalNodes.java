package io.schism.local.internal;

import io.schism.api.environment.Environment;
import io.schism.nemesis.control.Node;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.IntStream;

/** Creates local environments for the tests of systems. */
public final class LocalNodes {
    private LocalNodes() {}

    /** Returns an environment with the nodes n1, n2 and so on, which keep their logs and data in the directory. */
    public static Environment of(int count, Path directory) {
        return LocalEnvironment.create(layout(count, directory), Optional.empty(), Optional.empty());
    }

    /** Returns the layout of the nodes n1, n2 and so on. */
    public static LocalLayout layout(int count, Path directory) {
        return LocalLayout.of(
                IntStream.rangeClosed(1, count).mapToObj(i -> new Node("n" + i)).toList(), directory);
    }
}
