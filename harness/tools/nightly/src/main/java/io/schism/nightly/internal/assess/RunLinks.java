package io.schism.nightly.internal.assess;

import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.verdict.Failure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Names the commands and files that lead from a campaign to one of its runs. */
public final class RunLinks {
    /** The directory in which a run keeps the data of its nodes. */
    public static final String DATA = "data";

    /** The report in the directory of a run. */
    public static final String REPORT = "report.html";

    /** Stands on a page in place of a link to a file that the disk quota has deleted. */
    public static final String PRUNED = "removed by --keep";

    private RunLinks() {}

    /** Returns the schedule of a failed search, relative to the campaign's directory. */
    public static Optional<Path> schedule(CampaignRun run) {
        return run.failures().stream().findFirst().flatMap(first -> schedule(run, first));
    }

    /** Returns the schedule of one failure of a search, relative to the campaign's directory. */
    static Optional<Path> schedule(CampaignRun run, Failure failure) {
        if (!run.exploration() || run.directory().isEmpty()) {
            return Optional.empty();
        }
        return run.countedFindings().stream()
                .filter(listed -> listed.anomaly().equals(failure.anomaly())
                        && listed.bug().equals(failure.bug()))
                .findFirst()
                .map(listed -> listedSchedule(run, listed))
                .orElseGet(() -> Optional.of(Path.of(run.directory(), "reproducer.schedule")));
    }

    /** Returns the schedule of a failure that a search has listed, relative to the campaign's directory. */
    static Optional<Path> listedSchedule(CampaignRun run, Finding listed) {
        return Optional.of(listed.reproducerName())
                .filter(name -> name.matches("\\w[\\w./-]*"))
                .map(name -> Path.of(run.directory(), name));
    }

    /** Returns the file in which {@code schism shrink} stores the reproducer of a failure, relative to its run. */
    public static String shrunkFile(String id) {
        return "shrunk/reproducer-" + id.replaceAll("[^\\w-]", "-") + ".yaml";
    }

    /** Returns whether the directory of a run, in that of a campaign, holds more than a summary. */
    public static boolean hasAllFiles(Path directory, CampaignRun run) {
        return run.trustedDirectory()
                .map(directory::resolve)
                .filter(files -> Files.exists(files.resolve("history.jsonl")) || Files.exists(files.resolve("nodes")))
                .isPresent();
    }

    /**
     * Returns the command that replays a reproducer, or else the run if it has failed, or else repeats the run.
     *
     * @param reproducer its path relative to the campaign's {@code directory}
     */
    public static String command(Path directory, CampaignRun run, Optional<Path> reproducer) {
        if ((!run.hasFailure() && reproducer.isEmpty())
                || run.regression()
                || run.directory().isEmpty()) {
            return CommandLine.schism(run.request().arguments());
        }
        Path path = directory.resolve(reproducer.orElse(Path.of(run.directory())));
        return CommandLine.replay(
                        Optional.of(run.request().plugin()).filter(plugin -> !plugin.isEmpty()),
                        run.request().test(),
                        fromWorkingDirectory(path))
                + (reproducer.isEmpty() || reproducer.equals(schedule(run))
                        ? CommandLine.referenceFor(run.request().test(), run.failures())
                        : "");
    }

    /** Returns the link to the report of a run; empty if it has none, or if its shard has sent only its summary. */
    public static String report(Path directory, CampaignRun run) {
        Path files = directory.resolve(run.directory());
        boolean summarized = Files.exists(files.resolve("run.json")) && !Files.exists(files.resolve(REPORT));
        return run.directory().isEmpty() || summarized ? "" : run.directory() + "/" + REPORT;
    }

    /** Returns the command that describes a bug of the catalog. Unlike a path of the manual, it works anywhere. */
    public static String detailsCommand(String bug) {
        return CommandLine.schism(List.of("replay", "--list", bug));
    }

    /** Returns a path relative to the working directory if it is below that, so that it still works in a copy. */
    public static String fromWorkingDirectory(Path path) {
        Path here = Path.of("").toAbsolutePath();
        return (path.startsWith(here) ? here.relativize(path) : path).toString();
    }
}
