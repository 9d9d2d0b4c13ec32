package io.schism.nightly.internal.format;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a {@code summary.json} with which a later campaign compares itself.
 *
 * @param knownBugs null in the files of early builds
 */
public record EarlierSummary(
        @Nullable String verdict, @Nullable List<SummaryFile.Listed> knownBugs) {
    public static final String NAME = EarlySummary.NAME;
}
