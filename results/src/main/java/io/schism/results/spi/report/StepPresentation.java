package io.schism.results.spi.report;

import io.schism.checkers.Verdict;
import io.schism.results.spi.metrics.RunMetrics;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.RunRecord;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Presents a run in lock-step. It has no rates or durations, because a step lasts a second of its time. */
final class StepPresentation extends Presentation {
    StepPresentation(RunRecord run) {
        super(run);
    }

    @Override
    String subject() {
        return "Command " + info.workload();
    }

    @Override
    List<String> summary(Verdict verdict, RunMetrics metrics) {
        return RunDescription.caveats(run, verdict);
    }

    @Override
    String timeLegend() {
        return "A time in whole seconds is the number of a step";
    }

    @Override
    boolean outlastsRequests() {
        return true;
    }

    @Override
    long endOfAxis(long lastEvent) {
        return TimeUnit.SECONDS.toNanos(TimeUnit.NANOSECONDS.toSeconds(Math.max(Report.end(run), lastEvent)) + 1);
    }

    @Override
    List<String> stepsToReproduce() {
        return List.of();
    }

    @Override
    Optional<String> reproducer() {
        boolean failed = run.result() != null && run.result().verdict() == Verdict.INVALID;
        return failed && info.workload().equals("explore") ? Optional.of("reproducer.schedule") : Optional.empty();
    }

    @Override
    boolean replayable() {
        return reproducer().isPresent();
    }

    @Override
    Optional<String> markdown(Result result, Path directory) {
        return Optional.of(MarkdownSummary.of(run, result, directory));
    }
}
