package io.schism.nightly.internal.triage;

import io.schism.core.spi.verdict.StatusRule;
import io.schism.nightly.internal.format.OtherShards;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.store.ComparisonFormats;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.ReferenceEvidence.Sampled;
import io.schism.results.spi.verdict.Status;
import io.schism.results.spi.verdict.Trials;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What some runs have shown about one failure on one target. Its size does not depend on the number of runs. Immutable.
 *
 * @param bug what the failure has in common with the same one in other environments; empty if nothing has
 * @param first when the first run started in which it has each status
 * @param onReference whether the reference is known to have it
 * @param verdicts the trials that have shown it to be old or new, if any have
 * @param pool the sum of all its trials; null if it has had none
 */
record FailureTally(
        String target,
        String id,
        String bug,
        Map<Status, Instant> first,
        boolean onReference,
        Map<Status, Sampled> verdicts,
        @Nullable Pool pool) {

    /**
     * The sum of the trials of several runs. Each run repeats its own faults, on both builds in turn.
     *
     * @param series the number of runs with trials
     * @param unpaired the failures of the tested build that the reference has not had its turn for
     * @param began when the first of those runs started
     * @param ordinal the {@linkplain Sampled#ordinal ordinal} of that run's comparison
     */
    record Pool(long series, Trials build, Trials reference, long unpaired, Instant began, int ordinal) {
        /** The sum is a further comparison. It gets a fixed part of the significance level of its first series. */
        private static final int ORDINAL_FACTOR = 2;

        /** Up to this p-value, the sum reopens a failure that earlier trials showed to be old. */
        private static final double REOPENS = 0.001;

        static Pool of(Sampled trials, Instant started) {
            long lead = Math.max(0, trials.build().played() - trials.reference().played());
            long unpaired = Math.min(lead, trials.build().failed());
            return new Pool(1, trials.build(), trials.reference(), unpaired, started, trials.ordinal());
        }

        static Pool read(OtherShards.Pool sum) {
            Trials build = ComparisonFormats.read(sum.build());
            Trials reference = ComparisonFormats.read(sum.reference());
            return new Pool(sum.series(), build, reference, sum.unpaired(), sum.began(), sum.ordinal());
        }

        OtherShards.Pool stored() {
            return new OtherShards.Pool(
                    series,
                    ComparisonFormats.stored(build),
                    ComparisonFormats.stored(reference),
                    unpaired,
                    began,
                    ordinal);
        }

        Pool plus(Pool other) {
            Pool earlier = Collections.min(List.of(this, other), Comparator.comparing(Pool::began));
            return new Pool(
                    series + other.series,
                    build.plus(other.build),
                    reference.plus(other.reference),
                    unpaired + other.unpaired,
                    earlier.began,
                    earlier.ordinal);
        }

        /**
         * Returns the evidence for a status. Unpaired failures cannot make a failure new, because some faults provoke
         * it more often than others, on either build.
         */
        Sampled evidenceFor(Status status, boolean onReference) {
            long excluded = status == Status.NEW ? unpaired : 0;
            Trials counted = new Trials(build.failed() - excluded, build.played() - excluded);
            return new Sampled(counted, reference, onReference, ordinal * ORDINAL_FACTOR);
        }

        boolean contradictsOld() {
            return StatusRule.pValue(evidenceFor(Status.NEW, true)) <= REOPENS;
        }
    }

    /** Returns the tally of one run. */
    static FailureTally of(
            String target, String id, String bug, Status status, ReferenceEvidence evidence, Instant started) {
        Map<Status, Instant> first = Map.of(status, started);
        if (status == Status.ACCEPTED || !(evidence instanceof Sampled trials)) {
            return new FailureTally(target, id, bug, first, status == Status.OLD, Map.of(), null);
        }
        return new FailureTally(
                target,
                id,
                bug,
                first,
                trials.seenOnReference() || trials.reference().failed() > 0,
                status == Status.UNDECIDED ? Map.of() : Map.of(status, trials.deciding()),
                trials.played() == 0 ? null : Pool.of(trials, started));
    }

    static FailureTally read(OtherShards.Tally stored) {
        Function<String, Status> status = name -> StoredFormat.constant(Status.class, name);
        return new FailureTally(
                stored.target(),
                stored.id(),
                stored.bug(),
                convert(stored.first(), status, time -> time),
                stored.onReference(),
                convert(stored.verdicts(), status, ComparisonFormats::readTrials),
                stored.pool() == null ? null : Pool.read(stored.pool()));
    }

    OtherShards.Tally stored() {
        return new OtherShards.Tally(
                target,
                id,
                bug,
                convert(first, Status::id, time -> time),
                onReference,
                convert(verdicts, Status::id, ComparisonFormats::storedTrials),
                pool == null ? null : pool.stored());
    }

    private static <K, V, L, W> Map<L, W> convert(Map<K, V> map, Function<K, L> ofKey, Function<V, W> ofValue) {
        Map<L, W> converted = new LinkedHashMap<>();
        map.forEach((key, value) -> converted.put(ofKey.apply(key), ofValue.apply(value)));
        return converted;
    }

    /** Returns the sum with another tally of the same failure. */
    FailureTally plus(FailureTally other) {
        return new FailureTally(
                target,
                id,
                bug,
                merge(first, other.first, BinaryOperator.minBy(Comparator.naturalOrder())),
                onReference || other.onReference,
                merge(verdicts, other.verdicts, BinaryOperator.maxBy(Comparator.comparingLong(Sampled::played))),
                pool == null ? other.pool : other.pool == null ? pool : pool.plus(other.pool));
    }

    private static <V> Map<Status, V> merge(Map<Status, V> some, Map<Status, V> others, BinaryOperator<V> choice) {
        Map<Status, V> merged = new EnumMap<>(Status.class);
        merged.putAll(some);
        others.forEach((status, value) -> merged.merge(status, value, choice));
        return merged;
    }

    /** Returns trials that show the failure to be old or new: their sum, or else those that once did. */
    Optional<Sampled> proofOf(Status status) {
        Optional<Pool> several = Optional.ofNullable(pool).filter(sum -> sum.series > 1);
        if (status == Status.OLD && several.filter(Pool::contradictsOld).isPresent()) {
            return Optional.empty();
        }
        return several.map(sum -> sum.evidenceFor(status, onReference))
                .filter(sum -> StatusRule.of(sum) == status)
                .or(() -> Optional.ofNullable(verdicts.get(status)));
    }

    /** Returns the number of runs with trials. */
    long series() {
        return pool == null ? 0 : pool.series;
    }
}
