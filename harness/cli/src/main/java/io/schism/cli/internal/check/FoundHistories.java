package io.schism.cli.internal.check;

import java.nio.file.Path;
import java.util.List;

/**
 * What the paths of a command line hold.
 *
 * @param entries the histories in the order of the paths, and by name within a directory; at least one
 * @param passedOver the files and directories that were not taken for histories
 * @param searched whether a path was a directory of histories
 */
record FoundHistories(List<Entry> entries, List<Path> passedOver, boolean searched) {
    FoundHistories {
        entries = List.copyOf(entries);
        passedOver = List.copyOf(passedOver);
    }

    /** A path that gets a line of output. */
    sealed interface Entry {
        Path path();
    }

    /**
     * A history to check.
     *
     * @param named whether the user named it, rather than a directory above it
     */
    record Opened(CheckSource source, boolean named) implements Entry {
        @Override
        public Path path() {
            return source.path();
        }
    }

    /** Something in a directory that is or may hold a history, but cannot be opened. */
    record Unopened(Path path, String message) implements Entry {}

    /** Returns whether the paths are exactly one history, which needs no summary. */
    boolean single() {
        return entries.size() == 1 && !searched && passedOver.isEmpty();
    }
}
