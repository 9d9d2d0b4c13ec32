package io.schism.results.spi.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.CheckResult;
import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.Quorums.Changes;
import io.schism.checkers.raft.RaftEvent.Bootstrapped;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.RaftChecker;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ProtocolSectionTest {
    private static ProtocolReport doubleVote() {
        RaftChecker checker = new RaftChecker();
        checker.accept(new Bootstrapped(0, 0, List.of("a", "b", "c"), Quorums.majorities(Changes.ON_APPEND)));
        checker.accept(new Sent(1, RaftMessage.of(MessageType.VOTE_RESPONSE, "b", "a", 1), 0));
        checker.accept(new Sent(2, RaftMessage.of(MessageType.VOTE_RESPONSE, "b", "<c>", 1), 0));
        return checker.report();
    }

    @Test
    void drawsOnlyViolationsThatAreNoEvidence() {
        assertThat(ProtocolSection.of(List.of(doubleVote().result(ProtocolMode.ADVISORY)), TimeFormat.SECONDS))
                .singleElement()
                .satisfies(section -> assertThat(section.image()).startsWith("data:image/svg+xml"));
        assertThat(ProtocolSection.of(List.of(doubleVote().result(ProtocolMode.ENFORCE)), TimeFormat.SECONDS))
                .isEmpty();
    }

    @Test
    void callsAViolationKnownOnlyIfItIsExcusedForTheBuild() {
        List<CheckResult> results = Stream.of(
                        doubleVote().excusing(finding -> Optional.of("forgotten-vote")), doubleVote())
                .map(report -> report.result(ProtocolMode.ADVISORY))
                .toList();

        assertThat(ProtocolSection.of(results, TimeFormat.SECONDS))
                .extracting(ProtocolSection::status)
                .containsExactly("known: forgotten-vote", "advisory");
    }

    @Test
    void callsNeitherAViolationNorAGapValid() {
        List<CheckResult> results = Stream.of(doubleVote(), ProtocolReport.notChecked("TLS"))
                .map(report -> report.result(ProtocolMode.ADVISORY))
                .toList();

        assertThat(CheckerSection.of(results, TimeFormat.SECONDS))
                .extracting(CheckerSection::verdict)
                .containsExactly("advisory", "not checked");
    }
}
