package io.schism.ssh.internal;

import io.schism.api.environment.DoctorCheck;
import io.schism.api.environment.Environment;
import io.schism.api.environment.provider.EnvironmentRequest;
import io.schism.api.spi.admin.LatencyProbe;
import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.environment.Placement;
import io.schism.api.system.Database;
import io.schism.api.system.NodeRequirements;
import io.schism.linux.spi.image.ImageSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Provides {@code --env ssh}; see {@link SshEnvironment}. */
public final class SshProvider implements EnvironmentProvider, LatencyProbe {
    @Override
    public String name() {
        return "ssh";
    }

    @Override
    public Placement placement() {
        return Placement.HOSTS;
    }

    @Override
    public Environment create(EnvironmentRequest request) {
        return create(
                request.hosts(), request.nodes().size(), request.database(), request.directory(), request.progress());
    }

    /**
     * Creates an environment with one node on each of the first {@code nodes} hosts.
     *
     * @param directory the run directory, which names the run on the hosts and receives the logs
     * @throws io.schism.api.environment.EnvironmentException if a host cannot be used
     */
    private static SshEnvironment create(
            List<String> hosts, int nodes, Database database, Path directory, Consumer<String> progress) {
        var _ = ImageSpec.of(database, Optional.empty()); // throws if the system can only run locally
        return SshEnvironment.create(new SshOptions(
                directory.getFileName().toString(),
                hosts,
                nodes,
                directory.resolve("nodes"),
                program -> ImageSpec.of(database, Optional.of(program)),
                NodeRequirements.of(database).monotonicClockUnsupportedReason(),
                progress));
    }

    @Override
    public Latencies measure(List<String> hosts, Database database, Path directory) {
        try (SshEnvironment environment = create(hosts, hosts.size(), database, directory, line -> {})) {
            return environment.measure();
        }
    }

    @Override
    public List<DoctorCheck> check(List<String> hosts) {
        return SshHosts.check(hosts);
    }

    @Override
    public Optional<String> clean(Optional<String> run, List<String> hosts, Consumer<String> progress) {
        SshHosts.clean(hosts).forEach(progress);
        return Optional.empty();
    }
}
