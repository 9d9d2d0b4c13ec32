package io.schism.workloads.internal.store;

import io.schism.checkers.history.Operation;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreChecker;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Waits for the leases that clients stopped keeping alive to expire. After all faults are healed, the run polls until
 * their keys are gone. Frequent faults excuse those keys until then, so only this period shows whether they ever
 * expire.
 */
final class AbandonedLeases implements FinalPhase {
    private static final String PREFIX = "left";

    /** A lease grant with a short TTL. The final phase does not wait for leases with a longer TTL to expire. */
    private static final Grant SHORT = new Grant(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /**
     * How long to poll for the keys to disappear: slightly longer than the {@link StoreChecker} checker allows for a
     * lease to expire.
     */
    private static final Duration EXPIRY_TIMEOUT = StoreChecker.LEASE_SLACK.plusSeconds(2 * SHORT.seconds() + 2);

    /** The number of recent grants to remember. A lease that is older than all of them is long overdue. */
    private static final int MAX_GRANTS = 4096;

    /** Maps the ID of each recent lease to its grant, oldest first. */
    private final Map<Long, Granted> recent = new LinkedHashMap<>();

    private final Get all;

    /** The share of the main phase, from its start, whose leases are awaited. */
    private final double share;

    private long operations;
    private long firstShortGrant = Long.MAX_VALUE;

    /** A grant, with the number of operations that preceded its response. */
    private record Granted(long position, boolean shortTtl) {}

    private AbandonedLeases(String prefix, double share) {
        this.all = new Get(KeyRange.prefix(prefix));
        this.share = share;
    }

    /**
     * Waits for the {@linkplain #mark marked} leases from the first half of the run. On a correct store they are
     * usually gone already, so this costs one read.
     */
    static AbandonedLeases marked() {
        return new AbandonedLeases(PREFIX, 0.5);
    }

    /** Waits for the leases of all keys with a prefix. */
    static AbandonedLeases under(String prefix) {
        return new AbandonedLeases(prefix, 1);
    }

    /** Returns the put that creates the lease's marker key. */
    static Put mark(long lease, String value) {
        return new Put(PREFIX + lease, value, lease, false);
    }

    @Override
    public void accept(Operation operation) {
        if (operation.type() == Operation.Type.OK
                && operation.f().equals(SHORT.f())
                && StoreResponse.of(SHORT, operation.value()) instanceof LeaseResponse leased) {
            boolean shortTtl = leased.seconds() <= SHORT.seconds();
            firstShortGrant = shortTtl ? Math.min(firstShortGrant, operations) : firstShortGrant;
            recent.put(leased.lease(), new Granted(operations, shortTtl));
            if (recent.size() > MAX_GRANTS) {
                recent.remove(recent.keySet().iterator().next());
            }
        }
        operations++;
    }

    /**
     * Polls until the keys are gone. Reads alternate with lease grants, whose responses carry the term and so
     * show the checker that the leader did not change.
     */
    @Override
    public Generator generator() {
        if (firstShortGrant >= operations * share) {
            return Generators.nothing();
        }
        Generator polling = Generators.unfold(true, (reads, random) -> {
            StoreRequest request = reads ? all : SHORT;
            return Task.of(request.f(), request.json()).then(!reads);
        });
        return Generators.timeLimit(
                EXPIRY_TIMEOUT, Generators.until(this::allExpired, Generators.delay(POLL_INTERVAL, polling)));
    }

    @Override
    public Generator finalReads() {
        return Generators.nothing();
    }

    private boolean awaited(long lease) {
        Granted grant = recent.get(lease);
        return grant == null || (grant.shortTtl() && grant.position() < operations * share);
    }

    private boolean allExpired(Operation completion) {
        return completion.type() == Operation.Type.OK
                && completion.f().equals(all.f())
                && StoreResponse.of(all, completion.value()) instanceof GetResult found
                && found.entries().stream().noneMatch(entry -> awaited(entry.lease()));
    }
}
