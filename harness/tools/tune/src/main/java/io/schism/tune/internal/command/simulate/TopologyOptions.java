package io.schism.tune.internal.command.simulate;

import io.schism.checkers.UsageException;
import io.schism.simulation.ClusterModel;
import io.schism.tune.internal.Topology;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code simulate} and {@code tune} that describe zones and round-trip times. */
public final class TopologyOptions {
    @Option(
            names = "--rtt",
            split = ",",
            paramLabel = "TIME",
            description = "Round-trip time between nodes. With zones: within and between them (1ms,70ms), or by pair"
                    + " (a:b=12ms,a:c=70ms,b:c=60ms).")
    private List<String> roundTrips = List.of();

    @Option(names = "--zones", split = ",", paramLabel = "LIST", description = "The zone of each node, such as a,a,b.")
    private List<String> zones = List.of();

    @Option(names = "--topology", paramLabel = "FILE", description = "Read the zones and round-trip times from YAML.")
    private @Nullable Path file;

    /** Returns whether an option names a zone. */
    public boolean namesZones() {
        return file != null || !zones.isEmpty() || roundTrips.stream().anyMatch(time -> time.contains("="));
    }

    /**
     * Returns the requested topology.
     *
     * @param nodes the value of {@code --nodes}, if given
     * @param defaultNodes the cluster size if no option implies one
     * @param defaultRoundTrip the round trip if no option gives one
     * @throws UsageException if the options are malformed or contradict each other
     */
    public Topology resolve(@Nullable Integer nodes, int defaultNodes, Duration defaultRoundTrip) {
        int size = Objects.requireNonNullElse(nodes, defaultNodes);
        if (size < 0 || size > ClusterModel.MAX_NODES) {
            throw new UsageException("--nodes (" + size + ") must be 2 to " + ClusterModel.MAX_NODES);
        }
        if (file != null && !(roundTrips.isEmpty() && zones.isEmpty())) {
            throw new UsageException("--topology replaces --rtt and --zones; omit them");
        }
        Topology topology = file != null
                ? Topology.read(file)
                : roundTrips.isEmpty() && zones.isEmpty()
                        ? Topology.uniform(size, defaultRoundTrip)
                        : Topology.parse(roundTrips, zones, size);
        if (nodes != null && nodes != topology.nodes()) {
            throw new UsageException(
                    "--nodes (" + nodes + ") contradicts the " + topology.nodes() + " nodes in the zones; omit it");
        }
        return topology;
    }
}
