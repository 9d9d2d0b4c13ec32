package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.availability.Availability;
import io.schism.checkers.spi.consistency.HeldGuarantee;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.progress.Liveness;
import io.schism.checkers.spi.stats.UnexpectedErrors;
import io.schism.nemesis.spi.Coverage;
import io.schism.results.spi.ApplicationEvents;
import io.schism.results.spi.CoverageSummary;
import io.schism.results.spi.metrics.Aggregates;
import io.schism.results.spi.metrics.OperationMetrics;
import io.schism.results.spi.metrics.RunMetrics;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** Summarizes a run in sentences. */
final class RunDescription {
    private static final int MAX_FAULT_CAVEATS = 20;

    private RunDescription() {}

    static List<String> of(RunRecord run, Verdict verdict, RunMetrics metrics) {
        List<String> sentences = new ArrayList<>();
        guarantee(run, verdict).ifPresent(sentences::add);
        sentences.add(load(run.info(), metrics));
        sentences.add(faults(run.faults()));
        int inApplication = ApplicationEvents.of(run).faults().size();
        if (inApplication > 0) {
            sentences.add("Faults in the application: " + Formats.count(inApplication) + " verified.");
        }
        outage(run, metrics).ifPresent(sentences::add);
        Aggregates.of(run)
                .unexpected()
                .groups()
                .forEach(error -> sentences.add("Unexpected error: " + error(error) + "."));
        CoverageSummary.in(run.result()).ifPresent(coverage -> sentences.add("Coverage: " + coverage + "."));
        sentences.addAll(caveats(run, verdict));
        return sentences;
    }

    /** Names the strongest guarantee that held, if the workload has a choice of them and the verdict is known. */
    static Optional<String> guarantee(RunRecord run, Verdict verdict) {
        return Optional.ofNullable(run.result())
                .filter(_ -> verdict != Verdict.UNKNOWN)
                .flatMap(HeldGuarantee::in)
                .map(HeldGuarantee::describe);
    }

    /** Returns the caveats to the verdict: unverified faults, an unfinished run, and notes. */
    static List<String> caveats(RunRecord run, Verdict verdict) {
        List<String> sentences = new ArrayList<>();
        run.faults().stream()
                .filter(fault -> fault.begun() != null && !fault.verified())
                .collect(Collectors.groupingBy(FaultPeriod::family, LinkedHashMap::new, Collectors.toList()))
                .forEach((family, faults) -> sentences.add(unverified(family, faults)));
        run.faults().stream()
                .filter(fault -> !fault.problem().isEmpty())
                .map(fault -> "Fault " + fault.id() + " (" + fault.name() + ") "
                        + (fault.healed() == null ? "" : "was healed in the end, but ") + "had a problem: "
                        + fault.problem() + ".")
                .forEach(sentences::add);
        if (sentences.size() > MAX_FAULT_CAVEATS) {
            int omitted = sentences.size() - MAX_FAULT_CAVEATS;
            sentences.subList(MAX_FAULT_CAVEATS, sentences.size()).clear();
            sentences.add("faults.jsonl has " + Formats.count(omitted, "more such problem") + ".");
        }
        int faultCaveats = sentences.size();
        if (run.info().ended() == null) {
            sentences.add("The run has not ended, or it was killed. This report covers what was recorded so far.");
        }
        Optional.ofNullable(run.result())
                .flatMap(Liveness::coverageGap)
                .map(RunDescription::asSentence)
                .ifPresent(sentences::add);
        if (run.result() != null
                && verdict == Verdict.VALID
                && Objects.equals(CoverageSummary.counts(run.result()).get(Coverage.RACING_WRITE), 0L)) {
            sentences.add("No two writes to the same key overlapped, so races between writers were not tested.");
        }
        run.notes().stream().map(RunDescription::asSentence).forEach(sentences::add);
        // A short summary omits caveats from the end, and already counts the faults that were not verified.
        Collections.rotate(sentences, -faultCaveats);
        return sentences;
    }

    /** Describes the first unverified fault of a family and counts the others, which scenarios repeat many times. */
    private static String unverified(String family, List<FaultPeriod> faults) {
        FaultPeriod first = faults.get(0);
        return "Fault " + first.id() + " (" + first.name() + ") was not verified, so it does not count"
                + (first.effect().evidence().isEmpty()
                        ? "."
                        : ": " + first.effect().evidence() + ".")
                + (faults.size() == 1
                        ? ""
                        : " The same goes for " + Formats.count(faults.size() - 1, "more " + family + " fault")
                                + "; see faults.jsonl.");
    }

    private static String load(RunInfo info, RunMetrics metrics) {
        OperationMetrics all = metrics.all();
        String where = info.nodes().isEmpty()
                ? ""
                : " against " + Formats.count(info.nodes().size(), "node") + " of " + info.system() + " ("
                        + info.environment() + ")";
        if (all.total() + metrics.bookkeeping() == 0) {
            return "No operation was recorded" + where + ", so there was nothing to check.";
        }
        String clients = info.concurrency() == 0
                ? ""
                : ", by " + Formats.count(info.concurrency())
                        + (info.concurrency() == 1 ? " process" : " concurrent processes");
        return Formats.count(all.total(), "operation") + where + " in " + Formats.duration(metrics.span()) + clients
                + ": " + String.join(", ", outcomes(metrics)) + bookkeeping(metrics) + ".";
    }

