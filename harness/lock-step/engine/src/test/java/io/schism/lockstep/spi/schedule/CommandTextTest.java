package io.schism.lockstep.spi.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.application.ApplicationRequest;
import io.schism.api.application.Payload;
import io.schism.base.InputException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommandTextTest {
    @ParameterizedTest
    @ValueSource(strings = {"", " ", "a   b    c ", "a -> b -->", "\") \"", "#%41\\", "\0\n\t\u2028\u0085é"})
    void aScheduleFilePreservesThePayload(String text) {
        ApplicationRequest request = new ApplicationRequest("put", text, Payload.utf8(text));
        ScheduleStep step =
                ScheduleStep.of(StepKind.WRITE, ClusterShape.node(1)).with(CommandText.format(request));
        ScheduleFile written = new ScheduleFile(
                "bank",
                new ClusterShape(3, 0, false, Map.of(), new EpisodeKind(EpisodeWorkload.APPLICATION, false)),
                List.of(new ScheduleFile.Line(step, Optional.of("nothing"))));

        ScheduleFile read = ScheduleFile.parse(written.format(List.of()));

        assertThat(read).isEqualTo(written);
        assertThat(read.steps().get(0).applicationRequest().map(ApplicationRequest::payload))
                .contains(request.payload());
    }

    @Test
    void rejectsAMalformedPayload() {
        assertThatThrownBy(() -> ScheduleStep.parse("write n1 put() \"%4\""))
                .isInstanceOf(InputException.class)
                .hasMessageContaining("%XX");
    }
}
