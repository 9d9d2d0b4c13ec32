package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.expectError;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.settle;
import static io.schism.ratis.internal.node.Expectations.sleep;
import static io.schism.ratis.internal.node.Expectations.succeeded;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.raftlog.RaftLog;

/** The {@linkplain RunbookChecks operations} on when a leader commits, advances a change, and steps down. */
final class LeaderEventChecks {
    private static final int QUEUED_RESPONSES = 6;
    private static final Duration MAX_TIMEOUT = Duration.ofMillis(300);

    private LeaderEventChecks() {}

    /** The commit of a write that precedes a configuration must not advance the change. */
    static void updateCommitBeforeConfiguration(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.elect();
            StandaloneServer node = group.node();
            group.holdResponses();
            var beforeJoint = node.write("before the joint configuration");
            Runnable acknowledgeFirst = heldResponses(group.first());
            var change = node.client().prefer(StandaloneServer.SELF.getId(), 2);
            Runnable acknowledgeJoint = heldResponses(group.first());
            var beforeNew = node.write("before the new configuration");
            Runnable acknowledgeSecond = heldResponses(group.first());

            acknowledgeFirst.run();
            settle();
            require(isJoint(node), "a leader left a joint configuration before it was committed");
            acknowledgeJoint.run();
            settle();
            acknowledgeSecond.run();
            settle();
            require(
                    !change.isDone()
                            || group.first().log.nextIndex()
                                    > node.division().getRaftConf().getLogEntryIndex(),
                    "a change ended before its configuration was committed");
            group.releaseResponses();
            expectSuccess(beforeJoint);
            expectSuccess(beforeNew);
            expectSuccess(change);
        }
    }

    private static boolean isJoint(StandaloneServer node) {
        return !node.division().getRaftConf().getPreviousPeers().isEmpty();
    }

    /** Returns an action that sends the responses to the requests so far. */
    private static Runnable heldResponses(ScriptedFollower follower) {
        settle();
        return follower.splitHold();
    }

    /** Responses pile up while a slow write holds the lock. The step-down behind them must not block or get lost. */
    static void submitStepDownBehindEvents(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.elect();
            StandaloneServer node = group.node();
            group.holdResponses();
            for (int i = 0; i < QUEUED_RESPONSES; i++) {
                var unused = node.write("pending");
                settle();
            }
            node.stateMachine().preAppended = new CompletableFuture<Void>()
                    .completeOnTimeout(null, MAX_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            node.stateMachine().veto = new StateMachineException("vetoed", true);
            var vetoed = AdministrationChecks.inBackground(() -> node.write("slow"));
            group.first().release();
            settle();
            group.second().release();
            await(() -> vetoed.isDone() && !group.info().isLeader(), "a busy leader ignored leaderShouldStepDown");
        }
    }

    /** The only reachable follower must still count after a failed read has ended its appender. */
    static void commitAfterAppenderRestart(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node().set("log.statemachine.data.caching.enabled", true);
            group.elect();
            expectSuccess(node.client().setMembers(group.voters().subList(0, 2), List.of()));
            group.first().holdAtIndex = node.division().getRaftLog().getNextIndex();
            node.stateMachine().nextReads.add(CompletableFuture.failedFuture(new IOException("scripted failure")));
            var write = node.write("read twice");
            await(() -> group.first().holdAtIndex == RaftLog.INVALID_LOG_INDEX, "a failed appender did not restart");
            settle();
            group.first().release();
            await(() -> succeeded(write), "a leader did not commit with a restarted appender");
        }
    }

    /** A change fails if a newcomer has fallen silent, or lacks the current configuration. It can then be repeated. */
    static void checkProgressAndFailStaging(Testbed testbed) throws IOException {
        try (ScriptedGroup group = groupWithShortTimeouts(testbed)) {
            StandaloneServer node =
                    group.node().set("staging.timeout", "900ms").set("log.appender.buffer.element-limit", 1);
            group.elect();
            ScriptedFollower early = testbed.createFollower("early", 0);
            ScriptedFollower late = testbed.createFollower("late", 0);
            List<RaftPeer> voters = group.votersWith(early, late);

            late.holdAtIndex = node.division().getRaftConf().getLogEntryIndex();
            var change = node.client().setMembers(voters, List.of());
            sleep(MAX_TIMEOUT.dividedBy(2));
            require(!node.client().voters().contains(late.peer()), "a peer became a voter without a configuration");
            early.hold();
            sleep(MAX_TIMEOUT.multipliedBy(3).dividedBy(2));
            late.release();
            await(change::isDone, "a change outlasted the staging timeout");
            expectError(ReconfigurationTimeoutException.class, () -> change);

            early.release();
            early.log.reset(List.of());
            late.log.reset(List.of());
            expectSuccess(node.client().setMembers(voters, List.of()));
            group.holdResponses();
            group.write(1);
            late.inLaterTerm = true;
            group.releaseResponses();
            await(() -> !group.info().isLeader(), "a leader ignored the later term of an added voter");
        }
    }

    /** A slow flush leaves a leader idle in a configuration that lacks it. It must still end the change. */
    static void checkPeersDuringOwnRemoval(Testbed testbed) throws IOException {
        try (ScriptedGroup group = groupWithShortTimeouts(testbed)) {
            group.elect();
            StandaloneServer node = group.node();
            group.holdResponses();
            var change = node.client().setMembers(group.voters().subList(1, 3), List.of());
            settle();
            node.stateMachine().dataFlushed = new CompletableFuture<>();
            group.releaseResponses();
            sleep(MAX_TIMEOUT.multipliedBy(2));
            node.stateMachine().dataFlushed.complete(null);
            await(() -> succeeded(change), "a leader with a slow disk did not complete its own removal");
            await(() -> !group.info().isLeader() || !group.info().isAlive(), "a leader outlasted its removal");
        }
    }

    /** A listener neither takes over, whatever its priority, nor keeps a leader in office. */
    static void checkLeadershipBesideListener(Testbed testbed) throws IOException {
        try (ScriptedGroup group = groupWithShortTimeouts(testbed)) {
            group.node().set("rpc.slowness.timeout", MAX_TIMEOUT.toMillis() / 2 + "ms");
            group.elect();
            ScriptedFollower listener = testbed.createFollower("listener", 2);
            RaftPeer peer = RaftPeer.newBuilder(listener.peer())
                    .setStartupRole(RaftPeerRole.LISTENER)
                    .build();
            expectSuccess(group.node().client().setMembers(group.voters(), List.of(peer)));
            group.first().caller.nominate(group.node());
            sleep(MAX_TIMEOUT.multipliedBy(3));
            require(
                    listener.takeRequests(StartLeaderElectionRequestProto.class).isEmpty(),
                    "a leader yielded to a listener");
            requireEqual(
                    listener.log.nextIndex(),
                    group.node().division().getRaftLog().getNextIndex(),
                    "the next index of an inherited listener");
            require(group.info().isLeader(), "an idle leader with a listener stepped down");
            List<Enum<?>> events = group.node().stateMachine().events;
            events.clear();
            group.holdResponses();
            await(() -> !group.info().isLeader(), "a leader that only a listener responds to did not step down");
            require(events.contains(ScriptedStateMachine.Event.SLOW_FOLLOWER), "notifyFollowerSlowness is missing");
            require(
                    events.contains(ScriptedStateMachine.Event.SLOW_FOLLOWER_DEPRECATED),
                    "the deprecated notifyFollowerSlowness(RoleInfoProto) is missing");
        }
    }

    private static ScriptedGroup groupWithShortTimeouts(Testbed testbed) throws IOException {
        ScriptedGroup group = ScriptedGroup.in(testbed);
        group.node()
                .set("rpc.timeout.min", MAX_TIMEOUT.toMillis() / 2 + "ms")
                .set("rpc.timeout.max", MAX_TIMEOUT.toMillis() + "ms");
        return group;
    }
}
