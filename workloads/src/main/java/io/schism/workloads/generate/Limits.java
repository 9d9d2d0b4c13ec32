package io.schism.workloads.generate;

import io.schism.checkers.history.Operation;
import java.util.BitSet;
import java.util.function.Predicate;

/** Generators that limit another: when it begins, how fast it goes and when it ends. {@link Generators} makes them and says what each does. */
final class Limits {
    private Limits() {}

    /** At most so many operations. */
    record Limit(long left, Generator inner) implements Generator {
        @Override
        public Next next(Context context) {
            if (left == 0) {
                return Next.exhausted();
            }
            Next step = inner.next(context);
            if (step instanceof Emit emit) {
                return new Emit(emit.operation(), new Limit(left - 1, emit.rest()));
            }
            return step.withRest(this::with);
        }

        @Override
        public Generator update(Context context, Operation event) {
            return with(inner.update(context, event));
        }

        private Limit with(Generator changed) {
            return changed == inner ? this : new Limit(left, changed);
        }
    }

    /** Ends some nanoseconds after its first operation. */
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
                    // Pending until the end rather than exhausted at once: what follows must not begin early.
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

    /** Ends before it would use one process too many. */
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

    /** Ends when one of its own operations completed as wanted. The events also tell of other generators' operations, so it knows which are open. */
    record Until(Predicate<Operation> wanted, BitSet open, boolean done, Generator inner) implements Generator {
        @Override
        public Next next(Context context) {
            if (done) {
                return Next.exhausted();
            }
            Next step = inner.next(context);
            if (step instanceof Emit emit) {
                BitSet opened = (BitSet) open.clone();
                opened.set(emit.operation().process());
                return new Emit(emit.operation(), new Until(wanted, opened, false, emit.rest()));
            }
            return step.withRest(rest -> new Until(wanted, open, false, rest));
        }

        @Override
        public Generator update(Context context, Operation event) {
            Generator after = inner.update(context, event);
            if (event.type() == Operation.Type.INVOKE || !open.get(event.process())) {
                return after == inner ? this : new Until(wanted, open, done, after);
            }
            BitSet closed = (BitSet) open.clone();
            closed.clear(event.process());
            return new Until(wanted, closed, done || wanted.test(event), after);
        }
    }

    /** Waits until all threads are free, and then becomes the generator inside. */
    record Synchronize(Generator inner) implements Generator {
        @Override
        public Next next(Context context) {
            return context.freeThreads() == context.threads() ? inner.next(context) : new Pending(this);
        }
    }

    /** Waits some nanoseconds from when it is first asked. */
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
     * Plans every operation for a time of its own.
     *
     * @param interval nanoseconds between two operations, on the average
     * @param random whether the distance is drawn from 0 to twice the interval, or always the interval
     * @param due when the next operation is due
     */
    record Stagger(long interval, boolean random, long due, Generator inner) implements Generator {
        static final long NOT_STARTED = -1;
        /** How far the plan may fall behind and be made up for, in nanoseconds: longer than a hiccup of the scheduler, shorter than a fault. */
        private static final long SLACK = 10_000_000;

        @Override
        public Next next(Context context) {
            Next step = inner.next(context.reseeded());
            if (!(step instanceof Emit emit)) {
                return step.withRest(this::with);
            }
            long ready = emit.operation().time();
            long planned = due == NOT_STARTED ? ready : Math.max(due, ready - SLACK);
            long distance = random ? (long) (context.random().nextDouble() * 2 * interval) : interval;
            Generator rest = new Stagger(interval, random, planned + distance, emit.rest());
            return new Emit(planned > ready ? at(planned, emit.operation()) : emit.operation(), rest);
        }

        @Override
        public Generator update(Context context, Operation event) {
            return with(inner.update(context, event));
        }

        private Stagger with(Generator changed) {
            return changed == inner ? this : new Stagger(interval, random, due, changed);
        }

        private static Operation at(long time, Operation operation) {
            return new Operation(
                    operation.index(),
                    time,
                    operation.process(),
                    operation.type(),
                    operation.f(),
                    operation.key(),
                    operation.value(),
                    operation.error(),
                    operation.node(),
                    operation.declaredErrorKind());
        }
    }
}
