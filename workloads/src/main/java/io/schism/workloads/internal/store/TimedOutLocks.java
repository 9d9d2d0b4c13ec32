package io.schism.workloads.internal.store;

import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Acquire;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import java.time.Duration;

/**
 * Lets a lock request and a campaign time out in the queue, and keeps their lease until the node has had time to delete
 * their keys. In the main phase, requests time out only under faults, and their clients revoke the lease at once.
 */
final class TimedOutLocks {
    /** The TTL ends the wait if the timeout of calls is very long. */
    private static final Grant GRANT = new Grant(12);

    private final int node;
    private final int nodes;

    private TimedOutLocks(WorkloadOptions options) {
        this.nodes = options.nodes();
        this.node = Math.floorMod(options.seed(), nodes);
    }

    /** Returns the script for the final phase. It takes a timeout and a second, so short runs leave it out. */
    static Generator script(WorkloadOptions options) {
        boolean wanted = options.extras().contains(Feature.TIMED_OUT_LOCKS)
                && options.timeLimit().compareTo(FollowUp.KNOWN_BUGS_FROM) > 0;
        if (!wanted || !StoreCapabilities.of(options).locks() || options.concurrency() < 4 * options.nodes()) {
            return Generators.nothing();
        }
        TimedOutLocks script = new TimedOutLocks(options);
        return Step.send(
                script.thread(1),
                GRANT,
                granted -> granted.ok()
                                && StoreResponse.of(GRANT, granted.completion().value()) instanceof LeaseResponse lease
                        ? script.abandon(lease.lease())
                        : Generators.nothing());
    }

    /** Any older key with the prefix of a lock holds it. The grants show that the node is working. */
    private Generator abandon(long lease) {
        return Generators.phases(
                send(1, new Put("busy-lock/0", "busy-lock", lease, false)),
                send(1, new Put("busy-election/0", "busy-election", lease, false)),
                Generators.until(
                        completion -> !completion.f().equals("put"),
                        Generators.mix(
                                send(1, new Acquire(false, "busy-lock", lease, "")),
                                send(2, new Acquire(true, "busy-election", lease, "waiting")),
                                keepWriting(lease, 0))),
                send(1, new Grant(2)),
                Generators.sleep(Duration.ofMillis(1_100)),
                send(1, new Grant(2)),
                send(1, new Revoke(lease)));
    }

    /** These writes show that the node has applied the keys, and that the wait is no outage. */
    private Generator keepWriting(long lease, int count) {
        Put put = new Put("busy", "busy" + count, lease, false);
        return Generators.sequence(
                Generators.sleep(Duration.ofMillis(100)),
                Step.send(thread(3), put, result -> keepWriting(lease, count + 1)));
    }

    private Generator send(int thread, StoreRequest request) {
        return Step.send(thread(thread), request, result -> Generators.nothing());
    }

    private int thread(int number) {
        return node + number * nodes;
    }
}
