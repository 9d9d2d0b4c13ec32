package io.schism.core.spi.configuration;

import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.core.spi.configuration.Section.Kind;
import io.schism.core.spi.configuration.Section.Overrides;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Parses command lines, files of variables, and shell scripts. Not thread-safe. */
final class CommandParser {
    private static final Pattern ASSIGNMENT = Pattern.compile("(?s)(?:-D|--?)?([A-Za-z_][\\w.-]*)\\+?=(.*)");
    private static final Pattern FLAG = Pattern.compile("--?([A-Za-z][\\w.-]*)");
    private static final Pattern MORE_FLAGS = Pattern.compile("(?i)\\$.*(?:opts|options|args|flags|extra|@)\\W*");
    private static final Pattern LOADS_VARIABLES = Pattern.compile("(?s)(?:source |\\. |(?:eval|export) [$`]).*");
    private static final Pattern EXPORTS_ALL = Pattern.compile("set .*(?:-[a-z]*a|allexport).*");

    private static final String FILE_TEST = "(?:if )?(?:\\[\\[?|test) -[efrs] ";
    private static final int MAX_SCRIPTS = 16;

    /** A variable among a server's arguments that has no value yet. */
    private record Unknown(Section server, String word, boolean splits) {}

    private final ConfigurationParser parser;
    private final Variables variables;
    private final String program;
    private final Optional<ReferencedFiles> files;

    /** The flags of commands such as {@code mkdir -p}, which a server in the same script does not inherit. */
    private final Set<Section.Entry> ofOtherCommands = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The sections whose command shows which variables count. */
    private final Set<Section> commanded = new HashSet<>();

    private final List<Unknown> unknown = new ArrayList<>();

    /** The script that is being read; empty if no shell runs the command. */
    private String script = "";

    /** Whether systemd has expanded the words that are being read. */
    private boolean literal;

    private int scripts;

    /** What precedes each assignment that is being read, such as the dash of a list. */
    private String lead = "";

    CommandParser(ConfigurationParser parser, Variables variables, String program, Optional<ReferencedFiles> files) {
        this.parser = parser;
        this.variables = variables;
        this.program = program;
        this.files = files;
    }

    /** Reads variables and commands. Each start of the system becomes a section with the variables so far. */
    void readScript(String text, Section section) {
        readScript(text, ShellWords.commands(text), section);
    }

    private void readScript(String text, List<List<String>> commands, Section section) {
        within(text, false, () -> after("", () -> readCommands(withLoadedFiles(commands), section)));
    }

    private void within(String text, boolean expanded, Runnable reading) {
        String outerScript = script;
        boolean outerLiteral = literal;
        script = text;
        literal = expanded;
        try {
            reading.run();
        } finally {
            script = outerScript;
            literal = outerLiteral;
        }
    }

    /**
     * Reads the variables and the commands of a systemd service.
     *
     * @param complete whether a variable that it lacks is known to be unset
     */
    void readService(Map<String, String> environment, List<List<String>> commands, boolean complete, Section section) {
        boolean direct = commands.stream().anyMatch(words -> start(words).isPresent());
        environment.forEach((name, value) -> {
            section.notations.putIfAbsent(name, Notation.assignment("Environment="));
            if (direct && !variables.isOfSystem(name)) {
                variables.hold(name, value.strip(), Syntax.VARIABLE);
                parser.addVerbatim(section, name, value.strip(), Syntax.VARIABLE);
            } else {
                parser.add(section, name, value, Syntax.VARIABLE);
            }
        });
        for (List<String> command : commands) {
            commanded.add(section);
            List<String> words = command.stream()
                    .flatMap(word -> variables.expandInUnit(word, complete, section).stream())
                    .toList();
            within("", true, () -> run(words, section));
        }
    }

