package io.schism.tune.internal.observation;

import io.schism.api.system.timeouts.LogEvent;
import io.schism.api.system.timeouts.LogEvent.Symptom;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the lines of a stack trace as part of the message that precedes them. Only that message shows whether the error
 * is the writer's own, or the response of a peer. Serves one log; not thread-safe.
 */
final class StackTraceContext {
    private static final Pattern CONTINUATION =
            Pattern.compile("\\s*+(?:$|at |\\.\\.\\. \\d|Caused by: |Suppressed: |[\\w.$]+(?:Exception|Error)\\b)");

    private List<LogEvent> header = List.of();

    /** Returns the events of the log's next line, completed from the message that it continues, if any. */
    List<LogEvent> complete(String line, List<LogEvent> events) {
        if (line.startsWith("{") || !CONTINUATION.matcher(line).lookingAt()) {
            header = events;
            return events;
        }
        for (LogEvent event : header) {
            if (event instanceof Symptom message) {
                return events.stream()
                        .flatMap(own -> own instanceof Symptom error ? below(message, error) : Stream.of(own))
                        .toList();
            }
        }
        return events;
    }

    private Stream<LogEvent> below(Symptom message, Symptom error) {
        if (message.kind() == Symptom.Kind.APPLICATION && error.kind() == Symptom.Kind.MISMATCH) {
            return Stream.empty(); // a client asked for the wrong group
        }
        if (message.peer().isEmpty() || message.kind().isUnexplained()) {
            return Stream.of(error);
        }
        Stream<LogEvent> writerAndGroup = header.stream()
                .filter(event -> event instanceof LogEvent.Identity || event instanceof LogEvent.Routine);
        return Stream.concat(
                writerAndGroup, Stream.of(new Symptom(error.kind(), message.peer(), error.detail(), error.length())));
    }
}
