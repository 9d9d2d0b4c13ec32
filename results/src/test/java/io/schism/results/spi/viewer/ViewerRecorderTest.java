package io.schism.results.spi.viewer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Delivered;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.results.spi.viewer.ViewerRecording.Member;
import io.schism.results.spi.viewer.ViewerRecording.Step;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ViewerRecorderTest {
    private static final int CAPACITY = 20;

    private final ViewerRecorder recorder = new ViewerRecorder(CAPACITY);
    private long time;

    @Test
    void countsOnlyGrantedVotesThatArrive() {
        pass(RaftMessage.of(MessageType.VOTE, "n1", "n2", 2));
        pass(RaftMessage.of(MessageType.VOTE_RESPONSE, "n2", "n1", 2));
        pass(RaftMessage.of(MessageType.VOTE_RESPONSE, "n3", "n1", 2).withRejected(true));
        send(RaftMessage.of(MessageType.VOTE_RESPONSE, "n4", "n1", 2));

        assertThat(member("n1").role()).isEqualTo("candidate");
        assertThat(member("n1").votes()).containsExactly("n1", "n2");
        assertThat(member("n2").vote()).isEqualTo("n1");
        assertThat(member("n3").vote()).isEmpty();
    }

    @Test
    void losesOnlyUnsyncedEntriesWithPower() {
        recorder.accept(new RaftEvent.Written(++time, "n1", 7, List.of(new LogEntry(1, 1, 0, null)), null, 0));
        recorder.accept(new RaftEvent.Synced(++time, "n1", 7));
        recorder.accept(new RaftEvent.Written(++time, "n1", 7, List.of(new LogEntry(1, 2, 0, null)), null, 0));
        recorder.accept(new RaftEvent.Synced(++time, "n1", 8));
        assertThat(member("n1").synced()).isOne();
        assertThat(terms("n1")).hasSize(2);

        recorder.accept(new RaftEvent.PowerLost(++time, "n1"));

        assertThat(terms("n1")).hasSize(1);
    }

    @Test
    void placesValueAfterEarlierMessagesThatAreDecodedLater() {
        recorder.accept(new Sent(10, append("n1", "n2", 1, 1, 1), 0));
        recorder.applied(30, "n1", "7");
        recorder.applied(35, "n1", "7");
        assertThat(member("n1").value()).isEqualTo("7");

        recorder.accept(new Sent(20, append("n1", "n2", 1, 2, 2), 0));
        recorder.accept(new Sent(40, append("n1", "n2", 1, 3, 3), 0));

        assertThat(recorder.trace().steps())
                .extracting(Step::time, Step::event)
                .containsExactly(tuple(10L, "sent"), tuple(20L, "sent"), tuple(30L, "applied"), tuple(40L, "sent"));
    }

    @Test
    void preVoteLeavesTermAlone() {
        pass(RaftMessage.of(MessageType.PRE_VOTE, "n1", "n2", 5));
        pass(RaftMessage.of(MessageType.PRE_VOTE_RESPONSE, "n2", "n1", 5));

        assertThat(member("n1").role()).isEqualTo("pre-candidate");
        assertThat(recorder.members()).allMatch(member -> member.term() == 0);
    }

    @Test
    void replacesUncommittedTailOnceFollowerAcknowledgesAnother() {
        send(append("n1", "n2", 1, 1, 3).withCommit(1));
        send(append("n2", "n3", 1, 1, 1));
        pass(append("n2", "n1", 2, 2, 2).at(1, 1));
        assertThat(terms("n1")).containsExactly(1L, 1L, 1L);

        pass(RaftMessage.of(MessageType.APPEND_RESPONSE, "n1", "n2", 2).at(0, 2));

        assertThat(terms("n1")).containsExactly(1L, 2L);
        assertThat(member("n1").role()).isEqualTo("follower");
        assertThat(member("n1").commit()).isOne();
    }

    @Test
    void keepsElectionWhileClusterIsIdle() {
        pass(RaftMessage.of(MessageType.VOTE, "n1", "n2", 1));
        for (int i = 0; i < 100 * CAPACITY; i++) {
            pass(RaftMessage.of(MessageType.HEARTBEAT, "n1", "n2", 1));
        }

        List<Step> steps = recorder.trace().steps();
        assertThat(steps).hasSizeLessThan(CAPACITY);
        assertThat(steps.subList(0, 2)).extracting("message.type", "message.id").containsOnly(tuple("vote", 1L));
    }

    @Test
    void foldsForgottenStepsIntoInitialState() {
        for (int index = 1; index <= 100; index++) {
            send(append("n1", "n2", 1, index, index));
        }

        ViewerRecording.Trace replay = recorder.trace();
        assertThat(replay.steps()).hasSize(CAPACITY);
        assertThat(replay.members().get(0).log().last()).isEqualTo(100 - CAPACITY);
    }

    private static RaftMessage append(String from, String to, long term, long first, long last) {
        return RaftMessage.of(MessageType.APPEND, from, to, term)
                .withEntries(LongStream.rangeClosed(first, last)
                        .mapToObj(index -> new LogEntry(term, index, 0, null))
                        .toList());
    }

    private void send(RaftMessage message) {
        recorder.accept(new Sent(++time, message, 0));
    }

    private void pass(RaftMessage message) {
        send(message);
        recorder.accept(new Delivered(time, message, time));
    }

    private Member member(String name) {
        return recorder.members().stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private List<Long> terms(String name) {
        TermLog log = member(name).log();
        return LongStream.rangeClosed(1, log.last()).mapToObj(log::termAt).toList();
    }
}
