package io.schism.linux.spi.disk;

import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The privileged program that mounts disks for an unprivileged {@link DiskServer}, hands them over and exits, as {@code
 * fusermount3} does. Its arguments are its only input: it reads nothing from the server or from the disks.
 */
public final class Mounter {
    private Mounter() {}

    /** The arguments are the directory of the server's sockets, that of the mount points, and the names of nodes. */
    public static void main(String[] arguments) throws IOException {
        for (String name : List.of(arguments).subList(2, arguments.length)) {
            Path point = Files.createDirectory(Path.of(arguments[1], new Node(name).name()));
            Handover.give(
                    Path.of(arguments[0]), name, FuseDevice.mount(point, true).descriptor());
        }
    }
}
