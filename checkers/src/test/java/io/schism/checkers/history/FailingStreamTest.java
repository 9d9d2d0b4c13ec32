package io.schism.checkers.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.spi.raft.RaftTraceWriter;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A failure of the stream is an {@link IOException}, and is never taken for malformed JSON or a torn line. */
class FailingStreamTest {
    private static final IOException FAILURE = new IOException("the disk is gone");

    @ParameterizedTest
    @ValueSource(strings = {"", "{\"process\":0,"})
    void failsTheReaderOfOperations(String rest) throws IOException {
        String operation = "{\"process\":0,\"type\":\"invoke\",\"f\":\"read\"}\n";
        JsonSource source = new JsonSource(
                "history",
                failingAfter(operation + rest),
                HistoryOptions.ofDefaults().withTolerateTornEnd(true),
                new OperationFields(false, new Processes()));
        source.next();

        assertThatThrownBy(source::next).isSameAs(FAILURE);
    }

    @Test
    void failsTheReaderOfValues() {
        InputStream in = failingAfter("[1]\n".repeat(100_000));

        assertThatThrownBy(() -> OperationJson.readValues(in, "rows", _ -> {})).isSameAs(FAILURE);
    }

    @Test
    void failsTheWriterOfATrace() throws IOException {
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();
        RaftTraceWriter writer = new RaftTraceWriter(closed);
        writer.write(new RaftEvent.Gap(0, "none"));

        assertThatThrownBy(writer::flush).isInstanceOf(IOException.class);
    }

    private static InputStream failingAfter(String text) {
        return new SequenceInputStream(new ByteArrayInputStream(text.getBytes(UTF_8)), new InputStream() {
            @Override
            public int read() throws IOException {
                throw FAILURE;
            }
        });
    }
}
