package org.apache.ratis.server.impl;

import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;

/**
 * Shows that an isolated leader keeps serving linearizable reads at a commit index that it has confirmed before. The
 * control does not read before the partition.
 */
final class StaleRead implements Reproduction {
    @Override
    public Result run(Steps steps, boolean control) throws Exception {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        // With a wide timeout range, the followers elect a new leader long before the old one steps down.
        TestCluster cluster = TestCluster.start(3, properties, 500, 6000);
        Server old = cluster.awaitLeader();
        steps.say("%s is the leader; write a: %s", old, old.write("a").replyWithin(5000));
        Thread.sleep(500); // the metadata entry that follows each commit advances the commit index again
        if (!control) {
            steps.say("linearizable read at %s: %s", old, old.read().replyWithin(5000));
        }

        cluster.partition(old);
        steps.say("%s is isolated from both followers", old);
        steps.say(
                "linearizable read at isolated %s: %s",
                old, old.read().replyWithin(300));

        Server next = cluster.awaitLeaderAmong(cluster.others(old));
        steps.say("%s is the leader; write b: %s", next, next.write("b").replyWithin(5000));

        int stale = 0;
        String last = "";
        while (old.leads()) {
            String response = old.read().replyWithin(300);
            if (!response.equals(last)) {
                steps.say("linearizable read at %s, sent after b was acknowledged: %s", old, response);
                last = response;
            }
            if (response.equals("OK [a]")) {
                stale++;
            }
            Thread.sleep(50);
        }
        steps.say("%s has stepped down", old);
        return new Result(stale > 0, stale + " linearizable reads were stale");
    }
}
