package io.schism.core.spi.configuration;

import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.checkers.UsageException;
import io.schism.core.spi.configuration.Section.Overrides;
import io.schism.core.spi.configuration.UnitText.Line;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads one systemd unit into a section, as systemd.service(5) and systemd.exec(5) describe it. Single use. */
final class UnitParser {
    private static final String AMENDED = "the unit that it amends, which systemctl cat prints";

    private final ConfigurationParser parser;
    private final CommandParser commands;
    private final Optional<ReferencedFiles> files;
    private final UnitText unit;
    private final Section section;

    private final List<String> starts = new ArrayList<>();
    private final List<String> environment = new ArrayList<>();
    private final List<String> environmentFiles = new ArrayList<>();
    private final List<String> unset = new ArrayList<>();
    private final Map<String, String> variables = new LinkedHashMap<>();

    /** The keys that say nothing about the command or its variables, and those that systemd ignores. */
    private final Map<String, String> others = new LinkedHashMap<>();

    private boolean loadedAFile;

    UnitParser(
            ConfigurationParser parser,
            CommandParser commands,
            Optional<ReferencedFiles> files,
            UnitText unit,
            Section section) {
        this.parser = parser;
        this.commands = commands;
        this.files = files;
        this.unit = unit;
        this.section = section;
    }

    void read() {
        unit.lines().forEach(this::apply);
        if (starts.size() > 1 && !"oneshot".equals(others.get("Type"))) {
            throw new UsageException("has several ExecStart= commands, so systemd does not start it;"
                    + " put an empty ExecStart= above the one that counts");
        }
        collectVariables();
        if (parser.keepsAllKeys()) {
            others.forEach((key, value) -> parser.addVerbatim(section, key, value, Syntax.KEY));
        }
        List<List<String>> all = starts.stream().map(UnitParser::command).toList();
        if (!unit.whole() && !all.isEmpty()) {
            section.refer(AMENDED, Overrides.NOTHING); // before the server copies the section
        }
        commands.readService(variables, all, loadedAFile, section);
        if (!unit.whole() && all.isEmpty() && !section.entries.isEmpty()) {
            section.refer(AMENDED, Overrides.NOTHING);
        } else if (!parser.keepsAllKeys() && !all.isEmpty()) {
            // A program that embeds or wraps the system has a configuration of its own.
            section.refer("the configuration of " + all.getLast().getFirst(), Overrides.NOTHING);
        }
    }

    private void apply(Line line) {
        String value = unit.withSpecifiers(line.value());
        switch (line.isOfService() ? line.key() : "") {
            case "Environment" -> extend(environment, UnitWords.split(line.key(), value));
            case "UnsetEnvironment" -> extend(unset, UnitWords.split(line.key(), value));
            case "EnvironmentFile" -> extend(environmentFiles, value.isEmpty() ? List.of() : List.of(value));
            case "ExecStart" -> extend(starts, value.isEmpty() ? List.of() : List.of(value));
            case "Exec" -> {
                starts.clear();
                extend(starts, value.isEmpty() ? List.of() : List.of(value));
            }
            case "Image" -> section.image = value;
            default -> {
                // The section keeps a misplaced variable or flag from passing for one that the server gets.
                String key = line.isOfService() && line.key().matches("[A-Z][A-Za-z0-9]*")
                        ? line.key()
                        : (line.section().isEmpty() ? "no section" : line.section()) + "." + line.key();
                others.compute(key, (_, _) -> value.isEmpty() ? null : value);
            }
        }
    }

    /** An empty value resets a list. */
    private static void extend(List<String> list, List<String> more) {
        if (more.isEmpty()) {
            list.clear();
        }
        list.addAll(more);
    }

    /** The last assignment wins, and those in files come after all of the unit's own. */
    private void collectVariables() {
        for (String word : environment) {
            String[] sides = word.split("=", 2);
            if (sides.length == 2) {
                assign("Environment", sides[0], sides[1]);
            } else if (Section.PLACEHOLDER.matcher(word).lookingAt()) {
                section.refer(word, Overrides.VARIABLES);
            } else {
                others.put("Environment", word);
            }
        }
        for (String value : environmentFiles) {
            String file = value.replaceFirst("^-", "");
            Optional<String> content = files.flatMap(all -> all.read(file));
            if (content.isPresent()) {
                loadedAFile = true;
                // Other timeouts then belong in that file, since it overrides the unit.
                boolean hasTimeouts = ReferencedFiles.setsTimeouts(content.get());
                UnitWords.assignments(file, content.get()).forEach(each -> {
                    assign("EnvironmentFile", each.getKey(), each.getValue());
                    if (hasTimeouts) {
                        section.notations.put(each.getKey(), Notation.assignment(""));
                    }
                });
            } else if (value.startsWith("-")
                    && files.filter(all -> all.isAbsent(file)).isPresent()) {
                loadedAFile = true;
            } else {
                section.refer(file, Overrides.VARIABLES);
            }
        }
        variables.entrySet().removeIf(each -> unset.contains(each.getKey()) || unset.contains(each.toString()));
    }

    private void assign(String source, String name, String value) {
        if (name.matches("[A-Za-z_]\\w*")) {
            variables.put(name, value);
        } else {
            // Such a line may be the rest of a secret.
            others.put(source + "." + (name.matches("export \\w+|[\\w.-]{1,40}") ? name : "(no name)"), value);
        }
    }

    /** Returns the words of a command, without the prefixes that say how to run it. */
    private static List<String> command(String value) {
        String line = value.startsWith("--") ? value : value.replaceFirst("^[-@+!:|]+", "");
        String prefixes = value.substring(0, value.length() - line.length());
        List<String> words = new ArrayList<>(UnitWords.split("ExecStart", line));
        if (words.isEmpty()) {
            throw new UsageException("has an ExecStart= without a program");
        }
        if (words.stream().anyMatch(word -> word.matches("#(?:--?[\\w=.-]*)?"))) {
            throw new UsageException("has a comment within ExecStart=, which systemd passes on as arguments;"
                    + " give it a line of its own");
        }
        if (prefixes.contains("@") && words.size() > 1) {
            words.remove(1); // the name of the process
        }
        if (prefixes.contains(":")) {
            words.replaceAll(word -> word.replace("$", "$$"));
        }
        return prefixes.contains("|") ? List.of("sh", "-c", String.join(" ", words)) : words;
    }
}
