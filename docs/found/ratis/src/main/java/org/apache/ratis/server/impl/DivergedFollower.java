package org.apache.ratis.server.impl;

import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;

/**
 * Shows that a follower can mistake a new leader's entry for a retry of the old leader's entry at the same index, and
 * commit the old one. The control disables composed appends.
 */
final class DivergedFollower implements Reproduction {
    @Override
    public Result run(Steps steps, boolean control) throws Exception {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, !control);
        TestCluster cluster = TestCluster.start(5, properties, 500, 1500);
        Server old = cluster.awaitLeader();
        steps.say("%s is the leader; write a: %s", old, old.write("a").replyWithin(5000));
        Thread.sleep(1000);

        Server follower = cluster.others(old).get(0);
        follower.stateMachine().hangDisk();
        cluster.partition(old, follower);
        steps.say("fsync is blocked on %s; %s and %s are partitioned from the other three", follower, old, follower);
        long index = old.lastIndex() + 1;
        old.write("OLD");
        Steps.await("OLD at " + follower, () -> follower.lastIndex() >= index);
        steps.say("%s is writing OLD (index %d, term %d), which is not committed", follower, index, old.term());

        Server next = cluster.awaitLeaderAmong(cluster.others(old, follower));
        steps.say(
                "%s is the leader in term %d; write b: %s",
                next, next.term(), next.write("b").replyWithin(5000));
        cluster.partition(old);
        steps.say("%s rejoins the majority, %s stays isolated", follower, old);
        Thread.sleep(3000);
        follower.stateMachine().freeDisk();
        steps.say("fsync completes on %s", follower);
        Thread.sleep(2000);
        steps.say("write c: %s", next.write("c").replyWithin(5000));
        cluster.heal();
        steps.say("%s rejoins", old);

        Thread.sleep(10_000);
        for (Server server : cluster.servers()) {
            steps.say(
                    "%s has %s at index %d, has applied %s and committed up to %d",
                    server,
                    server.log().getTermIndex(index),
                    index,
                    server.stateMachine().values(),
                    server.log().getLastCommittedIndex());
        }
        boolean applied = follower.stateMachine().values().contains("OLD");
        return new Result(
                applied,
                follower + " has applied " + follower.stateMachine().values() + ", " + next + " "
                        + next.stateMachine().values());
    }
}
