package io.schism.checkers.store;

import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Inclusive bounds on the mod_revision and create_revision of the entries that a {@link StoreRequest.Get} returns. A
 * bound of 0 is no bound. The filter applies before the limit, and does not affect the count. In a history it is a list
 * of the four bounds.
 */
public record RevisionFilter(long minModified, long maxModified, long minCreated, long maxCreated) {
    private static final List<String> FIELDS =
            List.of("min_mod_revision", "max_mod_revision", "min_create_revision", "max_create_revision");

    static RevisionFilter of(@Nullable Object json) {
        if (json instanceof List<?> list
                && list.size() == 4
                && list.get(0) instanceof Long minModified
                && list.get(1) instanceof Long maxModified
                && list.get(2) instanceof Long minCreated
                && list.get(3) instanceof Long maxCreated) {
            return new RevisionFilter(minModified, maxModified, minCreated, maxCreated);
        }
        throw new IllegalArgumentException(json + " is not a revision filter; expected a list such as [5, 9, 0, 0]");
    }

    List<Long> json() {
        return List.of(minModified, maxModified, minCreated, maxCreated);
    }

    /** Returns whether an entry is within all bounds. */
    public boolean accepts(Entry entry) {
        return within(entry.modRevision(), minModified, maxModified)
                && within(entry.createRevision(), minCreated, maxCreated);
    }

    private static boolean within(long revision, long min, long max) {
        return revision >= min && (max == 0 || revision <= max);
    }

    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(", ");
        List<Long> bounds = json();
        for (int i = 0; i < bounds.size(); i++) {
            if (bounds.get(i) != 0) {
                text.add(FIELDS.get(i) + "=" + bounds.get(i));
            }
        }
        return text.toString();
    }
}
