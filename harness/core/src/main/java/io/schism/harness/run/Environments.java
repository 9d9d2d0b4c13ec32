package io.schism.harness.run;

import io.schism.harness.disk.NodeDisks;
import io.schism.harness.environment.Environment;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.docker.DockerCleanup;
import io.schism.harness.environment.docker.DockerEngine;
import io.schism.harness.environment.docker.DockerEnvironment;
import io.schism.harness.environment.docker.DockerOptions;
import io.schism.harness.environment.docker.image.ImageSpec;
import io.schism.harness.environment.docker.image.LocalImages;
import io.schism.harness.environment.local.LocalEnvironment;
import io.schism.harness.environment.local.LocalLayout;
import io.schism.harness.environment.ssh.SshEnvironment;
import io.schism.harness.environment.ssh.SshOptions;
import io.schism.harness.system.DataLayout;
import io.schism.harness.system.Database;
import io.schism.harness.system.NodeRequirements;
import io.schism.harness.system.OwnEnvironment;
import io.schism.harness.system.Packaged;
import io.schism.nemesis.target.Node;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Creates the environment that a configuration selects. */
public final class Environments {

    private Environments() {}

    /**
     * Creates the environment of a run without starting any node.
     *
     * @param directory the run directory
     * @param disks whether the faults need a fault-injecting disk for each node
     * @param progress receives progress messages about slow steps
     */
    static Environment create(
            RunConfiguration configuration, Database system, Path directory, boolean disks, Consumer<String> progress) {
        Optional<Environment> systemEnvironment = configuration.system() instanceof OwnEnvironment own
                ? Optional.of(own.createEnvironment())
                : Optional.empty();
        if (systemEnvironment.isPresent()) {
            if (!systemEnvironment.get().name().equals(configuration.environment())) {
                throw new EnvironmentException(
                        system.name() + " starts its own nodes and cannot use --env " + configuration.environment()
                                + "; use --env " + systemEnvironment.get().name());
            }
            return systemEnvironment.get();
        }
        if (configuration.inContainers()) {
            return docker(configuration, system, directory, disks, progress);
        }
        if (!configuration.hosts().isEmpty()) {
            return ssh(configuration.hosts(), configuration.nodes(), system, directory, progress);
        }
        LocalLayout layout = LocalLayout.of(configuration.members(), directory)
                .withPeerPorts(NodeRequirements.of(system).tcpPeerPorts());
        LocalLayout effectiveLayout = configuration.keepData() ? layout.keepingData() : layout;
        return LocalEnvironment.create(
                effectiveLayout,
                NodeRequirements.of(system).monotonicClockUnsupportedReason(),
                disks
                        ? Optional.of(withDataFiles(NodeDisks.create(layout.nodes(), directory, false), system))
                        : Optional.empty());
    }

    /**
     * Creates an SSH environment with one node on each of the first {@code nodes} hosts.
     *
     * @param directory the run directory, which names the run on the hosts and receives the logs
     * @throws EnvironmentException if a host cannot be used
     */
    public static SshEnvironment ssh(
            List<String> hosts, int nodes, Database system, Path directory, Consumer<String> progress) {
        var unused = ImageSpec.of(system, Optional.empty()); // throws if the system can only run locally
        return SshEnvironment.create(new SshOptions(
                directory.getFileName().toString(),
                hosts,
                nodes,
                directory.resolve("nodes"),
                program -> ImageSpec.of(system, Optional.of(program)),
                NodeRequirements.of(system).monotonicClockUnsupportedReason(),
                progress));
    }

    private static Environment docker(
            RunConfiguration configuration, Database system, Path directory, boolean disks, Consumer<String> progress) {
        DockerEngine engine = DockerEngine.connect();
        LocalImages images = new LocalImages(engine.client(), progress);
        Optional<String> image =
                configuration.image().or(() -> Packaged.of(system).flatMap(Packaged::image));
        String run = DockerCleanup.name(directory.getFileName().toString());
        DockerOptions options = new DockerOptions(
                run,
                configuration.nodes(),
                image.orElseGet(() -> images.buildIfMissing(ImageSpec.of(system, Optional.empty()))),
                images.sidecar(),
                LocalImages::inImage,
                directory.resolve("nodes"),
                image.isPresent()
                        ? Optional.empty()
                        : Optional.of(program -> images.buildIfMissing(ImageSpec.of(system, Optional.of(program)))),
                NodeRequirements.of(system).monotonicClockUnsupportedReason());
        return disks
                ? DockerEnvironment.create(
                        engine, options, withDataFiles(disks(engine, configuration.members(), directory), system))
                : DockerEnvironment.create(engine, options);
    }

    /**
     * Tells the disks which kinds of data files the system has. A fault that would corrupt any other kind of file is
     * then rejected before the run.
     */
    private static NodeDisks withDataFiles(NodeDisks disks, Database system) {
        disks.files(DataLayout.of(system));
        return disks;
    }

    private static NodeDisks disks(DockerEngine engine, List<Node> nodes, Path directory) {
        return engine.limits()
                .mounts()
                .map(NodeDisks::unsupported)
                .orElseGet(() -> NodeDisks.create(nodes, directory, true));
    }
}
