package io.schism.checkers.linear;

import io.schism.checkers.Budget;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NotInModelException;
import io.schism.checkers.model.NullRead;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks linearizability: each call must appear to take effect at one instant between its invocation and its
 * completion, in an order that is legal for the model. A failed call has no effect. An indeterminate call, which ended
 * with {@code info} or never completed, takes effect once at any time after its invocation, or never. Keys are checked
 * independently and in parallel.
 *
 * <p>If a key has too many concurrent or indeterminate calls for an exhaustive search, the checker also tries a greedy
 * search, which can prove it valid, and looks for a short window that is not linearizable from any state.
 *
 * <p>The check is incremental. It keeps the possible states of each key and the indeterminate calls that may still take
 * effect, and reads the calls around a violation again from the archive to find a counterexample. It keeps all calls
 * of a queue, a set or a key with appends.
 *
 * <p>Defaults to the model's initial state and {@link NullRead#UNSET}. Immutable and thread-safe.
 *
 * <pre>{@code
 * Checker checker = Linearizable.of(Models.named("cas-register"));
 * CheckResult result = checker.check(history, Budget.ofDefaults());
 * }</pre>
 */
public final class Linearizable implements IncrementalChecker {
    private final Model model;
    private final Object initial;
    private final NullRead nullRead;

    private Linearizable(Builder builder) {
        this.model = builder.model;
        this.initial = model.initial(builder.initial);
        this.nullRead = builder.nullRead;
    }

    /** Returns a checker for the model with default options. */
    public static Linearizable of(Model model) {
        return builder(model).build();
    }

    /** Returns a builder of a checker for the model. */
    public static Builder builder(Model model) {
        return new Builder(model);
    }

    @Override
    public String name() {
        return "linearizable";
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        return start(budget, archive, Thresholds.DEFAULT);
    }

    IncrementalCheck start(Budget budget, HistoryArchive archive, Thresholds thresholds) {
        return new LinearizabilityCheck(name(), model, initial, nullRead, budget, archive, thresholds);
    }

    /** Configures a {@link Linearizable} checker. Not thread-safe. */
    public static final class Builder {
        private final Model model;
        private @Nullable Object initial;
        private NullRead nullRead = NullRead.UNSET;

        private Builder(Model model) {
            this.model = Objects.requireNonNull(model, "model");
        }

        /** Sets the initial state of every key as a JSON value. Null selects the model's default. */
        public Builder initial(@Nullable Object value) {
            this.initial = value;
            return this;
        }

        /** Sets how an {@code ok} read of null is interpreted. Defaults to {@link NullRead#UNSET}. */
        public Builder nullRead(NullRead meaning) {
            this.nullRead = Objects.requireNonNull(meaning, "nullRead");
            return this;
        }

        /**
         * Builds the checker.
         *
         * @throws NotInModelException if the initial value is not a state of the model
         */
        public Linearizable build() {
            return new Linearizable(this);
        }
    }

    /** The details of a result. The lists hold only the first few keys. */
    public record Details(
            String model,
            long operations,
            long keys,
            Optional<Long> invalidKeyCount,
            Optional<List<@Nullable Object>> invalidKeys,
            Optional<Long> unknownKeyCount,
            Optional<List<@Nullable Object>> unknownKeys) {}

    /** The details that all evidence has, with the indices of the illegal completion and of its invocation. */
    public record FailingCall(@Nullable Object key, String model, long failing, long failingInvocation) {}

    /**
     * The further details of evidence that is invalid on its own.
     *
     * @param initial the initial state
     * @param replacedBy the index of the invocation that overwrote the observed value, if known
     * @param lastState all states that the failing call could have observed, or empty if there are too many
     * @param paths up to 8 orders of the shown calls that lead to the failing call, each limited to its last 100 steps
     * @param operations the number of calls shown
     * @param operationsBefore the number of calls on the key up to the failure
     * @param confirmed whether a second, simpler search also found the shown calls invalid
     */
    public record Proof(
            @Nullable Object initial,
            Optional<Long> replacedBy,
            List<@Nullable Object> lastState,
            List<List<Step>> paths,
            long operations,
            long operationsBefore,
            boolean confirmed) {}

    /** A linearized call: the index of its invocation, and the resulting state. */
    public record Step(long operation, @Nullable Object state) {}
}
