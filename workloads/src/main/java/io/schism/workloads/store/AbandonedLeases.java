package io.schism.workloads.store;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.KeyRange;
import io.schism.checkers.replay.Replay;
import io.schism.checkers.replay.StoreRequest;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Grant;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreResponse;
import io.schism.checkers.replay.StoreResponse.GetResult;
import io.schism.checkers.replay.StoreResponse.LeaseResponse;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Waits for the leases that clients stopped keeping alive to expire. Each such lease has a marker key attached. After
 * all faults are healed, the run polls until the marker keys of the leases granted in the first half of the run are
 * gone. On a correct store they usually already are, so this costs one read.
 */
final class AbandonedLeases {
    private static final String PREFIX = "left";
    private static final Get ALL = new Get(KeyRange.prefix(PREFIX));

    /** A lease grant with a short TTL. The final phase does not wait for leases with a longer TTL to expire. */
    private static final Grant SHORT = new Grant(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /**
     * How long to poll for the marker keys to disappear: slightly longer than the {@link Replay} checker allows for a
     * lease to expire.
     */
    private static final Duration EXPIRY_TIMEOUT = Replay.LEASE_SLACK.plusSeconds(2 * SHORT.seconds() + 2);

    private AbandonedLeases() {}

    /** Returns the put that creates the lease's marker key. */
    static Put mark(long lease, String value) {
        return new Put(PREFIX + lease, value, lease, false);
    }

    /**
     * Polls until the marker keys are gone. Reads alternate with lease grants, whose responses carry the term and so
     * show the checker that the leader did not change.
     */
    static Generator awaitExpiry(History main) {
        Set<Long> leases = grantedEarly(main);
        if (leases.isEmpty()) {
            return Generators.nothing();
        }
        Generator polling = Generators.unfold(true, (reads, random) -> {
            StoreRequest request = reads ? ALL : SHORT;
            return Task.of(request.f(), request.json()).then(!reads);
        });
        return Generators.timeLimit(
                EXPIRY_TIMEOUT,
                Generators.until(
                        completion -> allExpired(leases, completion), Generators.delay(POLL_INTERVAL, polling)));
    }

    private static Set<Long> grantedEarly(History main) {
        Set<Long> leases = new HashSet<>();
        for (Operation operation : main.operations().subList(0, main.size() / 2)) {
            if (operation.type() == Operation.Type.OK
                    && operation.f().equals(SHORT.f())
                    && StoreResponse.of(SHORT, operation.value()) instanceof LeaseResponse leased
                    && leased.seconds() <= SHORT.seconds()) {
                leases.add(leased.lease());
            }
        }
        return leases;
    }

    private static boolean allExpired(Set<Long> leases, Operation completion) {
        return completion.type() == Operation.Type.OK
                && completion.f().equals(ALL.f())
                && StoreResponse.of(ALL, completion.value()) instanceof GetResult found
                && found.entries().stream().noneMatch(entry -> leases.contains(entry.lease()));
    }
}
