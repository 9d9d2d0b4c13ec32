package io.schism.explore.internal.compare;

import io.schism.api.spi.process.CrashReport;
import io.schism.checkers.Anomaly;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.explore.internal.search.ScheduleShrinker;
import io.schism.explore.internal.search.SearchGuide;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Finds, confirms and groups the differences in behavior between two builds, and continues from them in search of harm.
 * This is differential testing (McKeeman, 1998). Only the first difference of an episode counts, because the others may
 * follow from it. Not thread-safe.
 */
public final class Differences implements SearchGuide {
    /** The name of the check that fails if the user expects equal behavior. */
    public static final String CHECKER = "reference";

    private static final Anomaly ANOMALY = Anomaly.of("behavior-differs");

    /** How many replays on both builds must show a difference. Java nodes run one thread at a time. */
    private static final int JAVA_REPLAYS = 2;

    /** The threads of a native server race. If its odds are equal on both builds, a race passes with at most 4^-8. */
    private static final int NATIVE_REPLAYS = 8;

    /** One in this many episodes continues from a difference. */
    private static final int CONTINUED = 3;

    /** How many occurrences of each kind are kept to continue from. */
    private static final int MAX_STARTS = 16;

    private final EpisodePool tested;
    private final Reference reference;
    private final Map<String, Group> groups = new LinkedHashMap<>();
    private int earlyReplays = Integer.MAX_VALUE;
    private long compared;
    private long cutShort;
    private long unconfirmed;

    /** The episodes whose first difference is of one kind. */
    public static final class Group {
        private final String kind;
        private final List<Proposal> starts = new ArrayList<>();
        private Example example;

        /** The earliest occurrence, which is the cheapest to shrink but has not been confirmed itself. */
        private Hit earliest;

        private long episodes;
        private long continuations;

        /** Whether its example has had all replays. */
        private boolean confirmed;

        private Group(Example first) {
            kind = first.kind();
            example = first;
            earliest = first.hit();
        }

        /** Returns its shortest confirmed schedule. */
        public Example example() {
            return example;
        }

        /** Returns the number of episodes that had it, not counting its continuations. */
        public long episodes() {
            return episodes;
        }

        /** Returns the number of episodes that went on from it. */
        public long continuations() {
            return continuations;
        }
    }

    /**
     * The first difference of an episode.
     *
     * @param step its step, which is 0 for the setup
     */
    public record Example(Episode episode, int step, String kind, EpisodeComparison builds) {
        /** Returns the difference as the failure that it is if the user expects equal behavior. */
        public Hit hit() {
            String place = step == 0 ? "while the cluster forms" : "in step " + step;
            return new Hit(
                    episode,
                    new Failure(CHECKER, ANOMALY, "", 1, "Behavior differs " + place + ": " + kind + "."),
                    step);
        }
    }

    /** Creates an empty collection for two open builds. */
    public Differences(EpisodePool tested, Reference reference) {
        this.tested = tested;
        this.reference = reference;
    }

    /**
     * Leaves most replays of a native server to {@link #shrink}, whose schedules are short. Those of one whole episode
     * could take half of a search. The search continues from a difference in the meantime.
     */
    public void deferConfirmation() {
        deferConfirmationAfter(JAVA_REPLAYS);
    }

    void deferConfirmationAfter(int replays) {
        earlyReplays = replays;
    }

    /**
     * Compares an episode of the search, and returns the kind of its difference if that is new and confirmed.
     *
     * @param proceed whether to go on confirming; must be thread-safe
     */
    public Optional<String> add(Episode episode, BooleanSupplier proceed) throws IOException {
        EpisodeComparison builds = EpisodeComparison.of(episode, reference);
        Optional<Example> found = firstDifference(episode, builds);
        compared++;
        if (found.isEmpty()) {
            cutShort += builds.isComplete() ? 0 : 1;
            return Optional.empty();
        }
        String kind = found.get().kind();
        Hit hit = found.get().hit();
        Group group = groups.get(kind);
        if (group == null) {
            Optional<Example> recurring = confirm(hit, kind, Math.min(earlyReplays, replaysFor(hit)), proceed);
            if (recurring.isEmpty()) {
                unconfirmed++;
                return Optional.empty();
            }
            group = new Group(recurring.get());
            group.confirmed = earlyReplays >= replaysFor(hit);
            groups.put(kind, group);
        }

        group.episodes++;
        group.earliest = hit.step() < group.earliest.step() ? hit : group.earliest;
        // Every random episode continues from a difference in the setup.
        if (found.get().step() > 0 && group.starts.size() < MAX_STARTS) {
            group.starts.add(new Proposal(episode.shape(), hit.steps()));
        }
        return group.episodes == 1 && group.confirmed ? Optional.of(kind) : Optional.empty();
    }

