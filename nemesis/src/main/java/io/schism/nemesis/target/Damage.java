package io.schism.nemesis.target;

import java.util.Locale;

/**
 * A corruption to apply to the files of a stopped node.
 *
 * @param part the files to corrupt
 * @param harm the kind of corruption
 * @param bits the number of bits to flip for {@link Harm#FLIP}; at least 1
 */
public record Damage(Part part, Harm harm, int bits) {
    public Damage {
        if (bits < 1) {
            throw new IllegalArgumentException("bits (" + bits + ") must be 1 or more");
        }
    }

    /**
     * The result of corrupting a file.
     *
     * @param sentence a description, such as {@code "3 bits of wal/0-0.wal flipped"}
     * @param changed the number of bytes changed or removed, verified by reading the file; greater than 0
     */
    public record Done(String sentence, long changed) {}

    /** The files to corrupt. */
    public enum Part {
        /** The write-ahead log. */
        WAL,
        /** The snapshot. */
        SNAPSHOT
    }

    /** The kind of corruption. */
    public enum Harm {
        /** Flips a few bits. */
        FLIP,
        /** Truncates the file. */
        TRUNCATE
    }

    /** Returns the variant name, such as {@code flip-wal} or {@code truncate-snapshot}. */
    public String word() {
        return (harm + "-" + part).toLowerCase(Locale.ROOT);
    }
}
