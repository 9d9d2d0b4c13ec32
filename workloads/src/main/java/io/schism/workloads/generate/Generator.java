package io.schism.workloads.generate;

import io.schism.checkers.history.Operation;
import java.util.function.UnaryOperator;

/**
 * An immutable source of operations. {@link #next} returns an operation together with the generator to continue with.
 * The caller may discard the result and call again, for example if an operation completed before the scheduled one was
 * due. All randomness comes from the context, so the seed and the events determine the sequence. Implementations must
 * not block or have side effects.
 */
public interface Generator {
    /** Returns the next step in the given context. */
    Next next(Context context);

    /**
     * Notifies the generator of an invocation or a completion.
     *
     * @param context the context after the event
     * @param event the recorded operation
     * @return the generator to continue with, or {@code this} if the event changes nothing
     */
    default Generator update(Context context, Operation event) {
        return this;
    }

    /** The result of {@link Generator#next}: an operation, pending, or exhausted. */
    sealed interface Next {
        /** Returns the result that means the generator has no more operations. */
        static Next exhausted() {
            return Exhausted.INSTANCE;
        }

        /** Returns this result with {@code wrapper} applied to the generator to continue with, if it has one. */
        Next withRest(UnaryOperator<Generator> wrapper);
    }

    /**
     * An operation for a free process.
     *
     * @param operation an invocation without an index; its time says when it is due and may be in the future
     * @param rest the generator to continue with once the operation is invoked
     */
    record Emit(Operation operation, Generator rest) implements Next {
        @Override
        public Next withRest(UnaryOperator<Generator> wrapper) {
            return new Emit(operation, wrapper.apply(rest));
        }
    }

    /**
     * No operation is available until time passes or an event occurs.
     *
     * @param rest the generator to poll again
     */
    record Pending(Generator rest) implements Next {
        @Override
        public Next withRest(UnaryOperator<Generator> wrapper) {
            return new Pending(wrapper.apply(rest));
        }
    }

    /** The generator has no more operations. */
    enum Exhausted implements Next {
        /** The singleton. */
        INSTANCE;

        @Override
        public Next withRest(UnaryOperator<Generator> wrapper) {
            return this;
        }
    }
}
