package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.history.History;
import io.schism.checkers.internal.raft.SequenceDiagram.Step;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.ProtocolReport.Finding;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a baseline can accept of the broken Raft rules of a build that is no known release. */
final class DeviationRecognitionTest extends RecognitionFixture {
    private static final String BUG = "ratis-linearizable-reads";

    @Test
    void attributesEveryViolationOfASuspectedDeviationInAnAffectedVersion() {
        report(unconfirmedReads(Optional.of(BUG), 30));

        assertThat(failures("ratis", RATIS)).containsExactly("30 read-index-confirmed " + BUG);
        assertThat(failures("ratis", Map.of("version", "3.4.0", "read", "linearizable")))
                .containsExactly("30 read-index-confirmed");
    }

    @Test
    void leavesOtherViolationsOfTheSameRuleUnexplained() {
        report(unconfirmedReads(Optional.of(BUG), 30), unconfirmedReads(Optional.empty(), 100));

        assertThat(failures("ratis", RATIS))
                .containsExactlyInAnyOrder("30 read-index-confirmed " + BUG, "100 read-index-confirmed");
    }

    private Finding unconfirmedReads(Optional<String> deviation, int count) {
        List<Step> steps = List.of(new Step(nanos(20), "n3", "n2", "read index"));
        return new Finding("read-index-confirmed", "", deviation, false, count, "n3 returned a read index", steps);
    }

    private void report(Finding... findings) {
        ProtocolReport report =
                new ProtocolReport(9, 9, 1, 0, Map.of(), 0, List.of(findings), List.of(), List.of(), List.of());
        checker = new Checker() {
            @Override
            public String name() {
                return ProtocolReport.NAME;
            }

            @Override
            public CheckResult check(History history, Budget limits) {
                return report.result(ProtocolMode.AUTO);
            }
        };
    }
}
