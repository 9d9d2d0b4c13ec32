package io.schism.maelstromcli.internal.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each test pairs a bug with a cluster that looks alike, but is only slow. */
class ProgressWatchTest {
    private static final List<String> NODES = List.of("n0", "n1", "n2");
    private static final List<String> FOLLOWERS = NODES.subList(1, 3);

    private final ProgressWatch watch = new ProgressWatch(NODES);
    private String diagnosis = "";
    private long now;

    ProgressWatchTest() {
        watch.expect(NODES, progress -> progress.ofRequest(NODES, "did not respond"));
    }

    @ParameterizedTest
    @CsvSource({"100, 100, true", "8, 10000, false", "500, 10, false"})
    void aMissingCommitTakesBothRoundsAndTime(int rounds, int millis, boolean fails) {
        for (int round = 0; round < rounds; round++) {
            replicate(1, 0, true);
            pass(millis);
        }

        assertDiagnosis(fails, "a majority acknowledged entry 1, but n0 never committed it");
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, false"})
    void backingUpIsProgress(int step, boolean fails) {
        for (int round = 0; round < 200; round++) {
            replicate(2, 200 - step * round, false);
            pass(100);
        }

        assertDiagnosis(fails, "n1 kept rejecting the append after entry 200");
    }

    @ParameterizedTest
    @CsvSource({"10, true", "400, false"})
    void electionsCountOnlyIfTheVotesWerePrompt(int latency, boolean fails) {
        campaign(latency, true);

        assertDiagnosis(fails, "n1 and n2 voted for n0, but it sent no append");
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, false"})
    void refusalsCountOnlyIfTheCandidateIsUpToDate(int entriesOfVoter, boolean fails) {
        transfer(RaftMessage.of(MessageType.VOTE, "n1", "n0", 1).at(entriesOfVoter, entriesOfVoter));
        campaign(10, false);

        assertDiagnosis(fails, "n1 and n2 refused n0");
    }

    @Test
    void silenceCountsOnlyWhileTheMachineRuns() {
        assertThat(watch.tick(Duration.ofMinutes(5).toNanos())).isEmpty();

        pass(21_000);

        assertDiagnosis(true, "sent neither a vote request nor a heartbeat");
    }

    private void campaign(int latency, boolean granted) {
        for (int term = 2; term < 40; term++) {
            for (String voter : FOLLOWERS) {
                transfer(RaftMessage.of(MessageType.VOTE, "n0", voter, term));
            }
            pass(latency);
            for (String voter : FOLLOWERS) {
                transfer(RaftMessage.of(MessageType.VOTE_RESPONSE, voter, "n0", term)
                        .withRejected(!granted));
            }
            pass(500 - latency);
        }
    }

    private void replicate(long term, long prev, boolean accepted) {
        for (String follower : FOLLOWERS) {
            transfer(RaftMessage.of(MessageType.APPEND, "n0", follower, term)
                    .at(term - 1, prev)
                    .withEntries(List.of(new LogEntry(1, prev + 1, 0, null))));
            transfer(RaftMessage.of(MessageType.APPEND_RESPONSE, follower, "n0", term)
                    .at(0, accepted ? prev + 1 : 0)
                    .withRejected(!accepted));
        }
    }

    private void transfer(RaftMessage message) {
        watch.accept(new RaftEvent.Sent(now, message, 0));
        watch.accept(new RaftEvent.Delivered(now, message, now));
    }

    private void pass(long millis) {
        for (long left = millis; left > 0 && diagnosis.isEmpty(); left -= ProgressWatch.TICK.toMillis()) {
            now += ProgressWatch.TICK.toNanos();
            watch.tick(ProgressWatch.TICK.toNanos()).ifPresent(stall -> diagnosis = stall.diagnosis());
        }
    }

    private void assertDiagnosis(boolean fails, String expected) {
        if (fails) {
            assertThat(diagnosis).contains(expected);
        } else {
            assertThat(diagnosis).isEmpty();
        }
    }
}
