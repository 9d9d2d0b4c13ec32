package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.settle;
import static io.schism.ratis.internal.node.Expectations.sleep;
import static io.schism.ratis.internal.node.Expectations.succeeded;
import static io.schism.ratis.internal.node.StandaloneServer.SELF;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.ReplicationLevel;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Has a leader make random membership changes, the last of which removes it. Its followers acknowledge the joint or the
 * new configuration one by one. It must commit that entry and serve a read exactly when they form a quorum, as section
 * 6 of the Raft paper defines it. Single-use.
 */
final class QuorumModel {
    /** For each leader, the number of voters after each change. The first two leaders have a lease. */
    private static final List<List<Integer>> SIZES =
            List.of(List.of(2, 1, 3, 2), List.of(3, 4, 2, 2), List.of(3, 1, 2, 1), List.of(4, 3, 5, 3));

    /** The lease is a tenth of the minimum timeout. */
    private static final Duration BEYOND_LEASE = Duration.ofMillis(25);

    private final Testbed testbed;
    private final StandaloneServer node;
    private final Random random;

    /** The other voters and the listeners. */
    private final List<ScriptedFollower> followers = new ArrayList<>();

    private List<RaftPeer> voters = List.of(SELF);
    private int created;

    private QuorumModel(Testbed testbed, StandaloneServer node, Random random) {
        this.testbed = testbed;
        this.node = node;
        this.random = random;
    }

    static void countOldAndNewMajority(Testbed testbed) throws IOException {
        Random random = new Random(testbed.seed(1));
        for (int leader = 0; leader < SIZES.size(); leader++) {
            try (StandaloneServer node = StandaloneServer.leader(testbed)) {
                RaftServerConfigKeys.LeaderElection.setMemberMajorityAdd(node.properties(), true);
                node.set("read.option", "LINEARIZABLE")
                        .set("read.leader.lease.enabled", leader < 2)
                        .set("read.leader.lease.timeout.ratio", 0.1)
                        .set("rpc.timeout.min", "200ms")
                        .set("log.segment.size.max", "8KB")
                        .start();
                QuorumModel model = new QuorumModel(testbed, node, random);
                List<Integer> sizes = SIZES.get(leader);
                for (int size : sizes.subList(0, sizes.size() - 1)) {
                    model.change(size, true, true);
                }
                model.change(sizes.get(sizes.size() - 1), false, leader % 2 == 0);
                DivisionInfo info = node.division().getInfo();
                await(() -> !info.isLeader() || !info.isAlive(), "a leader outlasted its removal");
            }
        }
    }

    /** Also replaces the listener, so that the configuration changes even if the voters do not. */
    private void change(int size, boolean keepsLeader, boolean holdsJoint) throws IOException {
        List<RaftPeer> old = voters;
        voters = drawVoters(size, keepsLeader);
        RaftPeer listener = RaftPeer.newBuilder(createFollower())
                .setStartupRole(RaftPeerRole.LISTENER)
                .build();
        RaftLog log = node.division().getRaftLog();
        long held = log.getNextIndex() + (holdsJoint ? 0 : 1);
        followers.forEach(follower -> follower.holdAtIndex = held);
        var change = node.client().setMembers(voters, List.of(listener));
        await(() -> log.getNextIndex() > held, "a change from " + old + " to " + voters + " made no progress");
        sleep(BEYOND_LEASE);

        acknowledge(held, holdsJoint ? old : voters);
        await(change::isDone, "a change from " + old + " to " + voters + " got no response");
        expectSuccess(change);
        requireEqual(Set.copyOf(node.client().voters()), Set.copyOf(voters), "the set of voters after a change");
        followers.removeIf(follower ->
                !voters.contains(follower.peer()) && !follower.peer().equals(listener));
    }

    private List<RaftPeer> drawVoters(int size, boolean keepsLeader) {
        List<RaftPeer> drawn = new ArrayList<>(keepsLeader ? List.of(SELF) : List.of());
        for (RaftPeer voter : voters) {
            if (!voter.equals(SELF) && drawn.size() < size && random.nextInt(3) > 0) {
                drawn.add(voter);
            }
        }
        while (drawn.size() < size) {
            drawn.add(createFollower());
        }
        return drawn;
    }

    private RaftPeer createFollower() {
        ScriptedFollower follower = testbed.createFollower("member" + ++created, 0);
        followers.add(follower);
        return follower.peer();
    }

    /** Lets the followers acknowledge an entry one by one, and checks that it commits exactly at a quorum. */
    private void acknowledge(long index, List<RaftPeer> old) throws IOException {
        var read = node.client().submit(RaftClientRequest.readRequestType());
        var watch = node.client().submit(RaftClientRequest.watchRequestType(index, ReplicationLevel.ALL));
        boolean keepsLeader = voters.contains(SELF);
        // Ratis 3.3.0 skips the confirmation if there is one voter, even if that is another server.
        boolean confirmsReads = keepsLeader || voters.size() > 1 || old.size() > 1;
        List<RaftPeer> acknowledged = new ArrayList<>(List.of(SELF));
        Collections.shuffle(followers, random);
        for (ScriptedFollower follower : followers) {
            settle();
            boolean quorum = hasMajority(old, acknowledged) && hasMajority(voters, acknowledged);
            String state = " with responses from " + acknowledged + " in a change from " + old + " to " + voters;
            requireEqual(
                    node.division().getRaftLog().getLastCommittedIndex() >= index,
                    quorum,
                    "whether a leader committed" + state);
            require(quorum || !confirmsReads || !succeeded(read), "a leader served a read" + state);
            require(!quorum || !keepsLeader || succeeded(read), "a leader served no read" + state);
            require(acknowledged.containsAll(voters) || !succeeded(watch), "a watch for all voters ended" + state);
            follower.release();
            acknowledged.add(follower.peer());
        }
        await(() -> read.isDone() && watch.isDone(), "a read or a watch got no response during a change");
        if (keepsLeader) {
            expectSuccess(read);
            expectSuccess(watch);
        }
    }

    private static boolean hasMajority(List<RaftPeer> configuration, List<RaftPeer> acknowledged) {
        return 2 * configuration.stream().filter(acknowledged::contains).count() > configuration.size();
    }
}
