package io.schism.nemesis.run;

import io.schism.nemesis.Coverage;
import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.schedule.Plan;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nemesis.schedule.Repertoire;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Schedules targeted faults during a run. Each round runs every {@link Aim} once, in a seeded random order. From the
 * second round on, slow scenarios are included, and scenarios whose condition has not yet occurred run first with
 * longer hold times. After a near miss, the scenario is repeated immediately with longer hold times, at most once per
 * round. Not thread-safe.
 */
public final class Aiming {
    /** The value of {@code --faults} that selects targeted faults. */
    public static final String WORD = "targeted";

    /** The number of rounds that use coverage feedback. Computing it gets slower as the history grows. */
    private static final int COUNTED_ROUNDS = 4;

    private static final Duration QUIET = Duration.ofSeconds(2);
    private static final Duration ROUND = Duration.ofSeconds(28);

    /** Time reserved at the end of the run for the full-cluster stop. The final reads reveal any lost writes. */
    private static final Duration LAST_AIM = Duration.ofSeconds(2);

    /** Maximum wait for a restarting node. Without the wait, the next scenario would break the quorum. */
    private static final Duration RESTART = Duration.ofSeconds(10);

    /** Maximum wait for a lagging node. On a busy machine, it finishes catching up during the next scenario. */
    private static final Duration CATCH_UP = Duration.ofMillis(1200);

    private final Map<Aim, List<Aim.Step>> possible = new EnumMap<>(Aim.class);
    private final List<Repertoire.LeftOut> leftOut = new ArrayList<>();
    private final Map<Aim, Integer> misses = new EnumMap<>(Aim.class);
    private final Deque<Aim> round = new ArrayDeque<>();
    private final Duration quiet;
    private final Duration timeLimit;
    private final Random random;
    private int rounds;
    private int faults;
    private boolean repeated;

    /** The previous scenario, which started at {@link #lastBegun}. */
    private @Nullable Aim last;

    private Duration lastBegun = Duration.ZERO;

    /** Feedback from the run's history so far. Called on a nemesis thread. */
    public interface Seen {
        /** Returns the coverage items that the run can observe but that have not occurred yet. */
        Set<Coverage> missing();

        /** Returns whether, since the given run time, a node has responded while its data could have been stale. */
        boolean nearMissSince(Duration time);
    }

    /** Determines which scenarios the controls support. The nodes need not be running yet. */
    public Aiming(FaultCatalog catalog, Controls controls, Duration timeLimit, long seed) {
        // The first values of Random barely differ for adjacent seeds, so scramble the seed.
        random = new Random(new SplittableRandom(seed).nextLong());
        quiet = Collections.min(List.of(QUIET, timeLimit.dividedBy(10)));
        this.timeLimit = timeLimit;
        for (Aim aim : Aim.values()) {
            List<Aim.Step> steps = new ArrayList<>();
            for (Aim.Step step : aim.steps()) {
                Optional<String> refusal =
                        catalog.variant(step.fault(), step.variant()).refusal(controls);
                if (refusal.isEmpty()) {
                    steps.add(step);
                } else if (step.needed()) {
                    leftOut.add(new Repertoire.LeftOut(step.fault(), step.variant(), refusal.get()));
                }
            }
            if (steps.containsAll(aim.steps().stream().filter(Aim.Step::needed).toList())) {
                possible.put(aim, steps);
            }
        }
        if (possible.containsKey(Aim.POWER_FAILURE)) {
            possible.remove(Aim.ALL_KILLED);
        }
    }

    /** Describes the unsupported fault families, one line per reason. */
    public List<String> leftOutInWords() {
        return new Repertoire(List.of(), leftOut).leftOutInWords();
    }

    /** Returns the earliest start time of a fault, relative to the start of the run. */
    Duration begin() {
        return quiet;
    }

    /**
     * Returns the deadline for recovering from the scenario that just ended, leaving time for the full-cluster stop.
     */
    Duration waitsUntil(Duration now) {
        return Collections.min(List.of(now.plus(last != null && last.kills() ? RESTART : CATCH_UP), limit(false)));
    }

    /**
     * Returns the deadline for a scenario to end. Reserves time for the full-cluster stop even if other scenarios ran
     * late.
     */
    private Duration limit(boolean stopsAll) {
        if (!wholeRound()) {
            return timeLimit.minus(quiet);
        }
        return stopsAll ? timeLimit : timeLimit.minus(LAST_AIM);
    }

    private boolean wholeRound() {
        return timeLimit.compareTo(ROUND) >= 0;
    }

    /**
     * Returns the faults of the next scenario that fits into the remaining time, or an empty plan if none does.
     *
     * @param clock supplies the time since the start of the run
     */
    Plan next(Supplier<Duration> clock, Seen seen) {
        if (last != null && !repeated && rounds <= COUNTED_ROUNDS && seen.nearMissSince(lastBegun)) {
            repeated = true;
            misses.merge(last, 1, Integer::sum);
            round.addFirst(last);
        }
        if (round.isEmpty()) {
            beginRound(rounds > 0 && rounds < COUNTED_ROUNDS ? seen.missing() : Set.of());
        }
        while (!round.isEmpty()) {
            Aim aim = round.remove();
            Duration now = clock.get();
            Plan plan = plan(aim, now);
            boolean stopsTwice = aim.stopsAll() && aim == last && possible.size() > 1;
            if (!stopsTwice && plan.end().compareTo(limit(aim.stopsAll())) <= 0) {
                last = aim;
                lastBegun = now;
                faults += plan.faults().size();
                return plan;
            }
        }
        return Plan.NONE;
    }

    private void beginRound(Set<Coverage> missing) {
        rounds++;
        repeated = false;
        List<Aim> aims = new ArrayList<>(possible.keySet());
        aims.removeIf(aim -> aim.slow() && rounds == 1);
        Collections.shuffle(aims, random);
        aims.sort(Comparator.comparing((Aim aim) -> !missing.contains(aim.coverage()))
                .thenComparing(aim -> !(aim.slow() && rounds == 2))
                .thenComparing(Aim::stopsAll)
                // A short run fits only a few scenarios, so start with the one that finds the most bugs.
                .thenComparing(aim -> aim != Aim.CUT_LEADER || wholeRound())
                // Restarts can be slow, so kill the leader late, except in short runs, which would then never reach the
                // kill.
                .thenComparing(aim -> aim == Aim.KILLED_LEADER && wholeRound()));
        aims.stream()
                .filter(aim -> missing.contains(aim.coverage()) && !aim.slow())
                .forEach(aim -> misses.merge(aim, 1, Integer::sum));
        round.addAll(aims);
    }

    private Plan plan(Aim aim, Duration now) {
        List<PlannedFault> planned = new ArrayList<>();
        // All steps share a seed, so that those that target a follower choose the same one.
        long seed = random.nextLong();
        for (Aim.Step step : possible.getOrDefault(aim, List.of())) {
            planned.add(new PlannedFault(
                    faults + planned.size() + 1,
                    Duration.ofMillis(now.toMillis() + step.afterMillis()),
                    Duration.ofMillis(step.holdMillis()).multipliedBy(1L + misses.getOrDefault(aim, 0)),
                    step.fault(),
                    step.variant(),
                    seed,
                    new TreeMap<>(step.parameters())));
        }
        return new Plan(planned);
    }
}
