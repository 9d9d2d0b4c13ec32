package io.schism.harness.commands.tune;

import io.schism.checkers.Amounts;
import io.schism.checkers.Verdict;
import io.schism.harness.simulation.Outages.Way;
import io.schism.harness.timeouts.Check;
import io.schism.harness.timeouts.Conditions;
import io.schism.harness.timeouts.Forecast;
import io.schism.harness.timeouts.Measurement;
import io.schism.harness.timeouts.Measurement.LostLeader;
import io.schism.harness.timeouts.Recommendation;
import io.schism.harness.timeouts.RuleOfThumb;
import io.schism.harness.timeouts.Spread;
import io.schism.harness.timeouts.Timeouts;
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
record TuneAnswer(Recommendation found, Way way, String software, String machine) {
    /** With fewer failovers than this, p90 equals the maximum. */
    private static final int TEN = 10;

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
    static String sentence(Measurement measured, String software) {
        Spread outages = measured.outages();
        int lost = outages.count();
        String text = "With " + measured.timeouts() + " and pre-vote, failover takes about "
                + Timeouts.words(outages.median())
                + (lost < TEN
                        ? " (max " + Timeouts.words(outages.longest()) + ")"
                        : " (p90 " + Timeouts.words(outages.percentile(90)) + ")")
                + ". Measured on " + (lost < TEN ? "only " : "") + Amounts.count(lost, "failover") + " of " + software
                + ".";
        if (measured.needless() > 0) {
            text += " " + Amounts.count(measured.needless(), "spurious election")
                    + " occurred without a fault: a machine was overloaded, or a node rejoined late.";
        }
        return text;
    }

    /**
     * Summarizes the effect of leader pauses; empty if none was tested.
     *
     * @param simulated the forecast for the same setting
     */
    static Optional<String> pauses(Measurement measured, Duration pause, Forecast simulated) {
        if (measured.pauses() == 0) {
            return Optional.empty();
        }
        String tried = "A leader pause of " + Timeouts.words(pause) + " caused ";
        return Optional.of(
                measured.pausesWithElection() > 0
                        ? tried + "an election in " + measured.pausesWithElection() + " of " + measured.pauses()
                                + " trials."
                        : tried + "no election in " + Amounts.count(measured.pauses(), "trial")
                                + "; in the simulation, pauses up to " + Timeouts.words(simulated.riddenOut())
                                + " cause none.");
    }

    /** Describes the consistency verdict and the number of operations checked. */
    static String judged(List<Measurement> all) {
        List<String> out = all.stream()
                .filter(Measurement::broke)
                .map(each -> each.timeouts() + " is rejected: the cluster violated linearizability: "
                        + each.consistency().reason() + ".")
                .toList();
        if (!out.isEmpty()) {
            return String.join(" ", out);
        }
        int operations =
                all.stream().mapToInt(each -> each.consistency().operations()).sum();
        String text = "Checked " + Amounts.count(operations, "client operation") + ": ";
        return all.stream()
                .filter(each -> each.consistency().verdict() != Verdict.VALID)
                .findFirst()
                .map(each -> text + "unknown, " + each.consistency().reason() + ".")
                .orElse(text + "linearizable.");
    }

    /** Summarizes the recommendation in a few sentences. */
    String answer() {
        if (found.chosen().isEmpty()) {
            return "No simulated setting tolerates pauses of " + Timeouts.words(found.pause())
                    + " plus a 10% margin under these conditions.";
        }
        Forecast chosen = found.chosen().get();
        Optional<Measurement> confirmation = found.confirmation();
        if (confirmation.isEmpty()) {
            return "With " + chosen.timeouts() + " and pre-vote, failover would take about "
                    + Timeouts.words(chosen.median())
                    + ". This is only simulated, because the time ran out; increase --budget.";
        }
        Measurement measured = confirmation.get();
        if (measured.broke()) {
            return judged(List.of(measured)) + " No safer setting was confirmed within the budget.";
        }
        List<String> sentences = new ArrayList<>();
        sentences.add(sentence(measured, software));
        pauses(measured, found.pause(), chosen).ifPresent(sentences::add);
        measured.problem()
                .ifPresent(problem ->
                        sentences.add("This is not confirmed, because the measurement was aborted: " + problem + "."));
        if (measured.lost().size() < Check.FEWEST) {
            sentences.add("The sample is too small to confirm the setting; increase --budget.");
        }
        if (chosen.timeouts().equals(found.conditions().usual())) {
            sentences.add("This is the default.");
        } else {
            found.usual()
                    .ifPresent(usual -> sentences.add(comparison("The default, " + usual.timeouts() + ",", usual)));
        }
        found.neighbour()
                .ifPresent(other -> sentences.add(comparison(other.timeouts().toString(), other)));
        return String.join(" ", sentences);
    }

    private String comparison(String name, Measurement other) {
        String text = name + " fails over in " + Timeouts.words(other.outages().median());
        if (other.broke()) {
            return text + ", but the cluster violated linearizability.";
        }
        if (other.pauses() == 0) {
            return text + ".";
        }
        String pauses = Amounts.count(other.pauses(), "such pause");
        if (other.pausesWithElection() > 0) {
            return text + ", but " + other.pausesWithElection() + " of " + pauses + " caused an election.";
        }
        boolean simulated = found.grid()
                .at(other.timeouts())
                .filter(each -> each.riddenOut().compareTo(found.pause()) < 0)
                .isPresent();
        return text + "; none of " + pauses + " caused an election"
                + (simulated ? " here, but in the simulation some do." : ".");
    }