    /** Replaces each command that loads a file with the file's commands, if it is at hand. */
    private List<List<String>> withLoadedFiles(List<List<String>> commands) {
        List<List<String>> all = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            List<String> words = commands.get(i);
            if (words.equals(List.of("then"))) {
                continue;
            }
            int at = words.getFirst().equals("then") ? 1 : 0;
            Optional<String> text = words.size() == at + 2 && words.get(at).matches("source|\\.")
                    ? scriptAt(words.getLast())
                    : Optional.empty();
            if (text.isEmpty()) {
                all.add(words);
                continue;
            }
            if (!all.isEmpty()
                    && String.join(" ", all.getLast())
                            .matches(FILE_TEST + Pattern.quote(words.getLast()) + "(?: ]]?)?")) {
                // The file exists, so what depends on that is certain.
                boolean block = all.removeLast().getFirst().equals("if");
                if (block && i + 1 < commands.size() && commands.get(i + 1).equals(List.of("fi"))) {
                    i++;
                } else if (block) {
                    all.addAll(withLoadedFiles(ShellWords.commands(text.get())));
                    all.add(List.of("if"));
                    continue;
                }
            }
            all.addAll(withLoadedFiles(ShellWords.commands(text.get())));
        }
        return all;
    }

    private Optional<String> scriptAt(String path) {
        return files.filter(_ -> scripts++ < MAX_SCRIPTS).flatMap(all -> all.read(path));
    }

    /** Reads the script that a command runs, if it is at hand and starts the system. Returns whether it did. */
    private boolean readWrapper(List<String> words, Section section) {
        int at = words.size() > 1 && words.getFirst().matches("(?:.*/)?(?:ba|a|da)?sh|exec") ? 1 : 0;
        if (words.isEmpty() || section.kind == Kind.SERVER || !words.get(at).matches("[^=]*\\.sh")) {
            return false;
        }
        String text = scriptAt(words.get(at)).orElse("");
        List<String> arguments = words.subList(at + 1, words.size());
        List<List<String>> commands = ShellWords.commands(text).stream()
                .map(command -> command.stream()
                        .flatMap(word -> word.matches("\\$(?:[@*]|\\{[@*]})") ? arguments.stream() : Stream.of(word))
                        .toList())
                .filter(command -> !command.isEmpty())
                .toList();
        if (commands.stream().noneMatch(command -> start(command).isPresent())) {
            return false;
        }
        readScript(text, commands, section);
        return true;
    }

    /** Returns whether a command shows which variables of a section count. */
    boolean hasCommand(Section section) {
        return commanded.contains(section);
    }

    /** Reads the flags in variables that a server has got after its command was read, as from a ConfigMap. */
    void expandLateVariables() {
        for (Unknown each : List.copyOf(unknown)) {
            each.server.resolve(new Section.Reference(each.word, Overrides.EVERYTHING, false));
            variables
                    .flags(each.word, each.splits, each.server)
                    .ifPresentOrElse(
                            flags -> readFlags(flags, each.server),
                            () -> each.server.refer(each.word, Overrides.EVERYTHING));
        }
    }

    /** Returns the names of the variables that may hold more flags of a server. */
    List<String> unknownVariables() {
        return unknown.stream()
                .flatMap(each -> Variables.nameOf(each.word).stream())
                .toList();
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

    private void readCommands(List<List<String>> commands, Section section) {
        int conditions = 0;
        boolean afterTest = false;
        boolean needsExport = commands.stream().anyMatch(words -> start(words).isPresent())
                && commands.stream()
                        .noneMatch(words ->
                                EXPORTS_ALL.matcher(String.join(" ", words)).matches());
        Set<String> exported = commands.stream()
                .filter(CommandParser::exportsNames)
                .flatMap(List::stream)
                .collect(Collectors.toCollection(HashSet::new));
        if (needsExport) {
            ServerKeys.keys(section, Syntax.VARIABLE).forEach(exported::add); // those that the script inherits
        }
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
            if (readWrapper(words, section)) {
                return;
            }
            words.stream()
                    .filter(word -> word.matches("[^=]*\\.sh"))
                    .forEach(path -> section.refer(path, Overrides.NOTHING));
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
        commanded.add(section);
        Section server = parser.open(section.kind == Kind.KEYS ? nameIn(words) : section.name, Kind.SERVER);
        parser.count(section.entries.size());
        server.include(section);
        server.remove(0, ofOtherCommands::contains);
        int inherited = server.entries.size();
        server.replicas = section.replicas;
        section.replicas = 0; // another start in the same script is the same member
        List<String> launcher = words.subList(0, start.get());
        boolean inContainer = launcher.stream().anyMatch(Launchers::isEngine);
        if (inContainer) {
            parser.runsOn(Platform.DOCKER);
            // A container gets only the variables that the command names.
            server.entries.replaceAll(entry -> entry.syntax() != Syntax.VARIABLE
                            || launcher.stream()
                                    .anyMatch(word ->
                                            word.matches("--env-host|(?:--env=|-e)?" + Pattern.quote(entry.key())))
                    ? entry
                    : new Section.Entry(entry.key(), entry.value(), Syntax.UNEXPORTED));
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
        List<String> arguments = words.stream()
                .flatMap(word -> (expands(word)
                                ? variables.flags(word, splits(word), server)
                                : Optional.<List<String>>empty())
                        .orElse(List.of(word)).stream())
                .toList();
        for (String word : readArguments(arguments, server)) {
            if (Section.PLACEHOLDER.matcher(word).lookingAt() && !isKnown(word, server)) {
                server.refer(word, Overrides.EVERYTHING);
                if (expands(word)) {
                    unknown.add(new Unknown(server, word, splits(word)));
                }
            } else if (literal && !word.isEmpty() && parser.keepsAllKeys()) {
                parser.addVerbatim(server, "an argument that is no flag", word, Syntax.KEY);
            }
        }
    }

    /** Without a shell, only Kubernetes fills in a container's own variables; Compose takes those of its host. */
    private boolean expands(String word) {
        return !literal && !variables.isOfHost(word) && (!script.isEmpty() || word.startsWith("$("));
    }

    private boolean splits(String word) {
        return !script.isEmpty() && word.startsWith("$") && !script.contains('"' + word + '"');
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
                boolean appends = word.charAt(assignment.end(1)) == '+'
                        && !word.startsWith("-")
                        && assignment.group(2).matches("(?s)(?!.*\\s-D)\\s+-.*");
                String value = (appends ? "${" + assignment.group(1) + "}" : "") + assignment.group(2);
                parser.add(
                        section,
                        assignment.group(1),
                        word.startsWith("-") ? valueOfFlag(value, section) : expand(value, section),
                        word.startsWith("-") ? Syntax.FLAG : Syntax.VARIABLE,
                        Notation.assignment(lead + word.substring(0, assignment.start(1))));
            } else if (flag.matches()) {
                boolean hasValue = next < words.size()
                        && !words.get(next).matches("(?s)-(?!\\d+$).*")
                        && !MORE_FLAGS.matcher(words.get(next)).matches();
                parser.add(
                        section,
                        flag.group(1),
                        hasValue ? valueOfFlag(words.get(next++), section) : "true",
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
                        || Launchers.runs(words, i)
                        || (i + 1 < words.size() && isListing(words.subList(0, i)))
                        || (words.get(i).endsWith("bin/" + program) && i + 1 < words.size()))
                .boxed()
                .findFirst();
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

    /** Returns whether a variable has a value that is no flag. */
    private boolean isKnown(String variable, Section section) {
        return expands(variable)
                ? !expand(variable, section).matches("(?s)(?:[-$`]|\\{[{%]|<%).*")
                : Variables.nameOf(variable)
                        .flatMap(section::value)
                        .filter(_ -> !variables.isOfHost(variable))
                        .filter(value -> !literal && section.isFinal() && !value.matches("(?s)[-$].*"))
                        .isPresent();
    }

    private String valueOfFlag(String value, Section section) {
        if (section.kind == Kind.SERVER && fillsIn(value)) {
            variables.noteInFlag(value);
        }
        return expand(value, section);
    }

    private String expand(String value, Section section) {
        return fillsIn(value) ? variables.expand(value, section) : value;
    }

    /** Returns whether a shell or Kubernetes replaces the container's own variables in a value. */
    private boolean fillsIn(String value) {
        return !literal && (!script.isEmpty() || value.contains("$("));
    }
}
