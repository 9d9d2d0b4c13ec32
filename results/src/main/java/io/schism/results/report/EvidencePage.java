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

/** The verdict on any history, with its evidence drawn, as one page that opens offline: {@code ./schism check FILE --report out.html}. */
public final class EvidencePage {
    private static final int MOST_AROUND = 1000;

    private EvidencePage() {}

    /**
     * The page, under 2 MB whatever the length of the history.
     *
     * @param name the file of the history
     * @param command the command that repeats the check, word by word; may be empty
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

    /** What {@code evidence-page.mustache} prints. */
    private record Model(
            Headline headline,
            String heading,
            String subheading,
            EvidenceSections evidence,
            List<CheckerSection> checkers,
            List<Tables.Figures> figures,
            String command) {}
}
