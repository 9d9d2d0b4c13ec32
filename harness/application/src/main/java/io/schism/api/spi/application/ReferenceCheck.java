package io.schism.api.spi.application;

import io.schism.api.application.Application;
import io.schism.api.application.ApplicationRequest;
import io.schism.api.application.ApplicationResponse;
import io.schism.api.application.CommittedEntry;
import io.schism.api.application.ContractViolation;
import io.schism.api.application.FieldDifference;
import io.schism.api.application.ReferenceReplica;
import io.schism.api.application.StateFields;
import io.schism.api.spi.application.ApplicationAnomaly.AtIndex;
import io.schism.api.spi.application.ApplicationHistory.NodeReported;
import io.schism.api.spi.application.ApplicationHistory.ServedCall;
import io.schism.base.InputException;
import io.schism.checkers.Anomaly;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.ViolationCollector;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/** Applies the agreed log to a fresh instance, and compares all that nodes and clients saw with it. Not thread-safe. */
final class ReferenceCheck {
    static final String RESPONSES = "same-responses";
    static final String AFTER_RESTART = "same-state-after-restart";

    /** One wrong field soon makes others wrong. */
    private static final int MAX_FIELDS = 3;

    private final Application<?> application;
    private final ReferenceReplica reference;
    private final AgreedLog log;
    private final ViolationCollector violations;
    private final QueryWindows queries;
    private final Queue<NodeReported> events;
    private final Queue<NodeReported> statesOfReplay;
    private final GuaranteeTally responses;
    private final GuaranteeTally states;
    private final GuaranteeTally statesAfterRestart;
    private final GuaranteeTally statesAfterInstall;
    private final Set<String> divergedFields = new HashSet<>();
    private boolean invariantBroken;
    private long index = CommittedLog.START;

    ReferenceCheck(
            Application<?> application,
            ReferenceReplica reference,
            ApplicationHistory history,
            AgreedLog log,
            ViolationCollector violations) {
        this.application = application;
        this.reference = reference;
        this.log = log;
        this.violations = violations;
        events = new ArrayDeque<>(history.events);
        statesOfReplay = new ArrayDeque<>(history.statesOfReplay);
        responses = violations.guarantee(RESPONSES);
        states = violations.guarantee("same-state");
        statesAfterRestart = violations.guarantee(AFTER_RESTART);
        statesAfterInstall = violations.guarantee("same-state-after-snapshot-install");
        queries = new QueryWindows(reference, history.served, log.end(), violations);
    }

    /** Returns whether the reference got through the whole log. */
    boolean run(BudgetMeter meter) {
        try {
            var _ = reference.start();
            Optional<ApplicationResponse> response = Optional.empty();
            for (CommittedEntry entry : log.entries()) {
                meter.checkTime();
                compareThrough(entry.index() - 1, response);
                index = entry.index();
                response = reference.apply(entry);
                if (entry.data().isPresent()) {
                    checkInvariants();
                }
            }
            compareThrough(log.end(), response);
            return true;
        } catch (ReferenceReplica.Stopped e) {
            if (e.getCause() instanceof ContractViolation broken) {
                addForCommand(
                        ApplicationAnomaly.CONTRACT_BROKEN.of(broken.rule()),
                        "Contract broken: " + broken.getMessage());
            }
            String extent = index == CommittedLog.START
                    ? "nothing was compared"
                    : "the log was not checked from index " + index;
            violations.unchecked(extent + ", because the instance without a server failed: " + e.getMessage());
        } catch (BudgetMeter.BudgetExceededException e) {
            violations.unchecked(String.valueOf(e.getMessage()));
        }
        return false;
    }

    private void checkInvariants() throws ReferenceReplica.Stopped {
        if (!invariantBroken) {
            Optional<String> broken = reference.brokenInvariant();
            invariantBroken = broken.isPresent();
            broken.ifPresent(invariant -> addForCommand(
                    ApplicationAnomaly.INVARIANT_BROKEN.of(invariant),
                    "Invariant broken at index " + index + ": \"" + invariant + "\" does not hold after " + command()
                            + "."));
        }
    }

