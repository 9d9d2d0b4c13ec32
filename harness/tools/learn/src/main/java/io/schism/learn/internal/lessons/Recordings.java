package io.schism.learn.internal.lessons;

import static io.schism.results.spi.format.StoredFormat.constant;
import static io.schism.results.spi.format.StoredFormat.nameOf;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.json.JsonStreams;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.LockStepService;
import io.schism.core.spi.run.LockStepService.Call;
import io.schism.core.spi.run.LockStepService.Moment;
import io.schism.learn.internal.format.StoredRecording;
import io.schism.learn.internal.lessons.Experiment.HandWritten;
import io.schism.learn.internal.lessons.Experiment.Stepped;
import io.schism.results.spi.format.FormatException;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.run.RecordedCall.Ending;
import io.schism.results.spi.store.StoredJson;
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
import shaded.schism.tools.jackson.core.JacksonException;

/**
 * The recordings of the lessons' experiments, in {@code recordings/} beside the lessons. A file is named after what was
 * run, so a changed experiment has no recording until it has been run again. Not thread-safe.
 */
public final class Recordings {
    private static final StoredFormat<Recorded> FORMAT =
            StoredRecording.FORMAT.as(Recordings::recorded, Recordings::stored);

    private final LessonCatalog catalog;
    private final Plugins plugins;

    /**
     * What an experiment showed.
     *
     * @param software the servers that ran; empty for a hand-written history
     * @param run a {@link io.schism.results.spi.viewer.ViewerRecording}, or its JSON
     * @param verdict that of Schism's checkers, which do not know what a lesson's clients require
     * @param moments the cluster after each step, without its waiting messages
     * @param calls the history of a schedule
     */
    public record Recorded(String software, Object run, Verdict verdict, List<Moment> moments, List<Call> calls) {}

    /** Creates the recordings of a catalog. Those that are missing are made with the given plug-ins. */
    public Recordings(LessonCatalog catalog, Plugins plugins) {
        this.catalog = catalog;
        this.plugins = plugins;
    }

    private static Recorded recorded(StoredRecording stored) {
        var moments = stored.moments().stream()
                .map(at -> new Moment(at.timers(), List.of(), at.down(), at.cut(), at.clock()));
        var calls = stored.calls().stream()
                .map(it -> new Call(
                        it.node(),
                        it.from(),
                        it.to(),
                        constant(Ending.class, it.ending()),
                        it.f(),
                        it.request(),
                        it.response()));
        return new Recorded(
                stored.software(),
                stored.run(),
                StoredJson.verdict(stored.verdict()),
                moments.toList(),
                calls.toList());
    }

    private static StoredRecording stored(Recorded recorded) {
        var moments = recorded.moments.stream()
                .map(at -> new StoredRecording.State(at.timers(), List.of(), at.down(), at.cut(), at.clock()));
        var calls = recorded.calls.stream()
                .map(it -> new StoredRecording.Request(
                        it.node(), it.from(), it.to(), nameOf(it.ending()), it.f(), it.request(), it.response()));
        return new StoredRecording(
                recorded.software,
                StoredJson.tree(recorded.run),
                recorded.verdict.id(),
                moments.toList(),
                calls.toList());
    }

    /** Returns the name of a schedule's recording, which does not depend on its comments. */
    static String file(Stepped stepped) {
        String ran = stepped.schedule()
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .collect(Collectors.joining("\n"));
        UUID hash = UUID.nameUUIDFromBytes((ran + stepped.expected()).getBytes(StandardCharsets.UTF_8));
        return "recordings/" + hash.toString().substring(0, 8) + ".json.gz";
    }

    /**
     * Returns the recording of an experiment. If there is none, runs it and saves one in the lecturer's directory.
     *
     * @throws EnvironmentException if the experiment does not have its expected outcome, or cannot be run or saved
     * @throws UsageException if the comments of a schedule contradict its recording
     */
    public Recorded of(Experiment experiment) {
        Recorded recorded =
                experiment instanceof Stepped stepped ? load(stepped) : WrittenHistory.of((HandWritten) experiment);
        boolean breached = experiment instanceof Stepped stepped
                && !stepped.storyboard(recorded, "en").breaches().isEmpty();
        if ((breached ? Verdict.INVALID : recorded.verdict()) != experiment.expected()) {
            throw unexpected(experiment);
        }
        return recorded;
    }

    private Recorded load(Stepped experiment) {
        String name = file(experiment);
        try {
            Optional<byte[]> stored = catalog.read(name);
            if (stored.isPresent()) {
                try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(stored.get()))) {
                    return FORMAT.read(new String(in.readAllBytes(), StandardCharsets.UTF_8));
                }
            }
            Path file = catalog.directory()
                    .orElseThrow(() -> new EnvironmentException(name + " is missing; record it with --lessons DIR"))
                    .resolve(name);
            Recorded recorded = record(experiment, Optional.empty());
            Files.createDirectories(file.getParent());
            try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
                out.write(Json.line(FORMAT.write(recorded)).getBytes(StandardCharsets.UTF_8));
            }
            return recorded;
        } catch (FormatException e) {
            throw new UsageException(name + " " + e.getOriginalMessage() + ", or remove it to record it again", e);
        } catch (JacksonException e) {
            throw new EnvironmentException("cannot use " + name + ": " + JsonStreams.problem(e), e);
        } catch (IOException e) {
            throw new EnvironmentException("cannot use " + name + ": " + e.getMessage(), e);
        }
    }

    /**
     * Plays a schedule on real servers, whether or not it has a recording.
     *
     * @param binary the value of {@code --binary}
     * @throws EnvironmentException if it diverges, or its verdict is unknown
     */
    public Recorded record(Stepped stepped, Optional<String> binary) throws IOException {
        LockStepService.State played = LockStepService.require()
                .play(plugins, stepped.schedule(), binary, Map.of(), state -> Optional.empty());
        if (!played.divergence().isEmpty()) {
            throw new EnvironmentException(stepped.name() + ": " + played.divergence() + "; correct the schedule");
        }
        if (played.verdict() == Verdict.UNKNOWN) {
            throw unexpected(stepped);
        }
        return new Recorded(
                played.software(),
                played.recording(),
                played.verdict(),
                played.moments().stream()
                        .map(at -> new Moment(at.timers(), List.of(), at.down(), at.cut(), at.clock()))
                        .toList(),
                played.calls());
    }

    private static EnvironmentException unexpected(Experiment experiment) {
        String what = experiment instanceof Stepped stepped ? stepped.name() : "a hand-written history";
        return new EnvironmentException(
                what + " did not end as " + experiment.expected().id() + "; correct it, or the outcome in the lesson");
    }
}
