package io.schism.harness.commands.console;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * Base class of all commands: provides {@code --help} and the output writers. {@link #call} returns the numeric value
 * of an {@link ExitCode}.
 *
 * <p>A module adds a command by listing a public subclass, annotated with {@link Command} and {@link HelpPosition}, in
 * {@code META-INF/services/io.schism.harness.commands.console.Subcommand}.
 */
@Command(mixinStandardHelpOptions = true, usageHelpWidth = 110)
public abstract class Subcommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    protected CommandSpec spec;

    protected final PrintWriter out() {
        return new SafeWriter(spec.commandLine().getOut());
    }

    protected final PrintWriter err() {
        return new SafeWriter(spec.commandLine().getErr());
    }
}
