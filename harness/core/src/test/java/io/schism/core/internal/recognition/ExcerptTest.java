package io.schism.core.internal.recognition;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ExcerptTest {
    @Test
    void dropsCallsThatAreCutOffAtEitherEnd() {
        long end = Excerpt.LEAD + 101L;
        List<Operation> operations = LongStream.range(0, end + 99)
                .mapToObj(index -> new Operation(
                        index,
                        index,
                        0,
                        index % 2 == 0 ? Operation.Type.INVOKE : Operation.Type.OK,
                        "read",
                        null,
                        null,
                        null))
                .toList();

        assertThat(Excerpt.before(HistoryArchive.of(History.of(operations)), end)
                        .operations())
                .extracting(Operation::index)
                .isEqualTo(LongStream.range(102, end - 1).boxed().toList());
    }
}
