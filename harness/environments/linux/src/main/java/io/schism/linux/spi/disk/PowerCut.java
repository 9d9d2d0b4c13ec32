package io.schism.linux.spi.disk;

import java.util.Locale;

/**
 * Selects one of the states in which a power failure can leave a disk. Synced data always survives, a sector is written
 * entirely or not at all, and no file shows the data of another.
 *
 * <p>A journal orders the growth of files with the directory changes. A kind therefore either undoes directory changes
 * or keeps unsynced data, but never both.
 *
 * @param amount a percentage, a count or a seed, depending on the kind
 */
public record PowerCut(Kind kind, int amount) {
    /** Loses all unsynced data, and undoes no rename or removal. */
    public static final PowerCut PLAIN = new PowerCut(Kind.UNDO, 0);

    /** What becomes of the unsynced changes. */
    public enum Kind {
        /** The latest percentage of the renames and removals is undone, with all that followed them. */
        UNDO,
        /** The latest percentage of all directory changes is undone, including creations and truncations. */
        REWIND,
        /** A number of pages survives at the start of each file's unsynced part. */
        PAGES,
        /** A percentage of each file's unsynced part survives, up to a sector boundary within it. */
        TEAR,
        /** Each file has its new size, but only a percentage of its unsynced part. Added space reads as zeros. */
        ZEROS,
        /** A seed decides for each file whether it keeps nothing, everything, or its size and arbitrary sectors. */
        SCATTER;

        /** Returns the name in schedules. */
        public String id() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Parses the form that {@link #toString} returns. An empty text is {@link #PLAIN}. */
    public static PowerCut parse(String text) {
        if (text.isEmpty()) {
            return PLAIN;
        }
        String[] parts = text.split("=", 2);
        return new PowerCut(Kind.valueOf(parts[0].toUpperCase(Locale.ROOT)), Integer.parseInt(parts[1]));
    }

    double share() {
        return amount / 100.0;
    }

    /** Returns a text such as {@code tear=50}. */
    @Override
    public String toString() {
        return kind.id() + "=" + amount;
    }
}
