package io.schism.nightly.internal.campaign;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.txn.IsolationDetails;
import io.schism.results.Failure;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.nio.file.Path;
import java.util.List;

/**
 * The failure of a run that shrinking and bisecting try to reproduce. Immutable.
 *
 * @param key the checker and the anomaly, such as {@code replay: stale-read}
 * @param unexplained whether no known bug explains the failure; if so, a known bug with the same anomaly does not count
 *     as a reproduction
 * @param amongKnownBugs whether the run also had a known bug, at which {@code --fail-fast} would stop too early
 */
record SoughtFailure(String key, boolean unexplained, boolean amongKnownBugs) {
    /** Returns the {@linkplain Failure#principal principal} failure of an invalid run. */
    static SoughtFailure of(RunDirectory run) {
        List<Failure> failures = run.readFailures();
        Failure principal = Failure.principal(failures);
        boolean unexplained = principal.bug().isEmpty();
        return new SoughtFailure(
                key(principal, run.readVerdict().orElseThrow()),
                unexplained,
                unexplained
                        && failures.stream().anyMatch(failure -> !failure.bug().isEmpty()));
    }

    /** Returns whether a run had this failure, whatever else it had. */
    boolean occursIn(RunProcess.Outcome outcome) {
        Path directory = outcome.directory();
        return directory != null && outcome.verdict() == Verdict.INVALID && occursIn(RunStore.open(directory));
    }

    boolean occursIn(RunDirectory run) {
        return run.readVerdict()
                .filter(result -> run.readFailures().stream()
                        .anyMatch(failure -> key(failure, result).equals(key)
                                && (!unexplained || failure.bug().isEmpty())))
                .isPresent();
    }

    /**
     * Gives all transaction anomalies of a checker one key, because a bug produces one or another by chance. Omits the
     * cause, which a smaller run may not reveal.
     */
    private static String key(Failure failure, CheckResult result) {
        boolean transactional = result.parts().stream()
                .anyMatch(part -> part.checker().equals(failure.checker())
                        && part.details(IsolationDetails.class).isPresent());
        String anomaly = transactional ? "isolation-anomaly" : failure.anomaly().replaceFirst("/.*", "");
        return failure.checker() + (anomaly.isEmpty() ? "" : ": " + anomaly);
    }
}
