package io.schism.tune.internal.command;

import io.schism.api.environment.provider.OwnEnvironment;
import io.schism.api.spi.system.ComposeSettings;
import io.schism.api.spi.system.TimeoutProperties;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.spi.input.Durations;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.cli.spi.console.Interrupts;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.spec.TestKey;
import io.schism.tune.internal.Advice;
import io.schism.tune.internal.ComparisonBudget;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.Drawback;
import io.schism.tune.internal.MeasuredComparison;
import io.schism.tune.internal.MeasuredComparison.Outcome;
import io.schism.tune.internal.MeasuredComparison.Row;
import io.schism.tune.internal.Measurement;
import io.schism.tune.internal.TimeoutSetting;
import io.schism.tune.internal.TunedDeployment;
import io.schism.tune.internal.observation.Observations;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonUnwrapped;

/**
 * {@code schism tune} for a user's system: measures the current election timeout and some others, and decides.
 *
 * @param rows the current setting, followed by the others that were measured
 * @param machine a note about the test machine, or empty
 */
record TuneComparison(TunedDeployment deployment, List<Row> rows, Outcome outcome, String machine) {
    TuneComparison {
        Result result = result(deployment, rows, outcome);
        if (result.verdict() != outcome.verdict()) {
            outcome = Outcome.undecided(result.verdict(), result.reason());
        }
    }

    /** The findings are those of the setting that violated consistency, or else of the chosen or the current one. */
    private static Result result(TunedDeployment deployment, List<Row> rows, Outcome outcome) {
        Observations observed = deployment.stalls().observed();
        List<Finding> unmet = rows.stream()
                .filter(row -> row.measured().violatesConsistency())
                .findFirst()
                .or(outcome::chosen)
                .or(() -> rows.stream().findFirst())
                .map(row -> TuneResults.unmet(row.result(), row.measured().violatesConsistency()))
                .orElse(List.of());
        return TuneResults.of(outcome.verdict(), outcome.reason(), unmet, observed, DataScope.of(observed));
    }

    /** Returns the setting of {@code --current}, or else that of {@code --set} and the adapter's defaults. */
    static TimeoutSetting current(Conditions conditions, @Nullable String stated) {
        if (conditions.provider() instanceof OwnEnvironment) {
            throw new UsageException(conditions.system() + " starts its nodes itself; tune needs a ProcessCluster");
        }
        if (conditions.lossIsSimulated() || conditions.diskIsSimulated()) {
            throw new UsageException("--loss needs root and nft, and --disk-delay needs FUSE; omit the option that"
                    + " this machine does not support");
        }
        TimeoutSetting configured = TimeoutSetting.current(conditions);
        if (stated != null && !configured.values().isEmpty()) {
            throw new UsageException("--current and " + configured.arguments() + " both state the timeout; omit one");
        }
        if (stated != null) {
            return parse("--current", stated, conditions);
        }
        // The report states every property of each setting, so the nodes must get them all.
        return conditions.provider() instanceof TimeoutProperties ? configured.completed(conditions) : configured;
    }

    private static TimeoutSetting parse(String option, String text, Conditions conditions) {
        Duration timeout = Durations.parse(text)
                .filter(time -> time.toMillis() >= 10)
                .orElseThrow(() -> new UsageException(
                        option + " (" + text + ") must be an election timeout of at least 10ms, such as 1500ms"));
        TimeoutSetting setting = TimeoutSetting.near(timeout, conditions);
        if (!setting.election().equals(timeout)) {
            throw new UsageException(option + " (" + text + ") cannot be configured: "
                    + (conditions.provider() instanceof TimeoutProperties system
                            ? "the nearest " + system.timeoutName() + " that tune tries is "
                            : "with " + setting.arguments() + ", the adapter's electionTimeout() is ")
                    + setting);
        }
        return setting;
    }

