package io.schism.api.system;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The files that another machine needs to run a build. Immutable.
 *
 * @param path the program or the directory that {@code --binary} selects
 * @param files the files and directories to copy, which must be below that directory or beside that program
 * @param release for a release that is selected by its version, the directory in Schism's cache where the provider
 *     looks for these files, such as {@code etcd/3.7.5}; otherwise empty
 * @see Binaries#filesOf
 */
public record BuildFiles(Path path, List<Path> files, Optional<String> release) {
    /** Copies the list. */
    public BuildFiles {
        files = List.copyOf(files);
    }
}
