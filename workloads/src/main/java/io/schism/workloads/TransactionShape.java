package io.schism.workloads;

/**
 * The shape of generated transactions. Immutable.
 *
 * @param longest the maximum number of reads and writes per transaction
 * @param keys the number of keys that are active at a time
 * @param writesPerKey the number of writes after which a key is replaced by a new one
 */
public record TransactionShape(int longest, int keys, int writesPerKey) {
    /** The default: one to four operations per transaction, six active keys, and 64 writes per key. */
    public static final TransactionShape DEFAULT = new TransactionShape(4, 6, 64);

    public TransactionShape {
        if (longest < 1 || keys < 1 || writesPerKey < 1) {
            throw new IllegalArgumentException("longest (" + longest + "), keys (" + keys + ") and writesPerKey ("
                    + writesPerKey + ") must be positive");
        }
    }
}
