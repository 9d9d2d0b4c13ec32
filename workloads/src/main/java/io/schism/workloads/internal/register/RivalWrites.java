package io.schism.workloads.internal.register;

import io.schism.checkers.history.Operation;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Task;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Redirects a {@linkplain Context#racing racing} write to the key of the previous write. A key has one writer per node,
 * so its rivals at that node are borrowed from other keys. Readers are never borrowed: one that waits for a write at an
 * isolated node would miss the stale reads.
 *
 * @param previous the latest write or compare-and-set, or null before the first
 */
@SuppressWarnings("ReferenceEquality") // an unchanged generator is the same instance
record RivalWrites(Generator inner, @Nullable Operation previous) implements Generator {
    @Override
    public Next next(Context context) {
        Next step = inner.next(context);
        if (!(step instanceof Emit emit) || emit.operation().f().equals(RegisterWorkload.READ)) {
            return step.withRest(this::with);
        }
        Operation write = emit.operation();
        if (context.racing() && previous != null) {
            write = rivalOf(previous, write, context);
        }
        return new Emit(write, new RivalWrites(emit.rest(), write));
    }

    /** The rival of a compare-and-set expects the same value, so that a store that lets both win is caught. */
    private static Operation rivalOf(Operation first, Operation write, Context context) {
        if (!(first.value() instanceof List<?> cas)) {
            return write.withKeyAndValue(first.key(), write.value());
        }
        long expected = (Long) cas.get(0);
        long other = (expected + 1 + context.choose(RegisterWorkload.VALUES - 1)) % RegisterWorkload.VALUES;
        return context.invocation(
                context.threadOf(write.process()), new Task(first.f(), first.key(), List.of(expected, other)));
    }

    @Override
    public Generator update(Context context, Operation event) {
        return with(inner.update(context, event));
    }

    private RivalWrites with(Generator changed) {
        return changed == inner ? this : new RivalWrites(changed, previous);
    }
}
