package io.schism.workloads.internal.store;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.Replay;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.FinalReads;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.FilteredWatchStore;
import io.schism.workloads.client.RevisionedStore.MultiVersionStore;
import io.schism.workloads.client.RevisionedStore.RangeStore;
import io.schism.workloads.client.RevisionedStore.TransactionalStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import java.util.List;
import java.util.Locale;

/** A narrower {@link RequestMix} of {@link StoreWorkload}, at a modest rate. */
public final class MixWorkload implements SessionWorkload {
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
                                + " and requests progress. etcd before 3.4.25 and 3.5.8 reports progress too early"
                                + " (etcd-io/etcd#15220), so it gets no such requests unless you pass"
                                + " `--set known-bugs=15220`",
                        "stale lists, missed or duplicate events, premature progress notifications, lost updates, and objects created twice",
                        "objects that outlive their lease by a few seconds",
                        "lease keep-alives, single-object reads"));
    }

    @Override
    public String name() {
        return mix.name().toLowerCase(Locale.ROOT);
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

    /** Returns enough for two watches and two writers. */
    @Override
    public int defaultProcessesPerNode() {
        return 4;
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        return new StoreGenerator(options, ScaleParameters.of(options.seed()), mix);
    }

    /** Lists the objects, if there are any, and then collects the recent events from every node. */
    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        Task list = Task.of(KubernetesRequests.LIST.f(), KubernetesRequests.LIST.json());
        Generator lists = mix == RequestMix.KUBERNETES
                ? FinalReads.onEveryNode(List.of(list), options.nodes())
                : Generators.nothing();
        return new FinalPhase() {
            private DeliveredEvents delivered = DeliveredEvents.NONE;

            @Override
            public void accept(Operation operation) {
                delivered = delivered.after(operation);
            }

            @Override
            public Generator generator() {
                return new FinalWatchGenerator.After(
                        lists, delivered, options.nodes(), StoreCapabilities.of(options, mix));
            }
        };
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(new Replay());
    }
}
