package io.schism.checkers.store;

import io.schism.checkers.Budget;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreRequest.Acquire;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreResponse.AcquireResponse;
import io.schism.checkers.store.StoreResponse.DeleteResult;
import io.schism.checkers.store.StoreResponse.EmptyResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import io.schism.checkers.store.StoreResponse.PutResult;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Generates a correct store history of any length in constant memory, with indeterminate writes, leases and elections.
 * {@link #main} measures the heap that {@link StoreChecker} needs for it.
 */
final class EndlessStore {
    private static final long NANOS_PER_OPERATION = 20_000_000;

    private final Random random;
    private final Consumer<Operation> history;
    private final Map<String, Entry> state = new TreeMap<>();
    private final List<Entry> undelivered = new ArrayList<>();
    private long index;
    private int process;
    private long revision = 1;
    private long delivered;
    private long lease = 100;
    private long leaseEnd = -1;

    EndlessStore(long seed, Consumer<Operation> history) {
        this.random = new Random(seed);
        this.history = history;
    }

    /** Checks the given number of calls, and prints the live heap ten times. */
    public static void main(String[] args) {
        IncrementalCheck check =
                new StoreChecker().start(Budget.ofDefaults().withTime(Duration.ofHours(1)), (from, to, consumer) -> {});
        EndlessStore store = new EndlessStore(1, check::accept);
        for (int i = 0; i < 10; i++) {
            store.run(Integer.parseInt(args[0]) / 10);
            System.gc();
            Runtime runtime = Runtime.getRuntime();
            System.out.printf(
                    "%,d calls: %,d kB%n", store.index / 2, (runtime.totalMemory() - runtime.freeMemory()) / 1000);
        }
        System.out.println(check.finish().reason());
    }

    static History history(long seed, int calls) {
        List<Operation> operations = new ArrayList<>();
        new EndlessStore(seed, operations::add).run(calls);
        return History.of(operations);
    }

    /** Generates about this many calls, ends with a watch that delivers all events, and returns the last revision. */
    long run(int calls) {
        for (long end = index + 2L * calls; index < end; ) {
            step();
        }
        watch();
        return revision;
    }

    private void step() {
        String key = "k" + random.nextInt(4);
        int draw = random.nextInt(20);
        boolean timesOut = random.nextInt(10) == 0;
        boolean applied = !timesOut || random.nextBoolean();
        if (draw < 7) {
            Put put = new Put(key, "v" + index, draw == 0 && leaseEnd > index + 10 ? lease : 0, false);
            if (applied) {
                put(key, put.value(), put.lease());
            }
            call(put, timesOut ? null : new PutResult(revision, null));
        } else if (draw < 9) {
            int count = applied ? delete(Stream.ofNullable(state.get(key)).toList()) : 0;
            call(new Delete(key), timesOut ? null : new DeleteResult(revision, count, List.of()));
        } else if (draw < 15) {
            List<Entry> found = Stream.ofNullable(state.get(key)).toList();
            call(new Get(key), new GetResult(revision, found.size(), false, found));
        } else if (draw < 17) {
            useLease();
        } else {
            watch();
        }
    }

    /** Expires, revokes or renews the current lease, or grants the next one and wins an election with it. */
    private void useLease() {
        long ttl = Duration.ofSeconds(1).toNanos() / NANOS_PER_OPERATION;
        boolean expired = index > leaseEnd;
        if (!expired && random.nextInt(3) == 0) {
            leaseEnd = index + ttl;
            call(new KeepAlive(lease), new LeaseResponse(revision, lease, 1, 0, 1));
        } else if (expired || random.nextInt(4) == 0) {
            delete(state.values().stream()
                    .filter(entry -> entry.lease() == lease)
                    .toList());
            if (!expired) {
                call(new Revoke(lease), new EmptyResponse(revision));
            }
            leaseEnd = index + ttl;
            call(new Grant(1), new LeaseResponse(revision, ++lease, 1, 0, 1));
            Acquire campaign = new Acquire(true, "election", lease, "v" + index);
            put(campaign.key(), campaign.value(), lease);
            call(campaign, new AcquireResponse(revision, campaign.key(), revision, false));
        }
    }

    private void put(String key, String value, long id) {
        Entry old = state.get(key);
        revision++;
        Entry entry = new Entry(
                key,
                revision,
                value,
                old == null ? 1 : old.version() + 1,
                old == null ? revision : old.createRevision(),
                id);
        state.put(key, entry);
        undelivered.add(entry);
    }

    private int delete(List<Entry> entries) {
        revision += entries.isEmpty() ? 0 : 1;
        for (Entry entry : entries) {
            state.remove(entry.key());
            undelivered.add(Entry.deletion(entry.key(), revision));
        }
        return entries.size();
    }

    private void watch() {
        call(new Changes(delivered + 1, false), new WatchResponse(revision, undelivered));
        delivered = revision;
        undelivered.clear();
    }

    private void call(StoreRequest request, @Nullable StoreResponse response) {
        record(Operation.Type.INVOKE, request, request.json());
        record(
                response == null ? Operation.Type.INFO : Operation.Type.OK,
                request,
                response == null ? null : response.json());
        process += response == null ? 1 : 0;
    }

    private void record(Operation.Type type, StoreRequest request, @Nullable Object value) {
        history.accept(
                new Operation(index, index * NANOS_PER_OPERATION, process, type, request.f(), null, value, null));
        index++;
    }
}
