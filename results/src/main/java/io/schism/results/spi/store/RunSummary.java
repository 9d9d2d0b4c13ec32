package io.schism.results.spi.store;

import io.schism.base.spi.json.JsonStreams;
import io.schism.checkers.Verdict;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.format.StoredVerdict;
import io.schism.results.spi.run.RunInfo;
import java.nio.file.Files;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.core.JsonParser;
import shaded.schism.tools.jackson.core.JsonToken;
import shaded.schism.tools.jackson.core.ObjectReadContext;
import shaded.schism.tools.jackson.core.json.JsonFactory;

/**
 * An entry in a list of runs. Immutable.
 *
 * @param id the run's path in the store: {@code register/20261120T153012Z-42}
 * @param directory the run directory
 * @param info the run's parameters, or null if {@code run.json} is missing or corrupt
 * @param verdict the verdict, or null if the run crashed or is in progress
 * @param reason the reason for the verdict, or an empty string
 */
public record RunSummary(
        String id,
        RunDirectory directory,
        @Nullable RunInfo info,
        @Nullable Verdict verdict,
        String reason) {
    private static final JsonFactory FACTORY = JsonStreams.factory().build();
    private static final int VERDICT_VERSION = StoredVerdict.FORMAT.version();
    private static final String DAMAGED_VERDICT = "verdict.json is damaged";

    static RunSummary of(String id, RunDirectory run) {
        Optional<RunInfo> info;
        try {
            info = run.readInfo();
        } catch (RunStoreException e) {
            return new RunSummary(
                    id,
                    run,
                    null,
                    Verdict.UNKNOWN,
                    e.refusal().or(() -> StoredJson.parserFailure(e)).orElse("test.yaml or run.json is damaged"));
        }
        Verdict verdict = null;
        String reason = "";
        if (Files.isRegularFile(run.verdictFile())) {
            verdict = Verdict.UNKNOWN; // a damaged file must not count as a pass
            try (JsonParser parser = FACTORY.createParser(
                    ObjectReadContext.empty(), run.verdictFile().toFile())) {
                reason = DAMAGED_VERDICT;
                parser.nextToken();
                while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                    String name = parser.currentName();
                    String value = parser.nextStringValue();
                    if (value != null && name.equals("verdict")) {
                        verdict = StoredJson.verdict(value);
                    }
                    if (value != null && name.equals("reason")) {
                        reason = value;
                    }
                    if (name.equals(StoredFormat.VERSION_KEY) && parser.getValueAsLong() > VERDICT_VERSION) {
                        verdict = Verdict.UNKNOWN;
                        reason = "verdict.json " + StoredFormat.newer(parser.getValueAsLong(), VERDICT_VERSION);
                        break;
                    }
                    parser.skipChildren();
                }
            } catch (JacksonException e) {
                verdict = Verdict.UNKNOWN;
                reason = DAMAGED_VERDICT;
            }
        }
        return new RunSummary(id, run, info.orElse(null), verdict, reason);
    }

    /** Returns whether one of the run's files could not be read. */
    boolean isDamaged() {
        return info == null || reason.equals(DAMAGED_VERDICT);
    }
}
