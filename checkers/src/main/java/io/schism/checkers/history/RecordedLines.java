package io.schism.checkers.history;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.Predicate;

/**
 * Reads the JSON lines that Schism itself has recorded, one operation at a time. Unlike {@link HistoryReader}, it
 * neither pairs nor reorders operations, so it can read any part of a history. Stateless.
 */
public final class RecordedLines {
    private RecordedLines() {}

    /**
     * Passes operations to a consumer until it returns false or the stream ends. Ignores a partially written last line.
     *
     * @param name the name of the stream in messages
     * @throws MalformedHistoryException if any other line cannot be parsed
     */
    public static void read(InputStream in, String name, Predicate<Operation> consumer) throws IOException {
        JsonSource source = new JsonSource(
                name, in, HistoryOptions.ofDefaults().forOwnRun(), new OperationFields(false, new Processes()));
        Operation operation = source.next();
        while (operation != null && consumer.test(operation)) {
            operation = source.next();
        }
    }
}
