package io.schism.api.spi.application;

import io.schism.api.application.Application;
import io.schism.api.application.ApplicationResponse;
import io.schism.api.application.ReferenceReplica;
import io.schism.api.application.StateFields;
import io.schism.api.spi.application.ApplicationAnomaly.AtIndex;
import io.schism.api.spi.application.ApplicationHistory.NodeReported;
import io.schism.api.spi.application.ApplicationHistory.ServedCall;
import io.schism.api.spi.request.RequestOutcomes;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Evidence;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.history.History;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.ViolationCollector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that every way of reaching a log index gave the state and responses of a fresh instance that only applied the
 * log. The history consists of {@link ApplicationCall}s and the nodes' {@link ReplicaEvent}s.
 *
 * <p>Unlike other checkers, this one runs the user's state machine, in a temporary directory, and passes it the
 * commands of the history. If that instance fails or hangs, or the reported log has a gap, the verdict is at best
 * unknown. It throws {@link UsageException} if a function of the application does. The details of its result are
 * {@link RequestOutcomes}. Immutable.
 */
public final class ApplicationChecker implements Checker {
    /** The name of the checker. */
    public static final String NAME = "application";

    private final Application<?> application;
    private final boolean wholeRun;
    private final boolean isolatedNodes;
    private final Optional<String> loadProblem;

    private ApplicationChecker(
            Application<?> application, boolean wholeRun, boolean isolatedNodes, Optional<String> loadProblem) {
        this.application = application;
        this.wholeRun = wholeRun;
        this.isolatedNodes = isolatedNodes;
        this.loadProblem = loadProblem;
    }

    /** Returns the checker of a run, in which every kind of request must succeed, and every node must catch up. */
    public static ApplicationChecker ofRun(Application<?> application) {
        return new ApplicationChecker(application, true, true, Optional.empty());
    }

    /**
     * Returns the checker of one of many short histories, in which not every kind of request has to succeed.
     *
     * @param isolatedNodes whether each node had its own static fields. If not, neither does the fresh instance, and
     *     the caller must confirm a violation with isolated nodes.
     * @param loadProblem why requests are missing from the history, which then cannot be valid
     */
    public static ApplicationChecker ofEpisode(
            Application<?> application, boolean isolatedNodes, Optional<String> loadProblem) {
        return new ApplicationChecker(application, false, isolatedNodes, loadProblem);
    }

    /** Returns whether an anomaly of this checker is a failure of the application, as opposed to its library. */
    public static boolean blamesApplication(Anomaly anomaly) {
        return anomaly.id().startsWith(ApplicationAnomaly.PREFIX);
    }

    /** Returns the application that it checks. */
    public Application<?> application() {
        return application;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        try {
            CheckPass shared = checkWith(application, history, budget);
            if (!shared.dependsOnReference() || !isolatedNodes) {
                return shared.result();
            }
            // Earlier instances in this JVM may have left their state in static fields.
            CheckPass isolated = checkWith(application.isolatedCopy(), history, budget);
            return isolated.completed() ? isolated.result() : shared.result();
        } catch (BudgetMeter.BudgetExceededException e) {
            return CheckResult.unknown(NAME, String.valueOf(e.getMessage()));
        }
    }

    private record CheckPass(CheckResult result, boolean completed) {
        boolean dependsOnReference() {
            return !completed || result.evidence().stream().anyMatch(evidence -> blamesApplication(evidence.anomaly()));
        }
    }

    private CheckPass checkWith(Application<?> copy, History history, Budget budget) {
        BudgetMeter meter = BudgetMeter.start(budget);
        ApplicationHistory parsed =
                new ApplicationHistory(history, wholeRun ? TimeFormat.SECONDS : TimeFormat.STEPS, meter);
        ViolationCollector violations = new ViolationCollector(NAME, budget);
        new ReplicaExemptions(history, violations).removeFrom(parsed);
        parsed.events.forEach(reported -> addReportedProblem(reported, violations));
        AgreedLog log = new AgreedLog(parsed, violations);
        boolean completed;
        Duration callTimeout = Collections.min(List.of(budget.time(), ReferenceReplica.CALL_TIMEOUT));
        try (ReferenceReplica reference = new ReferenceReplica(copy, callTimeout)) {
            completed = new ReferenceCheck(copy, reference, parsed, log, violations).run(meter);
        }
        loadProblem.ifPresent(violations::unchecked);
        RequestOutcomes outcomes = countOutcomes(parsed);
        if (wholeRun) {
            outcomes.neverSucceeded(application.requestNames()).forEach(violations::unchecked);
            requireCatchUp(parsed, violations);
        }
        return new CheckPass(
                applicationFirst(violations.result(outcomes, null, describeValid(parsed, log))), completed);
    }

