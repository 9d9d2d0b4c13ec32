package io.schism.nightly.internal.store;

import io.schism.checkers.Verdict;
import io.schism.results.spi.verdict.Failure;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonInclude;
import shaded.schism.tools.jackson.core.JsonGenerator;
import shaded.schism.tools.jackson.databind.SerializationContext;
import shaded.schism.tools.jackson.databind.ValueSerializer;
import shaded.schism.tools.jackson.databind.annotation.JsonDeserialize;
import shaded.schism.tools.jackson.databind.annotation.JsonSerialize;
import shaded.schism.tools.jackson.databind.util.StdConverter;

/**
 * What the checkers found in a {@link CampaignRun}, before a baseline is applied. Immutable.
 *
 * @param verdict the verdict, or null if the run ended without one
 * @param reason the reason for the verdict, or the error
 * @param failures the violations and exceeded limits, by kind; never empty if the run is invalid
 * @param incomplete why the run is inconclusive; empty if it is not. An invalid run can also be inconclusive.
 * @param starved the missed deadlines that other runs may have caused; they need a retry, and are not failures
 */
public record RunFindings(
        @JsonSerialize(nullsUsing = MissingVerdictSerializer.class)
        @JsonDeserialize(converter = VerdictConverter.class)
        @Nullable Verdict verdict,

        String reason,
        List<Failure> failures,
        String incomplete,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Failure> starved) {
    /** The value stored in {@code campaign.jsonl} in place of the verdict if the run ended without one. */
    static final String FAILED = "failed";

    public RunFindings {
        failures = verdict == Verdict.INVALID && failures.isEmpty()
                ? List.of(CampaignRun.unidentifiedFailure(reason))
                : List.copyOf(failures);
        if (incomplete.isEmpty() && (verdict == null || verdict == Verdict.UNKNOWN)) {
            incomplete = reason.isEmpty() ? "no reason was recorded" : reason;
        }
        starved = List.copyOf(starved);
    }

    /** Creates the findings of a run that was not starved. */
    public RunFindings(@Nullable Verdict verdict, String reason, List<Failure> failures, String incomplete) {
        this(verdict, reason, failures, incomplete, List.of());
    }

    RunFindings withFailures(List<Failure> others) {
        return new RunFindings(verdict, reason, others, incomplete, starved);
    }

    RunFindings inconclusiveBecause(String why) {
        return new RunFindings(verdict, reason, failures, why, starved);
    }

    RunFindings withStarved(Predicate<Failure> mayBeStarved) {
        List<Failure> doubtful = failures.stream().filter(mayBeStarved).toList();
        if (doubtful.isEmpty()) {
            return this;
        }
        List<Failure> certain =
                failures.stream().filter(failure -> !doubtful.contains(failure)).toList();
        String doubt = "other runs of the campaign may have starved this one: "
                + doubtful.get(0).message();
        return certain.isEmpty()
                ? new RunFindings(Verdict.UNKNOWN, doubt, certain, doubt, doubtful)
                : new RunFindings(verdict, certain.get(0).message(), certain, doubt, doubtful);
    }

    private static final class MissingVerdictSerializer extends ValueSerializer<Object> {
        @Override
        public void serialize(Object none, JsonGenerator generator, SerializationContext context) {
            generator.writeString(FAILED);
        }
    }

    private static final class VerdictConverter extends StdConverter<String, @Nullable Verdict> {
        @Override
        public @Nullable Verdict convert(String status) {
            return status.equals(FAILED) ? null : Verdict.valueOf(status.toUpperCase(Locale.ROOT));
        }
    }
}
