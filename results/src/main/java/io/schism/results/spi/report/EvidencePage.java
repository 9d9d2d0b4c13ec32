package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.history.History;
import io.schism.results.internal.timeline.Timeline;
import io.schism.results.spi.metrics.OperationMetrics;
import io.schism.results.spi.metrics.RunMetrics;
import io.schism.results.spi.page.Page;
import io.schism.results.spi.result.Opening;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.store.CheckerList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A self-contained page with the verdict and evidence for any history, written by {@code ./schism check FILE --report
 * out.html}.
 */
final class EvidencePage {
    private static final int MAX_SURROUNDING_CALLS = 1000;

    private EvidencePage() {}

    /** Implements {@link Report#ofHistory}. */
    static String html(String name, History history, Result result, List<String> command) {
        EvidenceSections evidence = EvidenceSections.of(
                result.checks(), new EvidenceSection.Context(history, List.of(), null, MAX_SURROUNDING_CALLS));
        RunMetrics metrics = RunMetrics.of(history);
        OperationMetrics all = metrics.all();

        String operations = Formats.count(all.total(), "operation") + ": " + Formats.count(all.ok()) + " ok, "
                + Formats.count(all.preconditionFailed() + all.unavailable()) + " failed, "
                + Formats.count(all.info()) + " indeterminate" + RunDescription.bookkeeping(metrics);
        Model model = new Model(
                new Banner(
                        Opening.of(result),
                        name,
                        List.of(),
                        VerdictMeaning.of(result, TimeFormat.SECONDS) + " " + operations + ".",
                        true,
                        false),
                ScopeTable.of(result.scope()),
                evidence,
                CheckerSection.of(CheckerList.of(result.observed()), TimeFormat.SECONDS),
                Tables.Metrics.of(metrics.operations()),
                CommandLine.of(command));
        record Data(Map<String, Timeline> timelines, ChartData.@Nullable Charts charts) {}
        return Page.withCharts(
                result.status() + ": " + name, "evidence-page", model, new Data(evidence.drawings(), null));
    }

    /** The model for {@code evidence-page.mustache}. */
    private record Model(
            Banner banner,
            ScopeTable scope,
            EvidenceSections evidence,
            List<CheckerSection> checkers,
            List<Tables.Metrics> metrics,
            String command) {}
}
