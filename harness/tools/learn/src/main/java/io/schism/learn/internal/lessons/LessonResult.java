package io.schism.learn.internal.lessons;

import io.schism.learn.internal.lessons.Experiment.ExperimentOutcome;
import io.schism.learn.internal.lessons.Phrases.Phrase;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The result of an experiment. Immutable.
 *
 * @param timeline the observed events in chronological order, one sentence each
 * @param report the HTML report of the run, if any
 * @param illustration what the viewer shows of it, if anything
 */
public record LessonResult(
        ExperimentOutcome outcome, List<Phrase> timeline, Optional<Path> report, Optional<Illustration> illustration) {
    public LessonResult {
        timeline = List.copyOf(timeline);
    }

    /** Creates a result without a report. */
    static LessonResult of(ExperimentOutcome outcome, List<Phrase> timeline, Illustration illustration) {
        return new LessonResult(outcome, timeline, Optional.empty(), Optional.of(illustration));
    }
}
