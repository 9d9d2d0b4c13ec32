package io.schism.harness.commands;

import io.schism.harness.commands.console.Interrupts;
import io.schism.harness.commands.console.ProgressLine;
import io.schism.harness.commands.console.Terminal;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.lessons.Experiment.OnServers;
import io.schism.harness.lessons.Inspection;
import io.schism.harness.lessons.LessonResult;
import io.schism.harness.lessons.Phrases;
import io.schism.harness.lessons.Play;
import io.schism.harness.run.RunConfiguration;
import io.schism.harness.run.RunOptions;
import io.schism.harness.run.RunProgress;
import io.schism.harness.run.TestRun;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;

/** Runs the experiments of a lesson and shows their progress. Ctrl-C stops both the run and the lesson. */
final class LessonRuns implements Play.Laboratory {
    /** Approximate time for startup, shutdown and checking on two cores, in seconds. */
    private static final int AROUND = 14;

    private final Path runs;
    private final Phrases phrases;
    private final PrintWriter out;
    private final boolean live = Terminal.OUT.rewrites();

    LessonRuns(Path runs, Phrases phrases, PrintWriter out) {
        this.runs = runs;
        this.phrases = phrases;
        this.out = out;
    }

    @Override
    public LessonResult attempt(OnServers run, int attempt) {
        RunOptions options = new RunOptions();
        List<String> arguments = new ArrayList<>(List.of(run.arguments().split(" ")));
        arguments.addAll(List.of("--seed", Integer.toString(attempt), "--runs", runs.toString()));
        new CommandLine(options)
                .registerConverter(Duration.class, new Main.DurationConverter())
                .parseArgs(arguments.toArray(new String[0]));
        List<String> words = new ArrayList<>(List.of("./schism", "test"));
        words.addAll(arguments);
        RunConfiguration configuration = options.commandLine(words).build();
        LearnCommand.print(
                out,
                phrases.say(
                        "running",
                        configuration.nodes(),
                        configuration.timeLimit().toSeconds() + AROUND));
        TestRun test = new TestRun(configuration, line -> {});
        try (Interrupts interrupts = Interrupts.handledBy(test::stop);
                ProgressLine line = new ProgressLine(out, true)) {
            if (live) {
                line.follow(() -> where(test.progress()));
            }
            LessonResult seen = Inspection.of(run, test.execute());
            if (interrupts.asked()) {
                throw new EnvironmentException(phrases.say("stopped"));
            }
            return seen;
        }
    }

    private String where(RunProgress progress) {
        return phrases.say("phase."
                        + progress.phase().name().toLowerCase(Locale.ROOT).replace('_', '-')) + " "
                + progress.inPhase().toSeconds() + " s";
    }
}
