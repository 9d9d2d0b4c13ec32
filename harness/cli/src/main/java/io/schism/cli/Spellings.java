package io.schism.cli;

import io.schism.base.spi.secret.Secrets;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;

/**
 * A command-line parser that also accepts the conventions of other tools: {@code help COMMAND}, and Jepsen's
 * {@code --nemesis}, {@code --time-limit SECONDS} and {@code --workload list-append}. Arguments are translated before
 * they are parsed, so subcommands and the command line recorded with a run see only Schism's spellings.
 */
final class Spellings extends CommandLine {
    private static final List<String> LIMITS = List.of("--time-limit", "--shrink-limit");
    private static final String SECONDS = "\\d+(\\.\\d+)?";

    Spellings(Object command) {
        super(command);
    }

    @Override
    public ParseResult parseArgs(String... arguments) {
        List<String> typed = Secrets.sealCommand(List.of(arguments));
        List<String> tokens = new ArrayList<>(typed);
        int index = commandIndex(tokens);
        String command = index < tokens.size() ? tokens.get(index) : "";
        if (command.equals("help")) {
            tokens.remove(index);
            tokens.add("--help");
        } else if (!command.equals("maelstrom")) {
            for (int i = index + 1; i < tokens.size() && !tokens.get(i).equals("--"); i++) {
                for (String limit : LIMITS) {
                    if (valueOf(limit, typed, i).matches(SECONDS)) {
                        tokens.set(i, tokens.get(i) + "s");
                    }
                }
                if (valueOf("--workload", typed, i).equals("list-append")) {
                    tokens.set(i, typed.get(i).replace("list-append", "append"));
                }
                if (isOption("--nemesis", typed, i)) {
                    tokens.set(i, typed.get(i).replaceFirst("--nemesis", "--faults"));
                }
            }
        }
        return super.parseArgs(tokens.toArray(String[]::new));
    }

    /**
     * Returns the option's value if the argument at this index holds it, as in {@code --option VALUE} or
     * {@code --option=VALUE}; otherwise an empty string.
     */
    private static String valueOf(String option, List<String> arguments, int index) {
        boolean inline = arguments.get(index).startsWith(option + "=");
        int start = inline ? index : index - 1;
        if (start > 0 && arguments.get(start - 1).equals("--arg")) {
            return "";
        }
        if (inline) {
            return arguments.get(index).substring(option.length() + 1);
        }
        return arguments.get(start).equals(option) ? arguments.get(index) : "";
    }

    private static boolean isOption(String option, List<String> arguments, int index) {
        return arguments.get(index).split("=", 2)[0].equals(option)
                && !arguments.get(index - 1).equals("--arg");
    }

    /** Returns the index of the subcommand, or the number of arguments if there is none. */
    static int commandIndex(List<String> arguments) {
        int index = 0;
        while (index < arguments.size() && arguments.get(index).startsWith("-")) {
            index += arguments.get(index).equals("--plugin") ? 2 : 1;
        }
        return Math.min(index, arguments.size());
    }
}
