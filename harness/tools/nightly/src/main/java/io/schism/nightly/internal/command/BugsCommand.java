package io.schism.nightly.internal.command;

import io.schism.api.bugs.KnownBug;
import io.schism.api.bugs.KnownBug.Expected;
import io.schism.api.environment.EnvironmentException;
import io.schism.checkers.spi.Formats;
import io.schism.cli.Main;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Interrupts;
import io.schism.cli.spi.console.Subcommand;
import io.schism.cli.spi.console.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.campaign.BugCatalog;
import io.schism.results.spec.TestSpec;
import io.schism.results.spi.report.CommandLine;
import io.schism.workloads.catalog.Workloads;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code schism bugs}: reproduces known bugs in released software, each with a control run that must pass. */
@Command(
        name = "bugs",
        description = {
            "Reproduce known bugs in released software, each with a control run that must pass.",
            "Reproducing a bug may take several attempts. The control run must pass on its first attempt."
        },
        footer = {
            "",
            "Exit codes: 0 all as expected, 1 unexpected result, 2 interrupted or unknown, 64 usage "
                    + "error, 70 a bug could not be run.",
            "A bug needs the version shown by --list NAME; if it is missing, the error explains how"
                    + " to install it.",
            "For a bug that has never been reproduced, either result counts as expected.",
            "Ctrl-C stops the command and discards the current run."
        })
@HelpPosition(group = HelpPosition.Group.EXPERIMENT, value = 100)
public final class BugsCommand extends Subcommand {
    @Parameters(paramLabel = "NAME", arity = "0..*", description = "Bugs to reproduce (default: all).")
    private List<String> names = List.of();

    @Option(names = "--list", description = "List the bugs; with NAME, show their details.")
    private boolean list;

    @Option(
            names = "--attempts",
            paramLabel = "N",
            description = "Maximum number of runs to reproduce a bug (default: depends on the bug).")
    private @Nullable Integer attempts;

    @Option(
            names = "--repeat",
            paramLabel = "N",
            description = "Run exactly N times, with seeds 1 to N, and report the reproduction rate.")
    private @Nullable Integer repeat;

    @Option(
            names = "--workload",
            paramLabel = "NAME",
            description = "Use this workload, such as store, instead of the bug's own.")
    private @Nullable String workload;

    @Option(names = "--runs", paramLabel = "DIR", description = "Directory for runs (default: ./runs).")
    private Path runs = Path.of("runs");

    @Override
    public Integer call() {
        requirePositive("--attempts", attempts);
        requirePositive("--repeat", repeat);
        PrintWriter out = out();
        List<KnownBug> selectedBugs = selectedBugs();
        if (list) {
            out.print(
                    names.isEmpty()
                            ? listing(selectedBugs)
                            : selectedBugs.stream().map(this::details).collect(Collectors.joining("\n")));
            out.flush();
            return ExitCode.VALID.number();
        }
        List<BugReport> reports = new ArrayList<>();
        boolean skipped = false;
        try (Interrupts interrupts = Interrupts.handledBy(() -> {})) {
            for (KnownBug bug : selectedBugs) {
                Optional<String> refusal = refusal(bug);
                if (refusal.isPresent()) {
                    err().println("schism: " + refusal.get());
                    err().flush();
                    skipped = true;
                    continue;
                }
                out.print((reports.isEmpty() ? "" : "\n") + details(bug));
                out.flush();
                reproduce(bug, out, interrupts).ifPresent(reports::add);
                if (interrupts.stopRequested()) {
                    break;
                }
            }
            if (!reports.isEmpty()) {
                out.print("\n" + outcome(reports));
                out.flush();
            }
            if (interrupts.stopRequested()) {
                err().println("schism: stopped; the current run is not counted");
                err().flush();
                // The remaining bugs were not run, so only an unexpected result is conclusive.
                return (exit(reports, skipped) == ExitCode.INVALID ? ExitCode.INVALID : ExitCode.UNKNOWN).number();
            }
        }
        return exit(reports, skipped).number();
    }

    /** Returns the exit code. An unexpected result takes precedence over a bug that could not be run. */
    private static ExitCode exit(List<BugReport> reports, boolean skipped) {
        if (reports.stream().anyMatch(BugReport::unexpected)) {
            return ExitCode.INVALID;
        }
        if (skipped || reports.stream().anyMatch(BugReport::hasError)) {
            return ExitCode.HARNESS;
        }
        return reports.stream().allMatch(BugReport::asExpected) ? ExitCode.VALID : ExitCode.UNKNOWN;
    }

    /** Returns a one-line reason and hint if the bug cannot be run with the installed systems. */
    private Optional<String> refusal(KnownBug bug) {
        if (!plugins().systemNames().contains(bug.system())) {
            return Optional.of(bug.name() + " needs " + bug.requirements());
        }
        if (bug.requirement().versions().isEmpty()) {
            return Optional.empty();
        }
        try {
            return bug.unsupportedReason(
                    plugins().system(bug.system()).create().description().getOrDefault("version", ""));
        } catch (EnvironmentException missing) {
            return Optional.of(bug.name() + ": " + missing.getMessage());
        }
    }

    private static void requirePositive(String option, @Nullable Integer number) {
        if (number != null && number < 1) {
            throw new UsageException(option + " (" + number + ") must be at least 1");
        }
    }

