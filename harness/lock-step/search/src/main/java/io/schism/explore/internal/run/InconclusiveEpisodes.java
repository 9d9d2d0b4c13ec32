package io.schism.explore.internal.run;

import io.schism.base.spi.text.Formats;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.explore.internal.compare.InconclusiveTrials;
import io.schism.explore.internal.compare.Reference;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.pool.Cutoff;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonInclude;

/**
 * Saves, counts and compares the episodes of a search that are {@linkplain Episode#inconclusiveReason inconclusive}.
 * They leave the search unknown only if they are frequent, or if one recurs and is not old. Such an episode is no
 * violation, because the build may merely do something that lock-step cannot control. Not thread-safe.
 */
public final class InconclusiveEpisodes {

    private static final int MAX_PERCENT = 5;

    /** Fewer than this many say little about their rate. */
    private static final int MIN_FOR_RATE = 3;

    /** Bounds the disk space, since a node that spins can log a lot. */
    private static final int MAX_SAVED = 20;

    /** Bounds the memory for the stuck replays of each build. */
    private static final int MAX_PENDING = 4;

    private final LockStepRun run;
    private final SearchProgress progress;
    private final InconclusiveTrials trials;
    private final Cutoff budget;
    private final StuckReplays ofTested = new StuckReplays();
    private final StuckReplays ofReference = new StuckReplays();
    private final List<Saved> saved = new ArrayList<>();
    private long count;
    private long failedSetups;

    /** The first episode that the tested build may have caused. */
    private Optional<Saved> suspect = Optional.empty();

    /**
     * An inconclusive episode in the run directory.
     *
     * @param schedule the name of its file. A directory of that name, without the extension, has its logs and threads.
     * @param status null if it was not compared, or did not recur
     * @param evidence what its replays showed, in one clause
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Saved(
            String schedule, String reason, @Nullable Status status, String evidence) {

        /** Returns all of this in one line. */
        public String describe() {
            return reason + " (" + schedule + "; " + (status == null ? "" : status.id() + ": ") + evidence + ")";
        }
    }

    /**
     * The inconclusive episodes of a search.
     *
     * @param episodes how many of its random episodes were inconclusive
     * @param replays how many other schedules got stuck on the tested build, as during shrinking
     * @param onReference how many other schedules got stuck on the reference
     */
    public record Summary(long episodes, long replays, long onReference, List<Saved> saved) {}

    /** The stuck episodes of a build, apart from those with the steps of a random episode. Thread-safe. */
    private static final class StuckReplays {

        private final Set<List<ScheduleStep>> ignored = new HashSet<>();
        private final Set<List<ScheduleStep>> schedules = new HashSet<>();
        private final List<Episode> pending = new ArrayList<>();

        synchronized void add(Episode episode) {
            if (!ignored.contains(episode.steps()) && schedules.add(episode.steps()) && pending.size() < MAX_PENDING) {
                pending.add(episode);
            }
        }

        synchronized void ignore(List<ScheduleStep> steps) {
            ignored.add(steps);
            schedules.remove(steps);
            pending.removeIf(episode -> episode.steps().equals(steps));
        }

        synchronized int count() {
            return schedules.size();
        }

        synchronized List<Episode> pending() {
            return List.copyOf(pending);
        }
    }

    /**
     * Starts to watch the builds, which must be open before the first episode is added.
     *
     * @param budget the time after which episodes are only replayed, and no longer varied
     */
    InconclusiveEpisodes(
            EpisodePool pool, Optional<Reference> reference, LockStepRun run, SearchProgress progress, Cutoff budget) {
        this.run = run;
        this.progress = progress;
        this.budget = budget;
        trials = new InconclusiveTrials(pool, reference, progress.running());
        pool.onStuck(ofTested::add);
        reference.ifPresent(build -> build.onStuck(ofReference::add));
    }

    /**
     * Takes a random episode that the totals already include.
     *
     * @throws IOException if none of the first few has completed its setup
     */
    void add(Episode episode) throws IOException {
        if (episode.conclusive()) {
            return;
        }
        count++;
        failedSetups += episode.stuck().filter(stuck -> stuck.step() == 0).isPresent() ? 1 : 0;
        ofTested.ignore(episode.steps());
        ofReference.ignore(episode.steps());
        examine(episode);
        if (failedSetups >= MIN_FOR_RATE && failedSetups == progress.totals().episodes()) {
            throw new IOException(saved.get(0).reason() + "; the logs of the nodes are in "
                    + run.path().resolve(nameOf(1)).resolve("nodes"));
        }
    }

    /**
     * Saves the episodes that got stuck outside the random search.
     *
     * @param compare whether they can still change the result of the run
     */
    void finish(boolean compare) throws IOException {
        for (Episode episode : ofTested.pending()) {
            if (compare) {
                examine(episode);
            } else {
                keep(episode, "not compared");
            }
        }
        for (Episode episode : ofReference.pending()) {
            keep(episode, "played on the reference");
        }
    }

    private void examine(Episode episode) throws IOException {
        // Saved first, because each replay may have to wait for a timeout.
        boolean kept = keep(episode, "not compared");
        if (suspect.isPresent()) {
            return;
        }
        progress.enter("replaying an inconclusive episode");
        Optional<ReferenceEvidence> comparison = trials.compare(episode, budget);
        progress.enter("searching");
        Status status = comparison.map(StatusRule::of).orElse(null);
        boolean passes = status == null || status.passes();
        if (kept || !passes) {
            Saved files = kept ? saved.removeLast() : save(episode, "");
            Saved compared = new Saved(files.schedule(), files.reason(), status, describe(comparison));
            saved.add(compared);
            suspect = passes ? Optional.empty() : Optional.of(compared);
        }
    }

    private static String describe(Optional<ReferenceEvidence> comparison) {
        return comparison
                .map(found -> found instanceof ReferenceEvidence.NoReference
                        ? "it recurs, and there is no reference"
                        : found.describe())
                .orElse("it did not recur reliably");
    }

    /** Saves and lists an episode, and returns false if there is no room for it. */
    private boolean keep(Episode episode, String evidence) throws IOException {
        return saved.size() < MAX_SAVED && saved.add(save(episode, evidence));
    }

    private static String nameOf(int number) {
        return "inconclusive-" + number;
    }

    private Saved save(Episode episode, String evidence) throws IOException {
        String name = nameOf(saved.size() + 1);
        String reason = episode.inconclusiveReason().orElseThrow();
        Path file = run.save(name, episode, reason, List.of(), Optional.empty());
        LockStepRun.storeNodes(episode, file.resolveSibling(name));
        return new Saved(file.getFileName().toString(), reason, null, evidence);
    }

    /** Returns why these episodes leave the search unknown, if they do. */
    Optional<String> doubt() {
        long episodes = progress.totals().episodes();
        if (suspect.isPresent() || !areFrequent(count, episodes)) {
            return suspect.map(Saved::describe);
        }
        return Optional.of(Formats.count(count) + " of " + Formats.count(episodes, "episode")
                + " could not be checked to the end; the first: " + saved.get(0).describe());
    }

    static boolean areFrequent(long inconclusive, long episodes) {
        return inconclusive < MIN_FOR_RATE ? 2 * inconclusive > episodes : 100 * inconclusive > MAX_PERCENT * episodes;
    }

    Summary summary() {
        return new Summary(count, ofTested.count(), ofReference.count(), List.copyOf(saved));
    }
}
