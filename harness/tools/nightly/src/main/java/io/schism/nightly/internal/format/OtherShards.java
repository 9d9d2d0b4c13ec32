package io.schism.nightly.internal.format;

import io.schism.results.spi.format.StoredFailure.Rate;
import io.schism.results.spi.format.StoredFailure.Sampled;
import io.schism.results.spi.format.StoredFormat;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The content of {@code .other-shards.json}, which states no version. */
public record OtherShards(List<Tally> tallies, Map<String, Double> episodes) {
    public static final StoredFormat<OtherShards> FORMAT = StoredFormat.of(OtherShards.class);

    /** What some runs have shown about one failure. The keys of its maps are statuses. */
    public record Tally(
            String target,
            String id,
            String bug,
            Map<String, Instant> first,
            boolean onReference,
            Map<String, Sampled> verdicts,
            @Nullable Pool pool) {}

    /** The sum of the trials of several runs. */
    public record Pool(long series, Rate build, Rate reference, long unpaired, Instant began, int ordinal) {}
}
