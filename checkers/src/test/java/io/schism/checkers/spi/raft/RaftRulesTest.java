package io.schism.checkers.spi.raft;

import static io.schism.checkers.spi.raft.RaftScript.ack;
import static io.schism.checkers.spi.raft.RaftScript.adding;
import static io.schism.checkers.spi.raft.RaftScript.append;
import static io.schism.checkers.spi.raft.RaftScript.campaign;
import static io.schism.checkers.spi.raft.RaftScript.configuration;
import static io.schism.checkers.spi.raft.RaftScript.entry;
import static io.schism.checkers.spi.raft.RaftScript.heartbeat;
import static io.schism.checkers.spi.raft.RaftScript.vote;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A seeded bug and a control for every rule. */
final class RaftRulesTest {
    private static final List<String> ABC = List.of("a", "b", "c");
    private static final List<String> ABD = List.of("a", "b", "d");

    static RaftScript script(RaftRule rule, boolean bug) {
        RaftScript s = new RaftScript().firstTerm();
        return switch (rule) {
            case ONE_VOTE_PER_TERM ->
                s.send(vote("c", "a", 2)).start("c").send(vote("c", "b", 2).withRejected(!bug));
            case ELECTION_RESTRICTION ->
                s.replicate("a", "b", 1, entry(1, 2))
                        .pass(campaign("c", "b", 2, 1, bug ? 1 : 2))
                        .send(vote("b", "c", 2));
            case ELECTED_BY_QUORUM ->
                s.pass(campaign("b", "c", 2, 1, 1))
                        .passUnless(bug, vote("c", "b", 2))
                        .send(append("b", "c", 2));
            case ONE_LEADER_PER_TERM -> s.send(append(bug ? "b" : "a", "c", 1));
            case LEADER_COMPLETENESS -> s.elect("c", "a", 2, bug ? 0 : 1, bug ? 0 : 1);
            case LEADER_APPEND_ONLY -> s.elect("b", "c", 2, 1, 1).send(append("b", "c", 2, entry(2, bug ? 1 : 2)));
            case LOG_MATCHING -> s.write("b", new LogEntry(1, 1, bug ? 8 : 7, null));
            case STORED_LOG_MATCHES ->
                s.elect("b", "c", 2, 1, 1).write("a", entry(1, 1), entry(1, 2)).write("a", entry(2, bug ? 3 : 2));
            case COMMIT_BY_QUORUM ->
                s.pass(append("a", "b", 1, entry(1, 2)))
                        .passUnless(bug, ack("b", "a", 1, 2))
                        .commit("a", 1, 2);
            case COMMIT_IN_OWN_TERM ->
                s.elect("a", "b", 3, 1, 2)
                        .replicate("a", "b", 3, entry(1, 2))
                        .pass(append("a", "b", 3, entry(3, 3)))
                        .passUnless(bug, ack("b", "a", 3, 3))
                        .commit("a", 3, 2);
            case HEARTBEAT_COMMIT_MATCHED -> s.send(heartbeat("a", bug ? "c" : "b", 1, 1));
            case MEMBER_COMMIT_JUSTIFIED ->
                s.pass(append("a", "b", 1, entry(1, 2))).write("b", 1, "a", bug ? 2 : 1);
            case MEMBER_COMMIT_MATCHES ->
                s.elect("b", "c", 2, 1, 1)
                        .replicate("b", "c", 2, entry(2, 2))
                        .write("a", entry(bug ? 1 : 2, 2))
                        .write("a", 2, "", 2);
            case ONE_CHANGE_AT_A_TIME ->
                s.replicate("a", "b", 1, adding(1, 2, "d"))
                        .pass(append("a", "d", 1, adding(1, 2, "d")))
                        .passUnless(bug, ack("d", "a", 1, 2))
                        .send(append("a", "b", 1, adding(1, 3, "e")));
            case JOINT_CONSENSUS ->
                s.pass(append("a", "b", 1, configuration(1, 2, ABD, ABC)))
                        .passUnless(bug, ack("b", "a", 1, 2))
                        .send(append("a", "b", 1, configuration(1, 3, ABD, List.of())));
            case CHANGE_FROM_LATEST -> s.send(append("a", "b", 1, configuration(1, 2, ABD, bug ? ABD : ABC)));
            case QUORUMS_INTERSECT ->
                s.send(append("a", "b", 1, configuration(1, 2, bug ? ABD : List.of("a", "b"), List.of())));
            case CANDIDATE_ASKS_VOTERS -> s.send(campaign("b", bug ? "d" : "c", 2, 1, 1));
            case CONFIGURATION_MATCHES -> s.reports("b", 1, "a", "b", bug ? "d" : "c");
            case ACK_WAS_DELIVERED ->
                s.passUnless(bug, append("a", "b", 1, entry(1, 2))).send(ack("b", "a", 1, 2));
            case ACK_KEPT ->
                s.replicate("a", "b", 1, entry(1, 2))
                        .pass(append("a", "b", 1, entry(1, 3)))
                        .send(ack("b", "a", 1, bug ? 2 : 3).withRejected(true));
            case NO_ACK_TO_STALE_LEADER ->
                s.passUnless(bug, append("a", "b", 1, entry(1, 2)))
                        .send(vote("b", "c", 2).withRejected(true))
                        .replicate("a", "b", 1, entry(1, 2));
            case TERM_SYNCED -> s.write("b", 2, "", 0).syncUnless(bug, "b").send(ack("b", "c", 2, 0));
            case VOTE_SURVIVES_RESTART -> s.send(vote("c", "b", 2)).start("c").write("c", 2, bug ? "" : "b", 0);
            case VOTE_SYNCED ->
                s.write("c", 2, "", 0)
                        .sync("c")
                        .write("c", 2, "b", 0)
                        .syncUnless(bug, "c")
                        .send(vote("c", "b", 2));
            case ACK_SYNCED ->
                s.write("b", 1, "a", 0)
                        .sync("b")
                        .pass(append("a", "b", 1, entry(1, 2)))
                        .write("b", entry(1, 2))
                        .syncUnless(bug, "b")
                        .send(ack("b", "a", 1, 2));
            case LEADER_SYNCED ->
                s.write("a", 1, "a", 0)
                        .sync("a")
                        .write("a", entry(1, 2))
                        .replicate("a", "b", 1, entry(1, 2))
                        .syncUnless(bug, "a")
                        .commit("a", 1, 2);
            case TERM_SURVIVES_RESTART -> s.send(vote("c", "b", 2)).start("c").send(ack("c", "a", bug ? 1 : 2, 0));
            case ACK_SURVIVES_RESTART ->
                s.start("b").send(ack("b", "a", 1, bug ? 1 : 2).withRejected(true));
            case READ_INDEX_CURRENT ->
                s.replicate("a", "b", 1, entry(1, 2)).commit("a", 1, 2).read("a", "b", 1, bug ? 1 : 2, true);
            case READ_INDEX_CONFIRMED -> s.read("a", "b", 1, 1, !bug);
            case READ_INDEX_IN_OWN_TERM ->
                s.elect("b", "a", 2, 1, 1).replicate("b", "a", 2, entry(2, 2)).read("b", "a", 2, bug ? 1 : 2, true);
        };
    }

