package org.apache.ratis.server.impl;

import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;

/**
 * Shows that late replies to the heartbeats of one read complete a read that started later. No earlier read succeeds,
 * so the shortcut in {@link StaleRead} is not involved. The control does not read before the partition.
 */
final class LateAnswers implements Reproduction {
    @Override
    public Result run(Steps steps, boolean control) throws Exception {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        TestCluster cluster = TestCluster.start(3, properties, 500, 6000);
        Server old = cluster.awaitLeader();
        steps.say("%s is the leader; write a: %s", old, old.write("a").replyWithin(5000));

        // Only the leader needs connections now, so only replies to the leader will be delayed.
        cluster.others(old).forEach(follower -> follower.relay().breakConnections());
        Thread.sleep(1000);
        cluster.others(old).forEach(follower -> follower.relay().holdReplies());
        steps.say("replies from the followers to %s are delayed", old);
        if (!control) {
            Request first = old.read();
            steps.say("first linearizable read at %s: %s", old, first.replyWithin(300));
        }
        cluster.partition(old);
        steps.say("%s is isolated from both followers", old);

        Server next = cluster.awaitLeaderAmong(cluster.others(old));
        steps.say("%s is the leader; write b: %s", next, next.write("b").replyWithin(5000));
        Request late = old.read();
        steps.say("linearizable read at %s, sent after b was acknowledged: %s", old, late.replyWithin(100));

        cluster.others(old).forEach(follower -> follower.relay().releaseReplies());
        String response = late.replyWithin(3000);
        steps.say("the delayed replies arrive; the same read: %s", response);
        return new Result(response.equals("OK [a]"), "the read sent after b was acknowledged: " + response);
    }
}
