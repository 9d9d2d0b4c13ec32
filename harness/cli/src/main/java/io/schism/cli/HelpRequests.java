package io.schism.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Rejects {@code --help} and {@code --version} on a command line that also asks for work. They run nothing, so a script
 * would mistake their exit code for a valid verdict.
 */
final class HelpRequests {

    private static final Set<String> HELP = Set.of("--help", "--help-all");

    private HelpRequests() {}

    /** Throws a {@link ParameterException} if such an option would cause other arguments to be ignored. */
    static void requireAlone(ParseResult root) {
        List<CommandLine> commands = root.asCommandLineList();
        CommandLine last = commands.getLast();
        List<String> arguments = new ArrayList<>();
        for (CommandLine command : commands) {
            ParseResult parsed = command.getParseResult();
            parsed.matchedOptions().stream().map(OptionSpec::longestName).forEach(arguments::add);
            parsed.matchedPositionals().forEach(positional -> arguments.addAll(positional.originalStringValues()));
            arguments.addAll(parsed.unmatched());
        }
        arguments.remove("--plugin"); // its systems appear in the help

        if (root.isVersionHelpRequested() && (root.hasSubcommand() || arguments.size() > 1)) {
            throw new ParameterException(last, misplacedVersion(last));
        }
        boolean usage = commands.stream().anyMatch(CommandLine::isUsageHelpRequested);
        if ((usage || last.getParseResult().hasMatchedOption("--help-all")) && !HELP.containsAll(arguments)) {
            arguments.removeAll(HELP);
            last.usage(last.getOut());
            throw new ParameterException(
                    last, "nothing was run, because help was requested together with " + arguments.get(0));
        }
    }

    /** Explains a {@code --version} that was probably meant to select a version of the system under test. */
    static String misplacedVersion(CommandLine command) {
        String problem = "--version takes no command or value, and only prints the version of Schism";
        return command.getCommandSpec().findOption("--binary") == null
                ? problem
                : problem + "; to select a version of the system, use --binary";
    }
}
