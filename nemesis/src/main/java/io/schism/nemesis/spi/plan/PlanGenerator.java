package io.schism.nemesis.spi.plan;

import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Generates a {@link Plan}. The same faults, options and seed always yield the same plan. */
public final class PlanGenerator {
    private final FaultDistribution options;
    private final Random random;
    private final Deck<AvailableFaults.Family> families;
    private final Map<AvailableFaults.Family, Variants> variants = new LinkedHashMap<>();
    private final Map<String, Deck<Target>> targets = new LinkedHashMap<>();

    private PlanGenerator(AvailableFaults availableFaults, FaultDistribution options, long seed) {
        this.options = options;
        this.random = new Random(seed);
        this.families = new Deck<>(availableFaults.families());
    }

    /** Returns the plan for the seed, with {@link QuietPeriods} of the given length; empty if no fault is available. */
    public static Plan plan(
            AvailableFaults availableFaults, FaultDistribution options, long seed, Duration quietPeriod) {
        if (availableFaults.isEmpty()) {
            return Plan.NONE;
        }
        return new PlanGenerator(availableFaults, options, seed).draw(new QuietPeriods(quietPeriod));
    }

    private Plan draw(QuietPeriods quietPeriods) {
        Duration end = options.timeLimit().minus(options.quietAfter());
        Duration at = options.quietBefore();
        Duration healed = Duration.ZERO;
        List<PlannedFault> faults = new ArrayList<>();
        while (at.compareTo(end) < 0) {
            AvailableFaults.Family family = families.deal(random);
            AvailableFaults.Variant variant = variants.computeIfAbsent(family, key -> new Variants(family, random))
                    .deal(random);
            Duration hold =
                    variant.instantaneous() ? Duration.ZERO : between(options.shortestHold(), options.longestHold());
            Duration remaining = end.minus(at);
            if (hold.compareTo(remaining) > 0) {
                // Drop a fault if too little time remains for the shortest hold time, unless it is the run's only
                // fault.
                if (!faults.isEmpty() && remaining.compareTo(options.shortestHold()) < 0) {
                    break;
                }
                hold = remaining;
            }
            PlannedFault fault = new PlannedFault(
                    faults.size() + 1,
                    at,
                    hold,
                    family.name(),
                    variant.name(),
                    random.nextLong(),
                    parameters(family, variant));
            faults.add(fault);
            healed = Collections.max(List.of(healed, fault.end()));
            at = quietPeriods.nextStart(next(fault), healed, options.timeLimit());
        }
        return new Plan(faults);
    }

    private Duration next(PlannedFault fault) {
        Duration interval = options.interval();
        Duration next = fault.at().plus(between(interval.dividedBy(2), interval.plus(interval.dividedBy(2))));
        Duration afterRecovery = fault.end().plus(interval.dividedBy(4));
        return options.overlaps() || next.compareTo(afterRecovery) > 0 ? next : afterRecovery;
    }

    private Map<String, String> parameters(AvailableFaults.Family family, AvailableFaults.Variant variant) {
        Map<String, String> parameters = new LinkedHashMap<>();
        if (!variant.targets().isEmpty()) {
            String label = family.name() + ":" + variant.name() + variant.targets();
            Target target = targets.computeIfAbsent(label, name -> new Deck<>(variant.targets()))
                    .deal(random);
            parameters.put(PlannedFault.TARGET, target.id());
        }
        if (options.keepQuorum()) {
            parameters.put(PlannedFault.KEEP_QUORUM.name(), "true");
        }
        return parameters;
    }

    /** Returns a random duration in the range, in steps of 1 ms to keep plans readable. */
    private Duration between(Duration min, Duration max) {
        long spread = max.minus(min).toMillis();
        return min.plusMillis(spread == 0 ? 0 : random.nextInt(Math.toIntExact(spread + 1)));
    }

    /**
     * Picks the variants of a fault family so that every second pick forces an election, if the family has such
     * variants. Most bugs surface during leader changes, which uniform picks would rarely cause: only 4 of the 18
     * partition variants force an election.
     */
    private static final class Variants {
        private final Deck<AvailableFaults.Variant> forcingElection;
        private final Deck<AvailableFaults.Variant> others;
        private boolean electionNext;

        Variants(AvailableFaults.Family family, Random random) {
            forcingElection = new Deck<>(family.variants().stream()
                    .filter(AvailableFaults.Variant::forcesElection)
                    .toList());
            others = new Deck<>(family.variants().stream()
                    .filter(variant -> !variant.forcesElection())
                    .toList());
            electionNext = others.isEmpty() || (!forcingElection.isEmpty() && random.nextBoolean());
        }

        AvailableFaults.Variant deal(Random random) {
            Deck<AvailableFaults.Variant> next = electionNext ? forcingElection : others;
            electionNext = others.isEmpty() || (!forcingElection.isEmpty() && !electionNext);
            return next.deal(random);
        }
    }

    /**
     * Deals every element once in random order, then reshuffles. With independent random draws, one in five 30 s runs
     * would never inject one of the requested fault families.
     */
    private static final class Deck<T> {
        private final List<T> cards;
        private final List<T> remaining = new ArrayList<>();

        Deck(List<T> cards) {
            this.cards = List.copyOf(cards);
        }

        boolean isEmpty() {
            return cards.isEmpty();
        }

        T deal(Random random) {
            if (remaining.isEmpty()) {
                remaining.addAll(cards);
                Collections.shuffle(remaining, random);
            }
            return remaining.removeLast();
        }
    }
}
