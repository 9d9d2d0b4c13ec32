package io.schism.nemesis.spi.run;

import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.plan.Plan;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Repeats a required fault that has missed its turn in a plan with overlaps, as when another fault had stopped its
 * targets. Each repetition is recorded as a planned fault, so that a replay has it too. Thread-safe.
 */
public final class ExtraTurns {
    private static final int MAX_TURNS = 3;

    /** The time that a repetition needs before the end of the run. */
    private static final Duration MIN_TIME_LEFT = Duration.ofMillis(500);

    private final Plan plan;
    private final Duration timeLimit;
    private final Set<Integer> ids = ConcurrentHashMap.newKeySet();

    /** Prepares the turns for a plan that runs until a time limit. */
    public ExtraTurns(Plan plan, Duration timeLimit) {
        this.plan = plan;
        this.timeLimit = timeLimit;
        plan.faults().forEach(fault -> ids.add(fault.id()));
    }

    /** Returns whether a fault is in the plan, or repeats one that is. */
    public boolean includes(PlannedFault fault) {
        return ids.contains(fault.id());
    }

    /** Works in the background until one of the matching faults has been exercised. Call it after starting the plan. */
    public void require(Nemesis nemesis, Predicate<PlannedFault> matching) {
        // Only other faults can be in the way.
        if (!plan.faults().stream().allMatch(matching)) {
            nemesis.drive(() -> repeat(nemesis, matching.and(this::includes)));
        }
    }

    private void repeat(Nemesis nemesis, Predicate<PlannedFault> required) {
        for (int turn = 0; turn < MAX_TURNS; turn++) {
            int earlier = turn;
            nemesis.awaitUnlessStopped(() -> nemesis.summary().exercisedAny(required)
                    || (missed(nemesis, required).size() > earlier && !nemesis.masksAnything()));
            Duration now = nemesis.now();
            Duration left = timeLimit.minus(now);
            if (nemesis.stopped() || nemesis.summary().exercisedAny(required) || left.compareTo(MIN_TIME_LEFT) < 0) {
                return;
            }
            PlannedFault last = missed(nemesis, required).get(turn);
            PlannedFault again = new PlannedFault(
                    nemesis.nextId(),
                    Duration.ofMillis(now.toMillis()),
                    Collections.min(List.of(last.hold(), Duration.ofMillis(left.toMillis()))),
                    last.fault(),
                    last.variant(),
                    last.seed() + 1,
                    last.parameters());
            ids.add(again.id());
            Optional<FaultRun> run = nemesis.execute(again);
            nemesis.awaitUnlessStopped(() -> run.map(FaultRun::ended).orElse(true));
        }
    }

    private static List<PlannedFault> missed(Nemesis nemesis, Predicate<PlannedFault> required) {
        return nemesis.summary().missed().stream()
                .map(NemesisSummary.Missed::fault)
                .filter(required)
                .toList();
    }
}
