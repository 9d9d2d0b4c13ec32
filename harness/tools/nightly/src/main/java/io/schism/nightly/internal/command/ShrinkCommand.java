package io.schism.nightly.internal.command;

import io.schism.base.InputException;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.UsageException;
import io.schism.cli.Main;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Interrupts;
import io.schism.cli.spi.console.Subcommand;
import io.schism.cli.spi.console.TestOptions;
import io.schism.core.spi.configuration.FromFile;
import io.schism.core.spi.options.Jobs;
import io.schism.nightly.internal.process.MachineCapacity;
import io.schism.nightly.internal.shrink.LockStepShrinker;
import io.schism.nightly.internal.shrink.RunShrinker;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code schism shrink}: searches for a short run that reproduces a failure. */
@Command(
        name = "shrink",
        description = {
            "Shrink a failing run to a short reproducer, which replay takes.",
            "Tries lock-step first, with the same kinds of request and fault. In real time, starts with the last fault of the failing node. Each candidate is run several times, because failures depend on timing. Run the same command"
                    + " again to resume an interrupted search.",
            "As for replay, programs and hosts come only from your options: repeat those of the replay command in the run's report."
        },
        footer = {"", "Exit codes: 0 shrunk, 2 not reproduced or interrupted, 64 usage error, 70 harness error."})
@HelpPosition(group = HelpPosition.Group.INVESTIGATE, value = 60)
public final class ShrinkCommand extends Subcommand {
    @Parameters(paramLabel = "RUN", description = "Directory or report.html of an invalid run.")
    private Path run = Path.of("");

    @Option(names = "--budget", paramLabel = "TIME", description = "Time limit for the search (default: 10m).")
    private Duration budget = Duration.ofMinutes(10);

    @Option(names = "--real-time", description = "Do not try lock-step first.")
    private boolean realTime;

    @Option(
            names = "--jobs",
            paramLabel = "N",
            description = "Most episodes or trials to run at once (default: by cores and memory).")
    private Optional<Integer> jobs = Optional.empty();

    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Main main;

    @Spec
    void addTestOptions(CommandSpec command) {
        TestOptions.add(command, TestKey.BINARY, "Program that nodes run; required if the run named one.");
        TestOptions.addProgramsAndHosts(command);
    }

    @Override
    public Integer call() throws IOException {
        Jobs allowed = Jobs.of(jobs);
        // Resolves a link such as latest, which the next run would move.
        Path directory = Files.exists(run) ? run.toRealPath() : run;
        RunShrinker shrink = shrink(directory, budget);
        if (!realTime) {
            Deadline deadline = Deadline.after(budget);
            LockStepShrinker lockStep = shrink.inLockStep();
            try (Interrupts interrupts = Interrupts.handledBy(lockStep::stop)) {
                Optional<RunShrinker.Result> found = lockStep.run(budget, allowed);
                if (found.isPresent() || lockStep.stopped()) {
                    return print(
                            found.orElse(new RunShrinker.Result(Optional.empty(), List.of("The search was stopped."))),
                            lockStep.stopped());
                }
            }
            shrink = shrink(directory, Collections.max(List.of(budget.dividedBy(2), deadline.remaining())));
        }
        shrink.useMachine(MachineCapacity.of(allowed));
        try (Interrupts interrupts = Interrupts.handledBy(shrink::stop)) {
            return print(shrink.run(), shrink.stopped());
        }
    }

    private int print(RunShrinker.Result result, boolean stopped) {
        out().println();
        result.lines().forEach(out()::println);
        out().flush();
        return (result.reproducer().isPresent() && !stopped ? ExitCode.VALID : ExitCode.UNKNOWN).number();
    }

    private RunShrinker shrink(Path directory, Duration limit) {
        try {
            return RunShrinker.of(
                    plugins(),
                    main.relaunchCommand(),
                    RunStore.open(directory),
                    FromFile.resolveForReplay(TestOptions.given(spec), plugins()),
                    limit,
                    out()::println);
        } catch (RunStoreException e) {
            throw new UsageException(e.getMessage() + "; specify the directory of an invalid run");
        } catch (InputException e) {
            throw new UsageException(run + ": " + e.getMessage());
        }
    }
}
