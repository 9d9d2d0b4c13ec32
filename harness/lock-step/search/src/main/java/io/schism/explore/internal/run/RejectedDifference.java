package io.schism.explore.internal.run;

import io.schism.explore.internal.search.RandomSearch.Hit;
import java.nio.file.Path;

/**
 * The difference in behavior that fails a run with {@code --expect-same}. Immutable.
 *
 * @param file its schedule
 */
public record RejectedDifference(Hit hit, Path file) {
    /** Returns the length of its schedule. */
    public int steps() {
        return hit.episode().lines().size();
    }
}