    @Test
    void acceptsARejectionThatALaterAcknowledgementOvertook() {
        RaftScript script = new RaftScript()
                .firstTerm()
                .pass(append("a", "b", 1, entry(1, 3)))
                .replicate("a", "b", 1, entry(1, 2))
                .pass(append("a", "b", 1, entry(1, 3)))
                .send(ack("b", "a", 1, 2).withRejected(true));

        assertThat(script.report().findings()).isEmpty();
    }

    @Test
    void detectsALeaderThatVotedForAnotherAndNeverCampaigned() {
        for (boolean granted : List.of(true, false)) {
            RaftScript script = new RaftScript()
                    .firstTerm()
                    .send(vote("c", "b", 2).withRejected(!granted))
                    .send(heartbeat("c", "a", 2, 0));

            assertThat(script.broken().contains("one-vote-per-term")).isEqualTo(granted);
        }
    }

    @Test
    void detectsAVoteThatIsErasedWithoutARestart() {
        Supplier<RaftScript> voted = () -> new RaftScript().firstTerm().send(vote("c", "b", 2));

        voted.get().write("c", 2, "b", 0).assertClean();
        assertThat(voted.get().write("c", 2, "", 0).broken()).containsExactly("vote-survives-restart");
    }

    @Test
    void checksAReadThatTheLeaderServesItself() {
        RaftMessage request =
                RaftMessage.of(MessageType.READ_INDEX, "b", "b", 0).withRequest(1);
        RaftMessage response =
                RaftMessage.of(MessageType.READ_INDEX_RESPONSE, "b", "b", 0).withRequest(1);
        RaftMessage confirmation = RaftMessage.of(MessageType.HEARTBEAT_RESPONSE, "a", "b", 2);
        Supplier<RaftScript> elected = () -> new RaftScript().firstTerm().elect("b", "a", 2, 1, 1);
        Supplier<RaftScript> committed = () -> elected.get().replicate("b", "a", 2, entry(2, 2));

        committed.get().send(request).pass(confirmation).send(response).assertClean();
        assertThat(committed
                        .get()
                        .pass(confirmation)
                        .send(request)
                        .send(response)
                        .broken())
                .containsExactly("read-index-confirmed");
        assertThat(elected.get().send(request).pass(confirmation).send(response).broken())
                .containsExactly("read-index-in-own-term");
    }

