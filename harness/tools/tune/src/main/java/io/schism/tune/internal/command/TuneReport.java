package io.schism.tune.internal.command;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.Formats;
import io.schism.results.spi.page.Page;
import io.schism.results.spi.store.Json;
import io.schism.simulation.FailoverStatistics.Way;
import io.schism.simulation.StallForecast;
import io.schism.tune.internal.Advice;
import io.schism.tune.internal.Advice.Decision;
import io.schism.tune.internal.Check;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.Distribution;
import io.schism.tune.internal.Forecast;
import io.schism.tune.internal.Measurement;
import io.schism.tune.internal.Recommendation;
import io.schism.tune.internal.observation.Observations;
import java.time.Duration;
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

/** Renders the result of {@code schism tune} as text, HTML or JSON: a decision, then its evidence. */
final class TuneReport {
    /** The minimum sample size for p90 failover time. With fewer failovers, p90 is just the maximum. */
    private static final int MIN_SAMPLES_FOR_P90 = 10;

    private static final String BASIS = "Basis";

    /** Configuration that the user can copy. */
    record Snippet(String id, String title, String text) {}

    /** A titled list of sentences. */
    record Section(String title, List<String> items) {}

    private final Recommendation recommendation;
    private final Advice advice;
    private final Conditions conditions;
    private final Way way;
    private final CurrentSetting current;
    private final Table tradeOffs;
    private final String software;
    private final Verdict verdict;
    private final Optional<String> withheld;
    private final String headline;
    private final Optional<Health> health;
    private final List<String> reasons = new ArrayList<>();
    private final List<String> input;
    /** The number of lines at the start of the input that each describe one member. */
    private final int members;

    private final List<String> diagnosis;
    private final Optional<StallForecast> predicted;
    private final List<Table> tables = new ArrayList<>();
    private final List<Section> notes;

    /**
     * Prepares the report, which takes some further simulations.
     *
     * @param software the name of the system, with its version if it was measured
     * @param machine a note about the test machine, or empty
     * @param command the command that tunes the same cluster if {@code --pause} is added
     */
    TuneReport(
            Recommendation recommendation,
            Diagnosis observed,
            CurrentSetting current,
            Way way,
            String software,
            String machine,
            String command) {
        this.recommendation = recommendation;
        this.way = way;
        this.software = software;
        advice = recommendation.advice();
        conditions = recommendation.conditions();
        AdviceText text = new AdviceText(recommendation, current.assumed());
        this.current = current;
        Observations data = observed.observed();
        predicted = data.isEmpty()
                ? Optional.empty()
                : recommendation.advisor().forecast(advice.current().timeouts(), data.span());
        List<Objection> objections = data.isEmpty()
                ? List.of()
                : Objection.toAdvice(data, advice, current, conditions.timeouts(), predicted);
        Optional<Objection> decisive = objections.stream()
                .filter(objection -> objection.rulesOut(advice))
                .findFirst();
        Optional<Measurement> violation = recommendation.violation();
        withheld = violation
                .map(measured -> describeConsistency(List.of(measured)))
                .or(() -> decisive.map(objection -> "No setting can be approved: " + objection.text()));
        verdict = decisive.isPresent() && violation.isEmpty() ? Verdict.UNKNOWN : recommendation.verdict();
        headline = withheld.orElseGet(text::decision);
        health = data.isEmpty() ? Optional.empty() : Optional.of(Health.of(data));
        boolean complete = data.hasAllLogs()
                && data.span().compareTo(Objection.MIN_SPAN) >= 0
                && data.logs().orElseThrow().verbose();
        if (withheld.isEmpty()) {
            reasons.addAll(text.reasons(
                    objections.stream().allMatch(objection -> objection.reach() == Objection.Reach.PRECISION),
                    command));
            health.flatMap(Health::worst)
                    .filter(any -> advice.decision() == Decision.KEEP)
                    .ifPresent(problem -> reasons.add("The cluster is unhealthy nonetheless. " + problem.message()));
            reasons.addAll(confirmation());
        }
        objections.stream()
                .filter(objection -> !decisive.equals(Optional.of(objection)))
                .forEach(objection -> reasons.add("Also, " + objection.text()));
        input = new ArrayList<>(observed.input());
        members = data.logged().size() + data.measured().size();
        if (!data.isEmpty()) {
            input.add(observed.assumptions(
                    conditions.nodes(), conditions.describe(advice.current().timeouts()), current.source()));
        }
        diagnosis = new ArrayList<>(observed.sentences());
        predicted
                .filter(any -> !advice.goals().stalls().longest().isZero())
                .ifPresent(forecast -> diagnosis.add("Elections that the stalls cause in the simulation: "
                        + AdviceText.estimate(forecast.elections(), Diagnosis::number) + " in "
                        + Diagnosis.span(data.span()) + "."));
        tradeOffs = text.tradeOffs(!snippets().isEmpty());
        tables.addAll(text.tables(!snippets().isEmpty()));
        if (!measurements().isEmpty()) {
            tables.add(measuredTable());
        }
        List<String> caveats = new ArrayList<>(text.caveats());
        caveats.add(conditions() + (machine.isEmpty() ? "" : " " + machine));
        notes = Stream.of(
                        new Section(
                                "To collect more data",
                                complete
                                                || objections.stream()
                                                        .allMatch(objection ->
                                                                objection.reach() == Objection.Reach.SETTING)
                                        ? List.of()
                                        : commands()),
                        new Section("What it costs", withheld.isEmpty() ? text.costs() : List.of()),
                        new Section(BASIS, caveats))
                .filter(section -> !section.items().isEmpty())
                .toList();
    }

