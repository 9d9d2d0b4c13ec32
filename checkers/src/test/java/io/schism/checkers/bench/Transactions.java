package io.schism.checkers.bench;

import io.schism.checkers.bench.Clients.Request;
import io.schism.checkers.bench.Clients.Response;
import io.schism.checkers.history.Operation.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A store of lists or registers, with transactions of one to four reads and writes. As in Elle's generator, a few keys
 * are active at a time, each half as popular as the one before, and a key is replaced after a number of writes.
 */
final class Transactions implements Clients.Store {
    /** The data type under each key. */
    enum Mode {
        APPEND("append"),
        RW("w");

        final String write;

        Mode(String write) {
            this.write = write;
        }

        /** Returns what a read observes after these writes. */
        @Nullable Object observed(List<Long> writes) {
            if (writes.isEmpty()) {
                return null;
            }
            return this == APPEND ? List.copyOf(writes) : writes.get(writes.size() - 1);
        }
    }

    private static final int ACTIVE_KEYS = 10;
    private static final int WRITES_PER_KEY = 32;

    private final Mode mode;
    private final Map<Object, List<Long>> state = new HashMap<>();
    private final long[] active = LongStream.range(0, ACTIVE_KEYS).toArray();
    private final long[] writes = new long[ACTIVE_KEYS];
    private long nextKey = ACTIVE_KEYS;

    Transactions(Mode mode) {
        this.mode = mode;
    }

    @Override
    public Request next(Random random) {
        List<Object> steps = new ArrayList<>();
        for (int remaining = random.nextInt(1, 5); remaining > 0; remaining--) {
            int slot = Integer.numberOfTrailingZeros(random.nextInt(1, 1 << ACTIVE_KEYS));
            if (random.nextBoolean()) {
                steps.add(Arrays.asList("r", active[slot], null));
                continue;
            }
            if (writes[slot] == WRITES_PER_KEY) {
                active[slot] = nextKey++;
                writes[slot] = 0;
            }
            steps.add(List.of(mode.write, active[slot], ++writes[slot]));
        }
        return new Request("txn", null, steps);
    }

    @Override
    public Response apply(Request request) {
        List<Object> results = new ArrayList<>();
        for (Object element : (List<?>) Objects.requireNonNull(request.value())) {
            List<?> step = (List<?>) element;
            List<Long> versions = state.computeIfAbsent(step.get(1), key -> new ArrayList<>());
            if (step.get(2) instanceof Long value) {
                versions.add(value);
                results.add(step);
            } else {
                results.add(Arrays.asList("r", step.get(1), mode.observed(versions)));
            }
        }
        return new Response(Type.OK, results);
    }
}