    /**
     * Formats the number of operations per outcome: {@code 2,330 ok (76/s)}, {@code 1,100 failed (593 precondition, 507
     * unavailable)} and so on.
     */
    static List<String> outcomes(RunMetrics metrics) {
        OperationMetrics all = metrics.all();
        List<String> causes = new ArrayList<>();
        if (all.preconditionFailed() > 0) {
            causes.add(Formats.count(all.preconditionFailed()) + " precondition");
        }
        if (all.notLeader() > 0) {
            causes.add(Formats.count(all.notLeader()) + " not the leader");
        }
        if (all.unavailable() > all.notLeader()) {
            causes.add(Formats.count(all.unavailable() - all.notLeader()) + " unavailable");
        }
        return List.of(
                Formats.count(all.ok()) + " ok (" + Formats.rate(metrics.okPerSecond()) + ")",
                Formats.count(all.preconditionFailed() + all.unavailable()) + " failed"
                        + (causes.isEmpty() ? "" : " (" + String.join(", ", causes) + ")"),
                Formats.count(all.info()) + " indeterminate");
    }

    /**
     * Returns a suffix that counts the bookkeeping operations, such as watch polls and keep-alives, which the totals
     * exclude; empty if there are none.
     */
    static String bookkeeping(RunMetrics metrics) {
        return metrics.bookkeeping() == 0
                ? ""
                : ", plus " + Formats.count(metrics.bookkeeping(), "bookkeeping operation");
    }

    /** Formats a group of unexpected errors: {@code 17 × channel closed (20.100 s to 20.300 s)}. */
    static String error(UnexpectedErrors.Group error) {
        String when = error.count() == 1
                ? "at " + Formats.timestamp(error.first())
                : Formats.timestamp(error.first()) + " to " + Formats.timestamp(error.last());
        return Formats.count(error.count()) + " × " + error.message() + " (" + when + ")";
    }

    /** Formats the number of faults that reached each stage: {@code 3 injected, 3 verified, 2 healed}. */
    static String faultCounts(List<FaultPeriod> faults) {
        List<FaultPeriod> begun = begun(faults);
        if (begun.isEmpty()) {
            return "none injected" + (faults.isEmpty() ? "" : ", " + Formats.count(faults.size()) + " planned");
        }
        return Formats.count(begun.size()) + " injected, "
                + Formats.count(begun.stream().filter(FaultPeriod::verified).count()) + " verified, "
                + Formats.count(
                        begun.stream().filter(fault -> fault.healed() != null).count()) + " healed";
    }

    /** Like {@link #faultCounts}, and counts the faults on the instances of the user's application too. */
    static String allFaultCounts(RunRecord run) {
        int onInstances = ApplicationEvents.of(run).faults().size();
        if (onInstances == 0) {
            return faultCounts(run.faults());
        }
        return Formats.count(onInstances) + " verified in the application"
                + (run.faults().isEmpty() ? "" : "; in the cluster, " + faultCounts(run.faults()));
    }

    /**
     * Formats the number of faults per family, in order of first injection: {@code partition × 2}, {@code kill × 1}.
     */
    static List<String> faultFamilies(List<FaultPeriod> faults) {
        Map<String, Long> families = begun(faults).stream()
                .collect(Collectors.groupingBy(FaultPeriod::family, LinkedHashMap::new, Collectors.counting()));
        return families.entrySet().stream()
                .map(family -> family.getKey() + " × " + family.getValue())
                .toList();
    }

    private static List<FaultPeriod> begun(List<FaultPeriod> faults) {
        return faults.stream().filter(fault -> fault.begun() != null).toList();
    }

    private static String faults(List<FaultPeriod> faults) {
        List<String> families = faultFamilies(faults);
        return "Faults: " + faultCounts(faults) + (families.isEmpty() ? "" : " (" + String.join(", ", families) + ")")
                + ".";
    }

    private static Optional<String> outage(RunRecord run, RunMetrics metrics) {
        if (metrics.all().total() == 0) {
            return Optional.empty();
        }
        if (metrics.all().ok() == 0) {
            return Optional.of("No operation succeeded.");
        }
        return Optional.of(asSentence(availability(run).reason()));
    }

    static String asSentence(String phrase) {
        String text = phrase.strip();
        if (text.isEmpty()) {
            return text;
        }
        boolean ended = text.endsWith(".") || text.endsWith("!") || text.endsWith("?");
        // A first word with a digit is a name, such as n3 or p99.
        boolean startsWithName = text.matches("(?s)[a-z-]+\\d.*");
        return (startsWithName ? text : text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1))
                + (ended ? "" : ".");
    }

    /** Returns the availability that the run's verdict stores, or computes it from the history if the run crashed. */
    static CheckResult availability(RunRecord run) {
        RunInfo info = run.info();
        Availability checker = info.concurrency() == 0
                ? Availability.ofCluster()
                : Availability.ofNodes(info.nodes(), info.concurrency());
        return Optional.ofNullable(run.result())
                .flatMap(result -> result.find(checker.name()))
                .orElseGet(() -> checker.check(run.history(), Budget.ofDefaults()));
    }
}
