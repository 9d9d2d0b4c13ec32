package io.schism.learn.internal.command;

import io.schism.api.environment.EnvironmentException;
import io.schism.cli.spi.console.Interrupts;
import io.schism.cli.spi.console.ProgressLine;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.run.RunProgress;
import io.schism.core.spi.run.TestRun;
import io.schism.learn.internal.lessons.Experiment.ClusterRun;
import io.schism.learn.internal.lessons.Inspection;
import io.schism.learn.internal.lessons.LessonResult;
import io.schism.learn.internal.lessons.Phrases;
import io.schism.learn.internal.lessons.Playthrough;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/** Runs the experiments of a lesson and shows their progress. Ctrl-C stops both the run and the lesson. */
final class LessonRuns implements Playthrough.ExperimentRunner {
    private final Path runs;
    private final Phrases phrases;
    private final PrintWriter out;
    private final boolean live = ProgressLine.canRewriteOut();

    LessonRuns(Path runs, Phrases phrases, PrintWriter out) {
        this.runs = runs;
        this.phrases = phrases;
        this.out = out;
    }

    /** Returns the configuration of one attempt at an experiment. */
    private static RunConfiguration configuration(ClusterRun run, int attempt, Path runs) {
        TestSpec options = TestSpec.EMPTY.with(TestKey.SEED, (long) attempt).with(TestKey.RUNS, runs.toString());
        List<String> command = new ArrayList<>(List.of(CommandLine.launcher(), "test"));
        command.addAll(run.arguments());
        command.addAll(options.arguments());
        return new RunOptions()
                .with(run.test())
                .with(options)
                .commandLine(command)
                .build();
    }

    @Override
    public LessonResult attempt(ClusterRun run, int attempt) {
        RunConfiguration configuration = configuration(run, attempt, runs);
        LearnCommand.print(out, phrases.format("running", configuration.nodes(), run.expectedSeconds()));
        TestRun test = new TestRun(configuration, line -> {});
        return follow(test, test::stop, () -> Inspection.of(run, test.execute()));
    }

    private LessonResult follow(TestRun test, Runnable stop, Supplier<LessonResult> execute) {
        try (Interrupts interrupts = Interrupts.handledBy(stop);
                ProgressLine line = new ProgressLine(out, true)) {
            if (live) {
                line.follow(() -> describeProgress(test.progress()));
            }
            LessonResult result = execute.get();
            if (interrupts.stopRequested()) {
                throw new EnvironmentException(phrases.format("stopped"));
            }
            return result;
        }
    }

    private String describeProgress(RunProgress progress) {
        return phrases.format("phase."
                        + progress.phase().name().toLowerCase(Locale.ROOT).replace('_', '-')) + " "
                + progress.inPhase().toSeconds() + " s";
    }
}
