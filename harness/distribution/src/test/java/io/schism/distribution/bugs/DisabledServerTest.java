package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.SystemFailure;
import io.schism.results.spi.run.Incident;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server of Ratis that exits or stalls is a known bug only if its symptoms tell it from other bugs. */
final class DisabledServerTest extends RecognitionFixture {
    @ParameterizedTest
    @CsvSource({
        "release, java.io.EOFException,            ratis-empty-snapshot",
        "custom,  java.io.EOFException,            ratis-empty-snapshot",
        "release, java.lang.IllegalStateException, none"
    })
    void recognizesAnEmptySnapshotByItsError(String build, String error, String expected) {
        fail(
                SystemFailure.FAILED_RESTART,
                Incident.NodeFacts.exited(1).withErrors(List.of(new Incident.LoggedError(error, false))));

        assertThat(outcome("ratis", Map.of("version", "3.3.0", "build", build))).isEqualTo(expected);
    }

    @Test
    void attributesNoStallOfASingleServer() {
        fail(SystemFailure.NO_PROGRESS, Incident.NodeFacts.stuck(0L, null));

        assertThat(outcome("ratis", Map.of("version", "3.3.0", "build", "release")))
                .isEqualTo("none");
    }

    private void fail(SystemFailure kind, Incident.NodeFacts facts) {
        others = List.of(resultWith(new Incident.Failed(
                        nanos(33), kind, "scripted", List.of("n2"), "", facts, List.of("at ReplicatedStore.load(File)"))
                .evidence()));
    }
}
