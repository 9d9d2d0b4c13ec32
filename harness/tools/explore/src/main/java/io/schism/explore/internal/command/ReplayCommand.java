package io.schism.explore.internal.command;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Interrupts;
import io.schism.cli.spi.console.UsageException;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.explore.internal.run.FailureStory;
import io.schism.explore.internal.run.Replaying;
import io.schism.explore.internal.run.Replaying.Divergence;
import io.schism.explore.internal.schedule.Reproducer;
import io.schism.results.spi.store.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code schism replay}: plays a schedule in lock-step. */
@Command(
        name = "replay",
        abbreviateSynopsis = true,
        description = {
            "Play a schedule of explore again, on the same or another build.",
            "A replay that differs from its recording is unknown, unless it has a violation."
        },
        footer = {"", "Exit codes: 0 valid, 1 invalid, 2 unknown, 64 usage error, 70 harness error."})
@HelpPosition(group = HelpPosition.Group.INVESTIGATE, value = 55)
public final class ReplayCommand extends LockStepCommand {
    private static final long MAX_FILE_BYTES = 16 << 20;

    @Parameters(paramLabel = "FILE", description = "A schedule, or a run directory that has a reproducer.")
    private Path path = Path.of("");

    @Option(names = "--repeat", paramLabel = "N", description = "Play it N times, and count the outcomes.")
    private int repeat = 1;

    @Override
    RunOutcome run() throws IOException {
        if (repeat < 1) {
            throw new UsageException("--repeat (" + repeat + ") must be at least 1");
        }
        Reproducer schedule = read(Files.isDirectory(path) ? path.resolve("reproducer.schedule") : path);
        Replaying replaying = new Replaying(target(plugins().system(schedule.system()), List.of()), schedule);
        Replaying.Result result;
        try (Interrupts interrupts = Interrupts.handledBy(replaying::stop)) {
            result = replaying.execute(repeat);
        }
        if (json) {
            out().println(Json.line(JsonOutput.of(result)));
        } else {
            print(result);
        }
        return result.outcome();
    }

    private static Reproducer read(Path file) {
        try {
            if (!Files.isRegularFile(file) || Files.size(file) > MAX_FILE_BYTES) {
                throw new UsageException(file + " is not a schedule; specify a file that schism explore wrote");
            }
            return Reproducer.parse(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UsageException("cannot read " + file + " (" + e + "); check its permissions");
        } catch (IllegalArgumentException e) {
            throw new UsageException(file + ": " + e.getMessage());
        }
    }

    private void print(Replaying.Result result) {
        RunOutcome outcome = result.outcome();
        printHeadline(outcome, "", result.story());
        if (result.story().isPresent()) {
            result.divergence().ifPresent(divergence -> row("differs", divergence.description()));
        } else if (result.episode().isPresent()) {
            CheckResult protocol = result.episode().get().result().parts().get(0);
            row("rules", FailureStory.inSteps(protocol.reason()));
        }
        if (repeat > 1) {
            row(
                    "replays",
                    result.failed() + " of " + result.replays() + " failed, and " + result.diverged()
                            + " differed from the recording");
        }
        command("report", outcome.directory().resolve("report.html").toString());
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record JsonOutput(
            Verdict verdict,
            String reason,
            String directory,
            int steps,
            int elections,
            int replays,
            long failed,
            long diverged,
            @Nullable Integer divergedAt) {
        static JsonOutput of(Replaying.Result result) {
            RunOutcome outcome = result.outcome();
            return new JsonOutput(
                    outcome.verdict().verdict(),
                    result.story()
                            .map(FailureStory::violation)
                            .orElse(outcome.verdict().reason()),
                    outcome.directory().toString(),
                    result.episode().map(episode -> episode.lines().size()).orElse(0),
                    result.episode().map(episode -> episode.elections()).orElse(0),
                    result.replays(),
                    result.failed(),
                    result.diverged(),
                    result.divergence().map(Divergence::step).orElse(null));
        }
    }
}
