package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import io.schism.core.spi.plugin.Plugins;
import io.schism.docker.internal.image.LocalImages;
import io.schism.docker.internal.sidecar.ExecSession;
import io.schism.linux.Requires;
import io.schism.linux.spi.image.ImageSpec;
import io.schism.linux.spi.machine.MachineShell;
import io.schism.local.SharedCluster;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** Helpers for tests that run nodes in containers. */
final class ContainerRuns {
    private ContainerRuns() {}

    /** Returns an etcd cluster shared by all tests of a class. */
    static SharedCluster<DockerEnvironment> etcd(String run, int nodes) {
        return etcd(run, nodes, DockerEnvironment::create);
    }

    /** Returns a shared etcd cluster whose environment is created by the given factory. */
    static SharedCluster<DockerEnvironment> etcd(
            String run, int nodes, BiFunction<DockerEngine, DockerOptions, DockerEnvironment> factory) {
        return new SharedCluster<>(
                () -> {
                    RequiresDocker.containers();
                    Requires.etcd();
                    return Plugins.installed().system("etcd").create();
                },
                logs -> {
                    DockerEngine engine = DockerEngine.connect();
                    LocalImages images = new LocalImages(engine.client(), line -> {});
                    return factory.apply(
                            engine,
                            options(
                                    run,
                                    nodes,
                                    images.buildIfMissing(ImageSpec.of(
                                            Plugins.installed().system("etcd").create(), Optional.empty())),
                                    images,
                                    logs));
                });
    }

    /** Returns options that run nodes from the given image, with the standard sidecars. */
    static DockerOptions options(String run, int nodes, String image, LocalImages images, Path logs) {
        return new DockerOptions(
                run, nodes, image, images.sidecar(), ImageSpec::inImage, logs, Optional.empty(), Optional.empty());
    }

    /** Returns the name of a node's sidecar container. */
    static String sidecar(String run, Node node) {
        return "schism-" + run + "-" + node + "-side";
    }

    /** Runs a command in a sidecar container and returns its output. */
    static String exec(DockerClient client, String sidecar, String command) throws IOException {
        try (MachineShell shell = new MachineShell(
                new ExecSession(client, sidecar, "the container " + sidecar, () -> {}, MachineShell.program()))) {
            return shell.run(command);
        }
    }

    /** Reads a kernel network counter from {@code /proc/net/snmp} or a file of the same format. */
    static long counter(DockerClient client, String sidecar, String file, String group, String name)
            throws IOException {
        List<String[]> lines = exec(client, sidecar, "cat /proc/net/" + file)
                .lines()
                .filter(line -> line.startsWith(group + ":"))
                .map(line -> line.split(" "))
                .toList();
        return Long.parseLong(lines.get(1)[Arrays.asList(lines.get(0)).indexOf(name)]);
    }
}
