package io.schism.learn.internal.play;

import io.schism.base.spi.file.ResourceText;
import io.schism.checkers.UsageException;
import io.schism.core.spi.run.TestRun;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.nemesis.Polling;
import io.schism.results.spi.page.Page;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The live page and the run that it currently shows. All state is kept here and the page only polls it, so closing or
 * reloading a tab loses nothing. Thread-safe.
 */
public final class Stage implements AutoCloseable {
    /** How long {@link #close} waits for an open page to fetch the final state. */
    private static final Duration FAREWELL = Duration.ofMillis(700);

    private static final int MAX_FAILOVERS = 8;

    private final LiveServer server;
    private final Map<String, Supplier<?>> parts = new ConcurrentHashMap<>();
    private final AtomicInteger numbers = new AtomicInteger();
    private final List<MeasuredFailover> earlierFailovers = new ArrayList<>();
    private volatile @Nullable Scene scene;
    private volatile @Nullable Long lastPoll;

    /** What the page is for. */
    public enum Mode {
        /** Shows runs, and accepts no command. */
        WATCH,
        /** Lets the user operate the cluster. */
        PLAY
    }

    private record Scene(RunView view, TestRun run, Optional<PlayRun> controls) {}

    private record MeasuredFailover(Failover failover, Map<String, String> settings) {}

    /**
     * Starts serving the page.
     *
     * @param language {@code en} or {@code zh}
     * @param port the port on 127.0.0.1, or 0 for any free port
     * @throws io.schism.api.environment.EnvironmentException if the port is in use
     */
    public Stage(Mode mode, String language, int port) {
        server = new LiveServer(port);
        String page = page(
                "live.html",
                List.of("controls.js", "messages.js", "live.js"),
                Map.of("mode", mode.name().toLowerCase(Locale.ROOT), "language", language));
        server.page("", () -> page);
        server.json("state", () -> Optional.of(state()));
        server.json("timeline", () -> view().flatMap(RunView::timeline));
        server.json("violation", () -> view().flatMap(RunView::explanation));
        server.json("recording", () -> view().flatMap(RunView::recording));
        if (mode != Mode.WATCH) {
            server.command("settle", request -> controls().settle(request));
            server.command(
                    "inject",
                    request -> controls()
                            .inject(request, view().flatMap(RunView::frame).flatMap(Frame::leader)));
            server.command("heal", request -> controls().heal(request));
            server.command("heal-all", request -> controls().healAll());
            server.command("call", request -> controls().call(request));
            server.command("load", request -> controls().load(request));
            server.command("finish", request -> controls().finish());
        }
    }

    /** Renders a page that talks to a {@link LiveServer}, from resources of this package. */
    static String page(String body, List<String> scripts, Object data) {
        return Page.withScripts(
                "Schism",
                ResourceText.read(Stage.class, body),
                ResourceText.read(Stage.class, "live.css"),
                Stream.concat(Stream.of("strings.js", "requests.js"), scripts.stream())
                        .map(script -> ResourceText.read(Stage.class, script))
                        .toList(),
                data);
    }

    /** Returns the URL of the page. It includes the token, and so lets anyone on this machine send commands. */
    public URI address() {
        return server.address();
    }

    /** Shows a run, read-only, in place of the previous one. Call this before the run is executed. */
    public void show(TestRun run) {
        replace(new Scene(RunView.of(numbers.incrementAndGet(), run, false), run, Optional.empty()));
    }

    /** Shows a run with its controls, in place of the previous one. Call this before the run is executed. */
    public void show(PlayRun run) {
        replace(new Scene(RunView.of(numbers.incrementAndGet(), run.test(), true), run.test(), Optional.of(run)));
    }

    private synchronized void replace(Scene next) {
        earlierFailovers.addAll(currentFailovers());
        view().ifPresent(RunView::close);
        scene = next;
    }

    /** Shows the outcome of the current run. */
    public void conclude(RunOutcome outcome) {
        view().ifPresent(view ->
                view.conclude(outcome, publish(outcome.directory().resolve("report.html"))));
    }

    /** Serves a report, and returns its address relative to the page. */
    private String publish(Path report) {
        String name = "report-" + numbers.incrementAndGet() + ".html";
        server.report(name, report);
        return name;
    }

    /** Adds a member to the state that the page polls. */
    void addState(String name, Supplier<?> value) {
        parts.put(name, value);
    }

    /**
     * Accepts a command from the page. It may throw {@link UsageException} or {@link IllegalStateException}
     * with a message for the user.
     */
    void addCommand(String name, Consumer<PageRequest> command) {
        server.command(name, command);
    }

    private Optional<RunView> view() {
        return Optional.ofNullable(scene).map(Scene::view);
    }

    private PlayRun controls() {
        return Optional.ofNullable(scene)
                .flatMap(Scene::controls)
                .orElseThrow(() -> new IllegalStateException("no cluster is running that accepts commands"));
    }

    private Map<String, @Nullable Object> state() {
        lastPoll = System.nanoTime();
        Optional<Scene> current = Optional.ofNullable(scene);
        Map<String, @Nullable Object> state = new LinkedHashMap<>();
        state.put("run", current.map(shown -> shown.view().state()).orElse(null));
        state.put(
                "controls", current.flatMap(Scene::controls).map(PlayRun::state).orElse(null));
        state.put("failovers", failovers());
        parts.forEach((name, value) -> state.put(name, value.get()));
        return state;
    }

    /** Returns the latest failovers, including those of earlier runs, so that settings can be compared. */
    private synchronized List<MeasuredFailover> failovers() {
        List<MeasuredFailover> all = Stream.concat(earlierFailovers.stream(), currentFailovers().stream())
                .toList();
        return all.subList(Math.max(0, all.size() - MAX_FAILOVERS), all.size());
    }

    private List<MeasuredFailover> currentFailovers() {
        Scene current = scene;
        if (current == null) {
            return List.of();
        }
        Map<String, String> timeouts = Setting.timeouts(current.run().configuration());
        return current.view().failovers().stream()
                .map(failover -> new MeasuredFailover(failover, timeouts))
                .toList();
    }

    /** Stops the server. If a page is open, it first gets a moment to fetch the final state, which it keeps showing. */
    @Override
    public void close() {
        Long polled = lastPoll;
        if (polled != null && System.nanoTime() - polled < 2 * FAREWELL.toNanos()) {
            Polling.sleep(FAREWELL);
        }
        view().ifPresent(RunView::close);
        server.close();
    }
}
