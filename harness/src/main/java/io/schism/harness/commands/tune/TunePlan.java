package io.schism.harness.commands.tune;

import io.schism.harness.simulation.Outages.Way;
import io.schism.harness.timeouts.Conditions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The inputs of a search. They are stored in its directory, so that the same command can resume it. */
record TunePlan(Conditions conditions, String software, Duration pause, Way way, Duration budget, long seed) {
    private static final String NAME = "plan.txt";

    /** Returns the newest subdirectory that has the same plan and no result. */
    Optional<Path> unfinished(Path folders) throws IOException {
        if (!Files.isDirectory(folders)) {
            return Optional.empty();
        }
        List<Path> newestFirst;
        try (Stream<Path> found = Files.list(folders)) {
            newestFirst = found.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path folder : newestFirst) {
            Path plan = folder.resolve(NAME);
            if (Files.exists(plan)
                    && !Files.exists(folder.resolve(TuneCommand.RESULT))
                    && Files.readString(plan).equals(text())) {
                return Optional.of(folder);
            }
        }
        return Optional.empty();
    }

    void keep(Path folder) throws IOException {
        Files.createDirectories(folder);
        Files.writeString(folder.resolve(NAME), text());
    }

    private String text() {
        return List.of(conditions.asked(), software, pause, way, budget, seed).toString();
    }
}
