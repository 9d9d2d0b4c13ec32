package io.schism.tune.internal.command;

import io.schism.results.spi.file.DirectoryTree;
import io.schism.simulation.FailoverStatistics.Way;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.Goals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The inputs of a {@code schism tune} search. They are stored in the search's directory, so that the same command can
 * resume the search.
 */
record TunePlan(Conditions conditions, String software, Goals goals, Way way, Duration budget, long seed) {
    private static final String NAME = "plan.txt";

    /** Returns the newest subdirectory that holds an unfinished search with the same inputs. */
    Optional<Path> unfinished(Path parent) throws IOException {
        List<Path> newestFirst = DirectoryTree.entries(parent).stream()
                .sorted(Comparator.reverseOrder())
                .toList();
        for (Path directory : newestFirst) {
            Path plan = directory.resolve(NAME);
            if (Files.exists(plan)
                    && !Files.exists(directory.resolve(TuneCommand.RESULT))
                    && Files.readString(plan).equals(text())) {
                return Optional.of(directory);
            }
        }
        return Optional.empty();
    }

    void save(Path directory) throws IOException {
        Files.createDirectories(directory);
        Files.writeString(directory.resolve(NAME), text());
    }

    private String text() {
        return List.of(conditions.describeRequest(), software, goals, way, budget, seed)
                .toString();
    }
}