    private List<KnownBug> selectedBugs() {
        try {
            BugCatalog catalog = BugCatalog.of(plugins());
            List<KnownBug> rows = names.isEmpty()
                    ? catalog.all()
                    : names.stream().map(catalog::named).toList();
            if (workload == null) {
                return rows;
            }
            String other = Workloads.named(workload).name();
            return rows.stream().map(bug -> bug.withWorkload(other)).toList();
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    /** Runs the reproduction attempts and the control run of one bug. Returns empty if interrupted. */
    private Optional<BugReport> reproduce(KnownBug bug, PrintWriter out, Interrupts interrupts) {
        int maxAttempts = repeat != null ? repeat : attempts != null ? attempts : bug.attempts();
        List<BugReport.Trial> trials = new ArrayList<>();
        for (int seed = 1; seed <= maxAttempts; seed++) {
            Optional<BugReport.Trial> runTrial =
                    runTrial("reproduction", bug.reproduction().arguments(), seed, out, interrupts);
            if (runTrial.isEmpty()) {
                long reproductions =
                        trials.stream().filter(trial -> trial.shows(bug)).count();
                out.println("  stopped; reproduced in " + reproductions + " of " + trials.size() + " completed runs");
                out.flush();
                return Optional.empty();
            }
            BugReport.Trial trial = runTrial.get();
            trials.add(trial);
            if (trial.hasError() || (repeat == null && trial.shows(bug))) {
                break;
            }
        }
        Optional<BugReport.Trial> control = runTrial("control", bug.control().arguments(), 1, out, interrupts);
        if (control.isEmpty()) {
            out.println("  stopped before the control run finished");
            out.flush();
            return Optional.empty();
        }
        BugReport report = new BugReport(bug, trials, control.get());
        out.println("  " + (report.asExpected() ? "as expected" : "NOT as expected") + ": "
                + report.measured().describe() + "; the control run is "
                + report.control().describe());
        report.secondsToFirstViolation()
                .ifPresent(seconds -> out.println("  the first violation occurred " + seconds + " s into the run"
                        + (report.measured().reproductions() > 1 ? " (median)" : "")));
        out.flush();
        return Optional.of(report);
    }

    /** Executes one run. Returns empty if interrupted. */
    private Optional<BugReport.Trial> runTrial(
            String side, List<String> arguments, int seed, PrintWriter out, Interrupts interrupts) {
        if (interrupts.stopRequested()) {
            return Optional.empty();
        }
        BugReport.Trial trial = BugReport.Trial.of(globalOptions(), arguments, seed, runs);
        if (interrupts.stopRequested()) {
            return Optional.empty();
        }
        out.println("  " + side + " run, seed " + seed + ", " + trial.seconds() + " s: " + trial.describe() + "; "
                + trial.reason() + (trial.directory().isEmpty() ? "" : " (" + trial.directory() + ")"));
        out.flush();
        return Optional.of(trial);
    }

    private String details(KnownBug bug) {
        return String.join(
                "\n",
                bug.name() + ": " + bug.software() + (bug.documented() ? " (documented behavior, not a bug)" : ""),
                "  guarantee     " + bug.guarantee(),
                "  cause         " + bug.explanation(),
                "  reported      " + (bug.upstream().isEmpty() ? "no" : String.join(", ", bug.upstream())),
                "  needs         " + bug.requirements(),
                "  fault         " + bug.fault(),
                "  expected      " + (bug.expected() == Expected.SUSPECTED ? "valid or invalid" : "invalid")
                        + " within " + bug.attempts() + (bug.attempts() == 1 ? " run" : " runs"),
                "  measured      " + bug.measured().describe(),
                "  reproduce     " + command(bug, bug.reproduction()),
                "  control run   " + command(bug, bug.control()),
                "");
    }

    /** Returns the command line of a run. It names the plug-in of this invocation if that provides the system. */
    private String command(KnownBug bug, TestSpec test) {
        if (Plugins.installed().systemNames().contains(bug.system())) {
            return bug.command(test);
        }
        return CommandLine.schism(Stream.of(globalOptions(), List.of("test"), test.arguments())
                .flatMap(List::stream)
                .toList());
    }

    private List<String> globalOptions() {
        return ((Main) spec.root().userObject()).globalOptions();
    }

    private static String listing(List<KnownBug> entries) {
        String documented = entries.stream()
                .filter(KnownBug::documented)
                .map(KnownBug::name)
                .collect(Collectors.joining(", "));
        return table(entries.stream().filter(entry -> !entry.documented()).toList())
                + (documented.isEmpty()
                        ? ""
                        : "\nDocumented behavior that this command also reproduces: " + documented + "\n");
    }

    private static String table(List<KnownBug> bugs) {
        List<Function<KnownBug, String>> columns = List.of(
                KnownBug::name,
                KnownBug::software,
                KnownBug::workload,
                KnownBug::fault,
                bug -> bug.expected().label(),
                bug -> bug.measured().describe());
        return Formats.table(List.of("NAME", "SOFTWARE", "WORKLOAD", "FAULT", "EXPECTED", "MEASURED"), bugs, columns);
    }

    private static String outcome(List<BugReport> reports) {
        List<Function<BugReport, String>> columns = List.of(
                report -> report.bug().name(),
                report -> report.bug().expected().label(),
                report -> report.measured().describe(),
                report -> report.control().describe(),
                report -> report.asExpected() ? "as expected" : "NOT AS EXPECTED");
        long wrong = reports.stream().filter(report -> !report.asExpected()).count();
        return Formats.table(List.of("NAME", "EXPECTED", "MEASURED", "CONTROL RUN", ""), reports, columns)
                + String.format(Locale.ROOT, "%n%d of %d as expected%n", reports.size() - wrong, reports.size());
    }
}
