package io.schism.core.internal.supervisor;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.Verdict;
import io.schism.core.internal.event.ResultSource;
import io.schism.results.spi.run.Incident;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.store.RunLines;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.Assessment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Stores the incidents of a run as they happen, and derives a verdict from them. Thread-safe. */
public final class IncidentLog implements ResultSource {
    /** The name under which the incidents appear among the checkers of a run. */
    public static final String NAME = "supervisor";

    private final Path file;
    private final List<Incident> incidents;
    private long processes;
    private long recoveries;

    /** Opens the log, with the incidents that the file already has. */
    public IncidentLog(Path file) {
        this.file = file;
        this.incidents = new ArrayList<>(RunLines.INCIDENTS.read(file));
    }

    synchronized void add(Incident incident) {
        incidents.add(incident);
        try {
            JsonLines.add(file, RunLines.INCIDENTS.line(incident));
        } catch (RunStoreException e) {
            incidents.add(
                    new Incident.Inconclusive(incident.time(), "incident not stored", String.valueOf(e.getMessage())));
        }
    }

    /** Counts nodes whose processes were watched. */
    synchronized void watched(long nodes) {
        processes += nodes;
    }

    /** Counts nodes that were required to recover after healing. */
    synchronized void checkedRecovery(long nodes) {
        recoveries = nodes;
    }

    @Override
    public List<CheckResult> alarms() {
        return results().stream()
                .filter(result -> result.verdict() == Verdict.INVALID)
                .toList();
    }

    @Override
    public List<CheckResult> results() {
        return List.of(result());
    }

    /** Returns the verdict so far: invalid after a failure, or else unknown after an inconclusive incident. */
    public synchronized CheckResult result() {
        GuaranteeTally exits = new GuaranteeTally("no-crash");
        // A log that was reopened after the harness died has only its incidents to show what was checked.
        exits.checked(processes > 0 ? processes : failedNodes(kind -> kind != SystemFailure.NO_PROGRESS));
        all(Incident.Excused.class).forEach(excused -> exits.excuse(excused.exemption()));
        List<String> doubts =
                all(Incident.Inconclusive.class).map(Incident::message).toList();
        List<Incident.Failed> failures = all(Incident.Failed.class)
                .filter(failure -> !partOfFailedRestart(failure))
                .toList();
        CheckResult result;
        if (!failures.isEmpty()) {
            result = invalid(failures);
        } else if (!doubts.isEmpty()) {
            result = CheckResult.unknown(NAME, doubts.get(0));
        } else {
            result = CheckResult.valid(NAME, "no crash, lost member or stall was observed");
        }
        if (!doubts.isEmpty()) {
            result = result.withDetails(new Assessment.Obstacles(all(Incident.Inconclusive.class)
                    .map(Incident.Inconclusive::signature)
                    .distinct()
                    .toList()));
        }
        return result.withGuarantees(List.of(exits.counts()))
                .withGuarantee(
                        "recovery-after-healing", Math.max(recoveries, failedNodes(SystemFailure.NO_PROGRESS::equals)))
                .withUnchecked(doubts);
    }

    private long failedNodes(Predicate<SystemFailure> kinds) {
        return all(Incident.Failed.class)
                .filter(failure -> kinds.test(failure.kind()))
                .flatMap(failure -> failure.nodes().stream())
                .distinct()
                .count();
    }

    /** Returns whether a crash turned out to be one of the attempts of a failed restart. */
    private boolean partOfFailedRestart(Incident.Failed crash) {
        return crash.kind() == SystemFailure.CRASH
                && all(Incident.Failed.class)
                        .anyMatch(other -> other.kind() == SystemFailure.FAILED_RESTART
                                && other.nodes().equals(crash.nodes())
                                && other.signature().equals(crash.signature()));
    }

    private CheckResult invalid(List<Incident.Failed> failures) {
        List<Evidence> evidence =
                failures.stream().map(Incident.Failed::evidence).toList();
        Map<String, Long> counts = new LinkedHashMap<>();
        evidence.forEach(failure -> counts.merge(failure.anomaly().id(), 1L, Long::sum));
        long first = all(Incident.Failed.class).mapToLong(Incident::time).min().orElseThrow();
        String others =
                evidence.size() == 1 ? "" : " (and " + Formats.count(evidence.size() - 1L, "more failure") + ")";
        return CheckResult.invalid(NAME, evidence.get(0).message() + others, Map.of(), evidence)
                .withDetails(new CheckResult.Counts(counts))
                .withDetails(new CheckResult.FirstViolation(first));
    }

    private <T extends Incident> Stream<T> all(Class<T> type) {
        return incidents.stream().filter(type::isInstance).map(type::cast);
    }
}