    private List<String> commands() {
        List<String> commands = new ArrayList<>(current.deployment().logCommands());
        commands.add("schism tune --from-logs logs"
                + (conditions.timeouts().metrics().isPresent() ? " --from-prometheus URL --since 7d" : ""));
        return commands;
    }

    Verdict verdict() {
        return verdict;
    }

    /**
     * Summarizes the measurement of one setting.
     *
     * @param setting the description of its timeouts
     * @param software the name and version of the measured system
     */
    static String summarize(Measurement measured, String setting, String software) {
        Distribution outages = measured.outages();
        int lost = outages.count();
        String text = "With " + setting + " and pre-vote, failover takes about "
                + Timeouts.format(outages.median())
                + (lost < MIN_SAMPLES_FOR_P90
                        ? " (max " + Timeouts.format(outages.max()) + ")"
                        : " (p90 " + Timeouts.format(outages.percentile(90)) + ")")
                + ". Measured on " + (lost < MIN_SAMPLES_FOR_P90 ? "only " : "") + Formats.count(lost, "failover")
                + " of " + software
                + ".";
        if (measured.spuriousElections() > 0) {
            text += " " + Formats.count(measured.spuriousElections(), "spurious election")
                    + " occurred without a fault: a machine was overloaded, or a node rejoined late.";
        }
        return text;
    }

    /**
     * Summarizes the effect of leader pauses; empty if none was tested.
     *
     * @param simulated the simulated results for the same setting
     */
    static Optional<String> pauses(Measurement measured, Duration pause, Forecast simulated) {
        String none = "A leader pause of " + Timeouts.format(pause) + " caused no election in "
                + Formats.count(measured.pauses(), "trial") + "; in the simulation, pauses up to "
                + Timeouts.format(simulated.toleratedPause()) + " cause none.";
        return measured.pauses() == 0
                ? Optional.empty()
                : measured.pauseElections(pause).or(() -> Optional.of(none));
    }

    /** Describes the consistency verdict and the number of operations checked. */
    static String describeConsistency(List<Measurement> all) {
        List<String> rejections = all.stream()
                .filter(Measurement::violatesConsistency)
                .map(each -> each.timeouts() + " is rejected: the run is invalid: "
                        + each.consistency().reason() + ".")
                .toList();
        if (!rejections.isEmpty()) {
            return String.join(" ", rejections);
        }
        int operations =
                all.stream().mapToInt(each -> each.consistency().operations()).sum();
        String text = "Checked " + Formats.count(operations, "client operation") + ": ";
        return all.stream()
                .filter(each -> each.consistency().verdict() != Verdict.VALID)
                .findFirst()
                .map(each -> text + "unknown, " + each.consistency().reason() + ".")
                .orElse(text + "linearizable.");
    }

