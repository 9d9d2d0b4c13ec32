package io.schism.tune.internal.command;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.spi.json.Json;
import io.schism.checkers.Verdict;
import io.schism.core.spi.configuration.Configuration.Form;
import io.schism.results.spi.format.ResultFormats;
import io.schism.results.spi.page.Page;
import io.schism.results.spi.report.Banner;
import io.schism.results.spi.report.OpeningText;
import io.schism.results.spi.result.Opening;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.store.StoredJson;
import io.schism.simulation.StallForecast;
import io.schism.tune.internal.Advice;
import io.schism.tune.internal.Advisor;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.Drawback;
import io.schism.tune.internal.Evaluation;
import io.schism.tune.internal.Recommendation;
import io.schism.tune.internal.Requirement;
import io.schism.tune.internal.TunedDeployment;
import io.schism.tune.internal.observation.Observations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Renders advice or a check: the verdict, one row per requirement, and then the evidence. */
final class TuneReport {
    static final String PAGE = "tune.html";

    private static final String BASIS = "Basis";

    /** A titled list of sentences. */
    record Section(String title, List<String> items) {}

    /**
     * How a result came about.
     *
     * @param software the name and version of the servers; empty if none ran
     * @param ignored the options and configuration keys that had no effect, by the reason
     * @param remarks sentences on what was assumed, and on the test machine
     * @param deploymentNamed whether the user asked for the keys of a deployment
     * @param command the command that tunes the same cluster if {@code --pause} is added
     */
    record Provenance(
            CurrentSetting current,
            Optional<String> software,
            Map<String, List<String>> ignored,
            List<String> remarks,
            boolean deploymentNamed,
            String command) {}

    private final Recommendation result;

    private final TunedDeployment deployment;
    private final Conditions conditions;
    private final Observations observed;
    private final List<Objection> objections;
    private final Provenance provenance;
    private final Conclusion conclusion;
    private final Optional<AdviceText> adviceText;
    private final MeasurementText measured;
    private final Optional<Health> health;
    private final Optional<StallForecast> predicted;

    /**
     * Prepares the report.
     *
     * @param predicted what the observed stalls cause in the simulation of the current setting
     */
    TuneReport(
            Recommendation result,
            Advisor advisor,
            List<Objection> objections,
            Optional<StallForecast> predicted,
            Provenance provenance) {
        this.result = result;

        this.objections = objections;
        this.predicted = predicted;
        this.provenance = provenance;
        deployment = advisor.evaluator().deployment();
        conditions = deployment.conditions();
        observed = deployment.stalls().observed();
        conclusion = Conclusion.of(result, objections, advisor);
        adviceText = result.advice()
                .map(advice -> new AdviceText(
                        advisor,
                        advice,
                        provenance.current().assumed(),
                        conclusion.decisive().isPresent()));
        measured = new MeasurementText(deployment, result);
        health = observed.isEmpty() ? Optional.empty() : Optional.of(Health.of(observed));
    }

    Verdict verdict() {
        return result().verdict();
    }

    private Result result() {
        // For a lease TTL alone, the data may be that of clients, and only its pauses count.
        Scope scope = deployment.limits().elections().isEmpty() ? Scope.EMPTY : DataScope.of(observed);
        return TuneResults.of(
                conclusion.verdict(),
                headline(),
                TuneResults.unmet(conclusion.evaluation(), conclusion.violated()),
                observed,
                scope);
    }

    /** Returns the problem of the user's cluster that precedes the advice, unless a violation is worse. */
    private Optional<Health.Problem> leadingProblem() {
        return health.flatMap(Health::worst).filter(any -> !conclusion.violated());
    }

    /** Returns the opening of the result, under the title that tune gives it. */
    private Opening opening() {
        Opening shared = Opening.of(result());
        return new Opening(
                leadingProblem().isPresent() ? "UNHEALTHY" : label(),
                shared.verdict(),
                shared.color(),
                leadingProblem()
                        .map(problem -> problem.message() + " " + problem.action())
                        .orElse(shared.reason()),
                shared.finding(),
                shared.gaps());
    }

