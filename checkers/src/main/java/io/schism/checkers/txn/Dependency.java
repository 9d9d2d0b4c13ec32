package io.schism.checkers.txn;

/**
 * An edge of a {@link Polygraph}. Transactions and versions are numbered as in {@link Accesses}.
 *
 * @param subject the version, or the index of the known write order, that causes the edge; see {@link Kind}
 * @param literal the SAT literal for the order of two versions that the edge assumes, or 0 if the edge always holds
 */
record Dependency(Kind kind, int from, int to, int subject, int literal) {
    enum Kind {
        /** {@code to} read the version {@code subject}, which {@code from} wrote. */
        WR,
        /** {@code to} overwrote the version {@code subject}, which {@code from} wrote. */
        WW,
        /** {@code to} overwrote the version {@code subject}, which {@code from} read. */
        RW,
        /**
         * {@code from} precedes {@code to} in the {@link CommittedTransactions.Chain} with the index {@code subject}.
         */
        KNOWN_WW,
        /** One process ran {@code from} before {@code to}. */
        PROCESS,
        /** {@code from} completed before the invocation of {@code to}, and so before all later invocations. */
        COMPLETED,
        /** Real-time order: {@code to} is the next transaction to be invoked after {@code from} was invoked. */
        NEXT_INVOCATION,
        /** Links a transaction's invocation to its start; {@code from} and {@code to} are the same transaction. */
        INVOKED,
        /** Links a transaction's start to its commit; {@code from} and {@code to} are the same transaction. */
        RUNS
    }
}
