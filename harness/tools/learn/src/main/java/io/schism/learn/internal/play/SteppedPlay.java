package io.schism.learn.internal.play;

import io.schism.api.environment.EnvironmentException;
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
 */
public final class SteppedPlay implements AutoCloseable {
    /** The steps that the page offers. */
    private static final Pattern STEP =
            Pattern.compile("(tick|wait|timeout|write|read|stop|start) n[1-9]|(cut|heal-link) n[1-9] n[1-9]"
                    + "|(deliver|drop) [a-z-]+ n[1-9]>n[1-9]( newer=\\d{1,6})?");

    private final Options options;
    private final Annotations annotations;
    private final LiveServer server;
    private @Nullable State state;
    private @Nullable Choice choice;
    private @Nullable Path saved;

    /** Whether {@link #state} is outdated, because the cluster is starting or a step is being applied. */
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

    /** A step, and the number of steps that it follows. */
    private record Choice(int after, String step) {}

    /** The data for {@code stepping.js}. {@code saved} is the file that has exactly these steps, if there is one. */
    private record View(
            State episode, Annotations lesson, @Nullable String saved) {}

    /**
     * Starts serving the page.
     *
     * @param port the port on 127.0.0.1, or 0 for any free port
     * @throws UsageException if a mark in the schedule's comments is malformed
     * @throws EnvironmentException if the port is in use
     */
    public SteppedPlay(Options options, String language, int port) {
        this.options = options;
        annotations = Annotations.of(options.schedule(), language);
        server = new LiveServer(port);
        String page = Stage.page("stepping.html", List.of("stepping.js"), Map.of("language", language));
        server.page("", () -> page);
        server.json("state", () -> Optional.of(view()));
        server.command("step", this::choose);
        server.command("save", request -> save());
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
                        return last.verdict();
                    }
                    schedule = text(last, choice.after()) + choice.step();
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
        if (state == null) {
            ready.accept(server.address());
        }
        state = now;
        saved = null;
        busy = false;
        notifyAll();
        await(() -> choice != null);
        Choice chosen = choice;
        if (stopped || chosen == null || chosen.after() < now.steps().size()) {
            return Optional.empty();
        }
        choice = null;
        return Optional.of(chosen.step());
    }

    private synchronized void choose(PageRequest request) {
        int after = request.number("after", settled().steps().size());
        String step = request.text("step");
        if (!STEP.matcher(step).matches()) {
            throw new UsageException("step (" + step + ") is not one that this page offers");
        }
        choice = new Choice(after, step);
        busy = true;
        notifyAll();
    }

    private synchronized View view() {
        State now = settled();
        return new View(now, annotations.validFor(now.steps()), saved == null ? null : saved.toString());
    }

    /** Waits until the latest choice has been applied. */
    private synchronized State settled() {
        await(() -> !busy);
        if (state == null || stopped) {
            throw new IllegalStateException("the cluster has stopped");
        }
        return state;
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
     * Writes the steps to a new file, unless they have been saved already, and returns it; empty if there is no step.
     *
     * @throws EnvironmentException if the file cannot be written
     */
    public synchronized Optional<Path> save() {
        if (saved == null && state != null && !state.steps().isEmpty()) {
            Path directory = options.runs().resolve("play");
            int number = 1;
            while (Files.exists(directory.resolve(number + ".schedule"))) {
                number++;
            }
            try {
                saved = Files.writeString(
                        Files.createDirectories(directory).resolve(number + ".schedule"),
                        "# Recorded on " + state.software() + ".\n"
                                + text(state, state.steps().size()),
                        StandardOpenOption.CREATE_NEW);
            } catch (IOException e) {
                throw new EnvironmentException("cannot save the steps in " + directory + " (" + e + "); see --runs", e);
            }
        }
        return Optional.ofNullable(saved);
    }

    private static String text(State episode, int steps) {
        StringBuilder text = new StringBuilder(episode.header());
        episode.steps().subList(0, steps).forEach(step -> text.append(step).append('\n'));
        return text.toString();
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