    /**
     * Returns the settings to measure, beginning with the current one.
     *
     * @param listed the value of {@code --try}
     */
    static List<TimeoutSetting> settings(
            MeasuredComparison comparison, TimeoutSetting current, @Nullable String listed) {
        Conditions conditions = comparison.evaluator().deployment().conditions();
        Stream<TimeoutSetting> others = listed == null
                ? comparison.candidates().stream()
                        .map(timeout -> TimeoutSetting.near(timeout, conditions))
                        .filter(setting -> setting.election().toMillis() > 0)
                : Stream.of(listed.split(",", -1)).map(text -> parse("--try", text, conditions));
        Map<Duration, TimeoutSetting> distinct = new LinkedHashMap<>(Map.of(current.election(), current));
        others.forEach(setting -> distinct.putIfAbsent(setting.election(), setting));
        if (listed == null && distinct.size() == 1) {
            throw new UsageException("timeoutSettings() of " + conditions.system() + " yields no other timeout near "
                    + current + "; let electionTimeout() read those settings, or list timeouts with --try");
        }
        // A setting that is measured alone must reach the nodes too.
        TimeoutSetting.near(current.election().multipliedBy(2), conditions)
                .requireEffectOn(conditions.with(current.values()));
        return List.copyOf(distinct.values());
    }

    /** Measures the settings, until all are done, the thread is interrupted, or no decision is possible any more. */
    static TuneComparison run(
            MeasuredComparison comparison,
            List<TimeoutSetting> settings,
            Duration budget,
            Path directory,
            PrintWriter progress) {
        TunedDeployment deployment = comparison.evaluator().deployment();
        Observations observed = deployment.stalls().observed();
        Optional<Objection> objection = observed.logs().stream()
                .flatMap(logs ->
                        Objection.toLogs(observed, logs, deployment.pause().isPresent()).stream())
                .findFirst();
        if (objection.isPresent()) {
            String reason = "No setting can be approved: " + objection.get().text();
            return new TuneComparison(deployment, List.of(), Outcome.undecided(Verdict.UNKNOWN, reason), "");
        }
        String machine = ClusterOptions.machineNote(deployment.conditions());
        Deadline end = Deadline.after(budget);
        List<Row> rows = new ArrayList<>();
        try (Interrupts interrupts = Interrupts.handledBy(Thread.currentThread()::interrupt)) {
            for (TimeoutSetting setting : settings) {
                Path trials = directory.resolve(Durations.format(setting.election()));
                ComparisonBudget share =
                        comparison.budget(end.remaining(), settings.subList(rows.size(), settings.size()));
                String extent = share.left().isZero()
                        ? "one failover, because the budget is spent"
                        : "failovers for about " + Timeouts.format(share.share());
                progress.println(setting + ": measuring " + extent + "; " + trials);
                progress.flush();
                Row row = comparison.measure(setting, share, trials);
                rows.add(row);
                if (rows.get(0).measured().isEmpty() || row.measured().violatesConsistency()) {
                    break;
                }
                if (Thread.interrupted() && rows.size() < settings.size()) {
                    Outcome outcome = Outcome.undecided(Verdict.UNKNOWN, "The comparison was interrupted.");
                    return new TuneComparison(deployment, rows, outcome, machine);
                }
            }
        }
        return new TuneComparison(deployment, rows, comparison.decide(rows), machine);
    }

    String text() {
        List<String> lines = new ArrayList<>();
        String label =
                outcome.decision().map(Enum::name).orElse(outcome.verdict().name());
        lines.add("\n" + label + "  " + outcome.decision().map(this::headline).orElse("") + outcome.reason() + "\n");
        boolean changes = outcome.decision().equals(Optional.of(Advice.Decision.CHANGE));
        if (!changes) {
            TuneResults.caveat(result(deployment, rows, outcome)).ifPresent(caveat -> lines.add("  " + caveat + "\n"));
        }
        if (!rows.isEmpty()) {
            lines.add(table().text());
            if (properties().isPresent() && outcome.decision().isPresent()) {
                rows.forEach(row -> lines.add(row.setting() + " is " + String.join(", ", configuration(row))));
            }
            for (Row row : rows) {
                row.result().findings().stream()
                        .filter(finding -> !outcome.quoted().contains(finding))
                        .forEach(finding -> lines.add(row.setting() + ": " + finding));
            }
            lines.add("A failover ends with the first acknowledged write, and includes your client's retries. Nothing"
                    + " was simulated.");
            lines.add(machine);
        }
        outcome.chosen()
                .filter(any -> changes || properties().isPresent())
                .ifPresent(row -> lines.add((machine.isEmpty() ? "" : "\n") + destination() + "\n"
                        + String.join("\n", configuration(row)).indent(2)));
        return String.join("\n", lines);
    }

