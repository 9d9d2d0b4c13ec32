package io.schism.nightly.internal.format;

import io.schism.results.spi.format.CampaignLine;
import io.schism.results.spi.format.StoredFormat;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The files from which a killed campaign continues the work that was in progress. */
public final class ResumeFiles {
    private ResumeFiles() {}

    /** The content of {@code .assignment.json}: the run that a job was given. */
    public record Assignment(CampaignLine.Purpose purpose, Planned planned, Instant started) {
        public static final StoredFormat<Assignment> FORMAT = StoredFormat.of(Assignment.class);
    }

    /** The run of an {@link Assignment}. */
    public record Planned(
            String target,
            String workload,
            List<String> faults,
            List<String> command,
            Map<String, Object> test,
            boolean extensible) {}

    /** The content of {@code running.json}: the process of a run. */
    public record Running(long pid, Instant at, List<String> command, Map<String, Object> test) {
        public static final StoredFormat<Running> FORMAT = StoredFormat.of(Running.class);
    }

    /** The content of {@code choice.json}: whether the trials of a run play only its last faults. */
    public record Choice(boolean excerpt) {
        public static final StoredFormat<Choice> FORMAT = StoredFormat.of(Choice.class);
    }
}
