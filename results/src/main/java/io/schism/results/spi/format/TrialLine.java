package io.schism.results.spi.format;

import java.util.Map;

/**
 * A line of {@code trials.jsonl}, from which {@code shrink} and {@code bisect} resume.
 *
 * @param key identifies the recording and the build
 * @param finding {@code failed}, {@code passed} or {@code inconclusive}
 * @param divergence why the recording was not followed; empty if it was
 * @param directory the run directory; empty if there is none
 */
public record TrialLine(
        String key,
        String finding,
        String verdict,
        String reason,
        String divergence,
        String directory,
        Map<String, Object> details) {
    public static final StoredFormat<TrialLine> FORMAT = StoredFormat.of(TrialLine.class);
}
