package io.schism.nightly.internal.plan;

import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The options of {@code nightly} that select what to test. Those of a target apply to the only target of the file, or
 * add one. Immutable.
 *
 * @param file the {@code nightly.yaml}
 * @param overrides the keys of that target
 * @param switches the keys of the file that options set to true, such as {@code keep-settings}
 * @param sentBuilds where a shard has received the builds, by their paths in the matrix and the options
 */
public record MatrixOptions(
        Optional<Path> file, TestSpec overrides, List<String> switches, Map<String, String> sentBuilds) {
    /**
     * The keys of a test that a matrix can set. A campaign chooses the workload, the faults, the seed and the files of
     * each run.
     */
    public static final List<TestKey<?>> TEST_KEYS = TestKey.all().stream()
            .filter(key -> key.isOption() && key.section() != TestKey.Section.FAULTS)
            .filter(key -> !key.is(TestKey.Trait.HIDDEN))
            // The other keys of a comparison have no meaning in real time.
            .filter(key -> key.section() != TestKey.Section.COMPARISON || key.equals(TestKey.AGAINST))
            .filter(key -> !List.<TestKey<?>>of(
                            TestKey.WORKLOAD,
                            TestKey.SEED,
                            TestKey.ENDPOINTS,
                            TestKey.RUNS,
                            TestKey.FAIL_FAST,
                            TestKey.KEEP_DATA)
                    .contains(key))
            .toList();

    /** The keys that name a file with the user's own cluster. In a matrix, their paths start in its directory. */
    public static final List<TestKey<String>> CLUSTER_FILES = List.of(TestKey.COMPOSE, TestKey.FROM, TestKey.DATA);

    /**
     * Reads the matrix, without running any program that it names.
     *
     * @throws UsageException if it is invalid
     */
    public Matrix read(Plugins plugins) {
        return MatrixFile.read(plugins, file, overrides, switches);
    }
}
