package io.schism.maelstromcli.internal.command;

import static java.util.stream.Collectors.joining;

import io.schism.api.spi.verdict.Judge;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Verdict;
import io.schism.maelstromcli.internal.lab.CaseOutcome;
import io.schism.maelstromcli.internal.lab.LabCase;
import io.schism.maelstromcli.internal.lab.LabStage;
import io.schism.maelstromcli.internal.lab.StageGrade;
import io.schism.results.spi.report.JunitXml;
import io.schism.results.spi.report.JunitXml.CaseStatus;
import io.schism.results.spi.report.OpeningText;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.Opening;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The grades of one node, for the console, as JSON and as JUnit XML. {@code chosen} are the cases asked for. */
record LabReport(List<LabCase> chosen, List<CaseOutcome> outcomes) {
    private static final String SUITE = "schism.raft";
    private static final String SUBJECT = CaseOutcome.TARGET.name();

    Verdict verdict() {
        return result().verdict();
    }

    /** Returns the result. Its only finding is the {@link #cause}, because other failures may follow from that. */
    Result result() {
        Optional<Result> cause = cause().map(CaseOutcome::result);
        return Judge.of(
                cause.map(Result::findings).orElse(List.of()),
                cause.map(undecided -> undecided.observed().problems()).orElse(List.of()),
                new Scope(Stream.of(LabCase.values()).map(this::scopeOf).toList()),
                cause.map(Result::reason).orElse(Formats.count(outcomes.size(), "case") + " passed"));
    }

    private ScopeItem scopeOf(LabCase labCase) {
        long decided = outcomes.stream()
                .filter(outcome -> outcome.labCase() == labCase && outcome.verdict() != Verdict.UNKNOWN)
                .count();
        ScopeItem item = ScopeItem.checked(ScopeItem.Kind.CONDITION, labCase.id(), decided);
        return chosen.contains(labCase)
                ? item.requested()
                        .because(Omission.Cause.NOT_REACHED, notRun().contains(labCase) ? "not run" : "undecided")
                : item.because(Omission.Cause.NOT_REACHED, "not selected");
    }

    private List<StageGrade> grades() {
        return Stream.of(LabStage.values())
                .map(stage -> StageGrade.of(stage, outcomes))
                .toList();
    }

    private Optional<CaseOutcome> search() {
        return outcomes.stream()
                .filter(outcome -> outcome.labCase() == LabCase.SEARCH)
                .findFirst();
    }

    private List<LabCase> notRun() {
        return chosen.stream()
                .filter(labCase -> outcomes.stream().noneMatch(outcome -> outcome.labCase() == labCase))
                .toList();
    }

    /** Returns the cause of the first stage that failed, or else of the first that is unknown. The search is last. */
    private Optional<CaseOutcome> cause() {
        return Stream.concat(grades().stream().flatMap(grade -> grade.cause().stream()), search().stream())
                .filter(outcome -> outcome.verdict() != Verdict.VALID)
                .max(Comparator.comparing(CaseOutcome::verdict));
    }

    /** Returns the first stage that failed, or else one that did not run although all before it passed. */
    private Optional<LabStage> next() {
        return grades().stream()
                .filter(grade -> grade.result() == StageGrade.Result.FAIL)
                .findFirst()
                .or(() -> grades().stream()
                        .dropWhile(grade -> grade.result() == StageGrade.Result.PASS)
                        .findFirst()
                        .filter(grade ->
                                grade.result() == StageGrade.Result.NOT_RUN && grade.stage() != LabStage.ELECTIONS))
                .map(StageGrade::stage);
    }

    /** Returns the lines for one stage. */
    static List<String> describe(StageGrade grade) {
        String passed = switch (grade.result()) {
            case PASS -> " (" + Formats.count(grade.outcomes().size(), "case") + ")";
            case PARTIAL ->
                grade.outcomes().stream()
                        .map(outcome -> outcome.labCase().id())
                        .collect(joining(", ", " (passed ", ")"));
            default -> "";
        };
        return lines(
                grade.result().id(),
                grade.stage().title() + passed,
                grade.cause().map(CaseOutcome::details).orElse(List.of()));
    }

    private static List<String> lines(String result, String title, List<String> details) {
        return Stream.concat(
                        Stream.of("%-8s %s"
                                .formatted(result.toUpperCase(Locale.ROOT).replace('-', ' '), title)),
                        details.stream().map(line -> " ".repeat(9) + line))
                .toList();
    }

