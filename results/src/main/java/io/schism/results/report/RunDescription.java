package io.schism.results.report;

import io.schism.checkers.Amounts;
import io.schism.checkers.liveness.Liveness;
import io.schism.checkers.stats.UnexpectedErrors;
import io.schism.results.FaultWindow;
import io.schism.results.RunInfo;
import io.schism.results.RunRecord;
import io.schism.results.cluster.Exposures;
import io.schism.results.figures.AvailabilityFigures;
import io.schism.results.figures.OperationFigures;
import io.schism.results.figures.RunFigures;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Summarizes a run in sentences. */
final class RunDescription {
    private RunDescription() {}

    static List<String> of(RunRecord run, RunFigures figures) {
        List<String> sentences = new ArrayList<>();
        sentences.add(load(run.info(), figures));
        sentences.add(faults(run.faults()));
        outage(run, figures).ifPresent(sentences::add);
        UnexpectedErrors.in(run.history())
                .groups()
                .forEach(error -> sentences.add("Unexpected error: " + error(error) + "."));
        Exposures.in(run.result()).ifPresent(tried -> sentences.add("Coverage: " + tried + "."));
        sentences.addAll(concerns(run));
        return sentences;
    }

    /** Returns the caveats to the verdict: unverified faults, an unfinished run, and notes. */
    static List<String> concerns(RunRecord run) {
        List<String> sentences = new ArrayList<>();
        run.faults().stream()
                .filter(fault -> fault.begun() != null && !fault.proven())
                .map(fault -> "Fault " + fault.id() + " (" + fault.name()
                        + ") was not verified, so it does not count"
                        + (fault.evidence().isEmpty() ? "." : ": " + fault.evidence() + "."))
                .forEach(sentences::add);
        run.faults().stream()
                .filter(fault -> !fault.problem().isEmpty())
                .map(fault -> "Fault " + fault.id() + " (" + fault.name() + ") had a problem: " + fault.problem() + ".")
                .forEach(sentences::add);
        if (run.info().ended() == null) {
            sentences.add("The run has not ended, or it was killed. This report covers what was recorded so far.");
        }
        Optional.ofNullable(run.result())
                .flatMap(Liveness::coverageGap)
                .map(RunDescription::sentence)
                .ifPresent(sentences::add);
        run.notes().stream().map(RunDescription::sentence).forEach(sentences::add);
        return sentences;
    }

    private static String load(RunInfo info, RunFigures figures) {
        OperationFigures all = figures.all();
        String where = info.nodes().isEmpty()
                ? ""
                : " against " + Amounts.count(info.nodes().size(), "node") + " of " + info.system() + " ("
                        + info.environment() + ")";
        if (all.total() + figures.bookkeeping() == 0) {
            return "No operation was recorded" + where + ", so there was nothing to check.";
        }
        String clients = info.concurrency() == 0
                ? ""
                : ", by " + Amounts.count(info.concurrency())
                        + (info.concurrency() == 1 ? " process" : " concurrent processes");
        return Amounts.count(all.total(), "operation") + where + " in " + Amounts.duration(figures.span()) + clients
                + ": " + String.join(", ", outcomes(figures)) + bookkeeping(figures) + ".";
    }

    /** Returns {@code 2,330 ok (76/s)}, {@code 1,100 failed (593 precondition, 507 unavailable)} and so on. */
    static List<String> outcomes(RunFigures figures) {
        OperationFigures all = figures.all();
        List<String> causes = new ArrayList<>();
        if (all.refused() > 0) {
            causes.add(Amounts.count(all.refused()) + " precondition");
        }
        if (all.unserved() > 0) {
            causes.add(Amounts.count(all.unserved()) + " unavailable");
        }
        return List.of(
                Amounts.count(all.ok()) + " ok (" + Amounts.rate(figures.okPerSecond()) + ")",
                Amounts.count(all.refused() + all.unserved()) + " failed"
                        + (causes.isEmpty() ? "" : " (" + String.join(", ", causes) + ")"),
                Amounts.count(all.info()) + " indeterminate");
    }

    /** Returns a suffix that counts the operations excluded from the totals; empty if there are none. */
    static String bookkeeping(RunFigures figures) {
        return figures.bookkeeping() == 0
                ? ""
                : ", plus " + Amounts.count(figures.bookkeeping(), "bookkeeping operation");
    }

    /** Returns {@code 17 × channel closed (20.100 s to 20.300 s)}. */
    static String error(UnexpectedErrors.Group error) {
        String when = error.count() == 1
                ? "at " + Amounts.moment(error.first())
                : Amounts.moment(error.first()) + " to " + Amounts.moment(error.last());
        return Amounts.count(error.count()) + " × " + error.message() + " (" + when + ")";
    }

    /** Returns {@code 3 injected, 3 verified, 2 healed}. */
    static String faultCounts(List<FaultWindow> faults) {
        List<FaultWindow> begun = begun(faults);
        if (begun.isEmpty()) {
            return "none injected" + (faults.isEmpty() ? "" : ", " + Amounts.count(faults.size()) + " planned");
        }
        return Amounts.count(begun.size()) + " injected, "
                + Amounts.count(begun.stream().filter(FaultWindow::proven).count()) + " verified, "
                + Amounts.count(
                        begun.stream().filter(fault -> fault.healed() != null).count()) + " healed";
    }

    /** Returns {@code partition × 2}, {@code kill × 1} and so on, in order of first injection. */
    static List<String> faultFamilies(List<FaultWindow> faults) {
        Map<String, Long> families = begun(faults).stream()
                .collect(Collectors.groupingBy(FaultWindow::fault, LinkedHashMap::new, Collectors.counting()));
        return families.entrySet().stream()
                .map(family -> family.getKey() + " × " + family.getValue())
                .toList();
    }

    private static List<FaultWindow> begun(List<FaultWindow> faults) {
        return faults.stream().filter(fault -> fault.begun() != null).toList();
    }

    private static String faults(List<FaultWindow> faults) {
        List<String> families = faultFamilies(faults);
        return "Faults: " + faultCounts(faults) + (families.isEmpty() ? "" : " (" + String.join(", ", families) + ")")
                + ".";
    }

    private static Optional<String> outage(RunRecord run, RunFigures figures) {
        if (figures.all().total() == 0) {
            return Optional.empty();
        }
        if (figures.all().ok() == 0) {
            return Optional.of("No operation succeeded.");
        }
        return Optional.of(sentence(AvailabilityFigures.of(run).sentence()));
    }

    private static String sentence(String words) {
        String text = words.strip();
        if (text.isEmpty()) {
            return text;
        }
        boolean ended = text.endsWith(".") || text.endsWith("!") || text.endsWith("?");
        return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1) + (ended ? "" : ".");
    }
}
