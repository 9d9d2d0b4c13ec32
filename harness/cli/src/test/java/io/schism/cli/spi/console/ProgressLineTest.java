package io.schism.cli.spi.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.event.EventStream;
import io.schism.core.spi.run.RunProgress;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressLineTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final StringWriter written = new StringWriter();

    @Test
    void beginsANewLineBelowWhatItHasRewrittenInATerminal() {
        try (ProgressLine line = new ProgressLine(new PrintWriter(written), true)) {
            line.println("first");
            line.show(new RunProgress(silence()), LIMIT);
            line.show(new RunProgress(silence()), LIMIT);
            line.println("second");
            line.show(new RunProgress(silence()), LIMIT);
        }

        assertThat(screen()).isEqualTo("first\nsecond\n");
        assertThat(written.toString()).contains("starting (0 s elapsed)");
    }

    @Test
    void writesNoControlCharactersWithoutTerminal() {
        try (ProgressLine line = new ProgressLine(new PrintWriter(written), false)) {
            line.println("first");
            line.show(new RunProgress(silence()), LIMIT);
        }

        assertThat(written.toString().lines()).hasSize(2).noneMatch(shown -> shown.matches(".*\\p{Cntrl}.*"));
    }

    @Test
    void countsActiveFaultsOfTheSameName() {
        assertThat(ProgressLine.summarize(List.of("delay around n1", "kill n2", "delay around n1")))
                .isEqualTo("delay around n1 × 2, kill n2");
    }

    /** Returns the text left on the screen after erased lines are removed. */
    private String screen() {
        return written.toString().replace(System.lineSeparator(), "\n").replaceAll("[^\n]*\r\u001b\\[K", "");
    }

    /** Returns a stream without events. */
    private static EventStream silence() {
        return (EventStream) Proxy.newProxyInstance(
                EventStream.class.getClassLoader(),
                new Class<?>[] {EventStream.class},
                (stream, method, arguments) -> null);
    }
}
