package io.schism.results.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.results.figures.RecordedCall;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OperationTextTest {
    @ParameterizedTest
    @CsvSource({"get, key", "txn, if"})
    void showsTheRequestOfAStoreCallBesideItsResponse(String f, String field) {
        History history = History.of(List.of(
                new Operation(0, 0, 0, Type.INVOKE, f, null, Map.of(field, "a"), null),
                new Operation(1, 1, 0, Type.OK, f, null, Map.of("at", 2L), null)));

        assertThat(OperationText.of(RecordedCall.of(history).get(0))).isEqualTo(f + " {" + field + ": a} → {at: 2}");
    }
}
