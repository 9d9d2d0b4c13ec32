package io.schism.lockstep.spi.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.LockStep.Response;
import io.schism.lockstep.spi.engine.checks.FactFinder;
import io.schism.lockstep.spi.engine.checks.ListCheck;
import io.schism.lockstep.spi.engine.cluster.SteppedClients.Invocation;
import io.schism.lockstep.spi.engine.log.ClientFacts;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.log.RepeatedCalls;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClientFactsTest {
    private static final Node N1 = ClusterShape.node(1);
    private static final Node N2 = ClusterShape.node(2);
    private static final String IN_SNAPSHOT = "attemptInSnapshot";
    private static final String NOT_READY = "soleVoterNotReady";

    private final EpisodeLog log = new EpisodeLog(false);
    private final FactFinder facts = new FactFinder(log.facts());
    private final SteppedClients clients = new SteppedClients(log);
    private final RepeatedCalls repeats = log.facts().repeats();

    @Test
    void snapshotExplainsARetryThatItCovers() {
        write(1, 5);
        repeats.loadedSnapshot(N2, 5);
        commit(N2, 1, 2, 7);
        read(1L, 1L);

        assertThat(have(IN_SNAPSHOT)).containsOnly(true);
    }

    @Test
    void snapshotBeforeTheFirstAttemptExplainsNothing() {
        write(1, 5);
        repeats.loadedSnapshot(N2, 4);
        commit(N2, 1, 2, 7);
        read(1L, 1L);

        assertThat(have(IN_SNAPSHOT)).containsOnly(false);
    }

    @Test
    void snapshotOfAnotherNodeOrOfAnEarlierRunExplainsNothing() {
        write(1, 5);
        repeats.loadedSnapshot(N1, 5);
        repeats.loadedSnapshot(N2, 5);
        repeats.started(N2);
        commit(N2, 1, 2, 7);
        read(1L, 1L);

        assertThat(have(IN_SNAPSHOT)).containsOnly(false);
    }

    @Test
    void leaderThatHasAppliedTheAttemptMustRememberIt() {
        write(1, 5);
        repeats.loadedSnapshot(N1, 6);
        commit(N1, 1, 2, 7);
        read(1L, 1L);

        assertThat(have(IN_SNAPSHOT)).containsOnly(false);
    }

    @Test
    void snapshotExplainsOnlyOneRepeatInATerm() {
        write(1, 5);
        repeats.loadedSnapshot(N2, 5);
        commit(N2, 1, 2, 7);
        commit(N2, 1, 2, 8);
        read(1L, 1L, 1L);

        assertThat(have(IN_SNAPSHOT)).containsOnly(false);
    }

    @Test
    void explainedRepeatDoesNotHideAnEntryThatIsAppliedTwice() {
        write(1, 5);
        write(2, 6);
        repeats.loadedSnapshot(N2, 6);
        commit(N2, 1, 2, 7);
        read(1L, 2L, 1L, 2L);

        assertThat(have(IN_SNAPSHOT)).containsOnly(false);
    }

    @Test
    void earlyReadExplainsTheWriteThatItMisses() {
        write(1, 5);
        readEarly(N1);
        read(1L);

        assertThat(have(NOT_READY)).containsOnly(true);
    }

    @Test
    void earlyReadDoesNotHideALostWrite() {
        write(1, 5);
        readEarly(N1);
        write(2, 6);
        read(2L);

        assertThat(have(NOT_READY)).containsOnly(false);
    }

    @Test
    void earlyReadAtAnotherNodeExplainsNothing() {
        write(1, 5);
        readEarly(N2);
        read(1L);

        assertThat(have(NOT_READY)).containsOnly(false);
    }

    @Test
    void unconfirmedReadIndexExplainsTheStaleReadOfADeposedLeader() {
        write(1, 5);
        readUnconfirmed(N2);
        read(1L);

        assertThat(have("brokenRule")).containsOnly(true);
    }

    @Test
    void unconfirmedReadIndexOfTheCurrentLeaderExplainsNothing() {
        write(1, 5);
        readUnconfirmed(N1);
        read(1L);

        assertThat(have("brokenRule")).containsOnly(false);
    }

    /** Reads an empty list at n1, which has led term 1 and asks no quorum. */
    private void readUnconfirmed(Node leaderOfTerm2) {
        List<RaftEvent> trace = new ArrayList<>(List.of(
                sent(RaftMessage.of(MessageType.APPEND, "n1", "n3", 1)),
                sent(RaftMessage.of(MessageType.APPEND, leaderOfTerm2.name(), "n3", 2))));
        Invocation call = clients.invoke(N1, new Request.Read(false), Optional.empty());
        trace.add(sent(RaftMessage.of(MessageType.READ_INDEX_RESPONSE, "n1", "n1", 0)));
        succeed(call);
        var occurrence = new ProtocolReport.Occurrence("n1", trace.getLast().time());
        facts.noteReadIndexes(
                List.of(new ProtocolReport.Finding(
                        "read-index-confirmed",
                        "",
                        List.of(),
                        Optional.empty(),
                        1,
                        "",
                        List.of(),
                        List.of(occurrence))),
                trace);
    }

    private RaftEvent sent(RaftMessage message) {
        return new RaftEvent.Sent(log.now(), message, 0, "");
    }

    /** Appends the next element at n1 in term 1. */
    private void write(long callId, long index) {
        Invocation call = clients.invoke(N1, clients.nextAppend(false), Optional.empty());
        clients.identify(call, callId);
        commit(N1, callId, 1, index);
        succeed(call);
    }

    private void commit(Node leader, long callId, long term, long index) {
        repeats.proposed(leader, callId, term);
        repeats.applied(leader, callId, term, index);
    }

    private void read(Long... elements) {
        succeed(clients.invoke(N1, new Request.Read(false), Optional.empty()), elements);
    }

    /** Reads an empty list at n1, while a node reports an early read. */
    private void readEarly(Node reporting) {
        Invocation call = clients.invoke(N1, new Request.Read(false), Optional.empty());
        log.facts().noteRead(new ClientFacts.SoleVoter(true), reporting, log.time());
        succeed(call);
    }

    private void succeed(Invocation call, Long... elements) {
        clients.complete(call, new Response(Optional.empty(), List.of(elements)));
    }

    /** Returns for each violation whether it has a fact. */
    private List<Boolean> have(String fact) {
        return ListCheck.consistency(clients, facts).evidence().stream()
                .map(violation -> violation.details().containsKey(fact))
                .toList();
    }
}
