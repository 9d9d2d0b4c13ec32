package io.schism.core.internal.progress;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.spi.liveness.MemberOutages;
import io.schism.checkers.spi.liveness.MemberOutages.Outage;
import io.schism.core.internal.supervisor.RecoveryCheck;
import io.schism.nemesis.control.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Demands that each member responds to clients after healing. A readiness probe may only connect, so it does not show
 * that. Not thread-safe.
 */
public final class ServingCheck {
    /** The shortest outage at the end of the history that is probed. */
    public static final Duration MIN_OUTAGE = Duration.ofSeconds(3);

    private static final String SIGNATURE = "member serves no request";

    private static final ExemptionRule MAY_REFUSE =
            new ExemptionRule("non-serving-role", "the node may be a follower or a learner that serves no clients");

    private final RecoveryCheck recovery;
    private final List<String> nodes;
    private final long healedAt;
    private final List<Outage> suspects = new ArrayList<>();
    private final GuaranteeTally serving = new GuaranteeTally("members-respond");

    /**
     * Selects the members whose history ends in an outage that nothing excuses.
     *
     * @param healedAt when the last fault ended, in nanoseconds since the start of the run
     */
    public ServingCheck(RecoveryCheck recovery, List<String> nodes, MemberOutages history, long healedAt) {
        this.recovery = recovery;
        this.nodes = List.copyOf(nodes);
        this.healedAt = healedAt;
        List<Outage> outages = history.current().stream()
                .filter(outage -> outage.after(0).compareTo(MIN_OUTAGE) >= 0)
                .toList();
        for (Outage outage : outages) {
            exemption(outage).ifPresentOrElse(serving::excuse, () -> suspects.add(outage));
        }
        serving.checked(nodes.stream()
                .filter(history::everResponded)
                .filter(node -> outages.stream().map(Outage::node).noneMatch(node::equals))
                .count());
    }

    private Optional<Exemption> exemption(Outage outage) {
        return outage.mayRefuse()
                ? Optional.of(MAY_REFUSE.on(List.of(outage.node()), outage.from(), outage.to()))
                : recovery.haltExemption(new Node(outage.node()));
    }

    /** Returns whether every suspected member has responded to a probe. True if there is none. */
    public boolean isSettledBy(MemberOutages probed) {
        return suspects.stream().map(Outage::node).allMatch(probed::everResponded);
    }

    /**
     * Reports the suspected members that did not respond to a probe, which has lasted until now.
     *
     * @param stopped whether a stop of the run cut the probe short, which then says nothing about a member that a fault
     *     has just released
     */
    public void conclude(MemberOutages probed, Duration waited, boolean stopped) {
        if (stopped) {
            concludeWithoutProbe("the run was stopped");
            return;
        }
        for (Outage suspect : suspects) {
            String node = suspect.node();
            Optional<Outage> continued = probed.current().stream()
                    .filter(outage -> outage.node().equals(node))
                    .findFirst();
            if (probed.everResponded(node)) {
                serving.checked();
                reportIfLong(suspect, "it responded to new clients");
            } else if (continued.isEmpty()) {
                recovery.undecided(SIGNATURE, symptom(suspect), "too few requests were sent to it");
            } else if (nodes.stream().noneMatch(probed::everResponded)) {
                recovery.undecided(SIGNATURE, symptom(suspect), "neither did any other node");
            } else {
                serving.checked();
                var _ = recovery.stalled(List.of(new Node(node)), SIGNATURE, symptom(continued.get()), waited);
            }
        }
    }

    /**
     * Makes the run unknown if a member has failed for long without a fault; {@code reason} says why there is no probe.
     */
    public void concludeWithoutProbe(String reason) {
        suspects.forEach(suspect -> reportIfLong(suspect, reason));
    }

    private void reportIfLong(Outage outage, String doubt) {
        Duration undisturbed = outage.after(healedAt);
        if (undisturbed.compareTo(recovery.stallLimit()) >= 0) {
            recovery.undecided(SIGNATURE, symptom(outage) + " for " + Formats.duration(undisturbed.toNanos()), doubt);
        }
    }

    private static String symptom(Outage outage) {
        return outage.node() + " served no request (the last of " + Formats.count(outage.failures(), "attempt") + " "
                + outage.lastError() + ")";
    }

    /** Returns a result that counts the excused members, if there are any. */
    public Optional<CheckResult> exemptions() {
        return Optional.of(serving.counts())
                .filter(counts -> counts.excusedCases() > 0)
                .map(counts -> CheckResult.valid(
                                "serving", Formats.count(counts.excusedCases(), "unresponsive member") + " excused")
                        .withGuarantees(List.of(counts)));
    }
}
