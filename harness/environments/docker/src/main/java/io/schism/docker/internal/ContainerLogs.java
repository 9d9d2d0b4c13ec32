package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Frame;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.Texts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.databind.JsonNode;

/**
 * Reads container logs from the engine. A read that times out, or exceeds {@link InputLimit#PROGRAM_OUTPUT}, returns the
 * output received so far.
 */
final class ContainerLogs {
    /** Timeout for reading one log. */
    static final int TIMEOUT_SECONDS = 20;

    private static final int ALL = Integer.MAX_VALUE;
    private static final int ERROR_LINES = 15;
    private static final int CAUSE_LINES = 100;
    private static final Pattern ERROR = Pattern.compile(
            "(?i)\\b(fatal|panic:|error|failed|cannot|denied|invalid|unknown|not (defined|found)|no such)|Exception");

    private ContainerLogs() {}

    /** Returns the last lines of the log. If the engine fails, returns the output received so far. */
    static String tail(DockerClient client, String container, int lines) {
        StringBuilder text = new StringBuilder();
        try {
            read(client, container, lines, false, bytes -> text.append(new String(bytes, StandardCharsets.UTF_8)));
        } catch (DockerException e) {
            return text.toString().stripTrailing();
        }
        return text.toString().stripTrailing();
    }

    /** Returns the end of the log as further lines of an error message, or an empty string if the log is empty. */
    static String forError(DockerClient client, String container) {
        String tail = tail(client, container, ERROR_LINES);
        return tail.isEmpty() ? "" : "\nlast lines of its log:\n" + tail;
    }

    /** Returns the {@link #cause(String) cause} in a container's log in parentheses, or an empty string if it has none. */
    static String cause(DockerClient client, String container) {
        String cause = cause(tail(client, container, CAUSE_LINES));
        return cause.isEmpty() ? "" : " (" + cause + ")";
    }

    /** Returns the line that best explains an exit: the last one that reports an error, or else the last one. */
    static String cause(String log) {
        List<String> lines = log.lines().filter(line -> !line.isBlank()).toList();
        return lines.stream()
                // Stack traces and usage texts follow the error, and are indented.
                .filter(line -> !Character.isWhitespace(line.charAt(0))
                        && ERROR.matcher(line).find())
                .reduce((earlier, later) -> later)
                .or(() -> lines.stream().reduce((earlier, later) -> later))
                .map(line -> Texts.truncate(
                        Texts.blankControls(withoutStructure(line)).strip(), 300))
                .orElse("");
    }

    /** Reduces a line of JSON to its message and error. */
    private static String withoutStructure(String line) {
        try {
            JsonNode entry = Json.plainMapper().readTree(line);
            String text = Stream.of("msg", "message", "error")
                    .map(key -> entry.path(key).asString(""))
                    .filter(value -> !value.isEmpty())
                    .collect(Collectors.joining(": "));
            return text.isEmpty() ? line : text;
        } catch (JacksonException plainText) {
            return line;
        }
    }

    /** Returns those of the last lines that were printed after a time on the engine's clock. */
    static List<String> since(DockerClient client, String container, Instant start, int lines) {
        StringBuilder text = new StringBuilder();
        try {
            read(client, container, lines, true, bytes -> text.append(new String(bytes, StandardCharsets.UTF_8)));
        } catch (DockerException e) {
            return List.of();
        }
        return text.toString()
                .lines()
                .dropWhile(line -> !printedAfter(line, start))
                .map(line -> line.substring(line.indexOf(' ') + 1))
                .toList();
    }

    private static boolean printedAfter(String line, Instant time) {
        try {
            return Instant.parse(line.split(" ", 2)[0]).isAfter(time);
        } catch (DateTimeParseException continuation) {
            return false;
        }
    }

    /**
     * Returns the whole log without leading and trailing whitespace. Throws {@link DockerException} if the engine
     * fails.
     */
    static String all(DockerClient client, String container) {
        StringBuilder text = new StringBuilder();
        read(client, container, ALL, false, bytes -> text.append(new String(bytes, StandardCharsets.UTF_8)));
        return text.toString().strip();
    }

    private static void read(
            DockerClient client, String container, int lines, boolean timestamps, Consumer<byte[]> sink) {
        if (container.isEmpty()) {
            return;
        }
        ResultCallback.Adapter<Frame> frames = new ResultCallback.Adapter<>() {
            private long size;

            @Override
            public void onNext(Frame frame) {
                if (size > InputLimit.PROGRAM_OUTPUT.value()) {
                    return;
                }
                size += frame.getPayload().length;
                sink.accept(frame.getPayload());
                if (size > InputLimit.PROGRAM_OUTPUT.value()) {
                    String note = "\n… truncated: " + InputLimit.PROGRAM_OUTPUT.exceededBy("the log");
                    sink.accept(note.getBytes(StandardCharsets.UTF_8));
                    onComplete();
                }
            }
        };
        try (frames) {
            var command = client.logContainerCmd(container)
                    .withStdOut(true)
                    .withStdErr(true)
                    .withTimestamps(timestamps);
            (lines == ALL ? command.withTailAll() : command.withTail(lines)).exec(frames);
            frames.awaitCompletion(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            return; // keep the output received so far
        }
    }
}
