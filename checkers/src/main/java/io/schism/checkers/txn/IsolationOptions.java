package io.schism.checkers.txn;

import io.schism.checkers.UsageException;
import io.schism.checkers.txn.DependencyCycle.Order;
import io.schism.checkers.txn.TransactionTable.Codes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The consistency models that an isolation checker verifies, and the assumptions that it may make. The defaults are
 * strict serializability, no additional anomalies, no assumptions about the version order, and unknown initial values.
 * Immutable.
 */
public final class IsolationOptions {
    private final Set<String> consistencyModels;
    private final Set<String> anomalies;
    private final boolean sequentialKeys;
    private final boolean linearizableKeys;
    private final boolean writesFollowReads;
    private final Map<Long, Long> transactionOrder;
    private final boolean emptyAtStart;
    private final @Nullable Object initial;
    private final int directEdges;

    private IsolationOptions(Builder builder) {
        this.consistencyModels = Set.copyOf(builder.consistencyModels);
        this.anomalies = Set.copyOf(builder.anomalies);
        this.sequentialKeys = builder.sequentialKeys;
        this.linearizableKeys = builder.linearizableKeys;
        this.writesFollowReads = builder.writesFollowReads;
        this.transactionOrder = Map.copyOf(builder.transactionOrder);
        this.emptyAtStart = builder.emptyAtStart;
        this.initial = builder.initial;
        this.directEdges = builder.directEdges;
    }

    public static IsolationOptions ofDefaults() {
        return builder().build();
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Returns whether a consistency model is, or is stronger than, another. False if either is unknown. */
    public static boolean includes(String model, String weaker) {
        return Lattice.models().contains(model) && Lattice.includes(List.of(model), weaker);
    }

    Set<String> forbidden() {
        Set<String> forbidden = Lattice.forbiddenBy(consistencyModels);
        forbidden.addAll(Lattice.implying(anomalies));
        return forbidden;
    }

    /** Returns whether any consistency model was requested, rather than only a list of anomalies. */
    boolean hasModels() {
        return !consistencyModels.isEmpty();
    }

    /** Returns the isolation levels that a valid history must satisfy, each with some version order. */
    List<IsolationLevel> levels() {
        return IsolationLevel.requiredBy(consistencyModels);
    }

    /**
     * Returns the requested models that the checker cannot check: they forbid no known anomaly, and no checkable
     * requested model implies them.
     */
    List<String> uncheckedModels() {
        List<String> checked = consistencyModels.stream()
                .filter(model -> !Lattice.forbiddenBy(List.of(model)).isEmpty())
                .toList();
        return consistencyModels.stream()
                .filter(model -> !Lattice.includes(checked, model))
                .sorted()
                .toList();
    }

    /**
     * Returns which edges the dependency graph needs besides data dependencies to detect the forbidden anomalies:
     * real-time order, process order or none.
     */
    Order order() {
        Set<String> forbidden = forbidden();
        for (Order order : List.of(Order.REALTIME, Order.PROCESS)) {
            if (forbidden.stream().anyMatch(anomaly -> anomaly.endsWith(order.suffix()))) {
                return order;
            }
        }
        return Order.NONE;
    }

    boolean sequentialKeys() {
        return sequentialKeys;
    }

    boolean linearizableKeys() {
        return linearizableKeys;
    }

    boolean writesFollowReads() {
        return writesFollowReads;
    }

    Map<Long, Long> transactionOrder() {
        return transactionOrder;
    }

    boolean emptyAtStart() {
        return emptyAtStart;
    }

    /** Returns the initial value of every register, encoded by {@code codes}, or null if that value is unknown. */
    @Nullable Long initialCode(Codes codes) {
        return initial == null && !emptyAtStart ? null : (Long) codes.code(initial);
    }

    /**
     * Returns the maximum number of reader-writer pairs that get direct anti-dependency edges. More pairs are connected
     * through auxiliary vertices; see {@link DependencyGraph}.
     */
    int directEdges() {
        return directEdges;
    }

    /** Builds {@link IsolationOptions}. Not thread-safe. */
    public static final class Builder {
        private Set<String> consistencyModels = Set.of("strict-serializable");
        private Set<String> anomalies = Set.of();
        private boolean sequentialKeys;
        private boolean linearizableKeys;
        private boolean writesFollowReads;
        private Map<Long, Long> transactionOrder = Map.of();
        private boolean emptyAtStart;
        private @Nullable Object initial;
        private int directEdges = 64;

        private Builder() {}

        /**
         * Sets the consistency models to check, replacing the previous ones. With no models, only {@link #anomalies}
         * are forbidden.
         *
         * @throws UsageException if a name is unknown; the message lists the valid names
         */
        public Builder consistencyModels(String... names) {
            consistencyModels = known("consistency model", Lattice.models(), names);
            return this;
        }

        /**
         * Sets the anomalies to forbid in addition to those that the models forbid.
         *
         * @throws UsageException if a name is unknown; the message lists the valid names
         */
        public Builder anomalies(String... names) {
            anomalies = known("anomaly", Lattice.anomalies(), names);
            return this;
        }

        /** Assumes that each key is sequentially consistent, so process order implies version order. Registers only. */
        public Builder sequentialKeys(boolean assumed) {
            sequentialKeys = assumed;
            return this;
        }

        /** Assumes that each key is linearizable, so real-time order implies version order. Registers only. */
        public Builder linearizableKeys(boolean assumed) {
            linearizableKeys = assumed;
            return this;
        }

        /**
         * Assumes that writes follow reads: a transaction's write of a key follows the version that it read. Registers
         * only.
         */
        public Builder wfrKeys(boolean assumed) {
            writesFollowReads = assumed;
            return this;
        }

        /**
         * Sets the commit order that the database reports, as a map from the history index of a completion or
         * invocation to a sequence number. Transactions without an entry remain unordered. Registers only.
         */
        public Builder transactionOrder(Map<Long, Long> order) {
            transactionOrder = new TreeMap<>(Objects.requireNonNull(order, "order"));
            return this;
        }

        /**
         * Assumes that every key is initially unset, so that reading a value that was never written is an
         * {@code unwritten-read}. Otherwise one such value per key counts as its initial value, unless a read found the
         * key unset.
         */
        public Builder emptyAtStart(boolean assumed) {
            emptyAtStart = assumed;
            return this;
        }

        /** Sets the initial value of every key. The default, null, means unknown. Registers only. */
        public Builder initial(@Nullable Object value) {
            initial = value;
            return this;
        }

        /**
         * Sets {@link IsolationOptions#directEdges()}, so that tests can exercise the auxiliary vertices of the
         * dependency graph with small histories.
         */
        Builder directEdges(int limit) {
            directEdges = limit;
            return this;
        }

        public IsolationOptions build() {
            return new IsolationOptions(this);
        }

        private static Set<String> known(String kind, Set<String> known, String... names) {
            for (String name : names) {
                if (!known.contains(name)) {
                    throw new UsageException(
                            "unknown " + kind + " \"" + name + "\"; use one of " + String.join(", ", known));
                }
            }
            return new TreeSet<>(List.of(names));
        }
    }
}
