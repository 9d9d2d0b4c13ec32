package io.schism.workloads.internal.store;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreChecker;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.client.Session;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.spi.RequestSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Sends every kind of request that applications send, and checks all responses against the store's replayed event log
 * instead of key by key.
 */
public final class StoreWorkload implements SessionWorkload, RequestSource.Factory {
    @Override
    public String name() {
        return "store";
    }

    @Override
    public Description description() {
        return new Description(
                "send every kind of request, as fast as possible",
                "every response matches the state of the store at the response's revision",
                "Clients send puts, deletes, key and range reads and nested transactions, and use leases, locks and"
                        + " elections; on etcd, they cover [most of its API](etcd-api.md). Watches on every node record all"
                        + " events, and the checker replays them. A client that has waited for long continues on a spare"
                        + " process, so late responses are checked too. [The guide](../how-to/find-bugs-with-store.md)"
                        + " explains how the load exposes bugs."
                        + " Only single-key requests are required: the workload leaves out what a system lacks, and the verdict"
                        + " lists it as not tested. Without watches, responses are compared with each other, and the verdict is"
                        + " *invalid* or *unknown*",
                "most store bugs, often within seconds: stale or incorrect reads; lost, duplicated or partial writes; incorrect"
                        + " comparisons; missing events; leases that expire early or never; and locks with two holders",
                "leases that expire a few seconds late, and the staleness of serializable reads",
                "user and role requests");
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return List.of(RevisionedStore.class);
    }

    @Override
    public Client client(Session session) {
        return new StoreClient(session, RequestMix.EVERYTHING);
    }

    @Override
    public Optional<String> narrowedTo(Set<String> functions) {
        if (!functions.contains("changes") && !functions.contains("grant")) {
            return Optional.empty(); // the narrower mixes hardly read
        }
        if (Set.of("put", "delete", "changes").containsAll(functions)) {
            return Optional.of(MixWorkload.watch().name());
        }
        return Optional.of(MixWorkload.lease().name())
                .filter(name -> functions.contains("grant")
                        && Set.of("grant", "renew", "revoke", "put", "get", "changes")
                                .containsAll(functions));
    }

    /** Runs without a rate limit, because more contention exposes bugs sooner. */
    @Override
    public double defaultRate() {
        return 0;
    }

    @Override
    public int defaultProcessesPerNode() {
        return 32;
    }

    /**
     * Returns a timeout longer than any fault of {@code --faults targeted}, so that responses that arrive only after
     * the fault is healed are recorded.
     */
    @Override
    public Duration defaultCallTimeout() {
        return Duration.ofSeconds(4);
    }

    @Override
    public boolean probesForStaleReads() {
        return true;
    }

    @Override
    public boolean defaultsToTargetedFaults() {
        return true;
    }

    @Override
    public boolean compactsOnRequest(WorkloadOptions options) {
        return options.extras().contains(Feature.QUIET_COMPACTION)
                && new StoreGenerator(options, ScaleParameters.of(options.seed()), RequestMix.EVERYTHING).audited();
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        return new StoreGenerator(options, ScaleParameters.of(options.seed()), RequestMix.EVERYTHING);
    }

    @Override
    public RequestSource requests(WorkloadOptions options, long first, boolean expiring) {
        return new SingleRequests(options, first, expiring);
    }

    /** Without a rate limit, the writers of each node already race for the hot keys. */
    @Override
    public Generator pacedGenerator(WorkloadOptions options) {
        return options.rate() == 0
                ? Generators.timeLimit(options.timeLimit(), generator(options))
                : SessionWorkload.super.pacedGenerator(options);
    }

    @Override
    public Map<String, Integer> seededParameters(WorkloadOptions options) {
        return ScaleParameters.of(options.seed()).json();
    }

    /**
     * Waits for abandoned leases to expire, runs {@link TimedOutLocks} and the {@link WatchSituations}, and then
     * collects the recent events and the final state from every node.
     */
    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        StoreCapabilities store = StoreCapabilities.of(options);
        if (!store.watches()) {
            return FinalPhase.of(FinalWatchGenerator.readLatest(options.nodes(), store));
        }
        return new FinalPhase() {
            private DeliveredEvents delivered = DeliveredEvents.NONE;
            private final FinalPhase leases = AbandonedLeases.marked();
            private final FinalPhase situations = WatchSituations.phase(options, () -> delivered.revision());

            @Override
            public void accept(Operation operation) {
                leases.accept(operation);
                situations.accept(operation);
                delivered = delivered.after(operation);
            }

            @Override
            public Generator generator() {
                Generator earlier =
                        Generators.phases(leases.generator(), TimedOutLocks.script(options), situations.generator());
                return new FinalWatchGenerator.After(earlier, delivered, options.nodes(), store);
            }

            @Override
            public Generator finalReads() {
                return new FinalWatchGenerator.After(Generators.nothing(), delivered, options.nodes(), store);
            }
        };
    }

    @Override
    public Duration finalPhaseTimeout() {
        return Duration.ofSeconds(75);
    }

    @Override
    public Optional<String> untested(WorkloadOptions options) {
        StoreCapabilities store = StoreCapabilities.of(options);
        if (store.missing().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("not tested, because the system lacks them: " + String.join(", ", store.missing())
                + (store.watches()
                        ? ""
                        : "; without watches, store detects violations but is never valid, so also run register"));
    }

    /** Returns enough time for the cluster to recover and for a lease to become overdue. */
    @Override
    public Duration quietPeriod() {
        return Duration.ofSeconds(30);
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(new StoreChecker());
    }
}