    private static Optional<Example> firstDifference(Episode episode, EpisodeComparison builds) {
        return builds.firstDifference()
                .map(step -> new Example(episode, step.number(), CrashReport.printable(step.kind()), builds));
    }

    private Optional<Example> find(Episode episode, String kind) throws IOException {
        return firstDifference(episode, EpisodeComparison.of(episode, reference))
                .filter(found -> found.kind().equals(kind));
    }

    private int replaysFor(Hit hit) {
        return tested.servers(hit.episode().shape().settings()) instanceof EmbeddedServers
                ? JAVA_REPLAYS
                : NATIVE_REPLAYS;
    }

    /** Replays the steps up to a difference on both builds, and returns the last replay if all of them show it. */
    private Optional<Example> confirm(Hit hit, String kind, int replays, BooleanSupplier proceed) throws IOException {
        ClusterShape shape = hit.episode().shape();
        int left = replays;
        Optional<Example> same;
        do {
            Optional<Episode> replay = tested.run(shape, Stepper.Script.of(hit.steps()), proceed);
            same = replay.isEmpty()
                    ? Optional.empty()
                    : find(replay.get(), kind).filter(found -> found.hit().step() == hit.step());
        } while (same.isPresent() && --left > 0);
        return same;
    }

    /** Shrinks the example of a group. The result replaces it only if it is confirmed too. */
    public void shrink(Group group, BooleanSupplier shrinkTime, BooleanSupplier running) throws IOException {
        Hit shrunk = ScheduleShrinker.shrink(
                tested, group.earliest, trial -> find(trial, group.kind).map(Example::hit), shrinkTime);
        Optional<Example> confirmed = confirm(shrunk, group.kind, replaysFor(shrunk), running);
        if (confirmed.isEmpty() && !group.confirmed) {
            // Shrinking can end at a race of the same kind.
            confirmed = confirm(group.example.hit(), group.kind, replaysFor(shrunk), running);
        }
        group.example = confirmed.orElse(group.example);
        group.confirmed |= confirmed.isPresent();
    }

    @Override
    public void observe(Episode episode, Optional<Proposal> origin) {}

    /** Gives each kind the same share, so that a rare difference is followed up as often as a frequent one. */
    @Override
    public Optional<Proposal> propose(ClusterShape drawn, Supplier<ClusterShape> others, RandomGenerator random) {
        List<Group> open = groups.values().stream()
                .filter(group -> !group.starts.isEmpty())
                .toList();
        if (open.isEmpty() || random.nextInt(CONTINUED) > 0) {
            return Optional.empty();
        }
        List<Proposal> starts = open.get(random.nextInt(open.size())).starts;
        return Optional.of(starts.get(random.nextInt(starts.size())));
    }

    /** Counts an episode that has started with a proposal, and returns whether it continued from a difference. */
    public boolean countContinuation(Proposal start) {
        Optional<Group> origin = groups.values().stream()
                .filter(group -> group.starts.contains(start))
                .findFirst();
        origin.ifPresent(group -> group.continuations++);
        return origin.isPresent();
    }

    /** Returns the confirmed differences, the most frequent first. */
    public List<Group> groups() {
        return candidates().stream().filter(group -> group.confirmed).toList();
    }

    /** Like {@link #groups}, including those whose confirmation is {@linkplain #deferConfirmation deferred}. */
    public List<Group> candidates() {
        return groups.values().stream()
                .sorted(Comparator.comparing(Group::episodes).reversed())
                .toList();
    }

    /** Returns the number of episodes that were compared. */
    public long compared() {
        return compared;
    }

    /** Returns the number of episodes without a difference whose last steps were not comparable. */
    public long cutShort() {
        return cutShort;
    }

    /** Returns the number of episodes whose difference did not recur, or lacks its deferred replays. */
    public long unconfirmed() {
        return unconfirmed
                + groups.values().stream()
                        .filter(group -> !group.confirmed)
                        .mapToLong(Group::episodes)
                        .sum();
    }
}
