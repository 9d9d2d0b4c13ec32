package io.schism.learn.internal.play;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.text.Texts;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.LockStepService;
import io.schism.core.spi.run.LockStepService.State;
import io.schism.learn.internal.lessons.Annotations;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A session of {@code schism play --lock-step}: a cluster whose time stands still, and the page on which the user
 * chooses its steps. To continue from an earlier step, it plays the steps up to there on a new cluster. Thread-safe.
 *
 * <p>A command names the version of the steps that its page shows, so an outdated tab cannot replace newer steps.
 */
public final class SteppedPlay implements AutoCloseable {
    /** The steps that the page offers. */
    private static final Pattern STEP =
            Pattern.compile("(tick|wait|timeout|write|read|stop|start) n[1-9]|(cut|heal-link) n[1-9] n[1-9]"
                    + "|(deliver|drop) [a-z-]+ n[1-9]>n[1-9]( newer=\\d{1,6})?");

    private final Options options;
    private final Annotations annotations;
    private final LiveServer server;
    private final Map<List<String>, Path> saved = new HashMap<>();
    private @Nullable View view;
    private @Nullable Choice choice;

    /** The steps as they were before the user last continued from an earlier one. */
    private List<String> replaced = List.of();

    /** Whether {@link #view} is outdated, because the cluster is starting or a step is being applied. */
    private boolean busy = true;

    private boolean stopped;

    /**
     * What to play, and where to save it.
     *
     * @param schedule the text of the schedule to start from, which need not have a step
     * @param settings the values of {@code --set}
     * @param runs the directory for runs
     */
    public record Options(
            Plugins plugins, String schedule, Optional<String> binary, Map<String, String> settings, Path runs) {}

    /** Steps to play, and the number of steps that they follow. There are several only after going back. */
    private record Choice(int after, List<String> steps) {}

    /**
     * An episode as the page shows it.
     *
     * @param version the number of choices that have been applied
     * @param start the step at which a new tab opens
     */
    private record View(int version, int start, State episode, Annotations.Shown lesson) {}

    /**
     * The data for {@code stepping.js}.
     *
     * @param replaced the number of steps that {@code restore} brings back
     * @param saved the files that have exactly the first steps, by the number of those
     */
    private record Data(View view, int replaced, Map<Integer, String> saved) {}

    /**
     * Starts serving the page.
     *
     * @param port the port on 127.0.0.1, or 0 for any free port
     * @throws UsageException if a mark in the schedule's comments is malformed
     * @throws EnvironmentException if the port is in use
     */
    public SteppedPlay(Options options, String language, int port) {
        this.options = options;
        annotations = new Annotations(options.schedule(), language);
        server = new LiveServer(port);
        String page = Stage.page("stepping.html", List.of("stepping.js"), Map.of("language", language));
        server.page("", () -> page);
        server.json("state", () -> Optional.of(data()));
        server.command("step", this::choose);
        server.command("save", this::saveFirst);
        server.command("restore", this::restore);
    }

    /**
     * Runs the cluster until {@link #stop}, and returns the verdict of its last steps.
     *
     * @param ready receives the URL of the page, once the cluster has started
     * @throws UsageException if the schedule or an option is invalid
     * @throws EnvironmentException if the harness or the machine fails
     */
    public Verdict run(Consumer<URI> ready) {
        LockStepService player = LockStepService.require();
        try {
            for (String schedule = options.schedule(); ; ) {
                State last = player.play(
                        options.plugins(), schedule, options.binary(), options.settings(), now -> next(now, ready));
                synchronized (this) {
                    if (stopped || choice == null) {
                        return annotations.shownWith(last).verdict();
                    }
                    schedule = last.header()
                            + String.join("\n", last.steps().subList(0, choice.after()))
                            + "\n"
                            + String.join("\n", choice.steps());
                    choice = null;
                }
            }
        } catch (IOException e) {
            throw new EnvironmentException(String.valueOf(e.getMessage()), e);
        } finally {
            stop();
        }
    }

