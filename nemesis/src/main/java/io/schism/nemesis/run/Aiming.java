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
 * Chooses faults while a run goes on. It takes each {@link Aim} once in a round, in an order drawn from the seed. From the second round on, those whose
 * situation has still not occurred come first, and their faults are held longer. Slow aims begin with the second round. After a near miss the same aim
 * comes again at once and for longer, once in a round. Used by one thread at a time.
 */
public final class Aiming {
    /** What {@code --faults} calls it. */
    public static final String WORD = "targeted";

    /** Counting takes longer as the history grows, so it ends after so many rounds. */
    private static final int COUNTED_ROUNDS = 4;

    private static final Duration QUIET = Duration.ofSeconds(2);
    private static final Duration ROUND = Duration.ofSeconds(28);

    /** The stop of all nodes begins so long before the end of the run at the latest. The final reads show what it has lost. */
    private static final Duration LAST_AIM = Duration.ofSeconds(2);

    /** How long to wait for a node that starts. Without it, the next aim would take the majority away. */
    private static final Duration RESTART = Duration.ofSeconds(10);

    /** How long to wait for a node that is only behind. On a busy machine it has to catch up during the next aim. */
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

    /** The aim before, and when it began. */
    private @Nullable Aim last;

    private Duration lastBegun = Duration.ZERO;

    /** What the record of the run shows so far. Asked on a thread of the nemesis. */
    public interface Seen {
        /** Returns the coverage items that the run can observe but that have not occurred yet. */
        Set<Coverage> missing();

        /** Whether a node has answered since this time of the run although its answer could have been old. */
        boolean nearMissSince(Duration time);
    }

    /** Finds out which aims can be had with these controls; no node has to run yet. */
    public Aiming(FaultCatalog catalog, Controls controls, Duration timeLimit, long seed) {
        // The first numbers of a Random hardly differ for neighbouring seeds.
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

    /** The families of faults that cannot be had here, one sentence a reason. */
    public List<String> leftOutInWords() {
        return new Repertoire(List.of(), leftOut).leftOutInWords();
    }

    /** No fault begins before this time of the run. */
    Duration begin() {
        return quiet;
    }

    /** Until when at most to wait for the cluster to recover from the aim that has ended now. The stop of all nodes must still fit into the run. */
    Duration waitsUntil(Duration now) {
        return Collections.min(List.of(now.plus(last != null && last.kills() ? RESTART : CATCH_UP), limit(false)));
    }

    /** When an aim must be over. The stop of all nodes keeps its room, even if a busy machine has slowed the others down. */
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
     * The faults of the next aim that there is time for; none when the run is too near its end.
     *
     * @param clock the time since the start of the run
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
                // A short run has time for few aims, and this one finds most.
                .thenComparing(aim -> aim != Aim.CUT_LEADER || wholeRound())
                // A node may start slowly. A run that is too short for a round must not always go without the kill.
                .thenComparing(aim -> aim == Aim.KILLED_LEADER && wholeRound()));
        aims.stream()
                .filter(aim -> missing.contains(aim.coverage()) && !aim.slow())
                .forEach(aim -> misses.merge(aim, 1, Integer::sum));
        round.addAll(aims);
    }

    private Plan plan(Aim aim, Duration now) {
        List<PlannedFault> planned = new ArrayList<>();
        // With the same seed, faults that hit a follower hit the same one.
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
