package io.schism.explore.internal.command;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.Formats;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Interrupts;
import io.schism.cli.spi.console.ProgressLine;
import io.schism.cli.spi.console.TestOptions;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.explore.internal.run.Exploration;
import io.schism.explore.internal.run.InconclusiveEpisodes;
import io.schism.explore.internal.run.Investigation;
import io.schism.explore.internal.run.LockStepTarget;
import io.schism.explore.internal.run.SavedSchedule;
import io.schism.explore.internal.schedule.ClusterShape;
import io.schism.explore.internal.schedule.StepKind;
import io.schism.explore.internal.search.ExtraSteps;
import io.schism.explore.internal.search.SearchFocus;
import io.schism.explore.internal.search.SearchTotals;
import io.schism.results.Decision;
import io.schism.results.ReferenceComparison;
import io.schism.results.ReferenceEvidence;
import io.schism.results.Status;
import io.schism.results.spec.TestKey;
import io.schism.results.spec.TestSpec;
import io.schism.results.spi.store.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code schism explore}: searches the orders of messages, timeouts and crashes in lock-step. */
@Command(
        name = "explore",
        abbreviateSynopsis = true,
        description = {
            "Step real servers one message at a time, and shrink a failure to a schedule that replays exactly.",
            "Clocks stand still, and a random search chooses every delivery, timeout, request and crash."
        },
        footer = {"", "Exit codes: 0 valid, 1 invalid, 2 unknown, 64 usage error, 70 harness error."})
@HelpPosition(group = HelpPosition.Group.START, value = 15)
public final class ExploreCommand extends LockStepCommand {

    private static final int MAX_INCONCLUSIVE_SHOWN = 3;

    private static final int SEED_BOUND = 1_000_000;

    private static final Duration DEFAULT_TIME_LIMIT = Duration.ofSeconds(60);

    @Parameters(arity = "0..1", paramLabel = "FILE", description = "A YAML test file. Options override its keys.")
    private Optional<Path> file = Optional.empty();

    @Option(
            names = "--shrink-limit",
            paramLabel = "TIME",
            description =
                    "Further time for comparing and shrinking failures, and for extending one to harm (default: 60s).")
    private Duration shrinkLimit = Duration.ofSeconds(60);

    @Option(
            names = "--extra-steps",
            paramLabel = "LIST",
            description =
                    "Further steps to take: outages, crash-points, preemption, or none (default: all that the system supports).")
    private Optional<String> extraSteps = Optional.empty();

    @Spec
    void addTestOptions(CommandSpec command) {
        TestOptions.add(
                command, TestKey.SYSTEM, "System under test (default: as for test); it must support lock-step.");
        TestOptions.add(
                command,
                TestKey.NODES,
                "Voters that each episode starts with (default: 1 to 5, sometimes with a learner).");
        TestOptions.add(
                command, TestKey.TIME_LIMIT, "Duration of the search, such as 60 (seconds) or 5m (default: 60s).");
        TestOptions.add(command, TestKey.WORKLOAD, "Run only store or only list-append (default: both).");
        TestOptions.add(command, TestKey.SET, "A setting of the system, for every episode; repeatable.");
        Stream.of(TestKey.BINARY, TestKey.AGAINST, TestKey.SEED, TestKey.TARGET_NAME, TestKey.RUNS)
                .forEach(key -> TestOptions.add(command, key));
    }

    /** Returns the test, which must have no key that a search would ignore. */
    private TestSpec test() {
        TestSpec test = TestOptions.given(spec, file);
        for (TestKey<?> key : test.keys()) {
            if (spec.findOption(key.option()) == null) {
                throw new UsageException(
                        key + " has no effect in lock-step; remove it from the file, or use schism test");
            }
        }
        return test;
    }

