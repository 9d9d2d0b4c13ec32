package io.schism.workloads.internal.store;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreChecker;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.RevisionedStore.LeaseStore;
import io.schism.workloads.client.RevisionedStore.MultiVersionStore;
import io.schism.workloads.client.RevisionedStore.RangeStore;
import io.schism.workloads.client.RevisionedStore.TransactionalStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import io.schism.workloads.spi.FinalReads;
import io.schism.workloads.spi.client.FilteredWatchStore;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** A narrower {@link RequestMix} of {@link StoreWorkload}, at a modest rate. */
public final class MixWorkload implements SessionWorkload {
    /**
     * The slack for a late expiry under a light load. With a TTL of 2 s, a key may then outlive its lease by 6 s: an
     * overloaded machine can cause an election without any fault, after which the new leader restarts every TTL.
     */
    private static final Duration LEASE_SLACK = Duration.ofSeconds(4);

    private final RequestMix mix;
    private final List<Class<?>> capabilities;
    private final Description description;

    private MixWorkload(RequestMix mix, List<Class<?>> capabilities, Description description) {
        this.mix = mix;
        this.capabilities = capabilities;
        this.description = description;
    }

    /** Returns the {@code watch} workload. */
    public static MixWorkload watch() {
        return new MixWorkload(
                RequestMix.WATCH,
                List.of(FilteredWatchStore.class, MultiVersionStore.class),
                new Description(
                        "write, delete and watch keys, resuming each watch after a disconnect",
                        "etcd's watch guarantees hold, and every node eventually delivers all events",
                        "This is a narrower mix of `store`, with the same checker. No event may be missing, duplicated,"
                                + " out of order, split from its revision or for an unwatched key, and each must have the"
                                + " correct `prev_kv`. Each node has one watch of all keys and one of a prefix",
                        "events that are lost or duplicated after a node was partitioned",
                        "stale reads",
                        "reads, leases"));
    }

    /** Returns the {@code kubernetes} workload. */
    public static MixWorkload kubernetes() {
        return new MixWorkload(
                RequestMix.KUBERNETES,
                List.of(FilteredWatchStore.class, RangeStore.class, TransactionalStore.class),
                new Description(
                        "act as Kubernetes API servers, with guarded writes, paginated lists and watches",
                        "every list and watch shows the objects as of its revision, and no update is lost",
                        "This is a narrower mix of `store`, with the same checker. Clients create, update and delete"
                                + " objects in guarded transactions, compact, and list objects in pages at one revision"
                                + " or, with etcd 3.7 and later, as a stream. Some objects share leases that are never"
                                + " kept alive. Each node has the watch that feeds a watch cache: it requires a leader"
                                + " and requests progress. It leaves those requests out on versions with"
                                + " [a known bug](../how-to/find-bugs-with-store.md#include-known-bugs)",
                        "stale lists, missed or duplicate events, premature progress notifications, lost updates, and objects created twice",
                        "objects that outlive their lease by a few seconds",
                        "lease keep-alives, single-object reads"));
    }

    /** Returns the {@code lease} workload. */
    public static MixWorkload lease() {
        return new MixWorkload(
                RequestMix.LEASE,
                List.of(LeaseStore.class),
                new Description(
                        "attach keys to leases, keep the leases alive for a while, then revoke them or let them expire",
                        "a key exists exactly as long as its lease",
                        "This is a narrower mix of `store`, with the same checker. Leases with a TTL of 2 to"
                                + " 10 s are kept alive through every node. A revoked lease gets one more keep-alive"
                                + " through each node, which must fail. The run ends by waiting for keys to expire."
                                + " [Tolerances](../tolerances.md) says when a key may disappear early or late",
                        "leases that expire early, keep-alives that succeed after an acknowledged revocation, keys that never expire, and stale reads of keys",
                        "whether the leases with a longer TTL than 2 s expire after the run",
                        "transactions, historical reads"));
    }

    /** Returns the {@code service-discovery} workload. */
    public static MixWorkload serviceDiscovery() {
        return new MixWorkload(
                RequestMix.SERVICE_DISCOVERY,
                List.of(LeaseStore.class, FilteredWatchStore.class),
                new Description(
                        "register service instances under leases, and list or watch them",
                        "lists and watches show exactly the live instances",
                        "This is a narrower mix of `store`, with the same checker and the rules of `lease`. Each"
                                + " instance keeps a 2 s lease alive for up to 4 s, then deregisters or dies. Every list"
                                + " and every watch must show the instances as of its revision",
                        "live instances that disappear, dead instances that remain, lists that mix two revisions, and lost events",
                        "watches that lag during a fault, because watch latency is not checked",
                        "transactions, historical reads"));
    }

    @Override
    public String name() {
        return mix.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public Description description() {
        return description;
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return capabilities;
    }

    @Override
    public Client client(Session session) {
        return new StoreClient(session, mix);
    }

    /** Returns enough for two watches and two writers, or for hundreds of keep-alives per second. */
    @Override
    public int defaultProcessesPerNode() {
        return switch (mix) {
            case LEASE -> 10;
            case SERVICE_DISCOVERY -> 6;
            default -> 4;
        };
    }

    @Override
    public double defaultRate() {
        return mix.sharesLeases() ? 0 : SessionWorkload.super.defaultRate();
    }

    /** Leaves out the racing writes where leases set the pace, because no two clients write the same key. */
    @Override
    public Generator pacedGenerator(WorkloadOptions options) {
        return mix.sharesLeases()
                ? Generators.timeLimit(options.timeLimit(), Generators.rate(options.rate(), generator(options)))
                : SessionWorkload.super.pacedGenerator(options);
    }

    /** Returns enough time for the cluster to recover and for a lease to become overdue. */
    @Override
    public Duration quietPeriod() {
        return mix.sharesLeases() ? Duration.ofSeconds(30) : SessionWorkload.super.quietPeriod();
    }

    @Override
    public Duration finalPhaseTimeout() {
        return mix.sharesLeases() ? Duration.ofSeconds(45) : SessionWorkload.super.finalPhaseTimeout();
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        return new StoreGenerator(options, ScaleParameters.of(options.seed()), mix);
    }

    /**
     * Lists the objects or waits for the leases, if there are any, and then collects the recent events from every node.
     */
    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        Task list = Task.of(KubernetesRequests.LIST.f(), KubernetesRequests.LIST.json());
        FinalPhase first = switch (mix) {
            case KUBERNETES -> FinalPhase.of(FinalReads.onEveryNode(List.of(list), options.nodes()));
            case LEASE, SERVICE_DISCOVERY -> AbandonedLeases.under(mix.prefix);
            case EVERYTHING, WATCH -> FinalPhase.of(Generators.nothing());
        };
        return new FinalPhase() {
            private DeliveredEvents delivered = DeliveredEvents.NONE;

            @Override
            public void accept(Operation operation) {
                first.accept(operation);
                delivered = delivered.after(operation);
            }

            @Override
            public Generator generator() {
                return watchAfter(first.generator());
            }

            @Override
            public Generator finalReads() {
                return watchAfter(first.finalReads());
            }

            private Generator watchAfter(Generator earlier) {
                return new FinalWatchGenerator.After(
                        earlier, delivered, options.nodes(), StoreCapabilities.of(options, mix));
            }
        };
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(mix.sharesLeases() ? new StoreChecker(LEASE_SLACK) : new StoreChecker());
    }
}
