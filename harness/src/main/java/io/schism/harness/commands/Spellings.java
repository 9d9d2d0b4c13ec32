package io.schism.harness.commands;

import io.schism.harness.environment.process.SearchPath;
import io.schism.nemesis.schedule.Aliases;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;

/**
 * A command-line parser that also accepts {@linkplain Aliases aliases} and conventions of other tools. Arguments are
 * translated before they are parsed, so commands and the repeat command of a run see only the current spellings.
 */
final class Spellings extends CommandLine {
    private static final String TIME_LIMIT = "--time-limit";
    private static final String SECONDS = "\\d+(\\.\\d+)?";

    Spellings(Object command) {
        super(command);
    }

    @Override
    public ParseResult parseArgs(String... arguments) {
        List<String> typed = List.of(arguments);
        List<String> words = new ArrayList<>(Aliases.commandLine(typed));
        int index = Aliases.commandIndex(words);
        String command = index < words.size() ? words.get(index) : "";
        if (command.equals("help")) {
            words.remove(index);
            words.add("--help");
        } else if (command.equals("run")) {
            throw new ParameterException(this, "there is no command run; did you mean test?");
        } else if (!command.equals("maelstrom")) {
            for (int i = index + 1; i < words.size(); i++) {
                if (valueOf(TIME_LIMIT, typed, i).matches(SECONDS)) {
                    words.set(i, words.get(i) + "s");
                }
                String node = valueOf("--node", typed, i);
                boolean valueMissing = i == words.size() - 1
                        && typed.get(i).equals("--node")
                        && !words.get(i).equals("--node");
                if (valueMissing || (!node.isEmpty() && !isProgram(node))) {
                    throw new ParameterException(
                            getSubcommands().getOrDefault(command, this),
                            "there is no option --node; did you mean --nodes (the cluster size) or --binary (the program)?");
                }
            }
        }
        return super.parseArgs(words.toArray(String[]::new));
    }

    /** Returns the value that the word at this index gives to the option, or an empty string. */
    private static String valueOf(String option, List<String> words, int index) {
        boolean inline = words.get(index).startsWith(option + "=");
        int start = inline ? index : index - 1;
        if (start > 0 && words.get(start - 1).equals("--arg")) {
            return "";
        }
        if (inline) {
            return words.get(index).substring(option.length() + 1);
        }
        return words.get(start).equals(option) ? words.get(index) : "";
    }

    private static boolean isProgram(String name) {
        return name.contains("/")
                || new File(name).isFile()
                || SearchPath.find(name).isPresent();
    }
}
