package io.schism.nemesis.schedule;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Generates a {@link Plan}. The same faults, options and seed always yield the same plan. */
public final class Schedule {
    private final ScheduleOptions options;
    private final Random random;
    private final Deck<Repertoire.Family> families;
    private final Map<String, Variants> variants = new LinkedHashMap<>();
    private final Map<String, Deck<Target>> targets = new LinkedHashMap<>();

    private Schedule(Repertoire repertoire, ScheduleOptions options, long seed) {
        this.options = options;
        this.random = new Random(seed);
        this.families = new Deck<>(repertoire.families());
    }

    /** Returns the plan for the seed, which is empty if no fault is available. */
    public static Plan plan(Repertoire repertoire, ScheduleOptions options, long seed) {
        if (repertoire.isEmpty()) {
            return Plan.NONE;
        }
        return new Schedule(repertoire, options, seed).draw();
    }

    private Plan draw() {
        Duration end = options.timeLimit().minus(options.quietAfter());
        Duration at = options.quietBefore();
        List<PlannedFault> faults = new ArrayList<>();
        while (at.compareTo(end) < 0) {
            Repertoire.Family family = families.deal(random);
            Repertoire.Variant variant = variants.computeIfAbsent(family.name(), name -> new Variants(family, random))
                    .deal(random);
            Duration hold =
                    variant.momentary() ? Duration.ZERO : between(options.shortestHold(), options.longestHold());
            Duration left = end.minus(at);
            if (hold.compareTo(left) > 0) {
                // Drop a fault whose hold would be too short to matter, unless it is the run's only fault.
                if (!faults.isEmpty() && left.compareTo(options.shortestHold()) < 0) {
                    break;
                }
                hold = left;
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
            at = next(fault);
        }
        return new Plan(faults);
    }

    private Duration next(PlannedFault fault) {
        Duration interval = options.interval();
        Duration next = fault.at().plus(between(interval.dividedBy(2), interval.plus(interval.dividedBy(2))));
        Duration breath = fault.end().plus(interval.dividedBy(4));
        return options.overlaps() || next.compareTo(breath) > 0 ? next : breath;
    }

    private Map<String, String> parameters(Repertoire.Family family, Repertoire.Variant variant) {
        Map<String, String> parameters = new LinkedHashMap<>();
        if (!variant.targets().isEmpty()) {
            String whose = family.name() + ":" + variant.name();
            Target target = targets.computeIfAbsent(whose, name -> new Deck<>(variant.targets()))
                    .deal(random);
            parameters.put(PlannedFault.TARGET, target.word());
        }
        if (options.keepQuorum()) {
            parameters.put(PlannedFault.KEEP_QUORUM.name(), "true");
        }
        return parameters;
    }

    /** Returns a random duration in the range, in steps of 1 ms to keep plans readable. */
    private Duration between(Duration least, Duration most) {
        long spread = most.minus(least).toMillis();
        return least.plusMillis(spread == 0 ? 0 : random.nextInt(Math.toIntExact(spread + 1)));
    }

    /**
     * Picks the variants of a family so that every second one forces an election, if the family has such variants. Most
     * bugs surface during leader changes, and only 4 of 15 partitions would cause one.
     */
    private static final class Variants {
        private final Deck<Repertoire.Variant> deposing;
        private final Deck<Repertoire.Variant> others;
        private boolean deposesNext;

        Variants(Repertoire.Family family, Random random) {
            deposing = new Deck<>(family.variants().stream()
                    .filter(Repertoire.Variant::deposing)
                    .toList());
            others = new Deck<>(family.variants().stream()
                    .filter(variant -> !variant.deposing())
                    .toList());
            deposesNext = others.isEmpty() || (!deposing.isEmpty() && random.nextBoolean());
        }

        Repertoire.Variant deal(Random random) {
            Deck<Repertoire.Variant> next = deposesNext ? deposing : others;
            deposesNext = others.isEmpty() || (!deposing.isEmpty() && !deposesNext);
            return next.deal(random);
        }
    }

    /**
     * Deals every element once in random order, then reshuffles. With independent draws, one in five 30 s runs would
     * miss a family.
     */
    private static final class Deck<T> {
        private final List<T> cards;
        private final List<T> left = new ArrayList<>();

        Deck(List<T> cards) {
            this.cards = List.copyOf(cards);
        }

        boolean isEmpty() {
            return cards.isEmpty();
        }

        T deal(Random random) {
            if (left.isEmpty()) {
                left.addAll(cards);
                Collections.shuffle(left, random);
            }
            return left.remove(left.size() - 1);
        }
    }
}
