package io.schism.core.spi.configuration;

import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.checkers.UsageException;
import io.schism.core.spi.configuration.Section.Entry;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Expands the variables of a section in its commands, and remembers which ones they have used. Not thread-safe. */
final class Variables {
    private static final Pattern VARIABLE = Pattern.compile("\\$?\\$(?:(\\w+)|[{(](\\w+)(?:(:?-)([^{}]*+)(?=}))?[})])");
    private static final Pattern WHOLE_WORD = Pattern.compile("\\$?\\$(?:(\\w+)|[{(](\\w+)(?::?-)?[})])");
    private static final Pattern IN_UNIT = Pattern.compile("\\$\\$|\\$\\{(\\w+)}");

    /** A JVM or its start script reads system properties from variables that no command names. */
    private static final Pattern FLAGS = Pattern.compile("(?s)(?!.*\\s-D)(?:\\$\\S++\\s++)*+--?[a-z].*");

    private static final Pattern SEVERAL_WORDS = Pattern.compile("(?s)-(?:[^=\\s]*+\\s|.*\\s-).*");

    private final String program;
    private final Set<String> holders = new HashSet<>();
    private final Set<String> used = new HashSet<>();
    private final Set<String> inValuesOfFlags = new HashSet<>();
    private final ExpandedText expanded = new ExpandedText();

    /** The variables that Compose takes from its host before a shell sees the command that is being read. */
    private Set<String> ofHost = Set.of();

    Variables(String program) {
        this.program = program;
    }

    /** Returns whether a key is a variable that holds flags, which then count only if a command expands it. */
    boolean hold(String key, String value, Syntax syntax) {
        boolean holds = syntax != Syntax.FLAG
                && key.matches(syntax == Syntax.KEY ? "[A-Z][A-Z0-9_]*" : "\\w+")
                && FLAGS.matcher(value).matches();
        if (holds) {
            holders.add(key);
        }
        return holds;
    }

    boolean holdsFlags(Entry entry) {
        return !entry.flag()
                && holders.contains(entry.key())
                && FLAGS.matcher(entry.value()).matches();
    }

    /** Returns whether a command has taken the flags in a variable, so that it means nothing itself. */
    boolean isSpent(Entry entry) {
        return !entry.flag() && holders.contains(entry.key()) && used.contains(entry.key());
    }

    /** Returns whether a variable has filled in a flag, and is none that the system reads itself. */
    boolean onlyFillsAFlag(Entry entry) {
        return !entry.flag() && inValuesOfFlags.contains(entry.key()) && !isOfSystem(entry.key());
    }

    boolean isOfSystem(String name) {
        return name.toLowerCase(Locale.ROOT).startsWith(program + "_");
    }

    /** Returns the name of the variable that is the whole word. */
    static Optional<String> nameOf(String word) {
        return Optional.of(WHOLE_WORD.matcher(word)).filter(Matcher::matches).map(Variables::name);
    }

    /**
     * Returns the flags for which a word stands; empty if it is no known variable with flags.
     *
     * @param splits whether the variable's value becomes several words
     * @throws UsageException if the system would get several words as one argument
     */
    Optional<List<String>> flags(String word, boolean splits, Section section) {
        return nameOf(word)
                .filter(holders::contains)
                .flatMap(name -> value(name, section))
                .filter(value -> value.isEmpty() || FLAGS.matcher(value).matches())
                .map(value -> splits ? ShellWords.words(value) : List.of(oneArgument(word, value)));
    }

    /** Reads a command in which these variables are the container's only after a doubled dollar sign. */
    void leaveToHost(Set<String> names, Runnable reading) {
        Set<String> outer = ofHost;
        ofHost = names;
        try {
            reading.run();
        } finally {
            ofHost = outer;
        }
    }

    /** Returns whether a word is a variable that the host fills in, whatever value the container has. */
    boolean isOfHost(String word) {
        Matcher variable = VARIABLE.matcher(word);
        return variable.matches() && !word.startsWith("$$") && ofHost.contains(name(variable));
    }

    /** Replaces the variables that the section sets. */
    String expand(String text, Section section) {
        return VARIABLE.matcher(text).replaceAll(variable -> Matcher.quoteReplacement(expand(variable, section)));
    }

    private String expand(MatchResult variable, Section section) {
        if (isOfHost(variable.group())) {
            return variable.group();
        }
        String name = name(variable);
        Optional<String> value = value(name, section);
        if (value.isPresent()) {
            return value.get().isEmpty() && ":-".equals(variable.group(3)) ? variable.group(4) : value.get();
        }
        // The default does not apply to a variable that is set, even if it is unknown to what.
        return variable.group(3) != null && section.has(name) ? "${" + name + "}" : variable.group();
    }

    /** Notes the variables in the value of a flag of the system. */
    void noteInFlag(String text) {
        VARIABLE.matcher(text)
                .results()
                .filter(variable -> !isOfHost(variable.group()))
                .map(Variables::name)
                .forEach(inValuesOfFlags::add);
    }

    /**
     * Expands a word as systemd does: {@code $A} only as a whole word, which it splits, and <code>${A}</code> anywhere.
     *
     * @param complete whether a variable that the section lacks is known to be unset
     */
    List<String> expandInUnit(String word, boolean complete, Section section) {
        if (word.matches("\\$\\w+")) {
            noteInFlag(word);
            return value(word.substring(1), section)
                    .map(value -> UnitWords.split(word, value))
                    .orElse(complete && section.isFinal() ? List.of() : List.of(word));
        }
        String text = IN_UNIT.matcher(word).replaceAll(variable -> {
            if (variable.group(1) == null) {
                return "\\$";
            }
            inValuesOfFlags.add(variable.group(1));
            return Matcher.quoteReplacement(value(variable.group(1), section).orElse(variable.group()));
        });
        return List.of(nameOf(word).isPresent() ? oneArgument(word, text) : text);
    }

    private String oneArgument(String word, String value) {
        if (SEVERAL_WORDS.matcher(value).matches()) {
            throw new UsageException("passes the flags in " + word + " as one argument, so " + program
                    + " does not get them; write them as separate arguments");
        }
        return value;
    }

    private Optional<String> value(String name, Section section) {
        // A script collects its flags by assigning a variable again and again.
        Optional<String> value = (holders.contains(name)
                        ? section.entries.reversed().stream()
                                .filter(entry -> !entry.flag() && entry.key().equals(name))
                                .findFirst()
                                .map(Entry::value)
                        : section.value(name))
                .filter(_ -> section.isFinal());
        value.ifPresent(text -> {
            used.add(name);
            expanded.add(text);
        });
        return value;
    }

    private static String name(MatchResult variable) {
        return Objects.requireNonNullElse(variable.group(1), variable.group(2));
    }
}
