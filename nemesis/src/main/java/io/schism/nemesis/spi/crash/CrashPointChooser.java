package io.schism.nemesis.spi.crash;

import io.schism.nemesis.control.DiskControl.FileOperation.Kind;
import io.schism.nemesis.spi.crash.CrashPoint.Situation;
import io.schism.nemesis.spi.crash.CrashPoint.Step;
import io.schism.nemesis.spi.crash.CrashPointEntry.CrashOutcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the crash points that nodes pass, and chooses the least-tried one. Thread-safe. */
final class CrashPointChooser {
    /** Bounds the points of a system whose file names or messages vary in ways that {@link Step} does not mask. */
    private static final int MAX_POINTS_PER_SITUATION = 100;

    /** How many hits a miss weighs, so that points that cannot be provoked take little of the time. */
    private static final int MISS_WEIGHT = 2;

    /** One crash in this many hits a write or sync under load, where the outcome depends on the requests in flight. */
    private static final int LOAD_PERIOD = 4;

    private final Set<CrashPoint> points = new LinkedHashSet<>();
    private final Set<Step> steps = new HashSet<>();
    private final Set<Step> hitSteps = new HashSet<>();
    private final Set<CrashPoint> missed = new HashSet<>();
    private final Map<CrashPoint, Crash> precursors = new HashMap<>();
    private final Map<Crash, Integer> tries = new HashMap<>();
    private final Random random;
    private int choices;

    /** A way to fail at a point. */
    public record Crash(CrashPoint point, CrashMode mode) {}

    CrashPointChooser(Random random) {
        this.random = random;
    }

    /** Records that a node took a step in a situation. */
    synchronized void passed(Situation situation, Step step) {
        CrashPoint afterCrash = new CrashPoint(Situation.RECOVERY, step);
        if (precursors.remove(afterCrash) != null) {
            points.remove(afterCrash);
        }
        CrashPoint point = new CrashPoint(situation, step);
        if (!points.contains(point)
                && points.stream()
                                .filter(other -> other.situation() == situation)
                                .count()
                        < MAX_POINTS_PER_SITUATION) {
            points.add(point);
            steps.add(step);
        }
    }

    /** Records a step in the recovery from a crash. If it is new, it takes that crash to provoke it. */
    synchronized void passedAfter(Crash crash, Step step) {
        if (!steps.contains(step)) {
            passed(Situation.RECOVERY, step);
            precursors.put(new CrashPoint(Situation.RECOVERY, step), crash);
        }
    }

    /** Returns the crash in whose recovery the point lies, or null if any will do. */
    synchronized @Nullable Crash precursor(CrashPoint point) {
        return precursors.get(point);
    }

    /** Counts an attempt of this or an earlier run. */
    synchronized void count(CrashPointEntry entry) {
        CrashPointEntry.Attempt attempt = entry.attempt();
        if (attempt != null) {
            boolean hit = attempt.outcome() != CrashOutcome.MISSED;
            tries.merge(new Crash(entry.point(), attempt.mode()), hit ? 1 : MISS_WEIGHT, Integer::sum);
            if (hit) {
                hitSteps.add(entry.point().step());
                missed.remove(entry.point());
            } else {
                missed.add(entry.point());
            }
        }
    }

    /**
     * Returns the points that are worth trying. What a node does under load anyway says nothing about a situation,
     * except in recovery, and except for the syncs that make a compaction or a catch-up durable in parts.
     */
    synchronized List<CrashPoint> points() {
        return points.stream()
                .filter(point -> !occursUnderLoad(point.step())
                        || switch (point.situation()) {
                            case LOAD, RECOVERY -> true;
                            case COMPACTION, CATCH_UP -> point.step().operation() == Kind.SYNC;
                            default -> false;
                        })
                .toList();
    }

    /** Returns the least-tried mode of the least-tried point. */
    synchronized Optional<Crash> next() {
        List<CrashPoint> candidates = new ArrayList<>(points());
        if (++choices % LOAD_PERIOD == 0 && candidates.stream().anyMatch(CrashPointChooser::servesRequests)) {
            candidates.removeIf(point -> !servesRequests(point));
        }
        Collections.shuffle(candidates, random);
        return leastTried(candidates);
    }

