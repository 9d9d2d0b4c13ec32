package io.schism.maelstromcli.internal.lab;

import io.schism.api.spi.process.CrashReport;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.LineNumberReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/** Finds an exception in the nodes' logs. One that ends only a thread or a handler often explains a stall. */
final class FirstException {
    private FirstException() {}

    /** Returns a sentence about the first exception in the log of a node. */
    static Optional<String> in(String node, Path log) {
        try (LineNumberReader lines =
                new LineNumberReader(new InputStreamReader(Files.newInputStream(log), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                // Python names the thread in such a line, and the exception only after the stack trace.
                if (CrashReport.namesError(line) && !(line.startsWith("Exception in thread") && line.endsWith(":"))) {
                    int number = lines.getLineNumber();
                    String rest = line.endsWith(":") ? " " + Objects.toString(lines.readLine(), "") : "";
                    return Optional.of("First exception of %s: %s (%s:%s)"
                            .formatted(node, CrashReport.printable(line + rest).strip(), log, number));
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // The node never started, which the verdict says.
        }
    }
}
