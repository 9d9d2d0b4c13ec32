package io.schism.nightly.internal.plan;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.Binaries;
import io.schism.api.system.BuildFiles;
import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.spec.TestKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Finds the builds and references of a matrix on this machine, for shards that run elsewhere. Stateless. */
public final class LocalBuilds {
    private LocalBuilds() {}

    /**
     * Returns the builds by the values that select them, including default references. This executes the builds.
     *
     * @param progress receives a line for each build that the shards must have themselves
     * @throws UsageException if the matrix or a build is invalid
     */
    public static Map<String, BuildFiles> of(Plugins plugins, MatrixOptions matrix, Consumer<String> progress) {
        Map<String, BuildFiles> builds = new LinkedHashMap<>();
        for (Matrix.Entry target : matrix.read(plugins).targets()) {
            Binaries binaries = Binaries.of(plugins.system(target.system()));
            List<String> programs = new ArrayList<>(namedBy(target).toList());
            if (target.version().isPresent() && !target.test().has(TestKey.AGAINST)) {
                defaultReference(binaries, target).ifPresent(programs::add);
            }
            for (String program : programs) {
                binaries.filesOf(program)
                        .ifPresentOrElse(
                                files -> builds.put(program, files),
                                () -> progress.accept("the pods look for " + program
                                        + " in their image; it is neither a path nor a cached release here"));
            }
        }
        return builds;
    }

    /**
     * Returns the values of {@code binary} and {@code against} in a matrix, without running any program.
     *
     * @throws UsageException if the matrix is invalid; the message names the line
     */
    public static List<String> namedBy(Plugins plugins, MatrixOptions matrix) {
        return matrix.read(plugins).targets().stream()
                .flatMap(LocalBuilds::namedBy)
                .distinct()
                .toList();
    }

    private static Stream<String> namedBy(Matrix.Entry target) {
        return Stream.concat(target.version().stream(), target.test().find(TestKey.AGAINST).stream())
                .filter(program -> !program.equals(PinnedBuilds.NO_REFERENCE));
    }

    private static Optional<String> defaultReference(Binaries binaries, Matrix.Entry target) {
        try {
            return binaries.releaseOf(target.version());
        } catch (EnvironmentException | InputException e) {
            // The build may be for another platform. A shard that lacks the reference reports that.
            return Optional.empty();
        }
    }
}