    /** Like {@link #next()}, but for one situation, whose earliest steps are the most certain to belong to it. */
    synchronized Optional<Crash> next(Situation situation) {
        return leastTried(points().stream()
                .filter(point -> point.situation() == situation)
                .toList());
    }

    /**
     * Returns a crash at a step that a node is about to take in its recovery, if the step was never hit. A step that
     * nodes also take under load qualifies only once it was missed there.
     *
     * @param last the crash from which the node recovers
     * @param uncounted the attempts that {@link #count} has not seen yet
     */
    synchronized Optional<Crash> nextAfter(Crash last, Step step, Collection<Crash> uncounted) {
        if (!steps.contains(step)
                || hitSteps.contains(step)
                || occursUnderLoad(step)
                || uncounted.stream().anyMatch(crash -> crash.point().step().equals(step))) {
            return Optional.empty();
        }
        CrashPoint resumed = new CrashPoint(Situation.CATCH_UP, step);
        CrashPoint point = last.point().situation() == Situation.CATCH_UP && points.contains(resumed)
                ? resumed
                : new CrashPoint(Situation.RECOVERY, step);
        if (points.add(point)) {
            precursors.put(point, last);
        }
        // An operation that fails has no phase after it, so a step that was missed is tried before it takes effect.
        return tries(point) == 0
                ? leastTried(List.of(point))
                : Optional.of(new Crash(point, CrashMode.KILL_BEFORE)).filter(crash -> tries(crash) <= MISS_WEIGHT);
    }

    /** Returns whether the point is untried, and its step was neither hit elsewhere nor is easier to hit under load. */
    private boolean isNew(CrashPoint point) {
        return tries(point) == 0
                && !hitSteps.contains(point.step())
                && (point.situation() == Situation.LOAD || !occursUnderLoad(point.step()));
    }

    /** Returns whether load provokes the step. One that was missed there, such as the growth of a file, needs more. */
    private boolean occursUnderLoad(Step step) {
        CrashPoint point = new CrashPoint(Situation.LOAD, step);
        return points.contains(point) && !missed.contains(point);
    }

    /** Among equals, prefers new steps, then points that take one crash, then cheap situations, then renames. */
    private Optional<Crash> leastTried(List<CrashPoint> candidates) {
        List<Crash> crashes = new ArrayList<>(
                candidates.stream().flatMap(CrashPointChooser::crashes).toList());
        Collections.shuffle(crashes, random);
        return crashes.stream()
                .min(Comparator.comparingInt((Crash crash) -> tries(crash.point()))
                        .thenComparing(crash -> !isNew(crash.point()))
                        .thenComparing(crash -> precursors.containsKey(crash.point()))
                        .thenComparing(crash -> crash.point().situation())
                        .thenComparing(crash -> crash.point().step().operation() != Kind.RENAME)
                        .thenComparingInt(this::tries)
                        .thenComparing(crash -> !mostRevealing(crash))
                        .thenComparingInt(crash -> candidates.indexOf(crash.point())));
    }

    private static boolean servesRequests(CrashPoint point) {
        Kind kind = point.step().operation();
        return point.situation() == Situation.LOAD && (kind == Kind.WRITE || kind == Kind.SYNC);
    }

    /** Protocols commit with a rename or a sync. These crashes test that nothing relies on one before it is durable. */
    private static boolean mostRevealing(Crash crash) {
        Kind kind = crash.point().step().operation();
        return (kind == Kind.RENAME && crash.mode() == CrashMode.POWER_AFTER)
                || (kind == Kind.SYNC && crash.mode() == CrashMode.POWER_BEFORE);
    }

    private int tries(CrashPoint point) {
        return crashes(point).mapToInt(this::tries).sum();
    }

    private int tries(Crash crash) {
        return tries.getOrDefault(crash, 0);
    }

    private static Stream<Crash> crashes(CrashPoint point) {
        return Stream.of(CrashMode.values())
                .filter(mode -> mode.appliesTo(point.step()))
                .map(mode -> new Crash(point, mode));
    }
}