    /** Returns the sentences on what a real cluster showed of the recommended setting. */
    private List<String> confirmation() {
        if (recommendation.measured().isEmpty()) {
            return List.of("This advice is simulated."
                    + (advice.decision() == Decision.FIX_STALLS ? "" : " Add --confirm to test it on a real cluster."));
        }
        Optional<Measurement> confirmation = recommendation.confirmation();
        if (confirmation.isEmpty()) {
            return List.of("This is only simulated, because the time ran out; increase --budget.");
        }
        Measurement measured = confirmation.get();
        List<String> sentences = new ArrayList<>();
        Measurement sample = measured.sample();
        boolean virtual = !sample.equals(measured);
        sentences.add(summarize(
                sample, conditions.describe(measured.timeouts()), software + (virtual ? " on a virtual clock" : "")));
        measured.virtual().ifPresent(trials -> {
            sentences.add(compareClocks(measured));
            trials.pauseElections(advice.stall())
                    .ifPresent(elections -> sentences.add("On the virtual clock: " + elections));
        });
        pauses(measured, advice.stall(), advice.proposed()).ifPresent(sentences::add);
        if (measured.pausesWithElection() > 0) {
            sentences.add("The simulation predicts none, so this machine probably adds its own pauses.");
        }
        measured.problem()
                .ifPresent(problem ->
                        sentences.add("This is not confirmed, because the measurement was aborted: " + problem + "."));
        if (sample.lost().size() < Check.MIN_FAILOVERS) {
            sentences.add("The sample is too small to confirm the setting; increase --budget.");
        }
        if (advice.decision() == Decision.CHANGE) {
            sentences.add(
                    recommendation.rollout().map(TuneReport::describeRollout).orElse("The rollout was not tested."));
        }
        return sentences;
    }

    /** Says whether the failovers on the virtual clock count, and how far those in real time support them. */
    private static String compareClocks(Measurement measured) {
        int real = measured.lost().size();
        if (real < Measurement.MIN_REAL_FAILOVERS) {
            return "The failovers on the virtual clock do not count, because only " + real + " of the required "
                    + Measurement.MIN_REAL_FAILOVERS + " ran in real time.";
        }
        if (measured.sample().equals(measured)) {
            return "The failovers on the virtual clock are fewer or disagree, so they do not count.";
        }
        return "They include the processing time of a new leader in real time, where " + Formats.count(real, "failover")
                + " took about " + Timeouts.format(measured.outages().median())
                + ". So few trials rule out only a gross difference between the clocks.";
    }

    private static String describeRollout(Measurement rollout) {
        return rollout.problem()
                .map(problem -> "The rollout was aborted: " + problem + ".")
                .orElseGet(() -> "Rolled out member by member, with a failover of "
                        + Timeouts.format(rollout.outages().median()) + " half-way, the run was "
                        + rollout.consistency().verdict().id()
                        + (rollout.consistency().verdict() == Verdict.VALID
                                ? ""
                                : ": " + rollout.consistency().reason())
                        + ".");
    }

    /** Returns the ways to configure the recommended setting; empty if nothing is to change. */
    private List<Snippet> snippets() {
        Timeouts proposed = advice.proposed().timeouts();
        return withheld.isEmpty() && advice.decision() == Decision.CHANGE
                ? Stream.concat(Stream.of(current.deployment()), conditions.timeouts().deployments().stream())
                        .distinct()
                        .filter(each -> each.nearest(proposed).equals(proposed))
                        .map(each -> new Snippet(each.id(), each.title(), each.configuration(proposed)))
                        .toList()
                : List.of();
    }

    private String label() {
        return withheld.isPresent()
                ? verdict.name()
                : advice.decision() == Decision.FIX_STALLS
                        ? "FIX"
                        : advice.decision().name();
    }

    /**
     * Formats the report for the console.
     *
     * @param verbose whether to add the evidence that does not fit on one screen
     */
    String text(boolean verbose) {
        List<String> blocks = new ArrayList<>();
        blocks.add(label() + "  " + headline + "\n" + String.join("\n", reasons).indent(2));
        if (!diagnosis.isEmpty()) {
            Stream<String> read = input.stream().skip(verbose ? 0 : members);
            blocks.add("Input\n"
                    + Stream.concat(read, diagnosis.stream())
                            .collect(Collectors.joining("\n"))
                            .indent(2));
        }
        if (verbose) {
            tables.forEach(table -> blocks.add(table.text()));
        } else {
            blocks.add(tradeOffs.text());
            if (!measurements().isEmpty()) {
                blocks.add(measuredTable().text());
            }
        }
        String others = snippets().stream().map(Snippet::id).collect(Collectors.joining("|"));
        snippets().stream()
                .findFirst()
                .ifPresent(snippet ->
                        blocks.add(snippet.title() + (others.contains("|") ? " (--deployment " + others + ")" : "")
                                + "\n" + snippet.text().indent(2)));
        // The basis of a measurement has its consistency verdict.
        notes.stream()
                .filter(section -> verbose
                        || !section.title().equals(BASIS)
                        || !measurements().isEmpty())
                .forEach(section -> blocks.add(section.title() + "\n"
                        + String.join("\n", section.items()).indent(2)));
        return String.join("\n", blocks);
    }

