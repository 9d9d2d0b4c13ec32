package io.schism.checkers.spi;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.OperationJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordsTest {
    private record Point(long time, Optional<String> label) {}

    private record Series(boolean done, Double mean, Map<String, List<Point>> byNode) {}

    private static <R extends Record> Optional<R> parse(String json, Class<R> type) {
        return Records.fromJson(OperationJson.readValue(json.replace('\'', '"')), type);
    }

    @Test
    void writesComponentsInOrderAndReadsThemBack() {
        Series series = new Series(
                true, null, Map.of("n1", List.of(new Point(1, Optional.of("a")), new Point(2, Optional.empty()))));

        String json = OperationJson.text(Records.toJson(series)).replace('"', '\'');

        assertThat(json).isEqualTo("{'done':true,'mean':null,'byNode':{'n1':[{'time':1,'label':'a'},{'time':2}]}}");
        assertThat(parse(json, Series.class)).contains(series);
    }

    @Test
    void ignoresOtherMembersAndOptionalOnesOfAnotherType() {
        assertThat(parse("{'time':1,'label':2,'other':3}", Point.class)).contains(new Point(1, Optional.empty()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "null",
                "[]",
                "{'done':true,'byNode':{}}",
                "{'done':null,'mean':1,'byNode':{}}",
                "{'done':true,'mean':1,'byNode':[]}",
                "{'done':true,'mean':1,'byNode':{'n1':[{'time':1.5}]}}"
            })
    void readsNothingWhenRequiredMemberIsMissingOrHasAnotherType(String json) {
        assertThat(parse(json, Series.class)).isEmpty();
    }
}
