package io.schism.results.spi.format;

import java.util.List;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonSubTypes;
import shaded.schism.com.fasterxml.jackson.annotation.JsonTypeInfo;

/** The violations of one kind in a run, or one exceeded limit. */
public record StoredFailure(
        String checker,
        String anomaly,
        @Omissible String cause,
        String bug,
        long count,
        String message,
        @Omissible List<String> nodes,
        @Omissible @Nullable Long timeNanos,
        @Omissible @Nullable Boolean unexamined,
        Basis comparison,
        @Omissible String systemFailure) {

    /** The evidence on whether the reference build has a failure too. */
    @JsonTypeInfo(
            use = JsonTypeInfo.Id.NAME,
            include = JsonTypeInfo.As.EXISTING_PROPERTY,
            property = "basis",
            visible = true)
    @JsonSubTypes({
        @JsonSubTypes.Type(
                value = Plain.class,
                names = {"no-reference", "same-build", "known-in-reference", "of-library", "unattributed", "reproduced"
                }),
        @JsonSubTypes.Type(value = Sampled.class, name = "sampled"),
        @JsonSubTypes.Type(value = OfSettings.class, name = "settings"),
        @JsonSubTypes.Type(value = NotKept.class, name = "not-kept"),
        @JsonSubTypes.Type(value = Regression.class, name = "regression")
    })
    public sealed interface Basis {}

    /** Evidence that its name describes in full. */
    public record Plain(String basis) implements Basis {}

    /** Trials on both builds. */
    public record Sampled(
            String basis,
            Rate build,
            Rate reference,
            boolean seenOnReference,
            int ordinal,
            @Omissible @Nullable Boolean parksDiffered,
            @Omissible @Nullable Sampled decidedBy)
            implements Basis {}

    /** Trials with fewer settings. */
    public record OfSettings(
            String basis,
            String outcome,
            boolean counts,
            List<Setting> settings,
            String symptom,
            Rate with,
            Rate without)
            implements Basis {}

    /** A setting that a failure needs. */
    public record Setting(String spelling, String file) {}

    /** A data directory that the deployment does not keep. */
    public record NotKept(String basis, String directory, String reason, String hint, String file) implements Basis {}

    /** A failure that is supposed to be fixed. */
    public record Regression(String basis, String reason) implements Basis {}

    /** The trials of one build. */
    public record Rate(long failed, long played) {}
}
