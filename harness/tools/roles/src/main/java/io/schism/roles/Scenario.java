package io.schism.roles;

import io.schism.core.ApplicationInstance;
import io.schism.core.RunningCluster.InjectedFault;
import io.schism.nemesis.Polling;
import io.schism.roles.RoleHistory.Kind;
import io.schism.roles.RoleHistory.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The faults of a round. Those that outlast the TTL target the holder or leader, and the others any instance. */
enum Scenario {
    LONG_PARTITION("long partition", true, (run, target) -> outlastLease(run, target, ApplicationInstance::isolate)),
    LONG_REFUSAL("long refusal", true, (run, target) -> outlastLease(run, target, ApplicationInstance::refuse)),
    LONG_PAUSE("long pause", true, (run, target) -> outlastLease(run, target, ApplicationInstance::pause)),
    KILL("kill", true, Scenario::kill),
    SOLE_SURVIVOR("sole survivor", true, Scenario::killTheOthers),
    ISOLATED_MEMBER("isolated member", true, Scenario::pinToIsolatedMember),
    SHORT_PARTITION("short partition", false, (run, target) -> withinLease(run, target, ApplicationInstance::isolate)),
    SHORT_REFUSAL("short refusal", false, (run, target) -> withinLease(run, target, ApplicationInstance::refuse)),
    SHORT_PAUSE("short pause", false, (run, target) -> withinLease(run, target, ApplicationInstance::pause)),
    RESET("reset", false, Scenario::resetWhileResuming),
    PAUSED_MEMBER("paused member", false, Scenario::failOverFromPausedMember),
    COMPACTION("compaction", false, Scenario::compactBehind);

    private static final Duration QUIET = Duration.ofMillis(15);
    private static final Duration RECONNECTION = Duration.ofSeconds(2);
    private static final int RESETS = 4;

    private final String label;
    private final boolean outlastsLease;

    @SuppressWarnings("ImmutableEnumChecker") // stateless
    private final Steps steps;

    private interface Steps {
        /** Injects and heals the fault. Returns false if the cluster or the target does not allow it now. */
        boolean play(RoleRun run, RoleInstance target);
    }

    Scenario(String label, boolean outlastsLease, Steps steps) {
        this.label = label;
        this.outlastsLease = outlastsLease;
        this.steps = steps;
    }

    String label() {
        return label;
    }

    boolean outlastsLease() {
        return outlastsLease;
    }

    /** Returns whether it interrupts a watch. */
    boolean closesConnections() {
        return this == LONG_REFUSAL
                || this == SHORT_REFUSAL
                || this == RESET
                || this == PAUSED_MEMBER
                || this == COMPACTION;
    }

    boolean play(RoleRun run, RoleInstance target) {
        return steps.play(run, target);
    }

    private static boolean outlastLease(
            RoleRun run, RoleInstance target, Function<ApplicationInstance, InjectedFault> fault) {
        try (var _ = fault.apply(target.faults())) {
            run.holdUntilExpiry(target);
        }
        return true;
    }

    private static boolean withinLease(
            RoleRun run, RoleInstance target, Function<ApplicationInstance, InjectedFault> fault) {
        try (var _ = fault.apply(target.faults())) {
            run.hold(target, run.fractionOfTtl());
        }
        return true;
    }

    /** Restarts the target, and interrupts its new watches before they have delivered anything. */
    private static boolean kill(RoleRun run, RoleInstance target) {
        try (var _ = target.kill()) {
            run.hold(target, run.fractionOfTtl());
        }
        run.awaitReady();
        run.sleep(Duration.ofSeconds(1));
        var _ = target.faults().reset();
        return true;
    }

    /** The target has lost its lease before. Recovery needs only some instance, so this checks that it still tries. */
    private static boolean killTheOthers(RoleRun run, RoleInstance target) {
        List<InjectedFault> kills = new ArrayList<>();
        try {
            run.names().stream()
                    .filter(name -> !name.equals(target.name()))
                    .forEach(name -> kills.add(run.instance(name).kill()));
            run.awaitRecovery(run.ttl());
        } finally {
            kills.forEach(InjectedFault::close);
        }
        return true;
    }

    /** The member stays reachable but has no leader, so a client that trusts its connection notices nothing. */
    private static boolean pinToIsolatedMember(RoleRun run, RoleInstance target) {
        List<String> connected = target.faults().connectedNodes();
        if (connected.isEmpty() || !run.toleratesMemberFault()) {
            return false;
        }
        String member = connected.get(0);
        run.beginMemberFault(member);
        try (var pinned = target.faults().pinTo(member);
                var isolated = run.cluster().isolate(member)) {
            run.holdUntilExpiry(target);
        }
        return true;
    }

    /** Resets the target again after the first or second response, when it has resumed but not caught up. */
    private static boolean resetWhileResuming(RoleRun run, RoleInstance target) {
        ApplicationInstance instance = target.faults();
        boolean interrupted = false;
        for (int reset = 0; reset < RESETS; reset++) {
            interrupted |= instance.reset();
            run.disturb(target);
            run.disturb(target);
            for (int response = 0; response <= reset % 2; response++) {
                awaitResponse(run, instance);
            }
            interrupted |= instance.reset();
            awaitResponse(run, instance);
            run.sleep(Duration.ofMillis(200));
        }
        return interrupted;
    }

    private static void awaitResponse(RoleRun run, ApplicationInstance instance) {
        long before = instance.responses();
        long seen = Polling.until(
                count -> count > before,
                () -> {
                    run.etcd().update();
                    return instance.responses();
                },
                Duration.ofMillis(1),
                RECONNECTION);
        for (int wait = 0; wait < RESETS && Polling.sleep(QUIET) && instance.responses() > seen; wait++) {
            seen = instance.responses();
        }
    }

    /**
     * The instances retry at another member, and the first one finishes their old requests later. A paused leader can
     * revoke live leases when it resumes, which is not the application's fault, so this pauses only a follower.
     */
    private static boolean failOverFromPausedMember(RoleRun run, RoleInstance target) {
        Optional<String> member = target.faults().connectedNodes().stream().findFirst();
        if (member.isEmpty() || member.get().equals(run.cluster().leader()) || !run.toleratesMemberFault()) {
            return false;
        }
        run.beginMemberFault(member.get());
        List<InjectedFault> refusals = new ArrayList<>();
        try (var _ = run.cluster().pause(member.get())) {
            run.names().stream()
                    .map(name -> run.instance(name).faults())
                    .filter(instance -> !instance.connectedNodes().isEmpty())
                    .forEach(instance -> refusals.add(instance.refuse(member.get())));
            run.hold(target, RECONNECTION.multipliedBy(2));
        } finally {
            refusals.forEach(InjectedFault::close);
        }
        return true;
    }

    private static boolean compactBehind(RoleRun run, RoleInstance target) {
        try (var _ = target.faults().refuse()) {
            run.hold(target, run.fractionOfTtl());
            if (!run.etcd().compact()) {
                return false;
            }
            run.record(new Report(Kind.COMPACTED, target.name(), run.now(), ""));
        }
        return true;
    }
}
