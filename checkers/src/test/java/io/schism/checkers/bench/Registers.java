package io.schism.checkers.bench;

import io.schism.checkers.bench.Clients.Request;
import io.schism.checkers.bench.Clients.Response;
import io.schism.checkers.history.Operation.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Independent registers. Half of the requests are reads, and a fifth are compare-and-sets if those are enabled. */
final class Registers implements Clients.Store {
    /** The kinds of writes. */
    enum Writes {
        /** Writes and compare-and-sets of five values. */
        REPEATED,
        /** Writes of five values. */
        REPEATED_WITHOUT_CAS,
        /** Writes and compare-and-sets that never repeat a value. */
        UNIQUE
    }

    private static final int VALUES = 5;

    private final Map<@Nullable Object, @Nullable Object> state = new HashMap<>();
    private final int keys;
    private final Writes writes;
    private long lastValue;

    /** Creates the registers. If there is only one, its operations have no key. */
    Registers(int keys, Writes writes) {
        this.keys = keys;
        this.writes = writes;
    }

    @Override
    public Request next(Random random) {
        Long key = keys == 1 ? null : random.nextLong(keys);
        int kind = random.nextInt(10);
        if (kind < 5) {
            return new Request("read", key, null);
        }
        long value = writes == Writes.UNIQUE ? ++lastValue : random.nextLong(VALUES);
        Object expected = writes == Writes.UNIQUE ? state.get(key) : Long.valueOf(random.nextLong(VALUES));
        return kind < 8 || writes == Writes.REPEATED_WITHOUT_CAS || expected == null
                ? new Request("write", key, value)
                : new Request("cas", key, List.of(expected, value));
    }

    @Override
    public Response apply(Request request) {
        if (request.f().equals("read")) {
            return new Response(Type.OK, state.get(request.key()));
        }
        if (request.value() instanceof List<?> cas && !cas.get(0).equals(state.get(request.key()))) {
            return new Response(Type.FAIL, request.value());
        }
        state.put(request.key(), written(request.value()));
        return new Response(Type.OK, request.value());
    }

    /** Returns the value that a write or a compare-and-set with this argument stores. */
    static @Nullable Object written(@Nullable Object argument) {
        return argument instanceof List<?> cas ? cas.get(1) : argument;
    }
}
