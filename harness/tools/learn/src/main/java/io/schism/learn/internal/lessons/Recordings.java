package io.schism.learn.internal.lessons;

import io.schism.api.environment.EnvironmentException;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.LockStepService;
import io.schism.core.spi.run.LockStepService.Moment;
import io.schism.learn.internal.lessons.Counterexample.EventTime;
import io.schism.learn.internal.lessons.Experiment.ClusterRun;
import io.schism.learn.internal.lessons.Experiment.ExperimentOutcome;
import io.schism.learn.internal.lessons.Experiment.HandWritten;
import io.schism.learn.internal.lessons.Experiment.Stepped;
import io.schism.learn.internal.lessons.Phrases.Phrase;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.Json;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The recordings of the lessons' experiments, in {@code recordings/} beside the lessons. A file is named after what was
 * run, so a changed experiment has no recording until it has been run again. Not thread-safe.
 */
public final class Recordings {
    private final LessonCatalog catalog;
    private final Plugins plugins;
    private final Playthrough.ExperimentRunner runner;

    /**
     * What an experiment showed.
     *
     * @param software the servers that ran; empty for a hand-written history
     * @param run a {@link io.schism.results.spi.viewer.ViewerRecording}, or its JSON
     * @param verdict that of Schism's checkers, which do not know what a lesson's clients require
     * @param moments in lock-step, the cluster after each step, without its waiting messages
     * @param calls in lock-step, the history
     */
    public record Recorded(
            String software,
            List<Line> lines,
            Object run,
            Verdict verdict,
            List<Moment> moments,
            List<LockStepService.Call> calls) {}

    /** A {@link Phrase} about the run. {@code time} is that of its event in nanoseconds, if it has one. */
    public record Line(@Nullable Long time, String key, List<String> arguments) {
        static Line of(Phrase phrase) {
            return new Line(
                    phrase.arguments().get(0) instanceof EventTime at ? at.nanos() : null,
                    phrase.key(),
                    phrase.arguments().stream()
                            .map(argument -> argument instanceof EventTime ? "" : argument.toString())
                            .toList());
        }

        /** Returns the sentence, without the time. */
        String text(Phrases phrases) {
            return phrases.format(key, arguments.toArray()).strip();
        }
    }

    /** Creates the recordings of a catalog. {@code runner} makes those of runs in real time that are missing. */
    public Recordings(LessonCatalog catalog, Plugins plugins, Playthrough.ExperimentRunner runner) {
        this.catalog = catalog;
        this.plugins = plugins;
        this.runner = runner;
    }

    /** Returns the name of an experiment's recording, which does not depend on the comments in a schedule. */
    static String file(Experiment experiment) {
        String ran = experiment instanceof Stepped stepped
                ? stepped.schedule()
                        .lines()
                        .filter(line -> !line.isBlank() && !line.startsWith("#"))
                        .collect(Collectors.joining("\n"))
                : identity(((ClusterRun) experiment).test());
        UUID hash = UUID.nameUUIDFromBytes((ran + experiment.expected()).getBytes(StandardCharsets.UTF_8));
        return "recordings/" + hash.toString().substring(0, 8) + ".json.gz";
    }

    private static String identity(TestSpec test) {
        return test.inlinePlan().isPresent() ? TestFile.format(test) : String.join(" ", test.arguments());
    }

    /**
     * Returns the recording of an experiment. If there is none, runs it and saves one in the lecturer's directory.
     *
     * @throws EnvironmentException if the experiment does not have its expected outcome, or cannot be run or saved
     * @throws UsageException if the comments of a schedule contradict its recording
     */
    public Recorded of(Experiment experiment) {
        Recorded recorded = load(experiment);
        if (experiment instanceof Stepped stepped) {
            boolean violated =
                    !stepped.storyboard(recorded, "en").breaches().isEmpty() || recorded.verdict() == Verdict.INVALID;
            if (violated != (stepped.expected() == ExperimentOutcome.INVALID)) {
                throw unexpected(experiment);
            }
        }
        return recorded;
    }

    /** Records the new schedules of a lesson, because the terminal narrates them from their recordings. */
    public void prepare(Lesson lesson) {
        lesson.experiments().stream().filter(Stepped.class::isInstance).forEach(this::of);
    }

    private Recorded load(Experiment experiment) {
        if (experiment instanceof HandWritten written) {
            return of(WrittenHistory.of(written), experiment).orElseThrow(() -> unexpected(experiment));
        }
        String name = file(experiment);
        try {
            Optional<byte[]> stored = catalog.read(name);
            if (stored.isPresent()) {
                try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(stored.get()))) {
                    return Json.readStrict(new String(in.readAllBytes(), StandardCharsets.UTF_8), Recorded.class);
                }
            }
            Path file = catalog.directory()
                    .orElseThrow(() -> new EnvironmentException(name + " is missing; record it with --lessons DIR"))
                    .resolve(name);
            Recorded recorded = record(experiment);
            Files.createDirectories(file.getParent());
            try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
                out.write(Json.line(recorded).getBytes(StandardCharsets.UTF_8));
            }
            return recorded;
        } catch (IOException e) {
            throw new EnvironmentException("cannot use " + name + ": " + e.getMessage(), e);
        }
    }

    /**
     * Runs an experiment on real servers, whether or not it has a recording.
     *
     * @throws EnvironmentException if a test does not have its expected outcome, or a schedule diverges or is unknown
     */
    public Recorded record(Experiment experiment) throws IOException {
        if (experiment instanceof Stepped stepped) {
            LockStepService.State played = LockStepService.require()
                    .play(plugins, stepped.schedule(), Optional.empty(), Map.of(), state -> Optional.empty());
            if (!played.divergence().isEmpty()) {
                throw new EnvironmentException(stepped.name() + ": " + played.divergence() + "; correct the schedule");
            }
            if (played.verdict() == Verdict.UNKNOWN) {
                throw unexpected(experiment);
            }
            return new Recorded(
                    played.software(),
                    List.of(),
                    played.recording(),
                    played.verdict(),
                    played.moments().stream()
                            .map(at -> new Moment(at.timers(), List.of(), at.down(), at.cut(), at.clock()))
                            .toList(),
                    played.calls());
        }
        ClusterRun run = (ClusterRun) experiment;
        return of(run.observe(attempt -> runner.attempt(run, attempt)), run).orElseThrow(() -> unexpected(run));
    }

    private static Optional<Recorded> of(LessonResult result, Experiment experiment) {
        return result.illustration()
                .filter(unused -> result.outcome() == experiment.expected())
                .map(drawn -> new Recorded(
                        drawn.software(),
                        result.timeline().stream().map(Line::of).toList(),
                        drawn.recording(),
                        result.outcome() == ExperimentOutcome.INVALID ? Verdict.INVALID : Verdict.VALID,
                        List.of(),
                        List.of()));
    }

    private static EnvironmentException unexpected(Experiment experiment) {
        String what = experiment instanceof Stepped stepped
                ? stepped.name()
                : experiment instanceof ClusterRun run ? run.command() : "a hand-written history";
        return new EnvironmentException(
                what + " did not end as " + experiment.expected().id() + "; correct it, or the outcome in the lesson");
    }
}
