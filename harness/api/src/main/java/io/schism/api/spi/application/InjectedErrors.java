package io.schism.api.spi.application;
import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.FaultTimeline;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.FaultPeriod;
import java.time.Duration;
import java.util.Optional;

import io.schism.checkers.history.History;

/** Excuses a state machine for failing while a fault makes its own node's disk or memory fail. A wrong state is never excused. */
final class InjectedErrors {
    private static final ExemptionRule RULE = new ExemptionRule("injected-error", "the node's disk, files or memory were made to fail");

    /** How long an error may take to surface. */
    private static final Duration DELAY = Duration.ofSeconds(2);

    private final FaultTimeline faults;

    InjectedErrors(History history) {
        faults = FaultTimeline.of(history);
    }

    /** Returns whether a failure on a node between two times is excused, and counts it under a guarantee if so. */
    boolean excuse(String node, long from, long to, GuaranteeTally guarantee) {
        Optional<Exemption> exemption = faults.exemption(RULE, fault -> causesErrors(fault) && fault.targets().contains(node), from, to, DELAY);
        exemption.ifPresent(guarantee::excuse);
        return exemption.isPresent();
    }

    private static boolean causesErrors(FaultPeriod fault) {
        return fault.is(FaultPeriod.Family.DISK, FaultPeriod.Family.CORRUPT_FILE, FaultPeriod.Family.MEMORY) && !fault.variant().startsWith("slow");
    }
}
