package io.schism.workloads.generate;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.WrittenKeys;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link Generators#racing}. A <em>rival</em> is a write that conflicts with the first write of a race.
 * Generators are pure, so one is found by rejection sampling: polling with other random values and discarding the rest.
 *
 * @param serving the nodes that served their latest write; never modified
 * @param race the race that still takes rivals, or null
 */
@SuppressWarnings("ReferenceEquality") // an unchanged generator is the same instance
record Races(int nodes, BitSet serving, Pace pace, @Nullable Race race, Generator inner) implements Generator {
    /** A system that batches requests often starts on the first at once, so it takes two more to share a batch. */
    private static final int RIVALS = 2;

    private static final int OPERATIONS_PER_RIVAL = 8;

    // These three bound the cost of sampling at high rates.
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int SEARCHES_PER_RACE = 8;
    private static final int DRAWS_PER_SEARCH = 12;

    /**
     * When the next race may start.
     *
     * @param notBefore the earliest time, in nanoseconds
     * @param operations the number of ordinary operations to emit first
     * @param borrowed the number of rivals for which no ordinary write has been left out yet
     */
    record Pace(long notBefore, int operations, int borrowed) {}

    /**
     * A write in flight that is waiting for rivals.
     *
     * @param rivals how many it still takes
     * @param searches how many more searches may fail
     */
    record Race(int process, WrittenKeys keys, int rivals, int searches) {
        @Nullable Race joined() {
            return rivals == 1 ? null : new Race(process, keys, rivals - 1, searches);
        }

        @Nullable Race missed() {
            return searches == 1 ? null : new Race(process, keys, rivals, searches - 1);
        }
    }

    Races(int nodes, Generator inner) {
        this(nodes, new BitSet(), new Pace(0, 0, 0), null, inner);
    }

    @Override
    public Next next(Context context) {
        if (race == null) {
            return ordinary(context, null);
        }
        Emit rival = rival(context, race);
        if (rival == null) {
            return ordinary(context, race.missed());
        }
        Pace after = new Pace(pace.notBefore, pace.operations + OPERATIONS_PER_RIVAL, pace.borrowed + 1);
        return rival.withRest(rest -> new Races(nodes, serving, after, race.joined(), rest));
    }

    /** Prefers the node of the first write half of the time, because requests arrive closest together there. */
    private @Nullable Emit rival(Context context, Race open) {
        int node = nodeOf(context, open.process);
        Emit local = context.choose(2) == 0 ? search(context.racingOn(thread -> thread % nodes == node), open) : null;
        return local != null ? local : search(context.racingOn(thread -> serving.get(thread % nodes)), open);
    }

    private @Nullable Emit search(Context racing, Race open) {
        Context context = racing;
        for (int draw = 0; draw < DRAWS_PER_SEARCH; draw++) {
            context = context.redrawn();
            if (!(inner.next(context) instanceof Emit emit) || emit.operation().time() > context.time()) {
                return null;
            }
            if (WrittenKeys.of(emit.operation()).conflictsWith(open.keys)) {
                return emit;
            }
        }
        return null;
    }

    private Next ordinary(Context context, @Nullable Race open) {
        Context draw = context;
        Next step = inner.next(draw);
        int borrowed = pace.borrowed;
        // Leave out one write for each rival, so that races take nothing away from the reads.
        while (borrowed > 0
                && step instanceof Emit write
                && !WrittenKeys.of(write.operation()).isEmpty()) {
            borrowed--;
            draw = draw.redrawn();
            step = inner.next(draw);
        }
        if (!(step instanceof Emit emit)) {
            return step.withRest(rest -> new Races(nodes, serving, pace, open, rest));
        }
        Operation operation = emit.operation();
        Race started = open == null ? start(context, operation) : null;
        Pace after = new Pace(
                started == null ? pace.notBefore : operation.time() + MIN_INTERVAL_NANOS,
                Math.max(0, pace.operations - 1),
                borrowed);
        return new Emit(operation, new Races(nodes, serving, after, started == null ? open : started, emit.rest()));
    }

    private @Nullable Race start(Context context, Operation operation) {
        if (pace.operations > 0
                || operation.time() < pace.notBefore
                || !serving.get(nodeOf(context, operation.process()))) {
            return null;
        }
        WrittenKeys keys = WrittenKeys.of(operation);
        return keys.isEmpty() ? null : new Race(operation.process(), keys, RIVALS, SEARCHES_PER_RACE);
    }

    @Override
    public Generator update(Context context, Operation event) {
        Generator rest = inner.update(context, event);
        if (event.type() == Operation.Type.INVOKE) {
            return rest == inner ? this : new Races(nodes, serving, pace, race, rest);
        }
        Race open = race != null && race.process == event.process() ? null : race;
        return new Races(nodes, servingAfter(event, nodeOf(context, event.process())), pace, open, rest);
    }

    private BitSet servingAfter(Operation completion, int node) {
        boolean served = !completion.unserved();
        if (served == serving.get(node) || completion.unasked() || !mayWrite(completion)) {
            return serving;
        }
        BitSet changed = (BitSet) serving.clone();
        changed.set(node, served);
        return changed;
    }

    /** The response to a transaction of a revisioned store names no keys, but says whether its guard held. */
    private static boolean mayWrite(Operation completion) {
        return !WrittenKeys.of(completion).isEmpty()
                || (completion.value() instanceof Map<?, ?> response && response.containsKey("succeeded"));
    }

    private int nodeOf(Context context, int process) {
        return context.threadOf(process) % nodes;
    }
}
