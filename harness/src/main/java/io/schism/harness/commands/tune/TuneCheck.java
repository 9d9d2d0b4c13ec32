package io.schism.harness.commands.tune;

import io.schism.checkers.Verdict;
import io.schism.harness.commands.console.ExitCode;
import io.schism.harness.commands.console.Interrupts;
import io.schism.harness.commands.console.UsageException;
import io.schism.harness.simulation.Outages.Way;
import io.schism.harness.timeouts.Check;
import io.schism.harness.timeouts.Check.Judgement;
import io.schism.harness.timeouts.Conditions;
import io.schism.harness.timeouts.Forecast;
import io.schism.harness.timeouts.LostLeaders;
import io.schism.harness.timeouts.Measurement;
import io.schism.harness.timeouts.Timeouts;
import io.schism.results.store.Json;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * {@code schism tune --check}: measures one setting and reports the verdict.
 *
 * @param machine a note about the test machine, or empty
 */
record TuneCheck(Check check, Way way, Duration budget, long seed, Path folder, String machine) {
    private static final int MOST = 60;

    /** The measurement and the forecast of one setting. */
    record Seen(String software, Measurement measured, Forecast simulated) {}

    /** Runs the check and returns the exit code. */
    int run(PrintWriter progress, PrintWriter out, boolean json) {
        List<String> wrong = check.wrongByItself();
        if (!wrong.isEmpty()) {
            return tell(new Judgement(Verdict.INVALID, wrong), null, out, json);
        }
        String software = software(check.conditions(), check.timeouts());
        progress.println("measuring failovers of " + software + " on "
                + check.conditions().place() + " for up to " + Timeouts.words(budget) + "; " + folder);
        progress.flush();
        Forecast forecast = Forecast.of(
                check.conditions(), check.timeouts(), way, check.conditions().sync(), seed);
        Measurement measured;
        Thread measuring = Thread.currentThread();
        try (Interrupts interrupts = Interrupts.handledBy(measuring::interrupt);
                LostLeaders cluster =
                        new LostLeaders(check.conditions(), check.timeouts(), folder.resolve("check"), seed)) {
            measured = cluster.measure(way, check.pause(), MOST, budget, lost -> {});
        }
        return tell(check.judge(measured, forecast), new Seen(software, measured, forecast), out, json);
    }

    /** Returns the system's name and version, or throws a usage error if it rejects the setting. */
    static String software(Conditions conditions, Timeouts timeouts) {
        try {
            return conditions.software(timeouts);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()).replaceFirst("^--set ", "--check "));
        }
    }

    private int tell(Judgement judgement, @Nullable Seen seen, PrintWriter out, boolean json) {
        if (json) {
            Map<String, @Nullable Object> object = new LinkedHashMap<>();
            object.put("verdict", judgement.verdict().word());
            object.put("findings", judgement.findings());
            object.put("heartbeatMs", check.timeouts().heartbeat().toMillis());
            object.put("electionTimeoutMs", check.timeouts().election().toMillis());
            object.put("software", seen == null ? null : seen.software);
            object.put("measured", seen == null ? null : TuneJson.of(seen.measured));
            object.put("simulated", seen == null ? null : TuneJson.of(seen.simulated));
            out.println(Json.line(object));
        } else {
            out.print("\n" + text(judgement, seen));
        }
        out.flush();
        return ExitCode.of(judgement.verdict()).number();
    }

    /** Formats the verdict, its reasons and the measurement. */
    String text(Judgement judgement, @Nullable Seen seen) {
        List<String> lines = new ArrayList<>();
        boolean demands = !check.pause().isZero() || check.longestOutage().isPresent();
        lines.add(judgement.verdict().word().toUpperCase(Locale.ROOT) + "  "
                + (judgement.findings().isEmpty()
                        ? check.timeouts()
                                + (demands
                                        ? " meets the requirements."
                                        : " works: the cluster recovered from every leader failure.")
                        : String.join("\n         ", judgement.findings())));
        if (seen != null && !seen.measured.isEmpty()) {
            lines.add(TuneAnswer.sentence(seen.measured, seen.software));
            if (seen.measured.pausesWithElection() == 0
                    && seen.simulated.riddenOut().compareTo(check.pause()) >= 0) { // otherwise already a finding
                TuneAnswer.pauses(seen.measured, check.pause(), seen.simulated).ifPresent(lines::add);
            }
            if (!seen.measured.broke()) {
                lines.add(TuneAnswer.judged(List.of(seen.measured)));
            }
        }
        if (seen != null && !machine.isEmpty()) {
            lines.add(machine);
        }
        return String.join("\n", lines) + "\n";
    }
}
