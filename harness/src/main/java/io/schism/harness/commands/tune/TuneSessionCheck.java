package io.schism.harness.commands.tune;

import io.schism.checkers.Amounts;
import io.schism.checkers.Verdict;
import io.schism.harness.commands.console.ExitCode;
import io.schism.harness.commands.console.Interrupts;
import io.schism.harness.simulation.Outages.Way;
import io.schism.harness.timeouts.Check.Judgement;
import io.schism.harness.timeouts.LivingClients;
import io.schism.harness.timeouts.LivingClients.Ended;
import io.schism.harness.timeouts.LivingClients.Trouble;
import io.schism.harness.timeouts.SessionCheck;
import io.schism.harness.timeouts.Timeouts;
import io.schism.results.store.Json;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * {@code schism tune --check session-timeout=…}: reports how many leases expire despite keep-alives.
 *
 * @param machine a note about the test machine, or empty
 */
record TuneSessionCheck(SessionCheck check, Way way, Duration budget, long seed, Path folder, String machine) {
    /** Runs the check and returns the exit code. */
    int run(PrintWriter progress, PrintWriter out, boolean json) {
        List<String> wrong = check.wrongByItself();
        if (!wrong.isEmpty()) {
            return tell(new Judgement(Verdict.INVALID, wrong), null, out, json);
        }
        progress.println("keeping leases of " + TuneCheck.software(check.conditions(), check.timeouts()) + " on "
                + check.conditions().place() + " alive for " + Timeouts.words(budget) + "; " + folder);
        progress.flush();
        LivingClients.Found found;
        Thread measuring = Thread.currentThread();
        try (Interrupts interrupts = Interrupts.handledBy(measuring::interrupt);
                LivingClients clients =
                        new LivingClients(check.conditions(), check.timeouts(), folder.resolve("session"), seed)) {
            found = clients.measure(way, check.session(), check.pause(), budget);
        }
        return tell(check.judge(found, seed), found, out, json);
    }

    private int tell(Judgement judgement, LivingClients.@Nullable Found found, PrintWriter out, boolean json) {
        if (json) {
            out.println(Json.line(data(judgement, found)));
        } else {
            out.println();
            out.println(judgement.verdict().word().toUpperCase(Locale.ROOT) + "  "
                    + (judgement.findings().isEmpty()
                            ? "A session timeout of " + Timeouts.words(check.session()) + " meets the requirements."
                            : String.join("\n         ", judgement.findings())));
            if (found != null) {
                Trouble.of(check.pause()).forEach(trouble -> out.println(sentence(trouble, found)));
                if (found.granted().compareTo(check.session()) > 0) {
                    out.println("etcd granted " + Timeouts.words(found.granted())
                            + " instead: the minimum TTL is 1.5 election timeouts.");
                }
                if (!machine.isEmpty()) {
                    out.println(machine);
                }
            }
        }
        out.flush();
        return ExitCode.of(judgement.verdict()).number();
    }

    private String sentence(Trouble trouble, LivingClients.Found found) {
        Ended ended = found.ended(trouble);
        if (ended.of() == 0) {
            return trouble.words(check.pause()) + " was not tested.";
        }
        String text = trouble.words(check.pause()) + " expired " + ended.leases() + " of "
                + Amounts.count(ended.of(), "lease");
        return trouble == Trouble.CLIENT_PAUSES
                ? text + String.format(Locale.ROOT, " (simulated: %.0f%%).", 100 * check.simulated(found, seed))
                : text + ".";
    }

    private Map<String, @Nullable Object> data(Judgement judgement, LivingClients.@Nullable Found found) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        object.put("verdict", judgement.verdict().word());
        object.put("findings", judgement.findings());
        object.put("sessionTimeoutMs", check.session().toMillis());
        object.put("pauseMs", check.pause().toMillis());
        if (found != null) {
            object.put("grantedMs", found.granted().toMillis());
            for (Trouble trouble : Trouble.of(check.pause())) {
                Ended ended = found.ended(trouble);
                object.put(
                        trouble.name().toLowerCase(Locale.ROOT).replace('_', '-'),
                        Map.of("ended", ended.leases(), "leases", ended.of()));
            }
            object.put("simulatedShare", check.simulated(found, seed));
        }
        return object;
    }
}
