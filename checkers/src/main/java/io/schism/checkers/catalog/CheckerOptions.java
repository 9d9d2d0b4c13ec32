package io.schism.checkers.catalog;

import io.schism.checkers.UsageException;
import io.schism.checkers.model.NullRead;
import io.schism.checkers.txn.IsolationOptions;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Options for the checkers in {@link CheckerCatalog}. Immutable.
 *
 * @param initial the initial value as a JSON value, or null for the checker's default
 * @param nullRead how a model interprets an {@code ok} read of null
 * @param consistency the consistency models to check, by Elle's names; empty means strict serializability, and
 *     {@code none} checks only {@code anomalies}
 * @param anomalies additional anomalies to look for, by Elle's names
 * @param linearizableKeys whether to infer version orders by assuming that each key is linearizable
 * @param sequentialKeys whether to infer version orders by assuming that each key is sequentially consistent
 * @param wfrKeys whether to infer version orders by assuming that writes follow reads within a transaction
 * @param negativeBalances whether accounts may be overdrawn
 * @param ownRun whether Schism recorded the history, in which case the store started empty and the clients were those
 *     of a built-in workload
 */
public record CheckerOptions(
        @Nullable Object initial,
        NullRead nullRead,
        List<String> consistency,
        List<String> anomalies,
        boolean linearizableKeys,
        boolean sequentialKeys,
        boolean wfrKeys,
        boolean negativeBalances,
        boolean ownRun) {
    /** The {@code consistency} value that checks no model, only the listed anomalies. */
    private static final String NONE = "none";

    public CheckerOptions {
        Objects.requireNonNull(nullRead, "nullRead");
        consistency = List.copyOf(consistency);
        anomalies = List.copyOf(anomalies);
    }

    /** Identifies an option and its command-line flag. */
    public enum Name {
        INITIAL("--initial"),
        NULL_READ("--null-read"),
        CONSISTENCY("--consistency"),
        ANOMALIES("--anomalies"),
        LINEARIZABLE_KEYS("--linearizable-keys"),
        SEQUENTIAL_KEYS("--sequential-keys"),
        WFR_KEYS("--wfr-keys"),
        NEGATIVE_BALANCES("--negative-balances");

        /** The options of the linearizability models. */
        public static final Set<Name> MODEL_OPTIONS = Collections.unmodifiableSet(EnumSet.of(INITIAL, NULL_READ));

        /** The options of the list-append checker, which needs no assumptions to learn the version order. */
        public static final Set<Name> LIST_APPEND_OPTIONS =
                Collections.unmodifiableSet(EnumSet.of(CONSISTENCY, ANOMALIES));

        /** The options of the rw-register checker. */
        public static final Set<Name> RW_REGISTER_OPTIONS = Collections.unmodifiableSet(
                EnumSet.of(INITIAL, CONSISTENCY, ANOMALIES, LINEARIZABLE_KEYS, SEQUENTIAL_KEYS, WFR_KEYS));

        /** The options of the bank checker. */
        public static final Set<Name> BANK_OPTIONS =
                Collections.unmodifiableSet(EnumSet.of(INITIAL, NEGATIVE_BALANCES));

        private final String flag;

        Name(String flag) {
            this.flag = flag;
        }

        /** Returns the command-line flag, such as {@code --initial}. */
        public String flag() {
            return flag;
        }
    }

    /**
     * Returns the defaults: the checker's own initial value, null reads taken literally, strict serializability, and no
     * assumptions about version orders.
     */
    public static CheckerOptions ofDefaults() {
        return new CheckerOptions(null, NullRead.UNSET, List.of(), List.of(), false, false, false, false, false);
    }

    /** Returns the options that differ from their defaults. */
    public Set<Name> overrides() {
        Set<Name> overrides = EnumSet.noneOf(Name.class);
        add(overrides, Name.INITIAL, initial != null);
        add(overrides, Name.NULL_READ, nullRead != NullRead.UNSET);
        add(overrides, Name.CONSISTENCY, !consistency.isEmpty());
        add(overrides, Name.ANOMALIES, !anomalies.isEmpty());
        add(overrides, Name.LINEARIZABLE_KEYS, linearizableKeys);
        add(overrides, Name.SEQUENTIAL_KEYS, sequentialKeys);
        add(overrides, Name.WFR_KEYS, wfrKeys);
        add(overrides, Name.NEGATIVE_BALANCES, negativeBalances);
        return overrides;
    }

    private static void add(Set<Name> names, Name name, boolean overrides) {
        if (overrides) {
            names.add(name);
        }
    }

    /**
     * Converts these options to those of the transactional checkers, list-append and rw-register.
     *
     * @throws UsageException if a consistency model or anomaly is unknown
     */
    public IsolationOptions.Builder isolation() {
        IsolationOptions.Builder builder = IsolationOptions.builder()
                .anomalies(anomalies.toArray(new String[0]))
                .linearizableKeys(linearizableKeys)
                .sequentialKeys(sequentialKeys)
                .wfrKeys(wfrKeys)
                .initial(initial)
                .emptyAtStart(ownRun && initial == null);
        if (consistency.equals(List.of(NONE))) {
            builder.consistencyModels();
        } else if (!consistency.isEmpty()) {
            builder.consistencyModels(consistency.toArray(new String[0]));
        }
        return builder;
    }

    /** Returns a copy with the given JSON value as the initial value. */
    public CheckerOptions withInitial(@Nullable Object value) {
        return with(value, consistency, negativeBalances, ownRun);
    }

    /** Returns a copy that checks the given consistency models. */
    public CheckerOptions withConsistency(List<String> models) {
        return with(initial, models, negativeBalances, ownRun);
    }

    /** Returns a copy that allows or forbids overdrawn accounts. */
    public CheckerOptions withNegativeBalances(boolean allowed) {
        return with(initial, consistency, allowed, ownRun);
    }

    /** Returns a copy that states whether Schism recorded the history. */
    public CheckerOptions withOwnRun(boolean own) {
        return with(initial, consistency, negativeBalances, own);
    }

    private CheckerOptions with(@Nullable Object value, List<String> models, boolean overdrawn, boolean own) {
        return new CheckerOptions(
                value, nullRead, models, anomalies, linearizableKeys, sequentialKeys, wfrKeys, overdrawn, own);
    }
}
