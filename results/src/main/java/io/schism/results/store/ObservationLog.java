package io.schism.results.store;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.schism.checkers.history.MalformedHistoryException;
import io.schism.checkers.replica.Observation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads {@code replicas.jsonl}, which has one line per node status response, in arrival order. */
public final class ObservationLog {
    private ObservationLog() {}

    /**
     * Reads all observations, skipping a last line truncated by a crash.
     *
     * @throws MalformedHistoryException if any other line is malformed; the message names the file and line
     */
    public static List<Observation> read(Path file) throws IOException {
        List<String> lines = Files.readAllLines(file);
        List<Observation> observations = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            try {
                observations.add(Json.readStrict(lines.get(i), Observation.class));
            } catch (JsonProcessingException e) {
                if (i == lines.size() - 1) {
                    break;
                }
                throw new MalformedHistoryException(file + ", line " + (i + 1) + ": " + e.getOriginalMessage());
            }
        }
        return observations;
    }
}
