package io.schism.cli;

import io.schism.cli.internal.check.CheckCommand;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.ServeCommand;
import io.schism.cli.spi.console.Subcommand;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;

/** Finds the subcommands of {@code schism}, without instantiating them. */
final class Commands {
    private static final List<Class<? extends Subcommand>> BUILT_IN = List.of(
            TestCommand.class,
            CheckCommand.class,
            ReplayCommand.class,
            DoctorCommand.class,
            FetchCommand.class,
            ServeCommand.class,
            CompletionCommand.class,
            CleanCommand.class);

    private Commands() {}

    /** Returns the built-in commands and those of the installed modules, in the order of the help. */
    static List<Class<? extends Subcommand>> all() {
        List<Class<? extends Subcommand>> commands = new ArrayList<>(BUILT_IN);
        ServiceLoader.load(Subcommand.class).stream().forEach(provider -> commands.add(provider.type()));
        commands.sort(Comparator.<Class<?>>comparingInt(Commands::position).thenComparing(Commands::name));
        return commands;
    }

    /**
     * Returns the commands that are needed to execute these arguments. A built-in command needs no other, which saves
     * searching the class path, unless an option such as {@code --help} precedes it.
     */
    static List<Class<? extends Subcommand>> neededFor(List<String> arguments) {
        int index = Spellings.commandIndex(arguments);
        if (index < arguments.size()
                && (index == 0 || (index == 2 && arguments.get(0).equals("--plugin")))) {
            for (Class<? extends Subcommand> command : BUILT_IN) {
                if (name(command).equals(arguments.get(index))) {
                    return List.of(command);
                }
            }
        }
        return all();
    }

    /** Returns the name that selects the command. */
    static String name(Class<?> command) {
        return command.getAnnotation(Command.class).name();
    }

    /** Renders the command list of {@code schism --help}, with a heading for each group. */
    static String describe(List<Class<? extends Subcommand>> commands, Help help) {
        Map<HelpPosition.Group, Map<String, String>> groups = new EnumMap<>(HelpPosition.Group.class);
        for (Class<?> command : commands) {
            HelpPosition position = command.getAnnotation(HelpPosition.class);
            String[] description = command.getAnnotation(Command.class).description();
            groups.computeIfAbsent(
                            position == null ? HelpPosition.Group.OTHER : position.group(),
                            key -> new LinkedHashMap<>())
                    .put("%-10s".formatted(name(command)), description.length == 0 ? "" : description[0]);
        }
        StringBuilder text = new StringBuilder();
        groups.forEach(
                (group, rows) -> text.append("%n%s:%n%s".formatted(group.heading(), help.createTextTable(rows))));
        return text.toString();
    }

    private static int position(Class<?> command) {
        HelpPosition position = command.getAnnotation(HelpPosition.class);
        return position == null ? Integer.MAX_VALUE : position.value();
    }
}
