package io.schism.workloads.generate;

import io.schism.checkers.history.Operation;
import java.util.BitSet;
import java.util.function.Predicate;

/**
 * Combinators that control when a generator starts, its rate, and when it stops. {@link Generators} creates and
 * documents them.
 */
@SuppressWarnings("ReferenceEquality") // an unchanged generator is the same instance
final class Pacing {
    private Pacing() {}

    /** Emits a limited number of operations. */
    record Limit(long remaining, Generator inner) implements Generator {
        @Override
        public Next next(Context context) {
            if (remaining == 0) {
                return Next.exhausted();
            }
            Next step = inner.next(context);
            if (step instanceof Emit emit) {
                return new Emit(emit.operation(), new Limit(remaining - 1, emit.rest()));
            }
            return step.withRest(this::with);
        }

        @Override
        public Generator update(Context context, Operation event) {
            return with(inner.update(context, event));
        }

        private Limit with(Generator changed) {
            return changed == inner ? this : new Limit(remaining, changed);
        }
    }

    /** Stops {@code nanos} nanoseconds after the first operation. */
    record TimeLimit(long nanos, long end, Generator inner) implements Generator {
        static final long NOT_STARTED = -1;

        @Override
        public Next next(Context context) {
            if (end != NOT_STARTED && context.time() >= end) {
                return Next.exhausted();
            }
            Next step = inner.next(context);
            if (step instanceof Emit emit) {
                long due = emit.operation().time();
                if (end == NOT_STARTED) {
                    return new Emit(emit.operation(), new TimeLimit(nanos, due + nanos, emit.rest()));
                }
                if (due >= end) {
                    // Stay pending until the time limit, so that the next generator does not start early.
                    return new Pending(this);
                }
            }
            return step.withRest(this::with);
        }

        @Override
        public Generator update(Context context, Operation event) {
            return with(inner.update(context, event));
        }

        private TimeLimit with(Generator changed) {
            return changed == inner ? this : new TimeLimit(nanos, end, changed);
        }
    }

    /** Stops before exceeding a number of processes. */
    record ProcessLimit(int limit, BitSet used, Generator inner) implements Generator {
        @Override
        public Next next(Context context) {
            Next step = inner.next(context);
            if (!(step instanceof Emit emit)) {
                return step.withRest(this::with);
            }
            int process = emit.operation().process();
            if (used.get(process)) {
                return new Emit(emit.operation(), with(emit.rest()));
            }
            if (used.cardinality() >= limit) {
                return Next.exhausted();
            }
            BitSet more = (BitSet) used.clone();
            more.set(process);
            return new Emit(emit.operation(), new ProcessLimit(limit, more, emit.rest()));
        }

        @Override
        public Generator update(Context context, Operation event) {
            return with(inner.update(context, event));
        }

        private ProcessLimit with(Generator changed) {
            return changed == inner ? this : new ProcessLimit(limit, used, changed);
        }
    }

    /**
     * Stops once the completion of one of its own operations matches the condition. Tracks its open operations by
     * process, because it also receives the events of other generators.
     */
    record Until(Predicate<Operation> condition, BitSet open, boolean done, Generator inner) implements Generator {
        @Override
        public Next next(Context context) {
            if (done) {
                return Next.exhausted();
            }
            Next step = inner.next(context);
            if (step instanceof Emit emit) {
                BitSet opened = (BitSet) open.clone();
                opened.set(emit.operation().process());
                return new Emit(emit.operation(), new Until(condition, opened, false, emit.rest()));
            }
            return step.withRest(rest -> new Until(condition, open, false, rest));
        }

        @Override
        public Generator update(Context context, Operation event) {
            Generator after = inner.update(context, event);
            if (event.type() == Operation.Type.INVOKE || !open.get(event.process())) {
                return after == inner ? this : new Until(condition, open, done, after);
            }
            BitSet closed = (BitSet) open.clone();
            closed.clear(event.process());
            return new Until(condition, closed, done || condition.test(event), after);
        }
    }

    /** Waits until all threads are free, then becomes the inner generator. */
    record Synchronize(Generator inner) implements Generator {
        @Override
        public Next next(Context context) {
            return context.freeThreads() == context.threads() ? inner.next(context) : new Pending(this);
        }
    }

    /** Waits {@code nanos} nanoseconds, starting from the first poll. */
    record Sleep(long nanos, long end) implements Generator {
        static final long NOT_STARTED = -1;

        @Override
        public Next next(Context context) {
            if (end == NOT_STARTED) {
                return new Pending(new Sleep(nanos, context.time() + nanos));
            }
            return context.time() >= end ? Next.exhausted() : new Pending(this);
        }
    }

    /**
     * Spaces operations out in time.
     *
     * @param interval the mean time between operations, in nanoseconds
     * @param random whether each gap is uniform between 0 and twice the interval, instead of exactly the interval
     * @param due the time at which the next operation is due
     */
    record Stagger(long interval, boolean random, long due, Generator inner) implements Generator {
        static final long NOT_STARTED = -1;
        /**
         * How far the schedule may fall behind before missed operations are dropped, in nanoseconds: longer than a
         * thread scheduling delay, shorter than a fault.
         */
        private static final long MAX_LAG_NANOS = 10_000_000;

        @Override
        public Next next(Context context) {
            Next step = inner.next(context.reseeded());
            if (!(step instanceof Emit emit)) {
                return step.withRest(this::with);
            }
            long ready = emit.operation().time();
            long planned = due == NOT_STARTED ? ready : Math.max(due, ready - MAX_LAG_NANOS);
            long gap = random ? (long) (context.random().nextDouble() * 2 * interval) : interval;
            Generator rest = new Stagger(interval, random, planned + gap, emit.rest());
            // A racing write goes out early. It still uses up its slot, so the mean rate holds.
            boolean waits = planned > ready && !(random && context.racing());
            return new Emit(waits ? emit.operation().withTime(planned) : emit.operation(), rest);
        }

        @Override
        public Generator update(Context context, Operation event) {
            return with(inner.update(context, event));
        }

        private Stagger with(Generator changed) {
            return changed == inner ? this : new Stagger(interval, random, due, changed);
        }
    }
}
