package org.apache.ratis.server.impl;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;

/**
 * Breaks a connection while a follower's fsync is blocked. The follower mistakes the resent entries for those that it
 * is writing, and acknowledges an entry that it does not have. The control disables composed appends.
 */
final class LostWrite implements Reproduction {
    @Override
    public Result run(Steps steps, boolean control) throws Exception {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, !control);
        TestCluster cluster = TestCluster.start(3, properties, 1500, 3000);
        Server leader = cluster.awaitLeader();
        steps.say("%s is the leader; write a: %s", leader, leader.write("a").replyWithin(5000));
        Thread.sleep(1000);

        Server follower = cluster.others(leader).get(0);
        Server away = cluster.others(leader).get(1);
        cluster.partition(away);
        follower.stateMachine().hangDisk();
        steps.say("%s is isolated, and fsync is blocked on %s", away, follower);

        Map<String, Request> writes = new TreeMap<>();
        long firstIndex = leader.lastIndex() + 1;
        writes.put("w0", leader.write("w0"));
        Steps.await("w0 at " + follower, () -> follower.lastIndex() >= firstIndex);
        writes.put("w1", leader.write("w1"));
        Thread.sleep(300);
        steps.say("%s is writing w0 (index %d); w1 is queued behind it", follower, firstIndex);

        follower.relay().loseRequests();
        writes.put("w2", leader.write("w2"));
        Thread.sleep(100);
        follower.relay().breakConnections();
        steps.say(
                "the connection from %s to %s breaks and w2 is dropped; reconnecting is allowed",
                leader, follower);
        Thread.sleep(300);
        writes.put("w3", leader.write("w3"));

        Set<String> acknowledgedTooEarly = new ConcurrentSkipListSet<>();
        writes.forEach((value, write) -> write.reply().thenAccept(reply -> {
            if (reply.isSuccess() && follower.lastIndex() < reply.getLogIndex()) {
                cluster.partition(leader); // isolates the leader and reconnects the third server
                acknowledgedTooEarly.add(value);
            }
        }));
        Thread.sleep(1500);
        follower.stateMachine().freeDisk();
        steps.say("fsync completes on %s", follower);
        for (Map.Entry<String, Request> write : writes.entrySet()) {
            steps.say("write %s: %s", write.getKey(), write.getValue().replyWithin(1500));
        }
        steps.say("acknowledged while missing from the log of %s: %s", follower, acknowledgedTooEarly);

        cluster.partition(leader);
        Server next = cluster.awaitLeaderAmong(cluster.others(leader));
        steps.say(
                "%s is isolated, %s rejoins; %s is the leader; write z: %s",
                leader, away, next, next.write("z").replyWithin(5000));
        List<String> lost = new ArrayList<>();
        writes.forEach((value, write) -> {
            if (write.isAcknowledged() && !next.stateMachine().values().contains(value)) {
                lost.add(value);
            }
        });
        return new Result(
                !lost.isEmpty(),
                "acknowledged and lost: " + lost + "; the list is now "
                        + next.stateMachine().values());
    }
}
