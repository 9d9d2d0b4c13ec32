package io.schism.api.spi.application;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.history.OperationPair;

import java.util.Map;
import io.schism.api.application.Application;
import io.schism.checkers.Budget;
import io.schism.checkers.Checker;
import io.schism.checkers.CheckResult;
import java.time.Duration;
import io.schism.checkers.Evidence;
import io.schism.checkers.ViolationCollector;
import java.util.Comparator;
import java.util.List;
import java.util.LinkedHashMap;
import io.schism.checkers.BudgetMeter;
import java.util.Collections;
import io.schism.checkers.spi.Formats;

import io.schism.api.spi.application.ApplicationHistory.NodeReported;
import io.schism.api.spi.application.ApplicationHistory.ServedCall;
import io.schism.checkers.Anomaly;
import io.schism.api.spi.application.ApplicationAnomaly.AtIndex;
import io.schism.checkers.history.History;

/**
 * Checks that every way of reaching a log index gave the state and responses of a fresh instance that only applied the
 * log. The history consists of {@link ApplicationCall}s and the nodes' {@link ReplicaEvent}s.
 *
 * <p>Unlike other checkers, this one runs the user's state machine, in a temporary directory, and passes it the commands of
 * the history. If that instance fails or hangs, or the reported log has a gap, the verdict is at best unknown. It throws
 * {@link UsageException} if a function of the application does. Immutable.
 */
public final class ApplicationChecker implements Checker {
    /** The name of the checker. */
    public static final String NAME = "application";

    private final Application<?> application;
    private final boolean wholeRun;

    private ApplicationChecker(Application<?> application, boolean wholeRun) {
        this.application = application;
        this.wholeRun = wholeRun;
    }

    /** Returns the checker of a run, in which every kind of request must succeed, and every node must catch up. */
    public static ApplicationChecker ofRun(Application<?> application) {
        return new ApplicationChecker(application, true);
    }

    /** Returns the checker of one of many short histories, in which not every kind of request has to succeed. */
    public static ApplicationChecker ofEpisode(Application<?> application) {
        return new ApplicationChecker(application, false);
    }

    /** Returns whether an anomaly of this checker is a failure of the application, as opposed to its library. */
    public static boolean blamesApplication(Anomaly anomaly) {
        return anomaly.id().startsWith(ApplicationAnomaly.PREFIX);
    }

    /** The details of a result: how often each command and query succeeded, by name. */
    public record Successes(Map<String, Long> successes) {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        BudgetMeter meter = BudgetMeter.start(budget);
        ApplicationHistory parsed;
        try {
            parsed = new ApplicationHistory(history, meter);
        } catch (BudgetMeter.BudgetExceededException e) {
            return CheckResult.unknown(NAME, String.valueOf(e.getMessage()));
        }
        ViolationCollector violations = new ViolationCollector(NAME, budget);
        InjectedErrors errors = new InjectedErrors(history);
        parsed.events.forEach(reported -> addReportedProblem(reported, errors, violations));
        parsed.served.removeIf(call -> isExcusedQuery(call, errors, violations));
        AgreedLog log = new AgreedLog(parsed, violations);
        compare(application, parsed, log, violations, meter, Collections.min(List.of(budget.time(), ReferenceReplica.CALL_TIMEOUT)));
        Map<String, Long> successes = countSuccesses(parsed);
        long states = parsed.events.stream().filter(reported -> reported.event() instanceof ReplicaEvent.StateCaptured).count();
        if (wholeRun) {
            requireSuccesses(successes, parsed, violations);
            requireCatchUp(parsed, violations);
        }
        long commands = log.entries().stream().filter(entry -> entry.data().isPresent()).count();
        return applicationFirst(violations.result(new Successes(successes), null,
                Formats.count(parsed.served.size(), "response") + " and " + Formats.count(states, "state")
                        + " match a fresh instance that applied " + Formats.count(commands, "command")));
    }

    private static <S> void compare(Application<S> application, ApplicationHistory history, AgreedLog log, ViolationCollector violations, BudgetMeter meter, Duration callTimeout) {
        try (ReferenceReplica<S> reference = new ReferenceReplica<>(application, callTimeout)) {
            new ReferenceCheck<>(application, reference, history, log, violations).run(meter);
        }
    }

    private static boolean isExcusedQuery(ServedCall call, InjectedErrors errors, ViolationCollector violations) {
        OperationPair pair = call.pair();
        return !call.isCommand() && call.reply().response().error()
                && errors.excuse(pair.response().source(), pair.invocation().time(), pair.response().time(), violations.guarantee(QueryWindows.MATCHING));
    }

    private static void addReportedProblem(NodeReported reported, InjectedErrors errors, ViolationCollector violations) {
        GuaranteeTally contract = violations.guarantee("library-contract");
        if (reported.event() instanceof ReplicaEvent.EntryDelivered || reported.event() instanceof ReplicaEvent.Restored) {
            contract.checked();
        } else if (reported.event() instanceof ReplicaEvent.ContractBroken broken && !errors.excuse(reported.node(), reported.since(), reported.time(), contract)) {
            violations.addOnNodes(ApplicationAnomaly.CONTRACT_BROKEN.of(broken.rule()), "Contract broken on " + reported.node() + ": " + broken.message(),
                    List.of(reported.node()), new AtIndex(broken.index()), reported.time());
        } else if (reported.event() instanceof ReplicaEvent.Unrecorded unrecorded) {
            violations.unchecked("on " + reported.node() + ", " + unrecorded.reason());
        }
    }

    private Map<String, Long> countSuccesses(ApplicationHistory history) {
        Map<String, Long> successes = new LinkedHashMap<>();
        application.commandNames().forEach(name -> successes.put(name, 0L));
        application.queryNames().forEach(name -> successes.put(name, 0L));
        for (ServedCall call : history.served) {
            if (application.succeeded(call.name(), call.reply().response())) {
                successes.merge(call.name(), 1L, Long::sum);
            }
        }
        return successes;
    }

    private static void requireSuccesses(Map<String, Long> successes, ApplicationHistory history, ViolationCollector violations) {
        successes.forEach((name, count) -> {
            String result = history.lastResults.get(name);
            if (count == 0) {
                violations.unchecked(name + " never succeeded: " + (result == null ? "it was never generated" : "it " + result) + "; check its generator");
            }
        });
    }

    private static void requireCatchUp(ApplicationHistory history, ViolationCollector violations) {
        long acknowledged = history.served.stream().filter(ServedCall::isCommand).mapToLong(call -> call.reply().to()).max().orElse(CommittedLog.START);
        history.lastIndexes.forEach((node, index) -> {
            if (index < acknowledged) {
                violations.unchecked(node + " reached only index " + Math.max(0, index) + " of " + acknowledged + " by the end of the run; see its log");
            }
        });
    }

    private static CheckResult applicationFirst(CheckResult result) {
        List<Evidence> sorted = result.evidence().stream().sorted(Comparator.comparing(evidence -> !blamesApplication(evidence.anomaly()))).toList();
        return sorted.isEmpty() ? result : result.withEvidence(sorted).withReason(sorted.get(0).message());
    }
}