    /** Reports a violation of the reference itself, at the time of the current command. */
    private void addForCommand(Anomaly anomaly, String message) {
        Optional<ServedCall> call = log.acknowledgedAt(index);
        if (call.isEmpty() && !events.isEmpty()) {
            add(anomaly, message, events.element());
        } else {
            violations.add(
                    anomaly,
                    message,
                    call.map(served -> served.pair().operations()).orElse(List.of()),
                    new AtIndex(index));
        }
    }

    private void add(Anomaly anomaly, String message, NodeReported reported) {
        violations.addOnNodes(
                anomaly,
                message,
                List.of(reported.node()),
                new AtIndex(reported.event().index()),
                reported.time());
    }

    private String command() {
        return log.requestAt(index).map(ApplicationRequest::describe).orElse("the command");
    }

    /** Checks the indexes from the current one to the last before the next entry. They all have the same state. */
    private void compareThrough(long last, Optional<ApplicationResponse> expected) throws ReferenceReplica.Stopped {
        StateFields state = null;
        while (!events.isEmpty() && events.element().event().index() <= last) {
            NodeReported reported = events.remove();
            if (reported.event() instanceof ReplicaEvent.StateCaptured captured) {
                if (state == null) {
                    state = reference.state();
                }
                compareState(state, captured, reported);
            } else if (reported.event() instanceof ReplicaEvent.Responded responded
                    && responded.index() == index
                    && expected.isPresent()) {
                difference(expected.get(), responded.response())
                        .ifPresent(difference -> add(
                                ApplicationAnomaly.RESPONSE_DIVERGED.of(""),
                                "Response diverged at index " + index + ": " + command() + " on " + reported.replica()
                                        + " returned " + difference + ".",
                                reported));
            }
        }
        compareStatesOfReplay(last);
        Optional<ServedCall> call = log.acknowledgedAt(index);
        if (call.isPresent() && expected.isPresent()) {
            difference(expected.get(), call.get().reply().response())
                    .ifPresent(difference -> addForCommand(
                            ApplicationAnomaly.RESPONSE_DIVERGED.of(""),
                            "Response diverged at index " + index + ": "
                                    + call.get().describe() + " returned " + difference + "."));
        }
        queries.check(index, last);
    }

    /** A node that installs a snapshot soon after its restart has no other state that shows what it recovered. */
    private void compareStatesOfReplay(long last) throws ReferenceReplica.Stopped {
        while (!statesOfReplay.isEmpty() && statesOfReplay.element().event().index() <= last) {
            NodeReported reported = statesOfReplay.remove();
            if (reported.event() instanceof ReplicaEvent.StateCaptured captured
                    && reference.state().differences(captured.state()).isEmpty()) {
                statesAfterRestart.checked();
            } else {
                statesAfterRestart.excuse(ReplicaExemptions.replay(reported));
            }
        }
    }

    private Optional<String> difference(ApplicationResponse expected, ApplicationResponse actual) {
        responses.checked();
        Optional<ApplicationRequest> request = log.requestAt(index);
        if (request.isPresent()) {
            return application.difference(request.get().name(), expected, actual);
        }
        // The kind of command is unknown, so the responses must differ for each kind that can decode them.
        Optional<String> found = Optional.of(actual.describe() + " instead of " + expected.describe());
        for (String name : application.commandNames()) {
            try {
                found = found.flatMap(differs -> application.difference(name, expected, actual));
            } catch (InputException ignored) {
                // It is the response to another kind.
            }
        }
        return found;
    }

    private void compareState(StateFields expected, ReplicaEvent.StateCaptured captured, NodeReported reported) {
        reported.origin()
                .map(origin -> origin.installed() ? statesAfterInstall : statesAfterRestart)
                .orElse(states)
                .checked();
        for (FieldDifference difference : expected.differences(captured.state())) {
            if (divergedFields.size() < MAX_FIELDS && divergedFields.add(difference.field())) {
                add(
                        ApplicationAnomaly.STATE_DIVERGED.of(difference.field()),
                        "State diverged at index " + Math.max(0, captured.index()) + ": on " + reported.replica() + ", "
                                + difference.describe() + "."
                                + difference
                                        .ignoreLine()
                                        .map(line -> " If that is harmless, add " + line + ".")
                                        .orElse(""),
                        reported);
            }
        }
    }
}