    /** Shows a state, and waits for a step that follows it. Returns empty to stop, or to go back. */
    private synchronized Optional<String> next(State now, Consumer<URI> ready) {
        Annotations.Shown lesson = annotations.shownWith(now);
        if (view == null) {
            view = new View(0, annotations.start(), now, lesson);
            ready.accept(server.address());
        } else {
            view = new View(view.version() + 1, now.steps().size(), now, lesson);
        }
        busy = false;
        notifyAll();
        await(() -> choice != null);
        Choice chosen = choice;
        if (stopped
                || chosen == null
                || chosen.after() < now.steps().size()
                || chosen.steps().size() != 1) {
            return Optional.empty();
        }
        choice = null;
        return Optional.of(chosen.steps().get(0));
    }

    private synchronized void choose(PageRequest request) {
        int after = request.number("after", current(request).size());
        String step = request.text("step");
        if (!STEP.matcher(step).matches()) {
            throw new UsageException("step (" + step + ") is not one that this page offers");
        }
        submit(new Choice(after, List.of(step)));
    }

    private synchronized void restore(PageRequest request) {
        current(request);
        if (replaced.isEmpty()) {
            throw new IllegalStateException("no step has been replaced");
        }
        submit(new Choice(0, replaced));
    }

    private void submit(Choice next) {
        List<String> steps = settled().episode().steps();
        if (next.after() < steps.size()) {
            replaced = steps;
        }
        choice = next;
        busy = true;
        notifyAll();
    }

    /** Returns the steps, provided that the sender of a request has seen them. */
    private synchronized List<String> current(PageRequest request) {
        View now = settled();
        if (request.number("version", Integer.MAX_VALUE) != now.version()) {
            throw new IllegalStateException("another tab has changed the steps; look at them, and try again");
        }
        return now.episode().steps();
    }

    private synchronized Data data() {
        View now = settled();
        List<String> steps = now.episode().steps();
        Map<Integer, String> files = new HashMap<>();
        saved.forEach((first, file) -> {
            if (first.size() <= steps.size() && first.equals(steps.subList(0, first.size()))) {
                files.put(first.size(), file.toString());
            }
        });
        return new Data(now, replaced.size(), files);
    }

    /** Waits until the latest choice has been applied. */
    private synchronized View settled() {
        await(() -> !busy);
        if (view == null || stopped) {
            throw new IllegalStateException("the cluster has stopped");
        }
        return view;
    }

    /** Waits until a condition holds, or the session stops. */
    private void await(BooleanSupplier condition) {
        try {
            while (!stopped && !condition.getAsBoolean()) {
                wait();
            }
        } catch (InterruptedException e) {
            stopped = true; // only a stop request interrupts these threads
        }
    }

    /**
     * Writes all steps to a new file, unless they have been saved already, and returns it; empty if there is no step.
     *
     * @throws EnvironmentException if the file cannot be written
     */
    public synchronized Optional<Path> save() {
        return view == null
                ? Optional.empty()
                : save(view.episode(), view.episode().steps().size());
    }

    private synchronized void saveFirst(PageRequest request) {
        save(settled().episode(), request.number("steps", current(request).size()));
    }

    private Optional<Path> save(State episode, int count) {
        if (count == 0) {
            return Optional.empty();
        }
        return Optional.of(saved.computeIfAbsent(
                episode.steps().subList(0, count),
                steps -> write("# Recorded on " + episode.software() + ".\n" + episode.header()
                        + annotations.annotate(steps))));
    }

    private Path write(String schedule) {
        Path directory = options.runs().resolve("play");
        int number = 1;
        while (Files.exists(directory.resolve(number + ".schedule"))) {
            number++;
        }
        try {
            return Files.writeString(
                    Files.createDirectories(directory).resolve(number + ".schedule"),
                    Texts.encodable(schedule),
                    StandardOpenOption.CREATE_NEW);
        } catch (IOException e) {
            throw new EnvironmentException("cannot save the steps in " + directory + " (" + e + "); see --runs", e);
        }
    }

    /** Makes {@link #run} return, after the current step. */
    public synchronized void stop() {
        stopped = true;
        notifyAll();
    }

    @Override
    public void close() {
        stop();
        server.close();
    }
}
