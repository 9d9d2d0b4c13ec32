package io.schism.etcd.spi.client;

import io.schism.api.spi.system.CapabilityProbe;
import io.schism.checkers.Guarantee;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Release;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.client.RevisionedStore.LeaseStore;
import io.schism.workloads.client.RevisionedStore.LockStore;
import io.schism.workloads.client.RevisionedStore.StreamingStore;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import shaded.schism.io.etcd.jetcd.api.WatchCreateRequest;

/**
 * A part of etcd's API that a server may lack, with a request that finds out. No probe creates a revision, and each
 * names only a key that does not exist, so probing is safe on a cluster that is in use.
 */
public enum OptionalApi {
    RANGE_STREAM("streamed-ranges", StreamingStore.class),
    PROGRESS("watch-progress-requests"),
    SERIALIZABLE_READS("serializable-reads"),
    /** Leases as etcd has them. A server without keep-alives, such as kine, only has keys with a TTL. */
    LEASES("leases", LeaseStore.class, LockStore.class),
    LOCKS("locks", LockStore.class);

    private static final String LOCK_NAME = "probe";

    /** A server is taken to ignore progress requests if it answers none on this many streams, opened in turn. */
    private static final int PROGRESS_STREAMS = 2;

    /** The number of progress requests on each stream. */
    private static final int PROGRESS_ATTEMPTS = 20;

    private static final Duration PROGRESS_WAIT = Duration.ofMillis(100);

    private final String id;

    @SuppressWarnings("ImmutableEnumChecker") // List.of
    private final List<Class<?>> capabilities;

    OptionalApi(String id, Class<?>... capabilities) {
        this.id = id;
        this.capabilities = List.of(capabilities);
    }

    /** Returns the parts that a workload can do without, and that it would use if the server has them. */
    public static Set<OptionalApi> usedBy(String workload) {
        return switch (workload) {
            case "store" -> EnumSet.of(PROGRESS, SERIALIZABLE_READS, LEASES, LOCKS);
            case "kubernetes" -> EnumSet.of(PROGRESS, RANGE_STREAM, LEASES);
            case "watch", "lease", "service-discovery" -> EnumSet.of(PROGRESS);
            default -> EnumSet.noneOf(OptionalApi.class);
        };
    }

    /** Returns those of the parts that the server lacks. {@code key} must be the prefix of no key. */
    public static Set<OptionalApi> missing(Set<OptionalApi> parts, PinnedChannel channel, String key) {
        return parts.stream().filter(part -> !part.implemented(channel, key)).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the capabilities that do not depend on a missing part. */
    public static Set<Class<?>> without(Set<OptionalApi> missing, Set<Class<?>> offered) {
        Set<Class<?>> remaining = new HashSet<>(offered);
        missing.forEach(part -> part.capabilities.forEach(remaining::remove));
        return remaining;
    }

    /** Returns the missing parts, except for leases and locks, which the {@code store} workload lists itself. */
    public static List<Guarantee> notTested(Set<OptionalApi> missing) {
        return missing.stream()
                .filter(part -> part != LEASES && part != LOCKS)
                .sorted()
                .map(part -> Guarantee.skipped(part.id, CapabilityProbe.UNIMPLEMENTED))
                .toList();
    }

    private boolean implemented(PinnedChannel channel, String key) {
        EtcdLeases leases = new EtcdLeases(channel);
        EtcdStore store = new EtcdStore(channel, leases, false, Set.of());
        try {
            Object response = switch (this) {
                case RANGE_STREAM -> new RangeStream(channel, store).stream(KeyRange.prefix(key));
                case PROGRESS ->
                    IntStream.range(0, PROGRESS_STREAMS)
                            .anyMatch(attempt -> answersProgressRequests(channel, store, key));
                case SERIALIZABLE_READS -> store.execute(new Get(KeyRange.one(key), 0, 0, null, Part.ENTRIES, true));
                case LEASES -> leases.keepAliveOnce(0); // no lease has this ID
                case LOCKS -> store.execute(new Release(false, LOCK_NAME, key, 0, 0));
            };
            return !response.equals(false);
        } catch (StoreException e) {
            return e.kind() != Kind.UNSUPPORTED;
        }
    }

    /**
     * Returns false if the server ignores progress requests, as the gRPC proxy does (etcd #19710). A read follows each
     * request, so a server that is merely slow gets more time.
     */
    private static boolean answersProgressRequests(PinnedChannel channel, EtcdStore store, String key) {
        WatchCreateRequest watch = WatchCreateRequest.newBuilder()
                .setKey(Bytes.of(key))
                .setProgressNotify(true)
                .build();
        try (GrpcWatchStream stream = GrpcWatchStream.open(channel, List.of(watch))) {
            for (int i = 0; i < PROGRESS_ATTEMPTS; i++) {
                stream.requestProgress();
                var _ = store.execute(new Get(key));
                if (stream.next(PROGRESS_WAIT).isPresent()) {
                    return true;
                }
            }
            return false;
        }
    }
}
