package io.schism.checkers;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Locates the histories that Knossos, Porcupine and Elle recorded, which are not part of this repository. Tests that
 * read them carry the tag {@link #TAG}, and Maven selects them only if {@code -Dschism.corpus=DIRECTORY} is given.
 * CONTRIBUTING.md describes the layout of the directory.
 */
public final class ExternalCorpus {
    public static final String TAG = "corpus";

    private static final String PROPERTY = "schism.corpus";

    private ExternalCorpus() {}

    /** Returns whether a corpus was specified. */
    public static boolean specified() {
        return System.getProperty(PROPERTY) != null;
    }

    /**
     * Returns the directory of the corpus. A relative path starts at the root of the repository.
     *
     * @throws IllegalStateException if no directory was specified, or it contains no corpus
     */
    public static Path directory() {
        if (!specified()) {
            throw new IllegalStateException("no corpus was specified; add -D" + PROPERTY + "=DIRECTORY");
        }
        Path directory = Path.of("..")
                .resolve(System.getProperty(PROPERTY))
                .toAbsolutePath()
                .normalize();
        if (!Files.isRegularFile(directory.resolve("index.json"))) {
            throw new IllegalStateException(
                    directory + " has no index.json; set -D" + PROPERTY + " to the directory of the corpus");
        }
        return directory;
    }
}
