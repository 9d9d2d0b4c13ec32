package io.schism.nightly.internal.plan;

import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.process.MachineCapacity;
import io.schism.results.spi.spec.TestSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The matrices, options and targets of campaigns in tests. */
public final class Plans {
    private Plans() {}

    /** Returns the matrix of a campaign without a file or options. */
    public static Matrix matrix(Plugins plugins) {
        return options(Optional.empty()).read(plugins);
    }

    public static Matrix matrix(Plugins plugins, Path file) {
        return options(Optional.of(file)).read(plugins);
    }

    public static MatrixOptions options(Optional<Path> file) {
        return options(file, TestSpec.EMPTY);
    }

    public static MatrixOptions options(Optional<Path> file, TestSpec overrides) {
        return new MatrixOptions(file, overrides, List.of(), Map.of());
    }

    /** Returns the options of a shard that runs one cluster at a time, until its budget ends. */
    public static PlanOptions shard(int shard, int shards) {
        return new PlanOptions(
                Optional.empty(), Optional.empty(), Integer.MAX_VALUE, shard, shards, MachineCapacity.SINGLE);
    }

    /** Returns a target whose builds and software are unknown. */
    public static CampaignTarget target(
            String name,
            TestSpec options,
            List<String> workloads,
            List<String> faults,
            int weight,
            Map<String, String> leftOut,
            String exploredAs) {
        return new CampaignTarget(
                name,
                options,
                workloads,
                faults,
                weight,
                leftOut,
                exploredAs,
                PinnedBuilds.UNKNOWN,
                "",
                Map.of(),
                Map.of(),
                List.of(),
                List.of());
    }
}
