package io.schism.api.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.OperationJson;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RecordedValuesTest {
    @Test
    void matchesAWholeDoubleHoweverItsHistoryIsRead() {
        Object value = Map.of("a", List.of(2.0, 2.5));
        String text = OperationJson.text(value);

        assertThat(RecordedValues.matches(value, OperationJson.readValue(text))).isTrue();
        assertThat(RecordedValues.matches(value, OperationJson.readUserValue(text)))
                .isTrue();
        assertThat(RecordedValues.matches(value, Map.of("a", List.of(3L, 2.5)))).isFalse();
    }
}
