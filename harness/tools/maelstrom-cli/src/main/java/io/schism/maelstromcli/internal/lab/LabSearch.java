package io.schism.maelstromcli.internal.lab;

import io.schism.api.spi.shrink.DeltaDebugging;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Plays random episodes, and shrinks the first that fails. Not thread-safe. */
public final class LabSearch {
    /** The numbers of last steps that shrinking tries first. */
    private static final List<Integer> ENDINGS = List.of(4, 8, 12, 20);

    private final RaftLab lab;
    private final Executor executor;
    private final Consumer<String> progress;

    /**
     * What to search.
     *
     * @param seed that of the first episode; each further one has the next
     * @param restarts whether to restart nodes, provided that they store data
     * @param shrinkTime the time after which shrinking stops
     */
    public record Options(int episodes, long seed, boolean restarts, Duration shrinkTime) {}

    private record Played(StepPlayer player, CaseOutcome outcome) {
        boolean failsLike(Played failure) {
            return outcome.verdict() == Verdict.INVALID
                    && outcome.anomaly().equals(failure.outcome().anomaly());
        }
    }

    /** Creates a search that plays its episodes on an executor, and reports its progress in single lines. */
    public LabSearch(RaftLab lab, Executor executor, Consumer<String> progress) {
        this.lab = lab;
        this.executor = executor;
        this.progress = progress;
    }

    /** Returns the outcome of the worst episode, with the time and effort of all. */
    public CaseOutcome run(Options options) {
        Instant started = Instant.now();
        List<Played> episodes = playAll(options);
        Played worst = episodes.stream()
                .max(Comparator.comparing(episode -> episode.outcome().verdict()))
                .orElseThrow();
        CaseOutcome.Effort effort = episodes.stream()
                .map(episode -> episode.outcome().effort())
                .reduce(CaseOutcome.Effort::plus)
                .orElseThrow();
        CaseOutcome outcome = worst.outcome();
        if (outcome.verdict() == Verdict.INVALID) {
            episodes.stream()
                    .map(Played::outcome)
                    .filter(other -> other.verdict() == Verdict.UNKNOWN)
                    .forEach(lab::discard);
            outcome = shrink(worst, options.shrinkTime());
        }
        return outcome.summarizing(
                started,
                effort,
                "Searched %s with --seed %s: %s."
                        .formatted(Formats.count(episodes.size(), "episode"), options.seed(), effort.describe()));
    }

    /** Plays episodes until one does not pass. Only a failure ends those that are running. */
    private List<Played> playAll(Options options) {
        List<Played> episodes = new CopyOnWriteArrayList<>();
        Predicate<Verdict> any = verdict ->
                episodes.stream().anyMatch(episode -> episode.outcome().verdict() == verdict);
        CompletableFuture.allOf(IntStream.range(0, options.episodes())
                        .mapToObj(number -> CompletableFuture.runAsync(
                                () -> {
                                    if (!any.test(Verdict.INVALID) && !any.test(Verdict.UNKNOWN)) {
                                        episodes.add(play(
                                                SearchPlan.draw(options.seed() + number, options.restarts()),
                                                () -> any.test(Verdict.INVALID)));
                                    }
                                },
                                executor))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        return episodes;
    }

    private Played play(SearchPlan plan, BooleanSupplier cancelled) {
        StepPlayer player = new StepPlayer(plan);
        return new Played(player, lab.run(player, cancelled));
    }

    /** Returns the shortest run that broke the same rule. Timers differ between runs, so it need not be minimal. */
    private CaseOutcome shrink(Played failure, Duration time) {
        int steps = failure.player().played();
        if (time.isZero() || steps == 0) {
            return failure.outcome();
        }
        progress.accept("%s Shrinking %s for up to %s s; Ctrl-C keeps the shortest so far."
                .formatted(failure.outcome().reason(), Formats.count(steps, "step"), time.toSeconds()));
        Deadline end = Deadline.after(time);
        BooleanSupplier over = () -> lab.stopped() || end.passed();
        // Most failures need only their last steps. The trials mostly wait, so these run at once.
        List<CompletableFuture<Played>> endings = ENDINGS.stream()
                .filter(length -> length < steps)
                .map(length -> failure.player().plan().keeping(range(steps - length, steps)))
                .map(plan -> CompletableFuture.supplyAsync(() -> play(plan, over), executor))
                .toList();
        List<Played> trials = endings.stream().map(CompletableFuture::join).toList();
        Played[] best = {trials.stream().reduce(failure, this::keepShorter)};
        StepPlayer rest = best[0].player();
        var _ = DeltaDebugging.of(range(0, rest.played()), kept -> {
            if (over.getAsBoolean()) {
                return false;
            }
            Played trial = play(rest.plan().keeping(kept), over);
            best[0] = keepShorter(best[0], trial);
            return trial.failsLike(failure);
        });
        return best[0].outcome();
    }

    /** Returns the trial if it fails alike in no more steps, and otherwise the failure. Deletes the other run. */
    private Played keepShorter(Played failure, Played trial) {
        boolean better = trial.failsLike(failure)
                && trial.player().played() <= failure.player().played();
        lab.discard((better ? failure : trial).outcome());
        return better ? trial : failure;
    }

    private static List<Integer> range(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }
}