    /**
     * Writes the page, the JUnit XML, the job summary, and last the JSON, which marks a search as finished.
     *
     * @throws RunStoreException if a file cannot be written
     */
    void write(Path directory, Instant started) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new RunStoreException("cannot create", directory, e);
        }
        String healthText =
                health.map(found -> String.join("\n", found.lines()) + "\n\n").orElse("");
        AtomicFile.write(directory.resolve(PAGE), page());
        AtomicFile.write(directory.resolve("junit.xml"), conclusion.junitXml(opening(), conditions.system(), started));
        AtomicFile.write(
                directory.resolve("summary.md"),
                OpeningText.markdown(opening(), "timeouts of " + software()) + "\n\n"
                        + (healthText + text(false)).indent(4) + "\n- Report: [" + PAGE + "](./" + PAGE + ")\n");
        AtomicFile.write(directory.resolve(TuneCommand.RESULT), json());
    }

    /**
     * Returns the decision, or else the verdict. An assumed setting is never changed: the advice is for a new cluster.
     */
    private String label() {
        if (changes() && provenance.current().assumed()) {
            return "USE";
        }
        return conclusion
                .decided()
                .map(advice -> advice.decision().name())
                .orElse(verdict().name());
    }

    private String setting() {
        return conditions.describe(conclusion.evaluation().setting());
    }

    /** Names the two numbers of the setting, unless the system's own notation does. */
    private String namedSetting() {
        Timeouts timeouts = conclusion.evaluation().setting();
        return setting().equals(timeouts.toString())
                ? "heartbeat " + Timeouts.format(timeouts.heartbeat()) + " and election timeout "
                        + Timeouts.format(timeouts.election())
                : setting();
    }

    private String headline() {
        if (conclusion.decided().isPresent()) {
            return adviceText.orElseThrow().decision();
        }
        return conclusion.verdict() == Verdict.VALID
                ? setting() + " meets the requirements."
                : conclusion.evaluation().findings().get(0);
    }

    private List<String> reasons() {
        List<String> reasons = new ArrayList<>();
        result.advice()
                .filter(advice -> !advice.current()
                        .timeouts()
                        .equals(conclusion.evaluation().setting()))
                .map(advice -> advice.evaluation(advice.current()))
                .filter(current -> current.verdict() == Verdict.INVALID)
                .ifPresent(
                        current -> reasons.add((provenance.current().assumed() ? "The default" : "The current setting")
                                + " fails. " + current.findings().get(0)));
        // Without a decision, the first finding is the headline.
        boolean headed = conclusion.decided().isEmpty() && conclusion.verdict() != Verdict.VALID;
        conclusion.evaluation().findings().stream().skip(headed ? 1 : 0).forEach(reasons::add);
        if (conclusion.decided().isPresent()) {
            reasons.addAll(adviceText.orElseThrow().reasons(provenance.command()));
        }
        TuneResults.caveat(result()).filter(any -> !changes()).ifPresent(reasons::add);
        reasons.addAll(measured.sentences());
        if (provenance.software().isEmpty()
                && result.advice().isPresent()
                && conclusion.decisive().isEmpty()) {
            reasons.add("This advice is simulated. Add --confirm to test it on a real cluster.");
        } else if (changes()
                && !provenance.current().assumed()
                && conclusion.evaluation().rows().stream()
                        .noneMatch(row -> row.name().equals(Requirement.ROLLOUT))) {
            reasons.add("The rollout was not tested.");
        }
        objections.stream()
                .filter(objection -> !conclusion.decisive().equals(Optional.of(objection)))
                .forEach(objection -> reasons.add("Also, " + objection.text()));
        return reasons;
    }

    private boolean changes() {
        return conclusion.decides(Advice.Decision.CHANGE);
    }

    /** Returns what was read, assumed and ignored. */
    private List<String> input(boolean verbose) {
        ClusterDiagnosis diagnosis = new ClusterDiagnosis(observed);
        int members = observed.logged().size() + observed.measured().size();
        List<String> lines = new ArrayList<>(
                diagnosis.input().stream().skip(verbose ? 0 : members).toList());
        provenance
                .ignored()
                .forEach((reason, names) -> lines.add("Ignored " + reason + ": "
                        + (verbose ? String.join(", ", names) : ClusterDiagnosis.abbreviated(names)) + "."));
        lines.addAll(provenance.remarks());
        return lines;
    }

    private List<String> diagnosis() {
        return new ClusterDiagnosis(observed).sentences();
    }

    private List<Section> notes() {
        boolean complete = observed.hasAllLogs()
                && observed.span().compareTo(Objection.MIN_SPAN) >= 0
                && observed.logs().orElseThrow().verbose();
        List<Section> notes = new ArrayList<>();
        if (!complete && objections.stream().anyMatch(objection -> objection.reach() != Objection.Reach.SETTING)) {
            List<String> commands = new ArrayList<>(LogCommands.of(provenance.current(), observed));
            commands.add("schism tune --from-logs logs"
                    + (conditions.timeouts().metrics().isPresent() ? " --from-prometheus URL --since 7d" : ""));
            notes.add(new Section("To collect more data", commands));
        }
        List<String> basis = new ArrayList<>(adviceText.map(AdviceText::caveats).orElse(List.of()));
        basis.add(conditions());
        notes.add(new Section(BASIS, basis));
        return notes;
    }

    /** Returns what to know before copying the configuration; empty if nothing is to change. */
    private List<String> costs() {
        return changes() ? adviceText.orElseThrow().costs() : List.of();
    }

    /** Returns the ways to configure the recommended setting, or one that has passed its check and is not in use. */
    private List<Snippet> snippets() {
        CurrentSetting current = provenance.current();
        Timeouts setting = conclusion.evaluation().setting();
        boolean approved = result.advice().isEmpty()
                && verdict() == Verdict.VALID
                && !setting.equals(current.timeouts())
                && !current.form().equals(Form.UNKNOWN);
        return changes() || approved ? Snippet.of(setting, current, conditions) : List.of();
    }

    /** Returns the blocks with which the console ends. The last has the user's own keys, if they are known. */
    private List<String> linesToPaste() {
        List<Snippet> all = snippets();
        Optional<Snippet> own =
                all.stream().filter(each -> each.id().equals(Snippet.OWN)).findFirst();
        List<Snippet> others =
                all.stream().filter(each -> !each.id().equals(Snippet.OWN)).toList();
        String choices = others.size() > 1
                ? others.stream().map(Snippet::id).collect(Collectors.joining("|", " (--deployment ", ")"))
                : "";
        return Stream.concat(
                        others.stream()
                                .limit(1)
                                .filter(named -> own.isEmpty()
                                        || (provenance.deploymentNamed()
                                                && !named.text()
                                                        .equals(own.get().text())))
                                .map(each -> block(each.title() + choices, List.of(each.text()))),
                        own.stream().map(each -> block(each.title(), List.of(each.text()))))
                .toList();
    }

    private List<Table> simulatedTables(boolean all) {
        return adviceText
                .map(text -> all ? text.tables(changes()) : List.of(text.tradeOffs(changes())))
                .orElse(List.of());
    }

    /**
     * Formats the report for the console.
     *
     * @param verbose whether to add the evidence that does not fit on one screen
     */
    String text(boolean verbose) {
        return text(verbose, Optional.empty());
    }

    /** Formats the report with the path of its page, if that was written. */
    String text(boolean verbose, Optional<Path> page) {
        List<String> blocks = new ArrayList<>();
        blocks.add(block(label() + "  " + headline(), reasons()));
        blocks.add(conclusion.table(namedSetting()).text());
        measured.table().ifPresent(table -> blocks.add(table.text()));
        List<String> input =
                Stream.concat(input(verbose).stream(), diagnosis().stream()).toList();
        if (!input.isEmpty()) {
            blocks.add(block("Input", input));
        }
        simulatedTables(verbose).forEach(table -> blocks.add(table.text()));
        if (changes()) {
            blocks.add(block("What it costs", costs()));
        }
        notes().stream()
                .filter(section -> verbose
                        || !section.title().equals(BASIS)
                        || provenance.software().isPresent())
                .forEach(section -> blocks.add(block(section.title(), section.items())));
        page.ifPresent(file -> blocks.add("page    " + file + "\n"));
        blocks.addAll(linesToPaste());
        return String.join("\n", blocks);
    }

    private static String block(String title, List<String> lines) {
        return title + "\n" + String.join("\n", lines).indent(2);
    }

    private String software() {
        return provenance.software().orElse(conditions.timeouts().displayName());
    }

    private String conditions() {
        boolean real = provenance.software().isPresent();
        return software() + ", " + conditions.nodes() + " nodes"
                + (!real ? "" : " on " + (conditions.machines().isEmpty() ? "one machine" : conditions.location()))
                + ", " + conditions.topology()
                + (conditions.jitter().isZero() ? "" : " and " + Timeouts.format(conditions.jitter()) + " of jitter")
                + (conditions.loss() == 0
                        ? ""
                        : String.format(Locale.ROOT, ", %.2f%% loss", conditions.loss() * 100)
                                + (real && conditions.lossIsSimulated() ? " (only simulated)" : ""))
                + (conditions.diskDelay().isZero()
                        ? ""
                        : ", extra fsync latency " + Timeouts.format(conditions.diskDelay())
                                + (real && conditions.diskIsSimulated() ? " (only simulated)" : ""))
                + ", with pre-vote" + (real && !conditions.settings().isEmpty() ? " and " + conditions.settings() : "")
                + ".";
    }

    String json() {
        return Json.line(ResultFormats.TUNING.write(StoredJson.tree(data()))) + "\n";
    }

    private Map<String, @Nullable Object> data() {
        Map<String, @Nullable Object> data = new LinkedHashMap<>();
        data.put("verdict", verdict().id());
        data.put(
                "decision",
                conclusion
                        .decided()
                        .map(any -> label().toLowerCase(Locale.ROOT))
                        .orElse(null));
        data.put(
                "decisionReason",
                conclusion.decided().map(Advice::reason).map(TuneJson::id).orElse(null));
        data.put(
                "decidedBy",
                TuneJson.of(
                        conclusion.decided().isPresent()
                                ? adviceText.orElseThrow().decidedBy()
                                : Drawback.of(setting(), conclusion.evaluation())));
        data.put("reason", (headline() + " " + String.join(" ", reasons())).strip());
        Opening opening = opening();
        data.put("title", opening.title());
        data.put("color", opening.color().id());
        data.put("lead", opening.reason());
        data.put(
                "heartbeatMs", TuneJson.millis(conclusion.evaluation().setting().heartbeat()));
        data.put(
                "electionTimeoutMs",
                TuneJson.millis(conclusion.evaluation().setting().election()));
        data.put(
                "requirements",
                conclusion.evaluation().rows().stream().map(TuneJson::of).toList());
        data.put(
                "maxOutageMs",
                deployment.limits().failover().map(TuneJson::millis).orElse(null));
        data.put("simulatedOnly", provenance.software().isEmpty());
        data.put("health", health.orElse(null));
        data.put("input", input(true));
        data.put(
                "ignored",
                provenance.ignored().values().stream().flatMap(List::stream).toList());
        data.put("skipped", observed.logs().map(logs -> logs.others().skipped()).orElse(List.of()));
        data.put("deployment", provenance.current().deployment().id());
        data.put("currentAssumed", provenance.current().assumed());
        data.put("diagnosis", diagnosis());
        data.put("predictedElections", predicted.map(StallForecast::elections).orElse(null));
        data.put("software", software());
        data.put("conditions", conditions());
        data.put(
                "measured",
                measured.measurements().stream()
                        .map(each -> TuneJson.of(each, conditions))
                        .toList());
        data.put(
                "flags",
                snippets().stream()
                        .map(each ->
                                new TreeMap<>(Map.of("format", each.id(), "for", each.title(), "text", each.text())))
                        .toList());
        data.put("file", provenance.current().form().file().orElse(null));
        data.put("logCommands", LogCommands.of(provenance.current(), observed));
        result.advice().ifPresent(advice -> addSearch(data, advice));
        return data;
    }

    private void addSearch(Map<String, @Nullable Object> data, Advice advice) {
        AdviceText text = adviceText.orElseThrow();
        data.put("pauseMs", TuneJson.millis(advice.stall()));
        data.put("current", TuneJson.of(advice.current()));
        data.put("chosen", verdict() == Verdict.VALID ? TuneJson.of(advice.proposed()) : null);
        data.put("horizonSeconds", deployment.stalls().horizon().toSeconds());
        data.put(
                "options",
                text.options().stream()
                        .map(each -> TuneJson.of(each, text.drawback(each.forecast())))
                        .toList());
        data.put("front", advice.grid().paretoFront().stream().map(TuneJson::of).toList());
        data.put(
                "settings",
                advice.grid().settings().stream()
                        .map(each -> {
                            Evaluation own = each.timeouts()
                                            .equals(conclusion.evaluation().setting())
                                    ? conclusion.evaluation()
                                    : advice.evaluation(each);
                            return new TuneJson.Candidate(TuneJson.of(each), own.verdict(), own.unmet());
                        })
                        .toList());
    }

    private Banner banner() {
        List<Banner.Remark> remarks = new ArrayList<>();
        leadingProblem().ifPresent(any -> {
            remarks.add(new Banner.Remark("", health.orElseThrow().summary(), "diagnosis"));
            remarks.add(new Banner.Remark(label(), headline(), "requirements"));
        });
        String heading = leadingProblem().isPresent() ? "The cluster has a problem" : "With " + namedSetting();
        return new Banner(opening(), heading, remarks, conditions(), false, false);
    }

    /** The template's view model. */
    private record Model(
            Banner banner,
            String setting,
            List<Requirement> requirements,
            List<Table> measured,
            List<String> reasons,
            List<String> input,
            List<String> diagnosis,
            List<Table> tables,
            List<Snippet> snippets,
            List<String> costs,
            List<Section> notes,
            boolean searched) {}

    /** Renders {@code tune.html}, a self-contained page. */
    String page() {
        Banner banner = banner();
        Model model = new Model(
                banner,
                namedSetting(),
                conclusion.evaluation().rows(),
                measured.table().stream().toList(),
                reasons(),
                input(true),
                Stream.concat(health.stream().flatMap(found -> found.lines().stream()), diagnosis().stream())
                        .toList(),
                simulatedTables(true),
                snippets(),
                costs(),
                notes(),
                result.advice().isPresent());
        return Page.withTimeouts("Timeouts: " + banner.opening().title() + ", " + setting(), "tune", model, data());
    }
}
