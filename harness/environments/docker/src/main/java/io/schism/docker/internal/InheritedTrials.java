package io.schism.docker.internal;

import io.schism.api.spi.file.ScratchFiles;
import io.schism.base.spi.file.Sha256;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.process.Inherited;
import io.schism.docker.internal.TrialStartResult.Connection;
import io.schism.docker.internal.TrialStartResult.Identity;
import io.schism.docker.internal.TrialStartResult.Replica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the result of a {@link TrialStart} for this process and for those that it starts, because campaigns and
 * shrinking configure many runs from one file. The result ends with the process that made it.
 */
final class InheritedTrials {
    private InheritedTrials() {}

    /**
     * Returns the result that was handed down under a key, or else makes the trial, and hands its result down.
     *
     * @param key everything that the result depends on
     * @param model the file that is tried
     */
    static NodeSelection.Result reuseOr(List<?> key, ComposeModel model, Supplier<NodeSelection.Result> trial) {
        String name = "TRIAL_" + Sha256.ofText(key.toString(), 32);
        return Inherited.find(name)
                .flatMap(InheritedTrials::read)
                .map(decision -> decision.on(model))
                .orElseGet(() -> handDown(name, trial.get()));
    }

    private static Optional<Decision> read(String file) {
        try {
            return Json.read(Files.readString(Path.of(file)), Decision.class);
        } catch (IOException ancestorHasEnded) {
            return Optional.empty();
        }
    }

    private static NodeSelection.Result handDown(String name, NodeSelection.Result result) {
        try {
            Path file = ScratchFiles.fileUntilExit("trial", ".json");
            Inherited.put(
                    name,
                    Files.writeString(file, Json.line(Decision.of(result))).toString());
        } catch (IOException e) {
            // Each run makes its own trial.
        }
        return result;
    }

    /** A result with the names of its services in place of their definitions, which may hold secrets. */
    private record Decision(
            List<String> services,
            Map<String, Integer> ports,
            Set<String> needed,
            Set<String> jobs,
            List<Seen> seen,
            List<String> notes) {
        static Decision of(NodeSelection.Result result) {
            return new Decision(
                    List.copyOf(result.model().services()),
                    result.ports(),
                    result.needed(),
                    result.jobs(),
                    result.seen().stream().map(Seen::of).toList(),
                    result.notes());
        }

        NodeSelection.Result on(ComposeModel model) {
            return new NodeSelection.Result(
                    model.without(model.services().stream()
                            .filter(service -> !services.contains(service))
                            .toList()),
                    ports,
                    new TreeSet<>(needed),
                    Collections.unmodifiableSet(new TreeSet<>(jobs)),
                    seen.stream().map(Seen::result).toList(),
                    notes);
        }
    }

    /** A {@link TrialStartResult} without {@link Optional}, which has no JSON form. An empty string is absent. */
    private record Seen(
            Replica replica,
            boolean running,
            Set<Integer> listening,
            Set<Connection> connections,
            @Nullable Identity identity,
            List<String> added,
            String likeliest,
            String refusal) {
        static Seen of(TrialStartResult seen) {
            return new Seen(
                    seen.replica(),
                    seen.running(),
                    seen.listening(),
                    seen.connections(),
                    seen.identity().orElse(null),
                    seen.data().added(),
                    seen.data().likeliest().orElse(""),
                    seen.refusal().orElse(""));
        }

        TrialStartResult result() {
            return new TrialStartResult(
                    replica,
                    running,
                    listening,
                    connections,
                    Optional.ofNullable(identity),
                    new DataFinder(added, unlessEmpty(likeliest)),
                    unlessEmpty(refusal));
        }

        private static Optional<String> unlessEmpty(String text) {
            return text.isEmpty() ? Optional.empty() : Optional.of(text);
        }
    }
}
