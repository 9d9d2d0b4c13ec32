package io.schism.maelstromcli.internal.lab;

import io.schism.api.spi.process.CrashReport;
import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LineSplitter;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Finds an exception in the nodes' logs. One that ends only a thread or a handler often explains a stall. */
final class FirstException {
    private String text = "";
    private long number;

    private FirstException() {}

    /** Returns a sentence about the first exception in the log of a node. */
    static Optional<String> in(String node, Path log) {
        FirstException first = new FirstException();
        try (Reader text = new InputStreamReader(Files.newInputStream(log), StandardCharsets.UTF_8)) {
            new LineSplitter(InputLimit.NODE_LOG_LINE.value())
                    .readAll(text, (line, number, end) -> first.accept(line, number));
        } catch (IOException e) {
            return Optional.empty(); // The node never started, which the verdict says.
        }
        return first.number == 0
                ? Optional.empty()
                : Optional.of("First exception of %s: %s (%s:%s)"
                        .formatted(node, CrashReport.printable(first.text).strip(), log, first.number));
    }

    private void accept(String line, long lineNumber) {
        // Python names the thread in such a line, and the exception only after the stack trace.
        if (number == 0
                && CrashReport.namesError(line)
                && !(line.startsWith("Exception in thread") && line.endsWith(":"))) {
            text = line;
            number = lineNumber;
        } else if (lineNumber == number + 1 && text.endsWith(":")) {
            text += " " + line;
        }
    }
}
