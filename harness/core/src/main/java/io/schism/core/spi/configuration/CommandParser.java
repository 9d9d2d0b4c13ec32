package io.schism.core.spi.configuration;

import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.base.spi.text.InputLimit;
import io.schism.core.spi.configuration.Section.Kind;
import io.schism.core.spi.configuration.Section.Overrides;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Parses command lines, files of variables, and shell scripts. Not thread-safe. */
final class CommandParser {
    private static final Pattern ASSIGNMENT = Pattern.compile("(?s)(?:-D|--?)?([A-Za-z_][\\w.-]*)\\+?=(.*)");
    private static final Pattern FLAG = Pattern.compile("--?([A-Za-z][\\w.-]*)");
    private static final Pattern VARIABLE = Pattern.compile("\\$(?:(\\w+)|[{(](\\w+)[})])");
    private static final Pattern MORE_FLAGS = Pattern.compile("(?i)\\$.*(?:opts|options|args|flags|extra|@)\\W*");
    private static final Pattern LOADS_VARIABLES = Pattern.compile("(?s)(?:source |\\. |(?:eval|export) [$`]).*");
    private static final Pattern EXPORTS_ALL = Pattern.compile("set .*(?:-[a-z]*a|allexport).*");

    private final ConfigurationParser parser;
    private final String program;

    /** The flags of commands such as {@code mkdir -p}, which a server in the same script does not inherit. */
    private final Set<Section.Entry> ofOtherCommands = Collections.newSetFromMap(new IdentityHashMap<>());

    private long expanded;

    /** What precedes each assignment that is being read, such as the dash of a list. */
    private String lead = "";

    CommandParser(ConfigurationParser parser, String program) {
        this.parser = parser;
        this.program = program;
    }

    /** Reads variables and commands. Each start of the system becomes a section with the variables so far. */
    void readScript(String text, Section section) {
        after("", () -> readCommands(text, section));
    }

    /** Reads assignments that each follow some text in the configuration. */
    void after(String text, Runnable reading) {
        String outer = lead;
        lead = text;
        try {
            reading.run();
        } finally {
            lead = outer;
        }
    }

    private void readCommands(String text, Section section) {
        int conditions = 0;
        boolean afterTest = false;
        List<List<String>> commands = ShellWords.commands(text);
        boolean needsExport = commands.stream().anyMatch(words -> start(words).isPresent())
                && commands.stream()
                        .noneMatch(words ->
                                EXPORTS_ALL.matcher(String.join(" ", words)).matches());
        Set<String> exported = commands.stream()
                .filter(CommandParser::exportsNames)
                .flatMap(List::stream)
                .collect(Collectors.toSet());
        for (List<String> words : commands) {
            String first = words.get(0);
            conditions += first.matches("if|case") ? 1 : first.matches("fi|esac") ? -1 : 0;
            if (words.size() > 1
                    && LOADS_VARIABLES.matcher(first + " " + words.get(1)).matches()) {
                section.refer(words.get(1), Overrides.VARIABLES);
            } else if ((conditions > 0 || afterTest) && start(words).isEmpty()) {
                words.stream()
                        .map(ASSIGNMENT::matcher)
                        .filter(Matcher::matches)
                        .forEach(maybe -> parser.add(section, maybe.group(1), "$" + maybe.group(1), Syntax.VARIABLE));
            } else if (exportsNames(words)) {
                words.stream()
                        .filter(name -> section.value(name).isEmpty())
                        .forEach(inherited -> readArguments(List.of(inherited), section));
            } else if (needsExport
                    && words.stream()
                            .allMatch(
                                    word -> word.matches("(?s)\\w+=.*") && !exported.contains(word.split("=", 2)[0]))) {
                int earlier = section.entries.size();
                readArguments(words, section);
                section.declare(earlier, Syntax.UNEXPORTED);
            } else {
                boolean exports = first.equals("export")
                        || (needsExport && words.stream().allMatch(word -> word.matches("(?s)\\w+=.*")));
                after(exports ? "export " : "", () -> run(words, section));
            }
            afterTest = first.matches("\\[\\[?|test");
        }
    }

    private static boolean exportsNames(List<String> words) {
        return words.get(0).equals("export") && words.stream().allMatch(word -> word.matches("\\w+"));
    }

    /** Reads one command, whose variables are in the section. */
    void run(List<String> words, Section section) {
        for (int i = 1; i < words.size() - 1; i++) {
            if (words.get(i).matches("-[a-z]*c") && words.get(i - 1).matches("-[a-z]+|(?:.*/)?(?:ba|a|da)?sh")) {
                readScript(words.get(i + 1), section);
                return;
            }
        }
        Optional<Integer> start = start(words);
        if (start.isEmpty()) {
            words.stream()
                    .filter(word -> word.matches("[^=]*\\.sh"))
                    .forEach(script -> section.refer(script, Overrides.NOTHING));
            int earlier = section.entries.size();
            readArguments(words, section);
            if (!words.isEmpty() && !words.get(0).matches("(?s)-.*|\\w+=.*|export")) {
                section.entries.stream()
                        .skip(earlier)
                        .filter(Section.Entry::flag)
                        .forEach(ofOtherCommands::add);
            }
            return;
        }
        Section server = parser.open(section.kind == Kind.KEYS ? nameIn(words) : section.name, Kind.SERVER);
        parser.count(section.entries.size());
        server.include(section);
        server.remove(0, ofOtherCommands::contains);
        int inherited = server.entries.size();
        server.replicas = section.replicas;
        section.replicas = 0; // another start in the same script is the same member
        List<String> launcher = words.subList(0, start.get());
        boolean inContainer = launcher.stream().anyMatch(word -> word.matches("(?:.*/)?(?:docker|podman)"));
        if (inContainer) {
            parser.runsOn(Platform.DOCKER);
        }
        server.image = inContainer ? imageIn(words.subList(0, start.get() + 1)) : section.image;
        server.container = inContainer ? DeployedContainer.UNKNOWN : section.container;
        readArguments(launcher, server);
        // The launcher's own flags are not the server's.
        server.remove(inherited, Section.Entry::flag);
        readFlags(words.subList(start.get() + 1, words.size()), server);
    }

