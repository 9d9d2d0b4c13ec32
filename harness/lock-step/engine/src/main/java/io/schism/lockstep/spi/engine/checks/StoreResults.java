package io.schism.lockstep.spi.engine.checks;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Guarantee;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.CombinedChecker;
import io.schism.checkers.spi.check.StoreDetails;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.lockstep.spi.engine.cluster.StoreHistory;
import java.util.List;

/** Checks the history of a {@code store} episode. */
public record StoreResults(StoreHistory store, FactFinder facts) {
    /** The name of the result with the violations that only lock-step can see. */
    private static final String AUDIT = "store-audit";

    Checker checker() {
        return new VirtualTimeChecker(store.readings());
    }

    /** Returns the results of the checker and of the audit. */
    public List<CheckResult> results() {
        History history = store.history();
        CheckResult responses = facts.withReadFacts(check(history), history, StoreResults::isRead, this::check);
        CheckResult audit = store.violations().isEmpty()
                ? CheckResult.valid(
                        AUDIT,
                        "no violation in "
                                + Formats.count(
                                        store.cases().values().stream()
                                                .mapToLong(Long::longValue)
                                                .sum(),
                                        "case"))
                : EpisodeViolations.invalid(AUDIT, store.violations());
        return List.of(
                facts.withRepeatedRequests(responses),
                facts.withRepeatedRequests(audit)
                        .withGuarantees(store.cases().entrySet().stream()
                                .map(each -> Guarantee.of(each.getKey(), each.getValue()))
                                .toList()));
    }

    private static boolean isRead(Operation invocation) {
        StoreRequest request = StoreRequest.of(invocation.f(), invocation.value());
        return request.readOnly() && !(request instanceof Changes);
    }

    private CheckResult check(History history) {
        CheckResult responses = CombinedChecker.checkSafely(
                checker(), history, Budget.ofDefaults().withThreads(1));
        // An empty store is at revision 0 or 1. A checker that has crashed or run out of memory stays unknown.
        if (responses.verdict() == Verdict.UNKNOWN
                && responses.details(StoreDetails.class).isPresent()
                && responses.details(StoreDetails.Exhausted.class).isEmpty()
                && store.exchanges().stream()
                        .allMatch(each -> each.request() instanceof Changes
                                || (!each.response().changed()
                                        && each.response().revision() <= 1))) {
            responses = CheckResult.valid(responses.checker(), "there is no response and write to compare");
        }
        return responses;
    }
}