    private Optional<Forecast> recommended() {
        return found.chosen().filter(best -> found.verdict() != Verdict.INVALID);
    }

    /** Returns the configuration for the recommended setting; empty if there is none. */
    List<Flags> flags() {
        return recommended().map(Forecast::timeouts).stream()
                .map(best -> {
                    long heartbeat = best.heartbeat().toMillis();
                    long election = best.election().toMillis();
                    return found.conditions().system().equals("etcd")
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
        StringBuilder text = new StringBuilder(answer()).append("\n\n");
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
                    Amounts.count(row.failovers(), "failover"),
                    row.pauses(),
                    row.simulated(),
                    row.isDefault() ? "  <- the default" : "",
                    row.rejected() ? "  <- REJECTED" : row.chosen() ? "  <- chosen" : ""));
        }
        if (!found.rules().isEmpty()) {
            text.append("\nrules of thumb under these conditions (simulated)\n");
            found.rules()
                    .forEach(rule -> text.append("  ")
                            .append(rule.rule())
                            .append(". ")
                            .append(rule.outcome())
                            .append("\n"));
        }
        return text.toString();
    }

    private String conditions() {
        Conditions given = found.conditions();
        return software + ", " + given.nodes() + " nodes on "
                + (given.machines().isEmpty() ? "one machine" : given.place()) + ", round trip "
                + Timeouts.words(given.roundTrip())
                + (given.jitter().isZero() ? "" : " and " + Timeouts.words(given.jitter()) + " of jitter")
                + (given.loss() == 0
                        ? ""
                        : String.format(Locale.ROOT, ", %.2f%% loss", given.loss() * 100)
                                + (given.lossIsSimulated() ? " (only simulated)" : ""))
                + (given.diskDelay().isZero()
                        ? ""
                        : ", extra fsync latency " + Timeouts.words(given.diskDelay())
                                + (given.diskIsSimulated() ? " (only simulated)" : ""))
                + ". " + Amounts.count(found.grid().settings().size(), "setting") + " simulated, calibrated with "
                + Amounts.count(found.measured().get(0).lost().size(), "failover") + ". "
                + judged(found.measured().stream()
                        // The summary already reports a violation at the chosen setting.
                        .filter(each -> !each.isEmpty()
                                && !(each.broke()
                                        && found.confirmation()
                                                .filter(each::equals)
                                                .isPresent()))
                        .toList())
                + (machine.isEmpty() ? "" : " " + machine);
    }

    private List<Row> rows() {
        return found.measured().stream()
                .filter(each -> !each.isEmpty())
                .map(this::row)
                .toList();
    }

    private Row row(Measurement measured) {
        Spread outages = measured.outages();
        Optional<Forecast> simulated = found.grid().at(measured.timeouts());
        boolean chosen =
                found.confirmation().filter(each -> each.equals(measured)).isPresent();
        return new Row(
                measured.timeouts().toString(),
                chosen,
                measured.timeouts().equals(found.conditions().usual()),
                measured.broke(),
                outages.count(),
                Timeouts.words(outages.median()),
                outages.interval(50).toString(),
                Timeouts.words(outages.percentile(90)),
                outages.interval(90).toString(),
                simulated
                        .map(each -> Timeouts.words(each.median()) + ", " + Timeouts.words(each.ninetieth()))
                        .orElse("not simulated"),
                time(measured, LostLeader::noticed),
                time(measured, LostLeader::elected),
                measured.pauses() == 0 ? "not tested" : measured.pausesWithElection() + " of " + measured.pauses(),
                measured.needless());
    }

    private static String time(Measurement measured, Function<LostLeader, Optional<Duration>> time) {
        return measured.median(time).map(Timeouts::words).orElse("unknown");
    }

    String json() {
        return Json.line(data()) + "\n";
    }

    private Map<String, @Nullable Object> data() {
        Map<String, @Nullable Object> data = new LinkedHashMap<>();
        data.put("verdict", found.verdict().word());
        data.put("reason", answer());
        data.put("software", software);
        data.put("conditions", conditions());
        data.put("pauseMs", TuneJson.millis(found.pause()));
        data.put("chosen", recommended().map(TuneJson::of).orElse(null));
        data.put(
                "flags",
                flags().stream()
                        .map(each -> Map.of("for", each.name(), "text", each.text()))
                        .toList());
        data.put(
                "measured",
                found.measured().stream()
                        .filter(each -> !each.isEmpty())
                        .map(TuneJson::of)
                        .toList());
        data.put("front", found.grid().front().stream().map(TuneJson::of).toList());
        data.put("settings", found.grid().settings().stream().map(TuneJson::of).toList());
        data.put(
                "rules",
                found.rules().stream()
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
        Verdict verdict = found.verdict();
        String word = recommended().map(best -> best.timeouts().toString()).orElse("none");
        String how =
                switch (way) {
                    case KILL -> "The leader was killed.";
                    case PARTITION -> "The leader was isolated from all nodes and clients.";
                    case PAUSE -> "The leader's process was paused.";
                };
        Model model = new Model(
                verdict.word(),
                word,
                "Heartbeat and election timeout" + (verdict == Verdict.UNKNOWN ? " (not confirmed)" : ""),
                answer(),
                conditions(),
                how
                        + " Clients wrote continuously through every node. A failover ends when the first write sent after"
                        + " the fault succeeds. The first row was used to calibrate the simulation.",
                Timeouts.words(found.pause()),
                flags(),
                rows(),
                found.rules());
        return Page.withTimeouts("Timeouts: " + word, "tune", model, data());
    }
}