    @ParameterizedTest
    @EnumSource
    void seededBugBreaksOnlyItsRule(RaftRule rule) {
        assertThat(script(rule, true).broken()).containsExactly(rule.id());
    }

    @ParameterizedTest
    @EnumSource
    void controlExercisesTheRuleAndPasses(RaftRule rule) {
        RaftScript control = script(rule, false);

        control.assertClean();
        assertThat(control.report().cases().get(rule.id())).isPositive();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ANY, names = ".*(RESTART|STALE|CHANGE|READ).*")
    void calmTermDoesNotExerciseTheRule(RaftRule rule) {
        RaftScript calm = new RaftScript()
                .firstTerm()
                .replicate("a", "b", 1, entry(1, 2))
                .commit("a", 1, 2)
                .write("b", 1, "a", 2);

        assertThat(calm.report().cases().getOrDefault(rule.id(), 0L)).isZero();
    }

    @Test
    void aFormerLeaderMayRelayOnlyAReadIndexThatItRequestedAfterTheRead() {
        relayedRead(true).assertClean();
        assertThat(relayedRead(false).broken()).containsExactly("read-index-confirmed");
    }

    /** c asks the former leader a, which returns the index that it got from the leader b. */
    private static RaftScript relayedRead(boolean forwardsAfterTheRequest) {
        RaftMessage request = RaftMessage.of(MessageType.READ_INDEX, "c", "a", 0);
        RaftMessage forwarded = RaftMessage.of(MessageType.READ_INDEX, "a", "b", 0);
        return new RaftScript()
                .firstTerm()
                .elect("b", "a", 2, 1, 1)
                .replicate("b", "a", 2, entry(2, 2))
                .pass(forwardsAfterTheRequest ? request : forwarded)
                .pass(forwardsAfterTheRequest ? forwarded : request)
                .pass(RaftMessage.of(MessageType.HEARTBEAT_RESPONSE, "a", "b", 2))
                .pass(RaftMessage.of(MessageType.READ_INDEX_RESPONSE, "b", "a", 0)
                        .at(0, 2))
                .send(RaftMessage.of(MessageType.READ_INDEX_RESPONSE, "a", "c", 0)
                        .at(0, 2));
    }
}
