package io.schism.learn.internal.format;

import io.schism.results.spi.format.StoredFormat;
import java.util.List;
import java.util.Map;
import shaded.schism.tools.jackson.databind.JsonNode;

/**
 * The content of a lesson's {@code recordings/HASH.json.gz}.
 *
 * @param run what the viewer plays
 */
public record StoredRecording(String software, Object run, String verdict, List<State> moments, List<Request> calls) {
    public static final StoredFormat<StoredRecording> FORMAT =
            StoredFormat.of(StoredRecording.class).amended(recording -> recording.remove("lines"));

    /** The cluster after a step. A recording lists no waiting message. */
    public record State(
            Map<String, Double> timers,
            List<JsonNode> waiting,
            List<String> down,
            List<List<String>> cut,
            long clock) {}

    /** A request and its outcome. */
    public record Request(String node, long from, long to, String ending, String f, String request, String response) {}
}
