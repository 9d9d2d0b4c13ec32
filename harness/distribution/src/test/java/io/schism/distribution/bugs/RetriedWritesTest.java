package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.workloads.internal.pipeline.PipelineOrder;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In these runs, n1 is elected at second 19. */
class RetriedWritesTest extends RecognitionFixture {
    @ParameterizedTest
    @CsvSource({
        "0 1 1, 15, n1, 16, ratis-retry-applied-twice",
        "0 1 1, 15, n3, 16, none",
        "0 1 1, 15, n1, 10, none",
        "0 1 1, 20, n1, 21, none",
        "1 0, 15, n3, 16, ratis-reordered-writes",
        "1 0, 20, n3, 16, none",
        "1, 15, n1, 16, none"
    })
    void needsANewLeaderWhileTheWritesAreInFlight(String list, int sent, String killed, int second, String expected) {
        workload = "pipeline";
        checker = new PipelineOrder();
        fault("kill", "", killed, second, second + 1);
        slowCall("k", 0, sent, 25, "append", 2L);
        List<Long> elements = Stream.of(list.split(" ")).map(Long::valueOf).toList();
        call("k", 0, 26, "read", null, elements);

        assertThat(outcome("ratis", Map.of("version", "3.3.0", "client", "ratis")))
                .isEqualTo(expected);
    }
}