    @Override
    RunOutcome run() throws IOException {
        TestSpec test = test();
        Integer nodes = test.find(TestKey.NODES).orElse(null);
        Duration timeLimit = test.find(TestKey.TIME_LIMIT).orElse(DEFAULT_TIME_LIMIT);
        if (nodes != null && (nodes < 1 || nodes > ClusterShape.MAX_VOTERS)) {
            throw new UsageException("--nodes (" + nodes + ") must be from 1 to " + ClusterShape.MAX_VOTERS);
        }
        if (timeLimit.isNegative() || timeLimit.isZero() || shrinkLimit.isNegative()) {
            throw new UsageException("--time-limit must be positive, and --shrink-limit must not be negative");
        }
        long drawnSeed = test.find(TestKey.SEED).orElseGet(() -> (long) new SecureRandom().nextInt(SEED_BOUND));
        LockStepTarget target =
                target(test, test.has(TestKey.SEED) ? List.of() : List.of("--seed", Long.toString(drawnSeed)));
        Exploration.Options options = new Exploration.Options(
                nodes == null ? OptionalInt.empty() : OptionalInt.of(nodes),
                timeLimit,
                shrinkLimit,
                drawnSeed,
                SearchFocus.of(test.find(TestKey.WORKLOAD)),
                test.find(TestKey.AGAINST),
                test.has(TestKey.AGAINST) || acceptsKnownBugs(),
                extraSteps.map(ExtraSteps::parse));
        Exploration.Result result;
        try (ProgressLine line = ProgressLine.onErr(json ? new PrintWriter(Writer.nullWriter()) : err())) {
            Exploration exploration = new Exploration(target, options, line::println);
            try (Interrupts interrupts = Interrupts.handledBy(exploration::stop)) {
                line.follow(exploration::status);
                result = exploration.execute();
            }
        }
        if (json) {
            out().println(Json.line(JsonOutput.of(result)));
        } else {
            print(test, result, target.application().isPresent());
        }
        return result.outcome();
    }

    private void print(TestSpec test, Exploration.Result result, boolean isApplication) {
        RunOutcome outcome = result.outcome();
        printHeadline(
                outcome,
                ", seed " + outcome.record().info().seed(),
                result.found().map(found -> found.reproducer().story()));
        result.found().ifPresent(this::printFailure);
        if (isApplication) {
            result.comparison().ifPresent(comparison -> printLibrary(comparison, result));
        } else {
            result.comparison().ifPresent(comparison -> printComparison(comparison, result));
        }
        SearchTotals totals = result.totals();
        row(
                "search",
                String.join(
                                ", ",
                                Formats.count(totals.episodes(), "episode"),
                                Formats.count(totals.steps(), "step"),
                                Formats.count(totals.elections(), "election"),
                                Formats.count(totals.steps(StepKind.CRASH, StepKind.POWER), "restart"),
                                Formats.count(totals.operations(), "operation"))
                        + " in " + Formats.duration(result.searchTime().toNanos()));
        if (result.found().isEmpty() && totals.episodes() > 0) {
            printThoroughness(result, isApplication);
        }
        if (result.unconfirmed() > 0) {
            row("unknown", Formats.count(result.unconfirmed(), "failure") + " could not be confirmed");
        }

        printInconclusive(result.inconclusive());
        printCounts("accepted", result.accepted(), "episode");
        for (Decision decision : outcome.verdict().rejected()) {
            row("id", decision.id() + "  " + decision.failure().name());
        }
        command("report", outcome.directory().resolve("report.html").toString());
        result.found()
                .ifPresent(found ->
                        command("replay", replayCommand(test, found.reproducer().file())));
    }

    private void printFailure(Investigation found) {
        SavedSchedule reproducer = found.reproducer();
        row(
                "steps",
                Formats.count(reproducer.steps(), "step") + ", shrunk from " + found.originalSteps()
                        + (found.replays().isEmpty()
                                ? "; not replayed"
                                : "; " + found.confirmed() + " of "
                                        + found.replays().size() + " replays were the same"));
        new LockStepOutput(out()).steps(reproducer.lines());
        if (found.harm().isPresent()) {
            SavedSchedule harm = found.harm().get();
            row("harm", harm.story().violation());
            command("", Formats.count(harm.steps(), "step") + " in " + harm.file());
        } else if (reproducer.story().rule().isPresent()) {
            row("harm", "no continuation was found that harms a client; a longer --shrink-limit tries more");
        }
    }

