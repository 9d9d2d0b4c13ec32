package io.schism.core.spi.run;

import io.schism.results.spi.file.DirectoryTree;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Finds the runs whose process died before their teardown, and removes their nodes' data. Stateless. */
public final class KilledRuns {
    private static final List<String> NODE_DATA = List.of("disks", "data");

    private KilledRuns() {}

    /**
     * Returns the directories of the runs without a verdict, which includes those in progress. A run with a verdict has
     * already removed its data, or was asked to keep it.
     */
    public static List<RunDirectory> in(Path runs) {
        return RunStore.at(runs).runs().stream()
                .filter(run -> !Files.exists(run.verdictFile()))
                .toList();
    }

    /** Removes the data and the mount points of a run, unless it is in use. Returns a message for each. */
    public static List<String> removeNodeData(Path run) {
        List<String> lines = new ArrayList<>();
        List<Path> leftovers =
                NODE_DATA.stream().map(run::resolve).filter(Files::isDirectory).toList();
        if (!leftovers.isEmpty() && inUse(run)) {
            return List.of("kept the data of " + run + ": processes of this run are still alive");
        }
        for (Path directory : leftovers) {
            try {
                DirectoryTree.remove(directory);
                lines.add("removed " + directory);
            } catch (IOException e) {
                lines.add("cannot remove " + directory + " (" + e + "); remove it manually");
            }
        }
        return lines;
    }

    /** Returns whether a process of the run is alive. Every such process has the run directory on its command line. */
    public static boolean inUse(Path run) {
        return ProcessHandle.allProcesses()
                .anyMatch(process -> process.info()
                        .commandLine()
                        .filter(line -> line.contains(run + "/"))
                        .isPresent());
    }
}
