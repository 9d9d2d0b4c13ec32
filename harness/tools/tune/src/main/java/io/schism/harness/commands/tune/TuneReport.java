package io.schism.harness.commands.tune;

import io.schism.checkers.Formats;
import io.schism.checkers.Verdict;
import io.schism.harness.simulation.Outages.Way;
import io.schism.harness.tuning.Check;
import io.schism.harness.tuning.Conditions;
import io.schism.harness.tuning.Distribution;
import io.schism.harness.tuning.Forecast;
import io.schism.harness.tuning.Measurement;
import io.schism.harness.tuning.Measurement.Failover;
import io.schism.harness.tuning.Recommendation;
import io.schism.harness.tuning.RuleOfThumb;
import io.schism.harness.tuning.Timeouts;
import io.schism.results.page.Page;
import io.schism.results.store.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Renders the result of {@code schism tune} as text, HTML or JSON.
 *
 * @param software the name and version of the measured system
 * @param machine a note about the test machine, or empty
 */
record TuneReport(Recommendation recommendation, Way way, String software, String machine) {
    /** The minimum sample size for p90 failover time. With fewer failovers, p90 is just the maximum. */
    private static final int MIN_SAMPLES_FOR_P90 = 10;

    /** Configuration lines that the user can copy. */
    record Flags(String name, String text) {}

    /** A table row for one measured setting. */
    record Row(
            String timeouts,
            boolean chosen,
            boolean isDefault,
            boolean rejected,
            int failovers,
            String median,
            String medianInterval,
            String p90,
            String p90Interval,
            String simulated,
            String detected,
            String elected,
            String pauses,
            int spuriousElections) {}

    /**
     * Summarizes the measurement of one setting.
     *
     * @param software the name and version of the measured system
     */
    static String summarize(Measurement measured, String software) {
        Distribution outages = measured.outages();
        int lost = outages.count();
        String text = "With " + measured.timeouts() + " and pre-vote, failover takes about "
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
        if (measured.pauses() == 0) {
            return Optional.empty();
        }
        String prefix = "A leader pause of " + Timeouts.format(pause) + " caused ";
        return Optional.of(
                measured.pausesWithElection() > 0
                        ? prefix + "an election in " + measured.pausesWithElection() + " of " + measured.pauses()
                                + " trials."
                        : prefix + "no election in " + Formats.count(measured.pauses(), "trial")
                                + "; in the simulation, pauses up to " + Timeouts.format(simulated.toleratedPause())
                                + " cause none.");
    }

