package io.schism.nemesis.spi.run;

import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProbeResults;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Before;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Captures the state of a fault's targets before its injection, so that the log shows whether one was already down. */
final class TargetStates {
    private TargetStates() {}

    static Before capture(Fault fault, Controls controls, Duration timeout) {
        String task = "reading the state before " + fault.name();
        Map<String, String> states = Map.of();
        try {
            states = TimedCall.call(task, timeout, () -> states(fault.impact().targets(), controls), tooLate -> {});
            Optional<ProbeResults> probes = TimedCall.call(task, timeout, fault::probeBefore, tooLate -> {});
            return new Before(states, probes.orElse(null), null);
        } catch (FaultException e) {
            return new Before(states, null, String.valueOf(e.getMessage())); // inject the fault anyway
        }
    }

    private static Map<String, String> states(List<Node> targets, Controls controls) {
        Map<String, String> states = new LinkedHashMap<>();
        for (Node target : targets) {
            states.put(target.name(), controls.processes().state(target).name().toLowerCase(Locale.ROOT));
        }
        return states;
    }
}
