package io.schism.cli;

import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Subcommand;
import java.io.PrintWriter;
import picocli.AutoComplete;
import picocli.CommandLine.Command;

/** {@code schism completion}: prints the shell completion script. */
@Command(
        name = "completion",
        description = "Print a completion script for Bash and Zsh.",
        footer = {"", "To enable it in the current shell: source <(${sys:schism.launcher:-./schism} completion)"})
@HelpPosition(group = HelpPosition.Group.SET_UP, value = 170)
final class CompletionCommand extends Subcommand {
    @Override
    public Integer call() {
        PrintWriter out = out();
        out.print(AutoComplete.bash("schism", Main.commandLine()));
        out.flush();
        return ExitCode.VALID.number();
    }
}
