package io.schism.lockstep.spi.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.Operation;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.run.RecordedCall;
import io.schism.workloads.client.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepeatedRejectionsTest {
    private static final Node NODE = new Node("n1");
    private static final String COMMAND = "open bob";
    private static final Outcome ACCEPTED = Outcome.ok("opened");
    private static final Outcome REJECTED = Outcome.fail("already open");

    @Test
    void aRetryDoesNotTakeTheRejectionOfALaterEqualCommand() {
        var rejections = new RepeatedRejections(List.of(call(ACCEPTED), call(REJECTED)));

        assertThat(rejections.rejectsNext(NODE, COMMAND)).isFalse();
        assertThat(rejections.rejectsRetry(1, 1)).isFalse();
        assertThat(rejections.rejectsNext(NODE, COMMAND)).isTrue();
    }

    @Test
    void theRejectionOfARetryAppliesOnlyToThatRetry() {
        var rejections =
                new RepeatedRejections(List.of(call(RepeatedRejections.ofRetry(7, 2, REJECTED)), call(ACCEPTED)));

        assertThat(rejections.rejectsRetry(7, 1)).isFalse();
        assertThat(rejections.rejectsRetry(7, 2)).isTrue();
        assertThat(rejections.rejectsNext(NODE, COMMAND)).isFalse();
    }

    private static RecordedCall call(Outcome outcome) {
        return new RecordedCall(
                new Operation(0, 0, 1, Operation.Type.INVOKE, "command", null, COMMAND, null, NODE.name()),
                new Operation(
                        1,
                        1,
                        1,
                        outcome.type(),
                        "command",
                        null,
                        COMMAND,
                        outcome.error(),
                        NODE.name(),
                        outcome.errorKind()));
    }
}
