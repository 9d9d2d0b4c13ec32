package io.schism.nightly.internal.budget;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;

/** Writes the files of runs, as far as deleting them depends on them. */
public final class StoredRuns {
    private StoredRuns() {}

    /** Makes a directory a run of node {@code n1} that has no verdict, and returns it. */
    public static Path killed(Path directory) throws IOException {
        Path info = write(directory.resolve("run.json"), """
                {"formatVersion":1,"workload":"set","nodes":["n1"],"seed":1,"started":"2020-01-01T00:00:00Z"}""");
        Files.setLastModifiedTime(info, FileTime.from(Instant.parse("2020-01-01T00:00:00Z")));
        return directory;
    }

    /** Makes a directory a run with a verdict, and returns it. */
    public static Path concluded(Path directory) throws IOException {
        write(directory.resolve("verdict.json"), "{}");
        return killed(directory);
    }

    public static Path write(Path file, String text) throws IOException {
        Files.createDirectories(file.resolveSibling(""));
        return Files.writeString(file, text);
    }
}
