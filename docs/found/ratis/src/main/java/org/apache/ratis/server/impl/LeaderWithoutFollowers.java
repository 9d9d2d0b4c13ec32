package org.apache.ratis.server.impl;

import org.apache.ratis.conf.RaftProperties;

/** Shows that an isolated leader does not step down while clients write to it. The control sends no writes. */
final class LeaderWithoutFollowers implements Reproduction {
    private static final long LONGEST_TIMEOUT_MILLIS = 1500;

    @Override
    public Result run(Steps steps, boolean control) throws Exception {
        TestCluster cluster = TestCluster.start(3, new RaftProperties(), 500, LONGEST_TIMEOUT_MILLIS);
        Server old = cluster.awaitLeader();
        steps.say("%s is the leader; write a: %s", old, old.write("a").replyWithin(5000));
        Thread.sleep(2 * LONGEST_TIMEOUT_MILLIS);

        cluster.partition(old);
        long cut = System.nanoTime();
        steps.say(
                "%s is isolated from both followers; the maximum election timeout is %d ms",
                old, LONGEST_TIMEOUT_MILLIS);
        while (old.leads() && millisSince(cut) < 10 * LONGEST_TIMEOUT_MILLIS) {
            if (!control) {
                old.write("x");
            }
            Thread.sleep(200);
        }
        boolean stillLeads = old.leads();
        steps.say("%s %s", old, stillLeads ? "is still in the LEADER role" : "has stepped down");
        String reason = String.format(
                "%s remained leader for %s%.1f s after losing its majority",
                old, stillLeads ? "more than " : "", millisSince(cut) / 1000.0);
        steps.say("%s is the leader of the majority", cluster.awaitLeaderAmong(cluster.others(old)));
        return new Result(stillLeads, reason);
    }

    private static long millisSince(long nanoTime) {
        return (System.nanoTime() - nanoTime) / 1_000_000;
    }
}
