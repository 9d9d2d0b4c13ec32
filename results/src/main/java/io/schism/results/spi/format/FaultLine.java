package io.schism.results.spi.format;

import io.schism.checkers.spi.format.StoredEffects;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A line of {@code faults.jsonl}. The components that its event lacks are null or empty. Scripts rely on each line
 * starting with the id and the event.
 */
public record FaultLine(
        long id,
        String event,
        long time,
        String fault,
        String variant,
        @Omissible List<String> effects,
        @Omissible String name,
        @Omissible List<String> targets,
        @Omissible @Nullable Long at,
        @Omissible @Nullable Long hold,
        @Omissible @Nullable Long seed,
        @Omissible Map<String, String> parameters,
        @Omissible Map<String, String> on,
        @Omissible Map<String, String> until,
        @Omissible @Nullable Boolean fired,
        @Omissible String reason,
        @Omissible @Nullable Long latency,
        @Omissible @Nullable Long late,
        @OmittedIfNull @Nullable Map<String, Object> before,
        @Omissible List<String> down,
        @Omissible List<List<String>> cut,
        @Omissible List<String> chosen,
        @Omissible @Nullable Boolean rolledBack,
        @Omissible @Nullable Integer attempts,
        @Omissible @Nullable Double millis,
        @Omissible @Nullable Boolean verified,
        @OmittedIfNull @Nullable String message,
        @OmittedIfNull @Nullable Map<String, Object> measurements,
        @Omissible String kind,
        @Omissible String problem) {
    public static final StoredFormat<FaultLine> FORMAT = StoredFormat.of(FaultLine.class);

    private static final Set<String> EVENTS =
            Set.of("planned", "trigger", "skipped", "aborted", "begun", "evidence", "healed", "problem");

    /**
     * Requires the keys on which a verdict rests.
     *
     * @throws IllegalArgumentException if the event or an effect is unknown, or the event lacks one
     */
    public FaultLine {
        var _ = StoredEffects.read(effects, fault, variant);
        if (!EVENTS.contains(event)
                || (event.equals("evidence") && verified == null)
                || (event.equals("problem") && kind.isEmpty())) {
            throw new IllegalArgumentException("the event " + event + " is unknown or incomplete");
        }
    }
}
