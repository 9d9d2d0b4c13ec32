package io.schism.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.harness.disk.NodeDisks;
import io.schism.harness.environment.docker.DockerEngine;
import io.schism.harness.environment.local.cgroup.ControlGroups;
import io.schism.nemesis.DirectoryTree;
import io.schism.nemesis.target.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** JUnit assumptions about the host. A test whose requirement is not met is skipped with a one-line reason. */
public final class Needs {
    private Needs() {}

    /** Requires etcd on the PATH. */
    public static void etcd() {
        program("etcd", "etcd-server");
    }

    /** Requires a container engine and the programs that the sidecar image is built from. */
    public static void containers() {
        Optional<String> refusal = DockerEngine.refusal();
        assumeTrue(refusal.isEmpty(), () -> "needs a container engine: " + refusal.orElseThrow());
        program("nft", "nftables");
        for (String name : List.of("ip", "tc", "ss")) {
            program(name, "iproute2");
        }
    }

    /** Requires permission to create cgroups, with every controller that faults on local nodes use. */
    public static void controlGroups() {
        Map<String, List<String>> refusals =
                ControlGroups.ofThisMachine("needs").refusals();
        assumeTrue(refusals.isEmpty(), () -> "needs cgroups: " + refusals);
    }

    /** Requires permission to mount FUSE file systems. */
    public static void fuse() {
        assumeTrue(Fuse.REFUSAL.isEmpty(), () -> "needs FUSE mounts: " + Fuse.REFUSAL.orElseThrow());
    }

    /** Caches the result of the FUSE check, which starts a process. */
    private static final class Fuse {
        static final Optional<String> REFUSAL = refusal();

        private static Optional<String> refusal() {
            try {
                Path folder = Files.createTempDirectory("schism-fuse-");
                try (NodeDisks disks = NodeDisks.create(List.of(new Node("n1")), folder, false)) {
                    return disks.lossRefusal();
                } finally {
                    DirectoryTree.remove(folder);
                }
            } catch (IOException e) {
                return Optional.of("cannot create a temporary directory");
            }
        }
    }

    /** Requires a program on the PATH. The skip message names the Debian package that provides it. */
    public static void program(String name, String debianPackage) {
        boolean found = false;
        for (String folder : (System.getenv("PATH") + ":/usr/sbin:/sbin").split(":")) {
            found |= Files.isExecutable(Path.of(folder, name));
        }
        assumeTrue(found, "needs " + name + " on the PATH (Debian: apt-get install " + debianPackage + ")");
    }
}