    private void printComparison(ReferenceComparison comparison, Exploration.Result result) {
        String finding = result.found()
                .map(found -> switch (found.status()) {
                    case OLD, ACCEPTED -> "; the failure is old, and --against would accept it";
                    case NEW -> "; the failure is new: " + found.comparison().describe();
                    case UNDECIDED -> "; the failure could be old or new";
                })
                .orElse("");
        row("build", result.outcome().record().info().build());
        row("against", comparison.reference().describe() + finding);
        if (result.found().filter(found -> found.status() == Status.NEW).isEmpty()) {
            comparison
                    .undecided()
                    .forEach(undecided -> row(
                            "unknown",
                            describe(undecided) + "; " + undecided.comparison().describe()));
            comparison.old().forEach(old -> row("old", describe(old)));
        } else {
            printEpisodes("unknown", "undecided failures", comparison.undecidedEpisodes());
            printEpisodes("old", "failures", comparison.oldEpisodes());
        }
        if (comparison.slipped() > 0) {
            row(
                    "",
                    "The reference did not reproduce " + comparison.slipped() + " of "
                            + Formats.count(comparison.oldEpisodes(), "old episode")
                            + " step for step; their failure rates were compared.");
        }
    }

    private void printLibrary(ReferenceComparison comparison, Exploration.Result result) {
        result.found()
                .map(Investigation::comparison)
                .filter(ReferenceEvidence.Sampled.class::isInstance)
                .ifPresent(trials -> row("against", comparison.reference().describe() + ": " + trials.describe()));
        comparison
                .undecided()
                .forEach(undecided -> row(
                        "unknown",
                        describe(undecided) + "; " + undecided.comparison().describe()));
        if (!comparison.old().isEmpty()) {
            row("library", "These failures are the library's own, and do not fail the run:");
            comparison.old().forEach(old -> row("", describe(old)));
        }
    }

    private void printEpisodes(String label, String failures, long episodes) {
        if (episodes > 0) {
            row(label, failures + " in " + Formats.count(episodes, "episode") + "; see " + ReferenceComparison.FILE);
        }
    }

    private static String describe(ReferenceComparison.Finding finding) {
        return finding.describeCause() + ": " + finding.describeAnomalies() + " ("
                + Formats.count(finding.episodes(), "episode") + ", " + finding.reproducer() + ")";
    }

    /** Prints what was checked of an application, and returns what was not. */
    private List<String> printApplicationChecks(SearchTotals totals) {
        row("ok", describeCounts(totals.successes()));
        row("checked", describeCounts(totals.workloadCases()));
        row("", "crashes and progress, with " + Formats.count(totals.installs(), "installed snapshot"));
        return List.of("membership changes");
    }

    private static String describeCounts(Map<String, Long> counts) {
        return counts.entrySet().stream()
                .map(count -> count.getKey() + " (" + Formats.count(count.getValue()) + ")")
                .collect(Collectors.joining(", "));
    }

    /** Prints what was checked of a system, and returns what was not. */
    private List<String> printSystemChecks(Exploration.Result result) {
        SearchTotals totals = result.totals();
        List<String> unused = totals.cases().entrySet().stream()
                .filter(rule -> rule.getValue() == 0)
                .map(Map.Entry::getKey)
                .toList();
        row(
                "checked",
                "linearizability, replicas, crashes, progress, and "
                        + (totals.cases().size() - unused.size()) + " of "
                        + totals.cases().size() + " Raft rules");
        List<String> missed = new ArrayList<>();
        if (totals.storeEpisodes() == 0) {
            missed.add("the store workload");
        } else {
            row(
                    "store",
                    Formats.count(totals.storeEpisodes(), "episode") + " checked "
                            + describeCounts(totals.workloadCases()));
            missed.add(String.join(", ", result.missingFeatures()) + ", which this system lacks in lock-step");
        }
        if (totals.sharedClockEpisodes() == 0) {
            missed.add("TTLs and leader leases, since no episode had one clock");
        }
        if (!unused.isEmpty()) {
            missed.add("no case of " + String.join(", ", unused));
        }
        return missed;
    }

