package io.schism.core.spi.run;

import io.schism.results.spi.store.OwnedRun;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunLock;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Finds the runs whose process died before their teardown, and removes their nodes' data. Stateless. */
public final class KilledRuns {
    private static final List<String> NODE_DATA = List.of("disks", "data");

    private KilledRuns() {}

    /**
     * Returns Schism's runs without a verdict, which includes those in progress. A run with a verdict has already removed
     * its data, or was asked to keep it.
     */
    public static List<OwnedRun> in(Path runs) {
        return RunStore.at(runs).runs().stream()
                .flatMap(run -> OwnedRun.of(run.path()).stream())
                .filter(run -> !run.isConcluded())
                .toList();
    }

    /** Returns the runs of a name that are known to be live. Ignores case, because container names are lowercase. */
    public static List<Path> live(Path runs, String name) {
        return RunStore.at(runs).runs().stream()
                .map(RunDirectory::path)
                .filter(run -> name.equalsIgnoreCase(String.valueOf(run.getFileName())))
                .filter(run -> !RunLock.stateOf(run).isGone(true))
                .toList();
    }

    /**
     * Removes what the nodes of a run wrote, and their mount points, unless the run may be live. Returns a message for each.
     *
     * @param named see {@link OwnedRun#isLive}
     */
    public static List<String> removeNodeData(OwnedRun run, boolean named) {
        Path path = run.directory().path();
        List<Path> leftovers =
                NODE_DATA.stream().map(path::resolve).filter(Files::isDirectory).toList();
        if (leftovers.isEmpty()) {
            return List.of();
        }
        if (run.isLive(named)) {
            return List.of(
                    "kept the data of " + path + ": "
                            + (run.isLive(true)
                                    ? "the run is in progress"
                                    : "the run may be in progress on another machine or in a container; if it has ended, name it with --run"));
        }
        try {
            run.deleteNodeData();
        } catch (IOException e) {
            return List.of("cannot remove the data of " + path + " (" + e + "); remove it manually");
        }
        return leftovers.stream()
                .map(directory -> Files.exists(directory)
                        ? "kept the files in " + directory + " that no node is known to have written"
                        : "removed " + directory)
                .toList();
    }
}
