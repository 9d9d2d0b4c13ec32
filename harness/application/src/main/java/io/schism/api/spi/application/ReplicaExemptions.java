package io.schism.api.spi.application;

import io.schism.api.spi.application.ApplicationHistory.DisturbedAt;
import io.schism.api.spi.application.ApplicationHistory.NodeReported;
import io.schism.api.spi.application.ApplicationHistory.ServedCall;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.FaultTimeline;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Removes what a correct state machine may get wrong, and counts it. It may fail while a fault makes its own node's
 * disk or memory fail, or just after its library has disturbed it. After a restart, it may be ahead of the index that
 * it reports, and skip the entries that it has persisted.
 */
final class ReplicaExemptions {
    static final String CONTRACT = "library-contract";

    private static final ExemptionRule INJECTED_ERROR =
            new ExemptionRule("injected-error", "the node's disk, files or memory were made to fail");
    private static final ExemptionRule REPLAY =
            new ExemptionRule("log-replay", "a restarted node had not regained its earlier index");
    private static final ExemptionRule OVERLAPPING_INSTALL =
            new ExemptionRule("overlapping-install", "a snapshot arrived while the node was loading or taking another");
    private static final ExemptionRule OUT_OF_ORDER_DELIVERY =
            new ExemptionRule("out-of-order-delivery", "the library delivered the node's log entries out of order");

    /** How long a disturbance excuses a broken rule, unless the node restores its state earlier. */
    private static final Duration AFTER_DISTURBANCE = Duration.ofSeconds(10);

    /** How long an error may take to surface. */
    private static final Duration DELAY = Duration.ofSeconds(2);

    private final FaultTimeline faults;
    private final ViolationCollector violations;

    /** By index, a node whose error is excused. Another node may have forwarded that error to the client. */
    private final Map<Long, String> failedCommands = new HashMap<>();

    ReplicaExemptions(History history, ViolationCollector violations) {
        this.faults = FaultTimeline.of(history);
        this.violations = violations;
    }

    void removeFrom(ApplicationHistory history) {
        history.events.stream().filter(ReplicaExemptions::isStateOfReplay).forEach(history.statesOfReplay::add);
        history.events.removeIf(reported -> isStateOfReplay(reported) || excuse(reported));
        history.served.removeIf(call -> excuse(call, history.isOfReplay(call)));
    }

    /** Such a state needs an exemption only if it differs. An initial state would match without testing anything. */
    private static boolean isStateOfReplay(NodeReported reported) {
        return reported.isOfReplay()
                && reported.event() instanceof ReplicaEvent.StateCaptured
                && reported.event().index() != CommittedLog.START;
    }

    static Exemption replay(NodeReported reported) {
        return REPLAY.on(List.of(reported.node()), reported.since(), reported.time());
    }

    private boolean excuse(NodeReported reported) {
        ReplicaEvent event = reported.event();
        if (reported.isOfReplay()) {
            return count(
                    event instanceof ReplicaEvent.Responded ? ReferenceCheck.RESPONSES : ReferenceCheck.AFTER_RESTART,
                    Optional.of(replay(reported)));
        }
        if (event instanceof ReplicaEvent.ContractBroken broken
                && reported.disturbance().isPresent()) {
            countDisturbed(reported, broken, reported.disturbance().get());
            return true;
        }
        boolean error = event instanceof ReplicaEvent.Responded responded
                && responded.response().error();
        boolean excused = (error || event instanceof ReplicaEvent.ContractBroken)
                && count(
                        error ? ReferenceCheck.RESPONSES : CONTRACT,
                        injectedError(reported.node(), reported.since(), reported.time()));
        if (excused && error) {
            failedCommands.put(event.index(), reported.node());
        }
        return excused;
    }

    private boolean excuse(ServedCall call, boolean ofReplay) {
        String guarantee = call.isCommand() ? ReferenceCheck.RESPONSES : QueryWindows.MATCHING;
        long sent = call.pair().invocation().time();
        Operation completion = call.pair().response();
        if (ofReplay) {
            return count(guarantee, Optional.of(REPLAY.since(sent, completion)));
        }
        String server = call.isCommand()
                ? failedCommands.getOrDefault(call.reply().to(), completion.source())
                : completion.source();
        return call.reply().response().error() && count(guarantee, injectedError(server, sent, completion.time()));
    }

    /** A late failure is not excused. Neither does it prove a bug, because the node has not recovered. */
    private void countDisturbed(NodeReported reported, ReplicaEvent.ContractBroken broken, DisturbedAt disturbance) {
        ExemptionRule rule = switch (disturbance.cause()) {
            case OVERLAPPING_INSTALL -> OVERLAPPING_INSTALL;
            case OUT_OF_ORDER_DELIVERY -> OUT_OF_ORDER_DELIVERY;
        };
        if (reported.time() - disturbance.time() <= AFTER_DISTURBANCE.toNanos()) {
            violations
                    .guarantee(CONTRACT)
                    .excuse(rule.on(List.of(reported.node()), disturbance.time(), reported.time()));
        } else {
            violations.unchecked(
                    "a failure on " + reported.node() + " has an unknown cause, because it came long after "
                            + rule.description() + ": " + broken.message());
        }
    }

    private boolean count(String guarantee, Optional<Exemption> exemption) {
        exemption.ifPresent(found -> violations.guarantee(guarantee).excuse(found));
        return exemption.isPresent();
    }

    private Optional<Exemption> injectedError(String node, long from, long to) {
        return faults.exemption(INJECTED_ERROR, fault -> causesErrors(fault, node), from, to, DELAY);
    }

    /** A shortage causes errors only if it takes the node out of service, as a hung disk does. */
    private static boolean causesErrors(FaultPeriod fault, String node) {
        return (fault.has(Effect.FAILS_IO, Effect.CORRUPTS_FILES)
                        && fault.targets().contains(node))
                || (fault.has(Effect.STALLS_DISK, Effect.STARVES)
                        && fault.down().contains(node));
    }
}
