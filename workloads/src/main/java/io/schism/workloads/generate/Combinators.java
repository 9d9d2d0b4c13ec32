package io.schism.workloads.generate;

import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Implements the basic generators and the combinators that compose them. {@link Generators} creates and documents them.
 */
@SuppressWarnings("ReferenceEquality") // an unchanged generator is the same instance
final class Combinators {
    private Combinators() {}

    /** Emits no operations. */
    enum Nothing implements Generator {
        INSTANCE;

        @Override
        public Next next(Context context) {
            return Next.exhausted();
        }
    }

    /** Derives tasks from a state and a random source, and assigns each to any free thread. */
    record Unfold<S>(S state, BiFunction<S, RandomGenerator, Task.@Nullable Then<S>> source) implements Generator {
        @Override
        public Next next(Context context) {
            Task.Then<S> result = source.apply(state, context.random());
            if (result == null) {
                return Next.exhausted();
            }
            int thread = context.randomFreeThread();
            if (thread < 0) {
                return new Pending(this);
            }
            // Most states never change. Reuse this generator in that case to avoid an allocation.
            Generator rest = result.state() == state ? this : new Unfold<>(result.state(), source);
            return new Emit(context.invocation(thread, result.task()), rest);
        }
    }

    /** Transforms every operation. */
    record Mapped(Generator inner, UnaryOperator<Operation> change) implements Generator {
        @Override
        public Next next(Context context) {
            Next step = inner.next(context);
            if (step instanceof Emit emit) {
                return new Emit(change.apply(emit.operation()), with(emit.rest()));
            }
            return step.withRest(this::with);
        }

        @Override
        public Generator update(Context context, Operation event) {
            return with(inner.update(context, event));
        }

        private Mapped with(Generator changed) {
            return changed == inner ? this : new Mapped(changed, change);
        }
    }

    /** Runs generators in order. */
    record Sequence(List<Generator> generators, int index, Generator current) implements Generator {
        static Generator of(List<Generator> generators) {
            return generators.isEmpty() ? Nothing.INSTANCE : new Sequence(generators, 0, generators.get(0));
        }

        @Override
        public Next next(Context context) {
            Sequence sequence = this;
            while (true) {
                Next step = sequence.current.next(context);
                if (step != Next.exhausted()) {
                    return step.withRest(sequence::with);
                }
                if (sequence.index + 1 == generators.size()) {
                    return step;
                }
                sequence = new Sequence(generators, sequence.index + 1, generators.get(sequence.index + 1));
            }
        }

        @Override
        public Generator update(Context context, Operation event) {
            return with(current.update(context, event));
        }

        private Sequence with(Generator changed) {
            return changed == current ? this : new Sequence(generators, index, changed);
        }
    }

    /** Picks a generator at random for each operation. A pending generator does not block the others. */
    record Mix(List<Generator> generators) implements Generator {
        @Override
        public Next next(Context context) {
            int count = generators.size();
            if (count == 0) {
                return Next.exhausted();
            }
            int first = context.choose(count);
            Context innerContext = context.reseeded();
            Generator[] rests = null;
            for (int i = 0; i < count; i++) {
                int index = first + i < count ? first + i : first + i - count;
                Next next = generators.get(index).next(innerContext);
                if (next instanceof Emit emit && rests == null && emit.rest() == generators.get(index)) {
                    return new Emit(emit.operation(), this);
                }
                rests = rests == null ? generators.toArray(new Generator[0]) : rests;
                if (next instanceof Emit emit) {
                    rests[index] = emit.rest();
                    return new Emit(emit.operation(), new Mix(withoutExhausted(rests)));
                }
                rests[index] = next instanceof Pending pending ? pending.rest() : Nothing.INSTANCE;
            }
            List<Generator> remaining = withoutExhausted(Objects.requireNonNull(rests));
            return remaining.isEmpty() ? Next.exhausted() : new Pending(new Mix(remaining));
        }

        @Override
        public Generator update(Context context, Operation event) {
            List<Generator> changed = null;
            for (int index = 0; index < generators.size(); index++) {
                Generator after = generators.get(index).update(context, event);
                if (after != generators.get(index)) {
                    changed = changed == null ? new ArrayList<>(generators) : changed;
                    changed.set(index, after);
                }
            }
            return changed == null ? this : new Mix(changed);
        }

        private static List<Generator> withoutExhausted(Generator[] generators) {
            for (Generator generator : generators) {
                if (generator == Nothing.INSTANCE) {
                    return Arrays.stream(generators)
                            .filter(each -> each != Nothing.INSTANCE)
                            .toList();
                }
            }
            return Arrays.asList(generators);
        }
    }

    /** Restarts a generator a fixed number of times. */
    record Cycle(int times, Generator original, Generator current) implements Generator {
        @Override
        public Next next(Context context) {
            if (times == 0) {
                return Next.exhausted();
            }
            Next step = current.next(context);
            if (step != Next.exhausted()) {
                return step.withRest(rest -> new Cycle(times, original, rest));
            }
            // If a round emitted nothing, so would all later rounds. Stop instead of spinning.
            return times == 1 || current == original ? step : new Cycle(times - 1, original, original).next(context);
        }

        @Override
        public Generator update(Context context, Operation event) {
            Generator after = current.update(context, event);
            return after == current ? this : new Cycle(times, original, after);
        }
    }
}