    /** Returns the lines after those of the stages. */
    List<String> conclusion() {
        List<String> lines = new ArrayList<>();
        search().ifPresent(search -> lines.addAll(lines(
                search.status(), "Search", search.verdict() == Verdict.VALID ? search.notes() : search.details())));
        long passed = grades().stream()
                .filter(grade -> grade.result() == StageGrade.Result.PASS)
                .count();
        lines.add("");
        lines.addAll(OpeningText.console(afterDetails(), SUBJECT, false));
        lines.add("");
        lines.add("Passed " + passed + " of " + LabStage.values().length + " stages.");
        next().ifPresent(stage -> lines.add("Next: " + stage.id() + ". " + stage.task()));
        return lines;
    }

    /** Returns the opening for the console, which has just printed the reason of the cause with its evidence. */
    private Opening afterDetails() {
        Opening whole = Opening.of(result());
        return cause().map(cause -> "case " + cause.labCase().id()
                        + (cause.verdict() == Verdict.INVALID ? " failed" : " is undecided") + ", as shown above")
                .map(reason -> new Opening(
                        whole.title(), whole.verdict(), whole.color(), reason, Optional.empty(), whole.gaps()))
                .orElse(whole);
    }

    Map<String, Object> toJson() {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("verdict", verdict().id());
        all.put("stages", grades().stream().map(LabReport::toJson).toList());
        cause().ifPresent(cause -> all.put("cause", toJson(cause)));
        next().ifPresent(stage -> all.put("next", stage.task()));
        all.put("cases", outcomes.stream().map(LabReport::toJson).toList());
        all.put("notRun", notRun().stream().map(LabCase::id).toList());
        return all;
    }

    private static Map<String, Object> toJson(StageGrade grade) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", grade.stage().id());
        fields.put("result", grade.result().id());
        grade.cause().flatMap(CaseOutcome::anomaly).ifPresent(id -> fields.put("rule", id));
        return fields;
    }

    private static Map<String, Object> toJson(CaseOutcome outcome) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", outcome.labCase().id());
        outcome.labCase().stage().ifPresent(stage -> fields.put("stage", stage.id()));
        fields.put("result", outcome.status());
        fields.put("section", outcome.labCase().section());
        fields.put("reason", outcome.reason());
        outcome.anomaly().ifPresent(id -> fields.put("rule", id));
        outcome.violation().ifPresent(violation -> fields.put("statement", violation.statement()));
        fields.put("notes", outcome.notes());
        fields.put("report", outcome.link());
        fields.put("millis", outcome.time().toMillis());
        return fields;
    }

    /** Returns one test for each stage that was chosen or failed, and one for the search. The first has the opening. */
    String toJunit() {
        List<JunitXml.Case> tests = new ArrayList<>();
        String opening = OpeningText.junit(Opening.of(result()), SUBJECT) + "\n";
        for (StageGrade grade : grades()) {
            if (grade.cause().isPresent() || grade.stage().cases().stream().anyMatch(chosen::contains)) {
                boolean complete = grade.notRun().stream().noneMatch(chosen::contains);
                tests.add(test(
                        grade.stage().id(), grade.outcomes(), grade.cause(), complete, tests.isEmpty() ? opening : ""));
            }
        }
        if (chosen.contains(LabCase.SEARCH)) {
            Optional<CaseOutcome> cause = search().filter(search -> search.verdict() != Verdict.VALID);
            tests.add(test(
                    LabCase.SEARCH.id(),
                    search().stream().toList(),
                    cause,
                    search().isPresent(),
                    tests.isEmpty() ? opening : ""));
        }
        return JunitXml.of(SUITE, tests);
    }

    /** What is unknown or did not run is an error, because graders count a skipped test as passed. */
    private static JunitXml.Case test(
            String name, List<CaseOutcome> cases, Optional<CaseOutcome> cause, boolean complete, String opening) {
        CaseStatus status = cause.map(
                        outcome -> outcome.verdict() == Verdict.INVALID ? CaseStatus.FAILURE : CaseStatus.ERROR)
                .orElse(complete ? CaseStatus.PASSED : CaseStatus.ERROR);
        return new JunitXml.Case(
                SUITE,
                name,
                cases.stream().map(CaseOutcome::started).findFirst().orElseGet(Instant::now),
                cases.stream().map(CaseOutcome::time).reduce(Duration.ZERO, Duration::plus),
                status,
                cause.map(CaseOutcome::reason).orElse(complete ? "" : "not run"),
                opening + String.join("\n", cause.map(CaseOutcome::details).orElse(List.of())),
                List.of());
    }
}