    /** Describes the consistency verdict and the number of operations checked. */
    static String describeConsistency(List<Measurement> all) {
        List<String> rejections = all.stream()
                .filter(Measurement::violatesConsistency)
                .map(each -> each.timeouts() + " is rejected: the cluster violated linearizability: "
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

    /** Summarizes the recommendation in a few sentences. */
    String conclusion() {
        if (recommendation.chosen().isEmpty()) {
            return "No simulated setting tolerates pauses of " + Timeouts.format(recommendation.pause())
                    + " plus a 10% margin under these conditions.";
        }
        Forecast chosen = recommendation.chosen().get();
        Optional<Measurement> confirmation = recommendation.confirmation();
        if (confirmation.isEmpty()) {
            return "With " + chosen.timeouts() + " and pre-vote, failover would take about "
                    + Timeouts.format(chosen.median())
                    + ". This is only simulated, because the time ran out; increase --budget.";
        }
        Measurement measured = confirmation.get();
        if (measured.violatesConsistency()) {
            return describeConsistency(List.of(measured)) + " No safer setting was confirmed within the budget.";
        }
        List<String> sentences = new ArrayList<>();
        sentences.add(summarize(measured, software));
        pauses(measured, recommendation.pause(), chosen).ifPresent(sentences::add);
        measured.problem()
                .ifPresent(problem ->
                        sentences.add("This is not confirmed, because the measurement was aborted: " + problem + "."));
        if (measured.lost().size() < Check.MIN_FAILOVERS) {
            sentences.add("The sample is too small to confirm the setting; increase --budget.");
        }
        if (chosen.timeouts().equals(recommendation.conditions().defaultTimeouts())) {
            sentences.add("This is the default.");
        } else {
            recommendation
                    .defaultMeasurement()
                    .ifPresent(usual -> sentences.add(comparison("The default, " + usual.timeouts() + ",", usual)));
        }
        recommendation
                .fasterAlternative()
                .ifPresent(other -> sentences.add(comparison(other.timeouts().toString(), other)));
        return String.join(" ", sentences);
    }

    private String comparison(String name, Measurement other) {
        String text = name + " fails over in " + Timeouts.format(other.outages().median());
        if (other.violatesConsistency()) {
            return text + ", but the cluster violated linearizability.";
        }
        if (other.pauses() == 0) {
            return text + ".";
        }
        String pauses = Formats.count(other.pauses(), "such pause");
        if (other.pausesWithElection() > 0) {
            return text + ", but " + other.pausesWithElection() + " of " + pauses + " caused an election.";
        }
        boolean simulated = recommendation
                .grid()
                .at(other.timeouts())
                .filter(each -> each.toleratedPause().compareTo(recommendation.pause()) < 0)
                .isPresent();
        return text + "; none of " + pauses + " caused an election"
                + (simulated ? " here, but in the simulation some do." : ".");
    }

    private Optional<Forecast> recommended() {
        return recommendation.chosen().filter(best -> recommendation.verdict() != Verdict.INVALID);
    }

    /** Returns the configuration for the recommended setting; empty if there is none. */
    List<Flags> flags() {
        return recommended().map(Forecast::timeouts).stream()
                .map(best -> {
                    long heartbeat = best.heartbeat().toMillis();
                    long election = best.election().toMillis();
                    return recommendation.conditions().system().equals("etcd")
                            ? new Flags(
                                    "etcd",
                                    "--heartbeat-interval=" + heartbeat + " --election-timeout=" + election
                                            + " --pre-vote=true")
                            // An idle Ratis leader sends a heartbeat every half of the minimum timeout.
                            : new Flags(
                                    "Apache Ratis",
                                    "raft.server.rpc.timeout.min=" + 2 * heartbeat + "ms\nraft.server.rpc.timeout.max="
                                            + election + "ms\nraft.server.leaderelection.leader.step-down.wait-time="
                                            + election + "ms");
                })
                .toList();
    }

    String text() {
        StringBuilder text = new StringBuilder(conclusion()).append("\n\n");
        flags().forEach(each -> text.append(each.name())
                .append("\n  ")
                .append(each.text().replace("\n", "\n  "))
                .append("\n"));
        text.append("\n").append(conditions()).append("\n\nmeasured (p50 and p90, with 95% confidence intervals)\n");
        for (Row row : rows()) {
            text.append(String.format(
                    Locale.ROOT,
                    "  %-16s %s (%s), %s (%s); %s; pauses with an election: %s; simulated %s%s%s%n",
                    row.timeouts(),
                    row.median(),
                    row.medianInterval(),
                    row.p90(),
                    row.p90Interval(),
                    Formats.count(row.failovers(), "failover"),
                    row.pauses(),
                    row.simulated(),
                    row.isDefault() ? "  <- the default" : "",
                    row.rejected() ? "  <- REJECTED" : row.chosen() ? "  <- chosen" : ""));
        }
        if (!recommendation.rules().isEmpty()) {
            text.append("\nrules of thumb under these conditions (simulated)\n");
            recommendation
                    .rules()
                    .forEach(rule -> text.append("  ")
                            .append(rule.rule())
                            .append(". ")
                            .append(rule.outcome())
                            .append("\n"));
        }
        return text.toString();
    }

    private String conditions() {
        Conditions conditions = recommendation.conditions();
        return software + ", " + conditions.nodes() + " nodes on "
                + (conditions.machines().isEmpty() ? "one machine" : conditions.location()) + ", round trip "
                + Timeouts.format(conditions.roundTrip())
                + (conditions.jitter().isZero() ? "" : " and " + Timeouts.format(conditions.jitter()) + " of jitter")
                + (conditions.loss() == 0
                        ? ""
                        : String.format(Locale.ROOT, ", %.2f%% loss", conditions.loss() * 100)
                                + (conditions.lossIsSimulated() ? " (only simulated)" : ""))
                + (conditions.diskDelay().isZero()
                        ? ""
                        : ", extra fsync latency " + Timeouts.format(conditions.diskDelay())
                                + (conditions.diskIsSimulated() ? " (only simulated)" : ""))
                + ". " + Formats.count(recommendation.grid().settings().size(), "setting")
                + " simulated, calibrated with "
                + Formats.count(recommendation.measured().get(0).lost().size(), "failover") + ". "
                + describeConsistency(recommendation.measured().stream()
                        // Omit a consistency violation of the recommended setting, which the summary already reports.
                        .filter(each -> !each.isEmpty()
                                && !(each.violatesConsistency()
                                        && recommendation
                                                .confirmation()
                                                .filter(each::equals)
                                                .isPresent()))
                        .toList())
                + (machine.isEmpty() ? "" : " " + machine);
    }

    private List<Row> rows() {
        return recommendation.measured().stream()
                .filter(each -> !each.isEmpty())
                .map(this::row)
                .toList();
    }

    private Row row(Measurement measured) {
        Distribution outages = measured.outages();
        Optional<Forecast> simulated = recommendation.grid().at(measured.timeouts());
        boolean chosen = recommendation
                .confirmation()
                .filter(each -> each.equals(measured))
                .isPresent();
        return new Row(
                measured.timeouts().toString(),
                chosen,
                measured.timeouts().equals(recommendation.conditions().defaultTimeouts()),
                measured.violatesConsistency(),
                outages.count(),
                Timeouts.format(outages.median()),
                outages.interval(50).toString(),
                Timeouts.format(outages.percentile(90)),
                outages.interval(90).toString(),
                simulated
                        .map(each -> Timeouts.format(each.median()) + ", " + Timeouts.format(each.p90()))
                        .orElse("not simulated"),
                time(measured, Failover::detection),
                time(measured, Failover::elected),
                measured.pauses() == 0 ? "not tested" : measured.pausesWithElection() + " of " + measured.pauses(),
                measured.spuriousElections());
    }

    private static String time(Measurement measured, Function<Failover, Optional<Duration>> time) {
        return measured.median(time).map(Timeouts::format).orElse("unknown");
    }

    String json() {
        return Json.line(data()) + "\n";
    }

    private Map<String, @Nullable Object> data() {
        Map<String, @Nullable Object> data = new LinkedHashMap<>();
        data.put("verdict", recommendation.verdict().id());
        data.put("reason", conclusion());
        data.put("software", software);
        data.put("conditions", conditions());
        data.put("pauseMs", TuneJson.millis(recommendation.pause()));
        data.put("chosen", recommended().map(TuneJson::of).orElse(null));
        data.put(
                "flags",
                flags().stream()
                        .map(each -> Map.of("for", each.name(), "text", each.text()))
                        .toList());
        data.put(
                "measured",
                recommendation.measured().stream()
                        .filter(each -> !each.isEmpty())
                        .map(TuneJson::of)
                        .toList());
        data.put(
                "front",
                recommendation.grid().paretoFront().stream().map(TuneJson::of).toList());
        data.put(
                "settings",
                recommendation.grid().settings().stream().map(TuneJson::of).toList());
        data.put(
                "rules",
                recommendation.rules().stream()
                        .map(rule -> Map.of("rule", rule.rule(), "outcome", rule.outcome()))
                        .toList());
        return data;
    }

    /** The template's view model. */
    private record Model(
            String verdict,
            String setting,
            String title,
            String summary,
            String conditions,
            String method,
            String pause,
            List<Flags> flags,
            List<Row> measured,
            List<RuleOfThumb> rules) {}

    /** Renders {@code tune.html}, a self-contained page. */
    String page() {
        Verdict verdict = recommendation.verdict();
        String word = recommended().map(best -> best.timeouts().toString()).orElse("none");
        String how =
                switch (way) {
                    case KILL -> "The leader was killed.";
                    case PARTITION -> "The leader was isolated from all nodes and clients.";
                    case TERMINATE -> "The leader was stopped with SIGTERM.";
                    case PAUSE -> "The leader's process was paused.";
                };
        Model model = new Model(
                verdict.id(),
                word,
                "Heartbeat and election timeout" + (verdict == Verdict.UNKNOWN ? " (not confirmed)" : ""),
                conclusion(),
                conditions(),
                how
                        + " Clients wrote continuously through every node. A failover ends when the first write sent after"
                        + " the fault succeeds. The first row was used to calibrate the simulation.",
                Timeouts.format(recommendation.pause()),
                flags(),
                rows(),
                recommendation.rules());
        return Page.withTimeouts("Timeouts: " + word, "tune", model, data());
    }
}