    /** Reads the arguments of the system, among which a variable can stand for more flags. */
    void readFlags(List<String> words, Section server) {
        for (String word : readArguments(words, server)) {
            if (Section.PLACEHOLDER.matcher(word).lookingAt() && !isKnown(word, server)) {
                server.refer(word, Overrides.EVERYTHING);
            }
        }
    }

    /** Adds the flags and assignments among the words, and returns the other words. */
    List<String> readArguments(List<String> words, Section section) {
        List<String> others = new ArrayList<>();
        int next = 0;
        while (next < words.size()) {
            String word = words.get(next++);
            Matcher assignment = ASSIGNMENT.matcher(word);
            Matcher flag = FLAG.matcher(word);
            if (assignment.matches()) {
                parser.add(
                        section,
                        assignment.group(1),
                        expand(assignment.group(2), section),
                        word.startsWith("-") ? Syntax.FLAG : Syntax.VARIABLE,
                        Notation.assignment(lead + word.substring(0, assignment.start(1))));
            } else if (flag.matches()) {
                boolean hasValue = next < words.size()
                        && !words.get(next).matches("(?s)-(?!\\d+$).*")
                        && !MORE_FLAGS.matcher(words.get(next)).matches();
                parser.add(
                        section,
                        flag.group(1),
                        hasValue ? expand(words.get(next++), section) : "true",
                        Syntax.FLAG,
                        Notation.assignment(lead + word.substring(0, flag.start(1))));
            } else if (ConfigurationParser.TIMEOUT.matcher(word).find()) {
                // A variable that is passed on from elsewhere, or a key in an unknown syntax.
                parser.add(section, word, "$" + word, Syntax.VARIABLE);
            } else {
                others.add(word);
            }
        }
        return others;
    }

    /** Returns the index of the system's executable or image, unless a subcommand such as a proxy follows it. */
    private Optional<Integer> start(List<String> words) {
        return IntStream.range(0, words.size())
                .filter(i -> words.get(i).matches("(?:[^=]*/)?" + program + "(?::v?\\d[\\w.-]*|:latest)?"))
                .filter(i -> i + 1 == words.size() || words.get(i + 1).matches("(?s)[-${>].*|\\d>.*"))
                .filter(i -> !words.contains("--version") && !words.contains("--help"))
                .filter(i -> i == 0
                        || isLauncher(words.get(0), words.get(i - 1))
                        || (i + 1 < words.size() && isListing(words.subList(0, i)))
                        || (words.get(i).endsWith("bin/" + program) && i + 1 < words.size()))
                .boxed()
                .findFirst();
    }

    /** Distinguishes {@code exec etcd} from {@code mkdir /var/lib/etcd} and {@code docker run --name etcd}. */
    private static boolean isLauncher(String first, String previous) {
        return first.matches("(?:.*/)?(?:exec|env|sudo|nohup|nice|ionice|then|else|do|docker|podman|tini)|\\w+=.*")
                && !previous.matches("--(?:name|hostname|network|net)|-[uh]|mkdir|-p|start|enable|restart|stop|rm");
    }

    /** Returns whether the words before a command are a prompt, or the columns of {@code ps} or {@code pgrep}. */
    private static boolean isListing(List<String> before) {
        return before.getLast().matches("[\\d-]+:[\\d:.]+|.*[$#]")
                || (before.size() == 1 && before.get(0).matches("\\d+"));
    }

    /** Returns the image among the words of {@code docker run}, which end with the image or the executable. */
    private String imageIn(List<String> words) {
        String last = words.getLast();
        String previous = words.get(words.size() - 2);
        boolean executable = last.startsWith("/")
                || (last.equals(program) && previous.matches("[^-/=][^=]*" + program + "[^=/]*|\\$.*"));
        return executable ? previous : last;
    }

    private static String nameIn(List<String> words) {
        Matcher name = Pattern.compile("--name[= ](\\S+)").matcher(String.join(" ", words));
        return name.find() ? name.group(1) : "a member";
    }

    /** The flags in a variable were read with its assignment. */
    private boolean isKnown(String variable, Section section) {
        return !Section.PLACEHOLDER.matcher(expand(variable, section)).lookingAt();
    }

    /** Replaces the variables that the section sets. */
    private String expand(String value, Section section) {
        return VARIABLE.matcher(value).replaceAll(variable -> {
            String text = section.value(nameOf(variable))
                    .filter(any -> section.isFinal())
                    .orElse(variable.group());
            expanded += text.length();
            ConfigurationParser.require(InputLimit.ALIASED_LENGTH, expanded);
            return Matcher.quoteReplacement(text);
        });
    }

    private static String nameOf(MatchResult variable) {
        return Objects.requireNonNullElse(variable.group(1), variable.group(2));
    }
}
