package io.schism.results.spi.store;

import io.schism.base.spi.json.JsonStreams;
import io.schism.checkers.history.MalformedHistoryException;
import io.schism.checkers.spi.replica.Observation;
import io.schism.results.spi.format.FormatException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import shaded.schism.tools.jackson.core.JacksonException;

/** Reads {@code replicas.jsonl}, which has one line per node status response, in arrival order. */
public final class ObservationLog {
    private ObservationLog() {}

    /**
     * Reads all observations, skipping a last line truncated by a crash.
     *
     * @throws MalformedHistoryException if any other line is malformed; the message names the file and line
     */
    public static List<Observation> read(Path file) throws IOException {
        List<Observation> observations = new ArrayList<>();
        try (BufferedReader reader = Files.newBufferedReader(file)) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                try {
                    observations.add(RunLines.REPLICAS.parse(line));
                } catch (JacksonException e) {
                    if (e instanceof FormatException || reader.readLine() != null) {
                        throw new MalformedHistoryException(
                                file + ", line " + (observations.size() + 1) + ": " + JsonStreams.problem(e));
                    }
                }
            }
        }
        return observations;
    }
}
