package io.schism.tune.internal.command;

import io.schism.base.spi.file.DirectoryTree;
import io.schism.results.spi.store.RunStoreException;
import io.schism.tune.internal.TunedDeployment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The inputs of a {@code schism tune} search. They are stored in the search's directory, so that the same command can
 * resume the search.
 */
record TunePlan(TuneRequest request, String software) {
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

    void save(Path directory) {
        try {
            Files.createDirectories(directory);
            Files.writeString(directory.resolve(NAME), text());
        } catch (IOException e) {
            throw new RunStoreException("cannot write", directory.resolve(NAME), e);
        }
    }

    private String text() {
        TunedDeployment deployment = request.deployment();
        return List.of(
                        deployment.conditions().describeRequest(),
                        software,
                        deployment.current(),
                        deployment.stalls().lengths(),
                        deployment.pause(),
                        deployment.spikes(),
                        deployment.way(),
                        deployment.limits(),
                        request.advisor().preferences(),
                        request.checked(),
                        request.budget(),
                        request.seed())
                .toString();
    }
}
