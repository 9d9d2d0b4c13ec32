package io.schism.explore.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.application.Payload;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduleReplayTest {
    @ParameterizedTest
    @CsvSource({
        "FAIL, command, FAIL, true",
        "FAIL, query, OK, true",
        "FAIL, command, OK, false",
        "INFO, query, FAIL, false"
    })
    void noticesThatAnApplicationAcceptsNoneOfTheRecordedCommands(
            Operation.Type first, String f, Operation.Type second, boolean rejected) {
        History history = History.of(List.of(
                operation(0, Operation.Type.INVOKE, "command"), operation(1, first, "command"),
                operation(2, Operation.Type.INVOKE, f), operation(3, second, f)));

        assertThat(ScheduleReplay.rejectsAllCommands(history)).isEqualTo(rejected);
    }

    private static Operation operation(int index, Operation.Type type, String f) {
        Map<String, String> request = Map.of(
                "name",
                "deposit",
                "description",
                "",
                "payload",
                Payload.of(new byte[1]).toString());
        return new Operation(index, index, index / 2, type, f, null, request, null);
    }
}