    private void printThoroughness(Exploration.Result result, boolean isApplication) {
        SearchTotals totals = result.totals();
        List<String> missed =
                new ArrayList<>(isApplication ? printApplicationChecks(totals) : printSystemChecks(result));
        result.disksUnsupportedReason().ifPresent(reason -> missed.add("syncs and power failures: " + reason));
        missed.addAll(result.skipped());
        totals.firstGap()
                .ifPresent(gap -> missed.add("the rules in " + Formats.count(totals.partlyChecked(), "episode") + " ("
                        + gap.replaceFirst("^after [^,]*, ", "") + ")"));
        if (totals.unsettled() > 0) {
            missed.add(Formats.count(totals.unsettled(), "check")
                    + " of progress or lease expiry, for lack of a stable leader");
        }
        if (totals.shutdowns() > 0) {
            missed.add(
                    Formats.count(totals.shutdowns(), "shutdown") + " of added nodes, which did not count as crashes");
        }
        row("skipped", String.join("; ", missed));
    }

    private void printInconclusive(InconclusiveEpisodes.Summary inconclusive) {
        if (!inconclusive.saved().isEmpty()) {
            row(
                    "partial",
                    Formats.count(inconclusive.episodes(), "episode") + " and "
                            + Formats.count(inconclusive.replays() + inconclusive.onReference(), "replay")
                            + " could not be checked to the end");
            inconclusive.saved().stream().limit(MAX_INCONCLUSIVE_SHOWN).forEach(saved -> row("", saved.describe()));
        }
    }

    private void printCounts(String label, Map<String, Long> counts, String noun) {
        if (!counts.isEmpty()) {
            row(
                    label,
                    counts.entrySet().stream()
                            .map(count -> count.getKey() + " (" + Formats.count(count.getValue(), noun) + ")")
                            .collect(Collectors.joining(", ")));
        }
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record JsonOutput(
            Verdict verdict,
            String reason,
            String directory,
            long seed,
            long episodes,
            long steps,
            long elections,
            long searchMillis,
            long storeEpisodes,
            long sharedClockEpisodes,
            long unsettled,
            Map<String, Long> storeCases,
            Map<String, Long> cases,

            Map<String, Long> accepted,
            int unconfirmed,
            InconclusiveEpisodes.Summary inconclusive,
            @Nullable String disksUnsupportedReason,
            List<String> skipped,
            List<Decision> rejected,
            @Nullable String reproducer,
            @Nullable Integer reproducerSteps,
            @Nullable Integer confirmedReplays,
            @Nullable String harm,
            String status,
            @Nullable ReferenceComparison comparison) {
        static JsonOutput of(Exploration.Result result) {
            RunOutcome outcome = result.outcome();
            Optional<SavedSchedule> saved = result.found().map(Investigation::reproducer);
            return new JsonOutput(
                    outcome.verdict().verdict(),
                    saved.map(found -> found.story().violation())
                            .orElse(outcome.verdict().reason()),
                    outcome.directory().toString(),
                    outcome.record().info().seed(),
                    result.totals().episodes(),
                    result.totals().steps(),
                    result.totals().elections(),
                    result.searchTime().toMillis(),
                    result.totals().storeEpisodes(),
                    result.totals().sharedClockEpisodes(),
                    result.totals().unsettled(),
                    result.totals().workloadCases(),
                    result.totals().cases(),
                    result.accepted(),
                    result.unconfirmed(),
                    result.inconclusive(),
                    result.disksUnsupportedReason().orElse(null),
                    result.skipped(),
                    outcome.verdict().rejected(),
                    saved.map(found -> found.file().toString()).orElse(null),
                    saved.map(SavedSchedule::steps).orElse(null),
                    result.found().map(Investigation::confirmed).orElse(null),
                    result.found()
                            .flatMap(Investigation::harm)
                            .map(harm -> harm.file().toString())
                            .orElse(null),
                    outcome.verdict().status(),
                    result.comparison().orElse(null));
        }
    }
}