    private Optional<TimeoutProperties> properties() {
        return deployment.conditions().provider() instanceof TimeoutProperties system
                ? Optional.of(system)
                : Optional.empty();
    }

    /** Says where the lines of the {@link #configuration} go. */
    private String destination() {
        return deployment
                .conditions()
                .options()
                .find(TestKey.COMPOSE)
                .filter(_ -> deployment.conditions().provider() instanceof ComposeSettings)
                .map(file -> "In " + file + ", for every member")
                .orElse(properties().isPresent() ? "In the properties of every member" : "Options of schism");
    }

    private List<String> configuration(Row row) {
        return row.setting().configuration(deployment.conditions());
    }

    private String headline(Advice.Decision decision) {
        String timeout = properties().map(TimeoutProperties::timeoutName).orElse("election timeout");
        return switch (decision) {
            case KEEP -> "Keep the " + timeout + " of " + rows.get(0).setting() + ". ";
            case CHANGE ->
                "Change the " + timeout + " from " + rows.get(0).setting() + " to "
                        + outcome.chosen().orElseThrow().setting() + ". ";
            case FIX -> "No measured setting meets every requirement. ";
        };
    }

    private Table table() {
        return Table.of(
                MeasurementText.title(deployment.way()),
                Stream.of(List.of("timeout", "result"), MeasurementText.COLUMNS, List.of("other elections", ""))
                        .flatMap(List::stream)
                        .toList(),
                rows.stream()
                        .map(row -> Stream.of(
                                        List.of(
                                                row.setting() + (row.equals(rows.get(0)) ? " (current)" : ""),
                                                row.result().verdict().id()),
                                        MeasurementText.cells(row.measured()),
                                        List.of(
                                                otherElections(row.measured()),
                                                drawback(row)
                                                        .map(Drawback::mark)
                                                        .orElse("")))
                                .flatMap(List::stream)
                                .toList()));
    }

    private Optional<Drawback> drawback(Row row) {
        return Optional.ofNullable(outcome.drawbacks().get(row.setting()));
    }

    /** Without roles, not even the elections after a failure are seen. */
    private static String otherElections(Measurement measured) {
        return measured.spuriousElections() > 0
                        || measured.median(Measurement.Failover::elected).isPresent()
                ? Integer.toString(measured.spuriousElections())
                : "not observed";
    }

    private record Answer(
            Verdict verdict,
            @Nullable String decision,
            TuneJson.@Nullable Against decidedBy,
            String reason,
            @Nullable Map<String, String> set,
            List<Setting> settings) {}

    private record Setting(
            double electionTimeoutMs,
            Map<String, String> set,
            Verdict verdict,
            TuneJson.@Nullable Against drawback,
            List<TuneJson.Row> requirements,
            @JsonUnwrapped TuneJson.Metrics metrics) {}

    String json() {
        List<Setting> settings = rows.stream()
                .map(row -> new Setting(
                        TuneJson.millis(row.setting().election()),
                        row.setting().values(),
                        row.result().verdict(),
                        TuneJson.of(drawback(row)),
                        row.result().rows().stream().map(TuneJson::of).toList(),
                        TuneJson.metrics(row.measured())))
                .toList();
        return Json.line(new Answer(
                outcome.verdict(),
                outcome.decision().map(TuneJson::id).orElse(null),
                TuneJson.of(outcome.decidedBy()),
                outcome.reason(),
                outcome.chosen().map(row -> row.setting().values()).orElse(null),
                settings));
    }
}
