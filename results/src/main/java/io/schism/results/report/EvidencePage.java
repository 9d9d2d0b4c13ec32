package io.schism.results.report;

import io.schism.checkers.Amounts;
import io.schism.checkers.CheckResult;
import io.schism.checkers.history.History;
import io.schism.results.figures.OperationFigures;
import io.schism.results.figures.RunFigures;
import io.schism.results.page.Page;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A self-contained page with the verdict and evidence for any history, written by {@code ./schism check FILE --report
 * out.html}.
 */
public final class EvidencePage {
    private static final int MOST_AROUND = 1000;

    private EvidencePage() {}

    /**
     * Renders the page, which stays under 2 MB for any history.
     *
     * @param name the history's file name
     * @param command the command that repeats the check, split into arguments; may be empty
     */
    public static String html(String name, History history, CheckResult result, List<String> command) {
        EvidenceSections evidence =
                EvidenceSections.of(result, new EvidenceSection.Context(history, List.of(), null, MOST_AROUND));
        RunFigures figures = RunFigures.of(history);
        OperationFigures all = figures.all();
        Model model = new Model(
                Headline.of(result),
                name,
                Amounts.count(all.total(), "operation") + ": " + Amounts.count(all.ok()) + " ok, "
                        + Amounts.count(all.refused() + all.unserved()) + " failed, " + Amounts.count(all.info())
                        + " indeterminate" + RunDescription.bookkeeping(figures),
                evidence,
                CheckerSection.of(Headline.checkers(result)),
                Tables.Figures.of(figures.operations()),
                CommandLine.of(command));
        Map<String, @Nullable Object> data = new LinkedHashMap<>();
        data.put("timelines", evidence.drawings());
        data.put("charts", null);
        return Page.withCharts(model.headline().verdict() + ": " + name, "evidence-page", model, data);
    }

    /** The model for {@code evidence-page.mustache}. */
    private record Model(
            Headline headline,
            String heading,
            String subheading,
            EvidenceSections evidence,
            List<CheckerSection> checkers,
            List<Tables.Figures> metrics,
            String command) {}
}
