package io.schism.explore.internal.run;

import io.schism.lockstep.spi.schedule.ScheduleFile;
import java.nio.file.Path;
import java.util.List;

/** A failing schedule in the run directory. */
public record SavedSchedule(Path file, List<ScheduleFile.Line> lines, FailureStory story) {
    /** Returns its length. */
    public int steps() {
        return lines.size();
    }
}
