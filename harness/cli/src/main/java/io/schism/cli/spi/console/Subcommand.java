package io.schism.cli.spi.console;

import io.schism.core.spi.plugin.Plugins;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Base class of all commands: provides {@code --help} and the output writers. {@link #call} returns the numeric value
 * of an {@link ExitCode}.
 *
 * <p>A module adds a command by listing a public subclass, annotated with {@link Command} and {@link HelpPosition}, in
 * {@code META-INF/services/io.schism.cli.spi.console.Subcommand}.
 */
@Command(usageHelpWidth = 110, addMethodSubcommands = false)
public abstract class Subcommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    protected CommandSpec spec;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help message and exit.")
    boolean helpRequested;

    /** Returns the installed plug-ins, and those of {@code --plugin}. */
    protected final Plugins plugins() {
        return spec.root().userObject() instanceof Root root ? root.plugins() : Plugins.installed();
    }

    /** The top-level command, which owns the plug-in registry. */
    public interface Root {
        /** Returns the registry of this invocation. */
        Plugins plugins();
    }

    protected final PrintWriter out() {
        return new SafeWriter(spec.commandLine().getOut());
    }

    protected final PrintWriter err() {
        return new SafeWriter(spec.commandLine().getErr());
    }

    /** Prints a text that must keep its lines and its length, such as JSON, and a line break. */
    protected final void printDocument(String text) {
        PrintWriter out = out();
        out.print(text);
        out.println();
    }

    /** Prints text that contains Schism's own escape sequences. Any external text in it must already be sanitized. */
    protected final void printTrusted(String text) {
        PrintWriter out = out();
        SafeWriter.printTrusted(out, text);
        out.flush();
    }

    /** Returns whether standard output is a terminal and {@code NO_COLOR} is unset or empty. */
    protected static boolean supportsColor() {
        return Terminal.OUT.supportsColor();
    }
}
