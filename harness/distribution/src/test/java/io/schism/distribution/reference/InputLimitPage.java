package io.schism.distribution.reference;

import io.schism.base.spi.text.InputLimit;
import java.util.Arrays;
import java.util.stream.Collectors;

/** Writes the table of {@link InputLimit}. */
final class InputLimitPage {
    private static final String INTRODUCTION = """
            # Input limits

            Schism bounds what it reads from files, nodes and servers. Unless a row says otherwise, it refuses input \
            beyond a limit, with a message that names the limit. A Maelstrom node's message beyond a limit ends the \
            run, which is then *unknown* unless it shows an earlier violation. The lines that the container of your own \
            application prints have no limit, because Testcontainers collects them.

            | Input | Limit |
            | --- | --: |
            """;

    private InputLimitPage() {}

    static String text() {
        return Arrays.stream(InputLimit.values())
                .map(limit -> "| " + limit.description() + " | " + limit + " |\n")
                .collect(Collectors.joining("", INTRODUCTION, ""));
    }
}
