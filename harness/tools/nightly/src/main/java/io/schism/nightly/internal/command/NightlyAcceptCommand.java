package io.schism.nightly.internal.command;

import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.Subcommand;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.assess.CampaignIndex;
import io.schism.nightly.internal.assess.IndexedRun;
import io.schism.nightly.internal.assess.OwnCause;
import io.schism.nightly.internal.baseline.BaselineFile;
import io.schism.nightly.internal.baseline.BugCatalog;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.store.RunStoreException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code schism nightly accept}: adds failures to the baseline. */
@Command(
        name = "accept",
        description = {
            "Add failures to the baseline, so that they no longer fail a campaign.",
            "Accepting a failure again replaces its entry, for example to extend --until."
        })
final class NightlyAcceptCommand extends Subcommand {
    /** How long a fingerprint is accepted by default. It also covers any other bug with the same anomaly. */
    private static final int FINGERPRINT_DAYS = 90;

    @Parameters(
            paramLabel = "ID",
            arity = "1..*",
            description = "The id that a campaign printed for the failure, or the name of a known bug.")
    private List<String> ids = List.of();

    @Option(names = "--reason", paramLabel = "TEXT", required = true, description = "Why the failure is accepted.")
    private String reason = "";

    @Option(names = "--issue", paramLabel = "URL", description = "Link to the bug report.")
    private String issue = "";

    @Option(
            names = "--until",
            paramLabel = "DATE",
            description = "Last day on which the failure is accepted, such as 2027-01-31 (default: in "
                    + FINGERPRINT_DAYS + " days for a fingerprint, no limit for a known bug).")
    private String until = "";

    @Option(
            names = "--faults",
            paramLabel = "FAULT",
            split = ",",
            description = "Accept the failure only in runs with one of these faults, such as power,kill@all.")
    private List<String> faults = List.of();

    @Option(
            names = "--max-violations",
            paramLabel = "N",
            description = "Accept the failure only in runs with at most N such violations.")
    private Optional<Long> maxViolations = Optional.empty();

    @Option(
            names = "--baseline",
            paramLabel = "FILE",
            description = "File to create or change (default: ./" + BaselineFile.DEFAULT_NAME + ").")
    private Path baseline = Path.of(BaselineFile.DEFAULT_NAME);

    @Option(
            names = "--runs",
            paramLabel = "DIR",
            description = "Look up the ids in the campaigns under DIR (default: ./runs).")
    private Path runs = Path.of("runs");

    @Override
    public Integer call() {
        if (baseline.toString().startsWith("builtin:")) {
            throw new UsageException("--baseline (" + baseline + ") cannot be changed; name a file");
        }
        if (until.matches("\\d{4}-\\d\\d-\\d\\d")
                && until.compareTo(LocalDate.now(ZoneId.systemDefault()).toString()) < 0) {
            throw new UsageException("--until (" + until + ") is in the past; choose today or a later date");
        }
        if (maxViolations.orElse(1L) < 1) {
            throw new UsageException("--max-violations (" + maxViolations.orElseThrow() + ") must be at least 1");
        }
        Map<String, String> known = knownFailures();
        try {
            Baseline present = new Baseline(Files.exists(baseline) ? BaselineFile.read(baseline) : List.of());
            // An entry changes only if the user names it.
            ids = ids.stream()
                    .flatMap(id -> Stream.concat(
                            Stream.of(id),
                            sameCard(id).stream()
                                    .filter(other -> present.find(other).isEmpty())))
                    .distinct()
                    .toList();
            List<KnownBug> entries = ids.stream()
                    .map(id -> entry(present, id, known.getOrDefault(id, "")))
                    .toList();
            BugCatalog catalog = BugCatalog.of(plugins());
            entries.forEach(entry -> BaselineFile.requireKnownNames(plugins(), catalog, entry));
            BaselineFile.add(baseline, entries);
            present.entries().forEach(entry -> known.putIfAbsent(entry.id(), "its entry was updated"));
        } catch (RunStoreException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        for (String id : ids) {
            out().println("accepted " + id + (lastDay(id).isEmpty() ? "" : " until " + lastDay(id)) + ": "
                    + known.getOrDefault(id, "no campaign under " + runs + " has this failure, so check the id"));
        }
        out().println("Commit " + baseline + " so that every campaign uses it.");
        out().flush();
        return ExitCode.VALID.number();
    }

    /**
     * Returns the entry for the options. It keeps the rest of an earlier entry, such as its definition and its
     * reproducer.
     */
    private KnownBug entry(Baseline present, String id, String description) {
        try {
            return present.find(id)
                    .orElseGet(() -> KnownBug.of(id, reason).with("description", description))
                    .with("reason", reason)
                    .with("issue", issue)
                    .with("until", lastDay(id))
                    .with("faults", String.join(",", faults))
                    .with("max-violations", maxViolations.map(String::valueOf).orElse(""));
        } catch (InputException e) {
            throw new UsageException("--" + e.getMessage(), e); // each key is named like its option
        }
    }

    /** Returns the ids that share a card with one in the latest campaign that has it, because one setting causes them. */
    private List<String> sameCard(String id) {
        return CampaignDirectory.all(runs).stream()
                .map(NightlyAcceptCommand::runsIfReadable)
                .filter(all -> all.stream().anyMatch(run -> run.fingerprints().contains(id)))
                .max(Comparator.comparing(all -> all.getLast().started()))
                .map(all -> OwnCause.idsBeside(id, all))
                .orElse(List.of());
    }

    private static List<CampaignRun> runsIfReadable(CampaignDirectory campaign) {
        try {
            return campaign.runs();
        } catch (RunStoreException e) {
            return List.of(); // looking up the descriptions has reported it
        }
    }

    private String lastDay(String id) {
        return until.isEmpty() && id.matches(BaselineFile.FINGERPRINT)
                ? LocalDate.now(ZoneId.systemDefault())
                        .plusDays(FINGERPRINT_DAYS)
                        .toString()
                : until;
    }

    /** Describes the recognizable bugs, and the failures of the campaigns on this machine, by id. */
    private Map<String, String> knownFailures() {
        Map<String, String> failures = new LinkedHashMap<>();
        BugCatalog.of(plugins())
                .recognizable()
                .forEach(bug -> failures.put(
                        bug.id(),
                        (bug.documented() ? "documented behavior" : "a known bug") + "; see docs/reference/bugs.md"));
        CampaignDirectory.all(runs).stream()
                .flatMap(campaign -> readableRuns(campaign).stream())
                .forEach(run -> run.failures().forEach(failures::putIfAbsent));
        return failures;
    }

    private List<IndexedRun> readableRuns(CampaignDirectory campaign) {
        try {
            return CampaignIndex.read(campaign, false);
        } catch (RunStoreException e) {
            out().println("ignoring the campaign " + campaign.name() + ": " + e.getMessage());
            return List.of();
        }
    }
}
