package io.schism.docker.internal;

import io.schism.api.spi.storage.Medium;
import io.schism.api.spi.storage.Mounts;
import io.schism.api.spi.storage.Storage;
import io.schism.api.system.DataFiles;
import io.schism.api.system.NodeRequirements;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The directory in which a user's container keeps its data.
 *
 * @param path an absolute path in the container
 * @param guessed whether neither the user, the system nor its log files have shown it
 * @param imageVolumes the {@code VOLUME}s of the image
 * @param created what the node has created in a trial start, if there was one
 */
record DataDirectory(String path, boolean guessed, List<String> imageVolumes, List<String> created) {
    /**
     * Returns the directory that the user has named, or else that has the system's log, or else the likeliest. A trial
     * start cannot see the files on a tmpfs.
     */
    static Optional<DataDirectory> find(
            NodeDefinition node, Mounts mounts, DataFinder observed, NodeRequirements system, DataFiles layout) {
        Optional<String> ofSystem = system.dataDirectory(node.launch()).flatMap(node::absolute);
        Optional<String> path = node.data()
                .or(() -> observed.withLog(layout))
                .or(() -> ofSystem.filter(directory -> mounts.at(directory) == Medium.TMPFS))
                .or(() -> observed.directory(layout))
                .or(() -> ofSystem)
                .or(() -> onlyTmpfs(mounts))
                .flatMap(node::absolute);
        boolean guessed = node.data().isEmpty() && observed.withLog(layout).isEmpty() && !path.equals(ofSystem);
        return path.map(found -> new DataDirectory(found, guessed, node.imageVolumes(), observed.added()));
    }

    private static Optional<String> onlyTmpfs(Mounts mounts) {
        List<String> candidates = mounts.targetsOf(Medium.TMPFS).stream()
                .filter(target -> DataFinder.mayBeData(target + "/file"))
                .toList();
        return candidates.size() == 1 ? Optional.of(candidates.getFirst()) : Optional.empty();
    }

    /**
     * Returns how durable the directory is.
     *
     * @param declared the mounts of the container, without Schism's disk
     * @param dataHint see {@link UserContainers#dataHint}
     * @param linked tells whether a path in the container leads through a symbolic link
     */
    Storage storage(Mounts declared, String dataHint, Predicate<String> linked) {
        Medium medium = declared.withImageVolumes(imageVolumes).at(path);
        boolean unused = created.stream().noneMatch(file -> Path.of(file).startsWith(path));
        if (medium == Medium.CONTAINER && unused && writesToVolume(declared) && linked.test(path)) {
            return new Storage(Medium.VOLUME, path); // the image has a symbolic link to the volume
        }
        if (guessed) {
            return new Storage(medium, path, "if the data is elsewhere, name its directory " + dataHint);
        }
        List<String> volumes = declared.targetsOf(Medium.VOLUME);
        boolean beside = !volumes.isEmpty() && (medium == Medium.CONTAINER || medium == Medium.ANONYMOUS_VOLUME);
        return new Storage(medium, path, beside ? "only " + String.join(" and ", volumes) + " would last" : "");
    }

    /** Returns whether the data may just as well be on a volume, so that losing this directory explains nothing. */
    boolean isDoubtful(Mounts declared) {
        Mounts mounts = declared.withImageVolumes(imageVolumes);
        return (guessed && mounts.at(path) != Medium.VOLUME && writesToVolume(declared))
                || (mounts.mostDurableIn(path) != mounts.at(path) && !hasOwnFile(mounts));
    }

    /**
     * Returns whether emptying the directory counts as a loss of the node's data. If that is doubtful, says what was
     * emptied instead.
     */
    boolean reportEmptied(String node, Mounts declared, String dataHint, Consumer<String> notes) {
        boolean doubtful = isDoubtful(declared);
        if (doubtful) {
            notes.accept(
                    "the directory " + path + " of " + node + " was emptied, because its deployment does not keep it;"
                            + " no failure is attributed to that, since the data may be on a volume;"
                            + " name the data directory " + dataHint);
        }
        return !doubtful;
    }

    /** Returns whether the directory holds data: as a trial start has seen, or else as the user or the system says. */
    boolean isInUse(Mounts declared) {
        Mounts mounts = declared.withImageVolumes(imageVolumes);
        boolean visible = !created.isEmpty() && mounts.at(path) != Medium.TMPFS;
        return hasOwnFile(mounts) || (!visible && !guessed);
    }

    /** Returns whether the node has created something in the directory that is as durable as the directory itself. */
    private boolean hasOwnFile(Mounts mounts) {
        return created.stream()
                .map(Path::of)
                .filter(file -> file.startsWith(path) && !file.equals(Path.of(path)))
                .filter(file -> mounts.byTarget().keySet().stream().noneMatch(target -> target.startsWith(file)))
                .anyMatch(file -> mounts.at(file.toString()) == mounts.at(path));
    }

    private boolean writesToVolume(Mounts declared) {
        Mounts mounts = declared.withImageVolumes(imageVolumes);
        return created.stream()
                .filter(file -> !mounts.byTarget().containsKey(Path.of(file)))
                .anyMatch(file -> mounts.at(file) == Medium.VOLUME && DataFinder.mayBeData(file));
    }
}
