package io.schism.workloads;

import io.schism.checkers.UsageException;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.client.RevisionedStore.MultiVersionStore;
import io.schism.workloads.client.RevisionedStore.RangeStore;
import io.schism.workloads.client.RevisionedStore.TransactionalStore;
import io.schism.workloads.client.WatchableStore;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The configuration of a workload. Immutable. {@link #builder()} defaults to ten processes on five nodes, at 200
 * operations per second for 30 s.
 *
 * @param concurrency the number of concurrent processes
 * @param nodeNames the node names; thread {@code i} is connected to node {@code i mod nodes}
 * @param rate the total operations per second, or 0 for no limit
 * @param timeLimit the duration of the main phase
 * @param seed the seed for all random choices
 * @param operationsPerKey the approximate number of operations on a key before the workload moves on to a new key
 * @param capabilities the interfaces that the system's sessions offer, for workloads that use some optionally
 * @param transactions the shape of generated transactions
 * @param extras the optional features that the system supports
 */
public record WorkloadOptions(
        int concurrency,
        List<String> nodeNames,
        double rate,
        Duration timeLimit,
        long seed,
        int operationsPerKey,
        Set<Class<?>> capabilities,
        TransactionShape transactions,
        Set<Feature> extras) {
    /** The default lifetime of a key in seconds, which is longer than one fault in the default schedule. */
    private static final int KEY_SECONDS = 8;

    public WorkloadOptions {
        positive("concurrency", concurrency);
        nodeNames = List.copyOf(nodeNames);
        positive("nodes", nodeNames.size());
        positive("operationsPerKey", operationsPerKey);
        capabilities = Set.copyOf(capabilities);
        extras = Set.copyOf(extras);
        if (!(rate >= 0) || rate > 1e9) {
            throw new UsageException("rate (" + rate
                    + ") must be between 0 and 1,000,000,000 operations per second; use 0 for no limit");
        }
        if (timeLimit.isNegative() || timeLimit.isZero()) {
            throw new UsageException("time limit (" + timeLimit + ") must be positive");
        }
    }

    /** Returns a builder with the default options. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns whether the system has a capability, such as {@code WatchableStore.class}, or a subtype of it. */
    public boolean supports(Class<?> capability) {
        for (Class<?> offered : capabilities) {
            if (capability.isAssignableFrom(offered)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of nodes. */
    public int nodes() {
        return nodeNames.size();
    }

    /**
     * Returns the number of threads that share an independent key: two per node, or all threads if there are fewer.
     *
     * @throws UsageException if the concurrency cannot be divided into groups of that size
     */
    public int threadsPerKey() {
        int groupSize = 2 * nodes();
        if (concurrency > groupSize && concurrency % groupSize != 0) {
            throw new UsageException("concurrency (" + concurrency + ") must be a multiple of " + groupSize
                    + " (two processes per node for each key), or less than that");
        }
        return Math.min(groupSize, concurrency);
    }

    private static void positive(String name, int value) {
        if (value <= 0) {
            throw new UsageException(name + " (" + value + ") must be positive");
        }
    }

    /** Builds {@link WorkloadOptions}. Not thread-safe. */
    public static final class Builder {
        private int concurrency = 10;
        private List<String> nodes = named(5);
        private double rate = 200;
        private Duration timeLimit = Duration.ofSeconds(30);
        private long seed;
        private int operationsPerKey;
        private Set<Class<?>> capabilities =
                Set.of(RangeStore.class, TransactionalStore.class, MultiVersionStore.class, WatchableStore.class);
        private TransactionShape transactions = TransactionShape.DEFAULT;
        private Set<Feature> extras = Set.of();

        private Builder() {}

        /** Sets the number of concurrent processes. Defaults to 10. */
        public Builder concurrency(int processes) {
            this.concurrency = processes;
            return this;
        }

        private static List<String> named(int number) {
            return IntStream.rangeClosed(1, number).mapToObj(i -> "n" + i).toList();
        }

        /** Sets the number of nodes, which are named {@code n1}, {@code n2}, …. Defaults to 5. */
        public Builder nodes(int number) {
            return nodes(named(number));
        }

        /** Sets the node names. */
        public Builder nodes(List<String> names) {
            this.nodes = names;
            return this;
        }

        /** Sets the total operations per second, or 0 for no limit. Defaults to 200. */
        public Builder rate(double operationsPerSecond) {
            this.rate = operationsPerSecond;
            return this;
        }

        /** Sets the duration of the main phase. Defaults to 30 s. */
        public Builder timeLimit(Duration duration) {
            this.timeLimit = duration;
            return this;
        }

        /** Sets the seed for all random choices. Defaults to 0. */
        public Builder seed(long number) {
            this.seed = number;
            return this;
        }

        /** Sets the approximate number of operations per key. Defaults to 8 s of operations, clamped to 100–2,000. */
        public Builder operationsPerKey(int operations) {
            positive("operationsPerKey", operations);
            this.operationsPerKey = operations;
            return this;
        }

        /** Sets the system's capabilities. Defaults to ranges, transactions, historical reads and watches. */
        public Builder capabilities(Set<Class<?>> offered) {
            this.capabilities = offered;
            return this;
        }

        /** Sets the shape of generated transactions. Defaults to {@link TransactionShape#DEFAULT}. */
        public Builder transactions(TransactionShape shape) {
            this.transactions = shape;
            return this;
        }

        /** Sets the optional features that the system supports. Defaults to none. */
        public Builder extras(Set<Feature> features) {
            this.extras = features;
            return this;
        }

        /**
         * Builds the options.
         *
         * @throws UsageException if an option is out of range; the message names it
         */
        public WorkloadOptions build() {
            int keyOperations = operationsPerKey > 0 ? operationsPerKey : keyOperations();
            return new WorkloadOptions(
                    concurrency, nodes, rate, timeLimit, seed, keyOperations, capabilities, transactions, extras);
        }

        private int keyOperations() {
            if (!(rate > 0)) {
                return 2_000;
            }
            int groups = Math.max(1, concurrency / Math.max(1, Math.min(2 * nodes.size(), concurrency)));
            return (int) Math.max(100, Math.min(2_000, rate * KEY_SECONDS / groups));
        }
    }

    /** Limits a generator to the rate and the duration of these options, with racing writes. */
    public Generator pace(Generator generator) {
        return Generators.timeLimit(timeLimit(), Generators.racing(nodes(), Generators.rate(rate(), generator)));
    }
}