    private String conditions() {
        boolean real = !recommendation.measured().isEmpty();
        return software + ", " + conditions.nodes() + " nodes"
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
                + ". " + Formats.count(advice.grid().settings().size(), "setting") + " simulated with pre-vote"
                + (!real
                        ? "."
                        : ", calibrated with "
                                + Formats.count(
                                        recommendation.measured().get(0).lost().size(), "failover") + ". "
                                + describeConsistency(measurements()));
    }

    private List<Measurement> measurements() {
        return recommendation.measured().stream()
                .filter(each -> !each.isEmpty())
                .toList();
    }

    private Table measuredTable() {
        String fault =
                switch (way) {
                    case KILL -> "killed";
                    case PARTITION -> "isolated";
                    case PAUSE -> "paused";
                    case TERMINATE -> "stopped gracefully";
                };
        return Table.of(
                "Measured (leader " + fault + ", with 95% confidence intervals)",
                List.of("setting", "clock", "failovers", "failover p50", "p90", "stalls with an election", ""),
                measurements().stream()
                        .flatMap(real -> Stream.concat(
                                real.virtual().stream()
                                        .filter(trials -> !trials.isEmpty())
                                        .map(trials -> measuredRow(trials, "virtual")),
                                Stream.of(measuredRow(real, "real")))));
    }

    private List<String> measuredRow(Measurement measured, String clock) {
        return List.of(
                conditions.describe(measured.timeouts()),
                clock,
                Formats.count(measured.lost().size()),
                percentile(measured, 50),
                percentile(measured, 90),
                measured.pauses() == 0 ? "not tested" : measured.pausesWithElection() + " of " + measured.pauses(),
                measured.violatesConsistency() ? "REJECTED" : "");
    }

    private static String percentile(Measurement measured, int percent) {
        Distribution outages = measured.outages();
        return Timeouts.format(outages.percentile(percent)) + " (" + outages.interval(percent) + ")";
    }

    String json() {
        return Json.line(data()) + "\n";
    }

    private Map<String, @Nullable Object> data() {
        boolean recommends = withheld.isEmpty() && advice.decision() != Decision.FIX_STALLS;
        Map<String, @Nullable Object> data = new LinkedHashMap<>();
        data.put("verdict", verdict.id());
        data.put("decision", withheld.isPresent() ? null : TuneJson.id(advice.decision()));
        data.put("decisionReason", withheld.isPresent() ? null : TuneJson.id(advice.reason()));
        data.put("reason", (headline + " " + String.join(" ", reasons)).strip());
        data.put("simulatedOnly", recommendation.measured().isEmpty());
        data.put("health", health.orElse(null));
        data.put("input", input);
        data.put(
                "skipped",
                advice.goals()
                        .stalls()
                        .observed()
                        .logs()
                        .map(logs -> logs.others().skipped())
                        .orElse(List.of()));
        data.put("deployment", current.deployment().id());
        data.put("currentAssumed", current.assumed());
        data.put("diagnosis", diagnosis);
        data.put("predictedElections", predicted.map(StallForecast::elections).orElse(null));
        data.put("software", software);
        data.put("conditions", conditions());
        data.put("pauseMs", TuneJson.millis(advice.stall()));
        data.put("requiredPauseMs", TuneJson.millis(advice.required()));
        data.put("current", TuneJson.of(advice.current()));
        data.put("chosen", recommends ? TuneJson.of(advice.proposed()) : null);
        data.put("horizonSeconds", advice.goals().stalls().horizon().toSeconds());
        data.put("options", advice.options().stream().map(TuneJson::of).toList());
        data.put(
                "flags",
                snippets().stream()
                        .map(each ->
                                new TreeMap<>(Map.of("format", each.id(), "for", each.title(), "text", each.text())))
                        .toList());
        data.put("measured", measurements().stream().map(TuneJson::of).toList());
        data.put("front", advice.grid().paretoFront().stream().map(TuneJson::of).toList());
        data.put("settings", advice.grid().settings().stream().map(TuneJson::of).toList());
        return data;
    }

    /** The template's view model. */
    private record Model(
            String verdict,
            String label,
            String title,
            String summary,
            List<String> input,
            List<String> diagnosis,
            List<Table> tables,
            List<Snippet> snippets,
            List<Section> notes,
            String pause) {}

    /** Renders {@code tune.html}, a self-contained page. */
    String page() {
        Model model = new Model(
                verdict.id(),
                label().toLowerCase(Locale.ROOT),
                headline,
                String.join(" ", reasons),
                input,
                Stream.concat(health.stream().flatMap(found -> found.lines().stream()), diagnosis.stream())
                        .toList(),
                tables,
                snippets(),
                notes,
                Timeouts.format(advice.required()));
        return Page.withTimeouts("Timeouts: " + headline, "tune", model, data());
    }
}
