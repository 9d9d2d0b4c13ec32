package io.schism.explore.internal.search;

import io.schism.explore.internal.policy.ApiProgram;
import io.schism.lockstep.spi.engine.cluster.ReachedLines;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Steers a search toward the changed lines. It returns to the clusters and steps that have reached a line that most
 * episodes miss. While some lines have not run at all, it tries each setting early. Not thread-safe.
 */
public final class ChangeGuide implements SearchGuide {
    /** At most one in this many episodes returns to a line. */
    private static final int RETURNING = 3;

    /** Gives up on a line that does not run again, such as one that fills a static cache. */
    private static final int RETURNS_PER_HIT = 4;

    /** How many steps before a line a return may leave its episode, to reach the line in another state. */
    private static final int MAX_REWIND = 20;

    private static final int TRIALS_PER_SETTING = 2;
    private static final int CANDIDATES = 8;

    private final int changedLines;
    private final Map<Integer, LineVisits> visits = new TreeMap<>();
    private final Set<Integer> reached = new HashSet<>();
    private final Map<Map.Entry<String, String>, Integer> trials = new HashMap<>();
    private int episodes;

    private static final class LineVisits {
        int hits;
        int returns;

        /** The latest way to the line that has no violation. */
        @Nullable Proposal way;
    }

    /** Creates a guide for a change with this many lines. With none, it proposes nothing. */
    public ChangeGuide(int changedLines) {
        this.changedLines = changedLines;
    }

    /** Returns the ids of the lines that have run in the search. */
    public Set<Integer> reached() {
        return Set.copyOf(reached);
    }

    @Override
    public void observe(Episode episode, Optional<Proposal> origin) {
        int firstViolation =
                episode.violations().stream().mapToInt(Occurrence::step).min().orElse(Integer.MAX_VALUE);
        int end = episode.stuck().isPresent() ? episode.lines().size() : Integer.MAX_VALUE;
        add(episode.shape(), episode.steps(), episode.reached(), Math.min(firstViolation, end));
    }

    /** Counts an episode. No return includes the step with the number {@code failedAt}. */
    void add(ClusterShape shape, List<ScheduleStep> steps, ReachedLines lines, int failedAt) {
        episodes++;
        reached.addAll(lines.inInitializers());
        lines.firstSteps().forEach((line, step) -> {
            reached.add(line);
            LineVisits visit = visits.computeIfAbsent(line, first -> new LineVisits());
            visit.hits++;
            if (step < failedAt) {
                visit.way = new Proposal(
                        shape, steps.subList(0, Math.min(Math.max(step, minimalPrefix(steps)), steps.size())));
            }
        });
    }

    @Override
    public Optional<Proposal> propose(ClusterShape drawn, Supplier<ClusterShape> others, RandomGenerator random) {
        if (changedLines == 0) {
            return Optional.empty();
        }
        Optional<Proposal> proposal = mayReturn(random);
        if (proposal.isEmpty() && reached.size() < changedLines && random.nextBoolean()) {
            proposal = Stream.generate(others)
                    .limit(CANDIDATES)
                    .max(Comparator.comparingInt(this::openTrials))
                    .filter(shape -> openTrials(shape) > openTrials(drawn))
                    .map(shape -> new Proposal(shape, List.of()));
        }
        proposal.map(Proposal::shape)
                .orElse(drawn)
                .settings()
                .forEach((name, value) -> trials.merge(Map.entry(name, value), 1, Integer::sum));
        return proposal;
    }

    /** Sometimes proposes a way to a rare line. */
    Optional<Proposal> mayReturn(RandomGenerator random) {
        return random.nextInt(RETURNING) == 0 ? returnToRareLine(random) : Optional.empty();
    }

    private int openTrials(ClusterShape shape) {
        return shape.settings().entrySet().stream()
                .mapToInt(setting -> Math.max(0, TRIALS_PER_SETTING - trials.getOrDefault(setting, 0)))
                .sum();
    }

    private Optional<Proposal> returnToRareLine(RandomGenerator random) {
        Optional<LineVisits> rarest = visits.values().stream()
                .filter(line ->
                        line.way != null && 2 * line.hits <= episodes && line.returns < RETURNS_PER_HIT * line.hits)
                .min(Comparator.comparingInt(line -> line.hits + line.returns));
        rarest.ifPresent(line -> line.returns++);
        return rarest.map(line -> line.way).map(way -> {
            // Half of the returns keep only the cluster and its settings.
            int kept = random.nextBoolean()
                    ? 0
                    : way.prefix().size() - (random.nextBoolean() ? 0 : random.nextInt(MAX_REWIND));
            return new Proposal(way.shape(), way.prefix().subList(0, Math.max(minimalPrefix(way.prefix()), kept)));
        });
    }

    /** The settings of a program may be too tight for other episodes, so its cluster stays with programs. */
    private static int minimalPrefix(List<ScheduleStep> steps) {
        return ApiProgram.recognizes(steps) ? 1 : 0;
    }
}
