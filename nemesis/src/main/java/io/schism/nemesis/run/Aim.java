package io.schism.nemesis.run;

import io.schism.nemesis.Coverage;
import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.schedule.FaultLabel;
import io.schism.nemesis.target.Control;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A situation in which replicated systems fail, and the faults that bring it about. None is made for one bug or one system. The times suit an election
 * time-out of a second; {@link Aiming} holds the faults longer when they were not enough.
 */
public enum Aim {
    /** It is cut off, and the others elect another. What they answered before reaches it afterwards, ahead of the news. */
    CUT_LEADER(
            Coverage.STALE_LEADER_READ,
            Step.hearsLate(0, 3500, 3000).optional(),
            new Step(400, 2500, "partition", "leader", Map.of())),

    /** As {@link #KILLED_LEADER}, but paused. It wakes up with requests and timers from a term that is over, and for a moment nobody can tell it so. */
    PAUSED_LEADER(
            Coverage.STALE_LEADER,
            new Step(0, 3400, "partition", "one-link", Map.of()).optional(),
            new Step(200, 3200, "partition", "leader-drop-outbound", Map.of()).optional(),
            new Step(400, 3000, "partition", "leader", Map.of()).optional(),
            new Step(400, 2500, "pause", "leader", Map.of()),
            Step.slowLinks(700, 1700).optional()),

    /**
     * One follower misses its last commits, and can still be the first to stand for election. Then nobody hears it: it acknowledges writes whose commit nobody
     * learns of, and dies with entries that nobody has. Slow links give clients time to ask its successor before that has committed anything.
     */
    KILLED_LEADER(
            Coverage.WRITE_IN_FLIGHT,
            new Step(0, 2300, "partition", "one-link", Map.of()).optional(),
            new Step(200, 2100, "partition", "leader-drop-outbound", Map.of()).optional(),
            new Step(400, 1900, "kill", "leader", Map.of()),
            Step.slowLinks(700, 1900).optional()),

    /** It is still asked, and has much to catch up with afterwards. What was sent to it meanwhile is lost with the connections, so it may need a snapshot. */
    NODE_LEFT_BEHIND(
            Coverage.SNAPSHOT_INSTALLED,
            new Step(0, 4000, "partition", "one", Map.of()),
            new Step(3700, 0, "reset", "all", Map.of()).optional()),

    /** Its timers go on while all that waits for its log stands still. A short cut deposes it, and two more seconds pass. */
    STALLED_LEADER(
            Coverage.DISK_FAULT,
            new Step(0, 4600, "disk", "slow-fsync", Map.of("target", "leader", "delay", "4600ms")),
            new Step(400, 1500, "partition", "leader", Map.of()).optional()),

    /** It hears the others later and later, but never nothing. So it takes itself for the leader for seconds after nobody hears it any more. */
    FADING_LEADER(
            Coverage.STALE_LEADER_READ,
            Step.hearsLate(0, 11_500, 800),
            Step.hearsLate(900, 10_600, 800),
            Step.hearsLate(1800, 9700, 800),
            Step.hearsLate(2700, 8800, 800),
            Step.hearsLate(3600, 7900, 800),
            Step.hearsLate(4500, 7000, 800),
            new Step(6700, 4800, "partition", "leader-drop-outbound", Map.of())),

    /** It is still writing entries of a leader that is deposed meanwhile. With five nodes it is cut off together with that leader. */
    SLOW_FOLLOWER(
            Coverage.DISK_FAULT,
            new Step(0, 6000, "disk", "slow-fsync", Map.of("target", "follower", "delay", "4s")),
            new Step(400, 2500, "partition", "leader-in-minority", Map.of())),

    /** It meets the cluster at full speed. No sync ends in its first moment, so whatever is acknowledged before its sync is lost. */
    POWER_FAILURE(Coverage.WRITE_BEFORE_POWER_FAILURE, new Step(0, 300, "power", "all", Map.of())),

    /** All that is only in memory is lost. A power failure does that, too. */
    ALL_KILLED(Coverage.FULL_CLUSTER_STOP, new Step(0, 300, "kill", "all", Map.of()));

    private final Coverage coverage;

    @SuppressWarnings("ImmutableEnumChecker") // List.of and Map.of
    private final List<Step> steps;

    Aim(Coverage coverage, Step... steps) {
        this.coverage = coverage;
        this.steps = List.of(steps);
    }

    /** Returns the coverage item that this scenario is meant to produce. */
    public Coverage coverage() {
        return coverage;
    }

    List<Step> steps() {
        return steps;
    }

    /** Whether the whole cluster has to start again, which can take the rest of a run. */
    boolean stopsAll() {
        return this == POWER_FAILURE || this == ALL_KILLED;
    }

    /** Whether a node has to start again. */
    boolean kills() {
        return stopsAll() || this == KILLED_LEADER;
    }

    /** Whether it takes too long for the first round, which has to fit into 30 s. */
    boolean slow() {
        return this == FADING_LEADER || this == SLOW_FOLLOWER;
    }

    /** The faults of all aims, each as {@code family:variant}. */
    public static Set<String> faults() {
        return Stream.of(values())
                .flatMap(aim -> aim.steps.stream())
                .map(step -> FaultLabel.of(step.fault, step.variant))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** The controls that the faults of all aims use. */
    public static Set<Control<?>> needs(FaultCatalog catalog) {
        return Stream.of(values())
                .flatMap(aim -> aim.steps.stream())
                .flatMap(step -> catalog.variant(step.fault, step.variant).needs().stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * One fault.
     *
     * @param afterMillis when it begins, from the first fault of its aim
     * @param needed false when it only widens the moment, and is left out where it cannot be had
     */
    record Step(
            int afterMillis,
            int holdMillis,
            String fault,
            String variant,
            Map<String, String> parameters,
            boolean needed) {
        Step(int afterMillis, int holdMillis, String fault, String variant, Map<String, String> parameters) {
            this(afterMillis, holdMillis, fault, variant, parameters, true);
        }

        /** What the others send to the leader is delayed. Such delays add up. */
        static Step hearsLate(int afterMillis, int holdMillis, int delayMillis) {
            return new Step(
                    afterMillis,
                    holdMillis,
                    "packet",
                    "delay",
                    Map.of("target", "leader", "delay", delayMillis + "ms", "jitter", "0ms", "links", "peers-in"));
        }

        /** All nodes are far apart. */
        static Step slowLinks(int afterMillis, int holdMillis) {
            return new Step(afterMillis, holdMillis, "packet", "delay", Map.of("target", "all", "delay", "50ms"));
        }

        Step optional() {
            return new Step(afterMillis, holdMillis, fault, variant, parameters, false);
        }
    }
}
