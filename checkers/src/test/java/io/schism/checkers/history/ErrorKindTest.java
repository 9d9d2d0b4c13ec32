package io.schism.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.JsonStreams;
import io.schism.checkers.spi.history.OperationWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import shaded.schism.tools.jackson.core.JsonGenerator;

class ErrorKindTest {
    @ParameterizedTest
    @CsvSource({
        "FAIL, timeout: after 1 s, TIMEOUT, true, false",
        "FAIL, not applied: Connection refused, NOT_APPLIED, true, false",
        "FAIL, refused: bad certificate, PERMISSION_DENIED, true, true",
        "FAIL, invalid-request: duplicate key, INVALID_REQUEST, false, true",
        "FAIL, error 11: try later, UNAVAILABLE, true, false",
        "FAIL, error 13: crash, UNCLASSIFIED, true, true",
        "FAIL, error 22: precondition, PRECONDITION_FAILED, false, false",
        "FAIL, not asked: does not lead, SKIPPED, false, false",
        "FAIL, token 7 was refused, CONFLICT, false, false",
        "FAIL, the value was another, PRECONDITION_FAILED, false, false",
        "INFO, Timeout, TIMEOUT, true, false",
        "INFO, given up: no response, ABANDONED, true, false",
        "INFO, not-found: lease, NOT_FOUND, true, true",
        "INFO, IllegalStateException: bug, UNCLASSIFIED, true, true"
    })
    void infersTheKindWhenAHistoryDoesNotStateIt(
            Operation.Type type, String error, ErrorKind kind, boolean unserved, boolean unexpected) {
        Operation completion = new Operation(0, 0, 0, type, "write", null, 1L, error);

        assertThat(completion.errorKind()).isEqualTo(kind);
        assertThat(completion.unserved()).isEqualTo(unserved);
        assertThat(completion.unexpected()).isEqualTo(unexpected);
    }

    @Test
    void ignoresTheTextWhenTheKindIsDeclared() {
        assertThat(failure("timeout: of the lease", ErrorKind.PRECONDITION_FAILED)
                        .unserved())
                .isFalse();
        assertThat(failure("deadline exceeded", ErrorKind.TIMEOUT).withIndex(5).unserved())
                .isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void survivesARoundTripThroughAFile(ErrorKind kind, @TempDir Path directory) throws IOException {
        Path file = directory.resolve("history.jsonl");
        Operation completion = failure("any text", kind);
        try (JsonGenerator json = JsonStreams.generator(Files.newBufferedWriter(file))) {
            OperationWriter.write(json, new Operation(0, 0, 0, Operation.Type.INVOKE, "write", null, 1L, null));
            json.writeRaw('\n');
            OperationWriter.write(json, completion);
        }

        assertThat(HistoryReader.read(file).get(1)).isEqualTo(completion);
    }

    private static Operation failure(String error, ErrorKind kind) {
        return new Operation(1, 1, 0, Operation.Type.FAIL, "write", null, 1L, error, null, kind);
    }
}
