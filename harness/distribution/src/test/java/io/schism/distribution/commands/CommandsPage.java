package io.schism.distribution.commands;

import static java.util.stream.Collectors.joining;

import io.schism.cli.Main;
import io.schism.cli.TestHelp;
import io.schism.distribution.reference.ReferencePage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/** Generates {@code commands.md} from the help. An option that several commands share is described only once. */
final class CommandsPage {
    /** Matches an option with its description, whose further lines are indented more deeply than any option. */
    private static final Pattern OPTION = Pattern.compile("(?m)^ {2,6}(?:-\\w, )?(--[\\w\\[\\]-]+).*\n(?: {8,}.*\n)*");

    /** Matches a list of commands, each of which has its own section. */
    private static final Pattern COMMANDS =
            Pattern.compile("(?m)^\n?[A-Z][\\w ]+:\n(?: {2}[a-z]+ {2}.*\n(?: {4,}.*\n)*)+");

    /** Matches a list of settings, workloads or faults, up to the name of the page that describes them. */
    private static final Pattern NAMES =
            Pattern.compile("(?s)\\s+(?:Settings|All\\s+workloads|All\\s+faults):.*?See\\s+(?=docs/)");

    private static final String INTRODUCTION = """
            # Commands

            The help of each command, and `--help-all` for `test`. Options that several commands share are described once. Every command also takes `--help` and `--version`. One that gives a verdict has the exit codes of `schism`, unless it lists its own.
            """;

    private final StringBuilder page = new StringBuilder(ReferencePage.HEADER + INTRODUCTION);

    /** The first command with each option, by the option's help without white space, which depends on the layout. */
    private final Map<String, String> describedAt = new HashMap<>();

    private CommandsPage() {}

    static String text() {
        CommandLine schism = Main.commandLine();
        TestHelp.showAll(schism.getSubcommands().get("test"));
        CommandsPage commands = new CommandsPage();
        commands.describe(schism);
        return commands.page.toString();
    }

    private void describe(CommandLine command) {
        String name = command.getCommandSpec().qualifiedName(" ");
        Map<String, List<String>> shared = new LinkedHashMap<>();
        String help = OPTION.matcher(help(command)).replaceAll(option -> {
            String first = describedAt.putIfAbsent(option.group().replaceAll("\\s", ""), name);
            if (first == null) {
                return Matcher.quoteReplacement(option.group());
            }
            shared.computeIfAbsent(first, unused -> new ArrayList<>()).add("`" + option.group(1) + "`");
            return "";
        });
        page.append("\n## %s\n\n```\n%s\n```\n".formatted(name, help.stripTrailing()));
        shared.forEach((first, options) -> page.append("\nAs for [`%s`](#%s): %s.\n"
                .formatted(first.replace("schism ", ""), first.replace(' ', '-'), String.join(", ", options))));
        List<CommandLine> subcommands = command.getSubcommands().values().stream()
                .filter(subcommand ->
                        !subcommand.getCommandSpec().usageMessage().hidden())
                .toList();
        if (!subcommands.isEmpty()) {
            page.append(subcommands.stream().map(CommandsPage::link).collect(joining(", ", "\nCommands: ", ".\n")));
        }
        subcommands.forEach(this::describe);
    }

    private static String link(CommandLine command) {
        return "[`%s`](#%s)"
                .formatted(command.getCommandName(), command.getCommandSpec().qualifiedName("-"));
    }

    /** Returns the help of a command, without what the introduction, other sections and other pages say. */
    private static String help(CommandLine command) {
        command.getCommandSpec().usageMessage().abbreviateSynopsis(true);
        String help = command.getUsageMessage(Ansi.OFF)
                .replace(System.lineSeparator(), "\n")
                .replaceAll("(?m)^ +(-h, --help|-V, --version) .*\n", "");
        help = COMMANDS.matcher(help).replaceAll("");
        help = NAMES.matcher(help).replaceAll("\n" + " ".repeat(26) + "See ");
        String[] exitCodes = command.getCommandSpec().root().usageMessage().footer();
        return command.getParent() == null
                ? help
                : help.replace(String.join("\n", exitCodes).formatted().strip(), "");
    }
}
