package io.schism.docker.internal;

import io.schism.base.spi.json.Json;
import io.schism.base.spi.secret.Secrets;
import io.schism.docker.internal.TrialStartResult.Connection;
import io.schism.docker.internal.TrialStartResult.Identity;
import io.schism.docker.internal.TrialStartResult.Replica;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Converts the result of a {@link TrialStart} to and from the text in the {@link AnswerCache}. The key covers Schism's
 * code, so the format needs no version.
 */
final class KeptSelection {
    private KeptSelection() {}

    static String write(NodeSelection.Result result) {
        return Json.line(Decision.of(result));
    }

    /** Reads a result, given the file that was tried. */
    static NodeSelection.Result read(String text, ComposeModel model) {
        return Json.mapper().readValue(text, Decision.class).on(model);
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
                    result.notes().stream().map(Secrets::maskMessage).toList());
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
            String refusal,
            @Nullable Integer processes) {
        static Seen of(TrialStartResult seen) {
            return new Seen(
                    seen.replica(),
                    seen.running(),
                    seen.listening(),
                    seen.connections(),
                    seen.identity().orElse(null),
                    seen.data().added(),
                    seen.data().likeliest().orElse(""),
                    seen.refusal().map(Secrets::maskMessage).orElse(""),
                    seen.processes().isPresent() ? seen.processes().getAsInt() : null);
        }

        TrialStartResult result() {
            return new TrialStartResult(
                    replica,
                    running,
                    listening,
                    connections,
                    Optional.ofNullable(identity),
                    new DataFinder(added, unlessEmpty(likeliest)),
                    unlessEmpty(refusal),
                    processes == null ? OptionalInt.empty() : OptionalInt.of(processes));
        }

        private static Optional<String> unlessEmpty(String text) {
            return text.isEmpty() ? Optional.empty() : Optional.of(text);
        }
    }
}
