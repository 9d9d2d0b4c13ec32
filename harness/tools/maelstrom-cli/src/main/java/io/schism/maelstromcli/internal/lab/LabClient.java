package io.schism.maelstromcli.internal.lab;

import io.schism.checkers.history.Operation;
import io.schism.maelstromcli.internal.lab.LabTrace.Leader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** Sends requests to whichever node leads, until the cluster has served them or has failed to make progress. */
final class LabClient {
    /** The time after which a request that was refused is sent again. */
    private static final Duration BACKOFF = Duration.ofMillis(300);

    /** The time after which a leader gets another request. Some replicate, or serve reads, only after a write. */
    private static final Duration REMINDER = Duration.ofSeconds(3);

    private final LabCluster cluster;

    LabClient(LabCluster cluster) {
        this.cluster = cluster;
    }

    /** Heals the network, and returns a leader whose write has reached every node. */
    Leader settle(long key) {
        cluster.heal();
        write(key, 0);
        return awaitCaughtUp();
    }

    Leader awaitCaughtUp() {
        long[] reminded = {cluster.nanos()};
        cluster.awaitProgress("all nodes to acknowledge the leader's log", ReplicationProgress::ofFollowers, () -> {
            boolean done = cluster.query(trace -> cluster.nodes().stream().allMatch(trace::caughtUp));
            if (!done && cluster.nanos() - reminded[0] > REMINDER.toNanos()) {
                reminded[0] = cluster.nanos();
                submit(cluster.leader().name(), 1);
            }
            return done;
        });
        return cluster.leader();
    }

    /** Returns the leader of a term after the given one, once it has served a write. */
    Leader write(long key, long afterTerm) {
        return new Call("write", afterTerm, node -> cluster.write(node, key)).await();
    }

    void read(long key) {
        new Call("read", 0, node -> cluster.read(node, key)).await();
    }

    /** Sends writes without waiting for them. */
    void submit(String node, int count) {
        for (int i = 0; i < count; i++) {
            var _ = cluster.write(node, cluster.newKey());
        }
    }

    /** One request and its retries. */
    private final class Call {
        private final String name;
        private final long afterTerm;
        private final Function<String, CompletableFuture<Operation>> request;

        /** The attempts at the current leader. */
        private final List<CompletableFuture<Operation>> attempts = new ArrayList<>();

        private Leader target = cluster.leader();
        private long sent;

        Call(String name, long afterTerm, Function<String, CompletableFuture<Operation>> request) {
            this.name = name;
            this.afterTerm = afterTerm;
            this.request = request;
        }

        Leader await() {
            cluster.awaitProgress(
                    (afterTerm == 0 ? "a leader" : "a new leader") + " to serve a " + name,
                    (progress, group) -> attempts.isEmpty() ? Optional.empty() : progress.ofRequest(group, outcome()),
                    this::poll);
            return target;
        }

        private boolean poll() {
            if (cluster.leader().term() != target.term()) {
                attempts.clear();
            }
            target = cluster.leader();
            if (responses().anyMatch(response -> response.type() == Operation.Type.OK)) {
                return true;
            }
            Duration interval = responses().count() == attempts.size() ? BACKOFF : REMINDER;
            if (target.term() > afterTerm && (attempts.isEmpty() || cluster.nanos() - sent > interval.toNanos())) {
                if (!attempts.isEmpty() && name.equals("read")) {
                    submit(target.name(), 1);
                }
                attempts.add(request.apply(target.name()));
                sent = cluster.nanos();
            }
            return false;
        }

        private Stream<Operation> responses() {
            return attempts.stream().filter(CompletableFuture::isDone).map(CompletableFuture::join);
        }

        private String outcome() {
            return responses()
                    .reduce((earlier, later) -> later)
                    .map(response -> "responded to a " + name + " with " + response.error())
                    .orElse("did not respond to a " + name);
        }
    }
}
