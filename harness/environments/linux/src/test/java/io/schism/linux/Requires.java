package io.schism.linux;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.api.spi.file.ScratchFiles;
import io.schism.linux.spi.disk.NodeDisks;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** JUnit assumptions about the host. A test whose requirement is not met is skipped with a one-line reason. */
public final class Requires {
    private Requires() {}

    /** Requires etcd on the PATH. */
    public static void etcd() {
        program("etcd", "etcd-server");
    }

    /** Requires permission to mount FUSE file systems. */
    public static void fuse() {
        assumeTrue(
                Fuse.UNSUPPORTED_REASON.isEmpty(), () -> "needs FUSE mounts: " + Fuse.UNSUPPORTED_REASON.orElseThrow());
    }

    /** Caches the result of the FUSE check, which starts a process. */
    private static final class Fuse {
        static final Optional<String> UNSUPPORTED_REASON = unsupportedReason();

        private static Optional<String> unsupportedReason() {
            try {
                Path directory = ScratchFiles.directory("fuse");
                try (NodeDisks disks = NodeDisks.create(List.of(new Node("n1")), directory)) {
                    return disks.lossUnsupportedReason();
                } finally {
                    ScratchFiles.remove(directory);
                }
            } catch (IOException e) {
                return Optional.of("cannot create a temporary directory");
            }
        }
    }

    /** Requires a program on the PATH. The skip message names the Debian package that provides it. */
    public static void program(String name, String debianPackage) {
        boolean found = false;
        for (String directory : (System.getenv("PATH") + ":/usr/sbin:/sbin").split(":")) {
            found |= Files.isExecutable(Path.of(directory, name));
        }
        assumeTrue(found, "needs " + name + " on the PATH (Debian: apt-get install " + debianPackage + ")");
    }
}