    private static String describeValid(ApplicationHistory history, AgreedLog log) {
        List<StateFields> states = new ArrayList<>();
        for (NodeReported reported : history.events) {
            if (reported.event() instanceof ReplicaEvent.StateCaptured captured) {
                states.add(captured.state());
            }
        }
        long commands =
                log.entries().stream().filter(entry -> entry.data().isPresent()).count();
        String responses = Formats.count(history.served.size(), "response");
        String match = " match a fresh instance that applied " + Formats.count(commands, "command");
        return states.stream().allMatch(state -> state.equals(states.get(0)))
                ? responses + match + "; no command changed a compared field, so select the state with state(...)"
                : responses + " and " + Formats.count(states.size(), "state") + match;
    }

    private static void addReportedProblem(NodeReported reported, ViolationCollector violations) {
        GuaranteeTally contract = violations.guarantee(ReplicaExemptions.CONTRACT);
        if (reported.event() instanceof ReplicaEvent.EntryDelivered
                || reported.event() instanceof ReplicaEvent.Restored) {
            contract.checked();
        } else if (reported.event() instanceof ReplicaEvent.ContractBroken broken) {
            violations.addOnNodes(
                    ApplicationAnomaly.CONTRACT_BROKEN.of(broken.rule()),
                    "Contract broken on " + reported.node() + ": " + broken.message(),
                    List.of(reported.node()),
                    new AtIndex(broken.index()),
                    reported.time());
        } else if (reported.event() instanceof ReplicaEvent.Unrecorded unrecorded) {
            violations.unchecked("on " + reported.node() + ", " + unrecorded.reason());
        }
    }

    private RequestOutcomes countOutcomes(ApplicationHistory history) {
        Map<String, Long> successes = new HashMap<>();
        Map<String, String> rejections = new HashMap<>(history.rejections);
        application.requestNames().forEach(name -> successes.put(name, 0L));
        for (ServedCall call : history.served) {
            ApplicationResponse response = call.reply().response();
            if (application.succeeded(call.name(), response)) {
                successes.merge(call.name(), 1L, Long::sum);
            } else {
                rejections.put(call.name(), call.call().request().describe() + " returned " + response.describe());
            }
        }
        return new RequestOutcomes(successes, rejections, history.errors);
    }

    private static void requireCatchUp(ApplicationHistory history, ViolationCollector violations) {
        long acknowledged = history.served.stream()
                .filter(ServedCall::isCommand)
                .mapToLong(call -> call.reply().to())
                .max()
                .orElse(CommittedLog.START);
        history.lastIndexes.forEach((node, index) -> {
            if (index < acknowledged) {
                violations.unchecked(node + " reached only index " + Math.max(0, index) + " of " + acknowledged
                        + " by the end of the run; see its log");
            } else if (history.events.stream()
                    .noneMatch(reported -> reported.node().equals(node)
                            && reported.event() instanceof ReplicaEvent.StateCaptured
                            && reported.event().index() >= acknowledged)) {
                violations.unchecked("the final state of " + node
                        + " was not compared, because it was still applying a command or did not respond");
            }
        });
    }

    private static CheckResult applicationFirst(CheckResult result) {
        List<Evidence> sorted = result.evidence().stream()
                .sorted(Comparator.comparing(evidence -> !blamesApplication(evidence.anomaly())))
                .toList();
        return sorted.isEmpty()
                ? result
                : result.withEvidence(sorted).withReason(sorted.get(0).message());
    }
}
