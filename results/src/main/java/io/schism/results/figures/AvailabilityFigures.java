package io.schism.results.figures;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.availability.Availability;
import io.schism.results.RunInfo;
import io.schism.results.RunRecord;
import io.schism.results.store.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How long no operation succeeded, as measured by the checker {@link Availability}. Times are in milliseconds; null means not measured.
 * Immutable.
 *
 * @param sentence the measurement in words
 * @param longestGap the longest unavailability of reads or writes
 * @param longestGapWithMajority the same while faults left a majority of the nodes alone
 * @param longestCalmGap the same while no fault was in force
 * @param errorsWithoutFault the share of calls that no node served although no fault touched them, from 0 to 1
 * @param read the unavailability of reads; null if there were none, or if an earlier release wrote the verdict
 * @param write the same for writes
 * @param families by family of faults
 * @param faults what each fault cost
 */
public record AvailabilityFigures(
        @JsonProperty("reason") String sentence,
        @JsonProperty("longestGapMs") @Nullable Double longestGap,
        @JsonProperty("longestGapWithMajorityMs") @Nullable Double longestGapWithMajority,
        @JsonProperty("longestGapWithoutFaultMs") @Nullable Double longestCalmGap,
        @Nullable Double errorsWithoutFault,
        @Nullable Gaps read,
        @Nullable Gaps write,
        @JsonProperty("byFamily") Map<String, Family> families,
        List<Downtime> faults) {
    /**
     * The longest unavailability of one kind of operation.
     *
     * @param longest in the whole run
     * @param withMajority while faults left a majority of the nodes in service
     * @param withoutFault while no fault was active
     */
    public record Gaps(
            @JsonProperty("longestGapMs") double longest,
            @JsonProperty("longestGapWithMajorityMs") double withMajority,
            @JsonProperty("longestGapWithoutFaultMs") double withoutFault) {}

    /** Returns the longest read unavailability, or null if it was not measured. */
    public @Nullable Double longestRead() {
        return read == null ? null : (Double) read.longest();
    }

    /** Returns the longest write unavailability, or null if it was not measured. */
    public @Nullable Double longestWrite() {
        return write == null ? null : (Double) write.longest();
    }

    /** What the faults of one family cost. */
    public record Family(
            long faults,
            @JsonProperty("medianDowntimeMs") @Nullable Double medianDowntime,
            @JsonProperty("longestDowntimeMs") @Nullable Double longestDowntime,
            @JsonProperty("medianRecoveryMs") @Nullable Double medianRecovery,
            @JsonProperty("longestRecoveryMs") @Nullable Double longestRecovery) {}

    /**
     * What one fault cost.
     *
     * @param id number of the fault
     * @param readDowntime the longest read unavailability that overlaps the fault
     * @param writeDowntime the same for writes
     * @param recovery from its healing to the next success
     */
    public record Downtime(
            long id,
            @JsonProperty("readDowntimeMs") @Nullable Double readDowntime,
            @JsonProperty("writeDowntimeMs") @Nullable Double writeDowntime,
            @JsonProperty("recoveryMs") @Nullable Double recovery) {}

    /** Returns the metrics in the run's verdict. Measures them now if the run crashed, or if its verdict predates the
     * separation of reads and writes. */
    public static AvailabilityFigures of(RunRecord run) {
        RunInfo info = run.info();
        Availability measuring = info.concurrency() == 0
                ? Availability.ofWhole()
                : Availability.ofNodes(info.nodes(), info.concurrency());
        return of(find(run.result(), measuring.name())
                .filter(stored ->
                        stored.details().containsKey("read") || stored.details().containsKey("write"))
                .orElseGet(() -> measuring.check(run.history(), Budget.ofDefaults())));
    }

    /** The figures in the result of a whole run; empty when availability was not measured. */
    public static Optional<AvailabilityFigures> in(@Nullable CheckResult result) {
        return find(result, Availability.ofWhole().name()).map(AvailabilityFigures::of);
    }

    /** The part of a result that comes from this checker. */
    static Optional<CheckResult> find(@Nullable CheckResult result, String checker) {
        if (result == null) {
            return Optional.empty();
        }
        if (result.checker().equals(checker)) {
            return Optional.of(result);
        }
        return result.parts().stream()
                .flatMap(part -> find(part, checker).stream())
                .findFirst();
    }

    private static AvailabilityFigures of(CheckResult result) {
        Map<String, @Nullable Object> figures = new HashMap<>(result.details());
        figures.put("reason", result.reason());
        return Json.convert(figures, AvailabilityFigures.class);
    }
}
