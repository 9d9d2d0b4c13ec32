package io.schism.core.spi.configuration;

import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.InputException;
import io.schism.core.spi.configuration.Section.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * How a configuration writes the timeouts, or would write them beside its other keys. It holds no value of the
 * configuration. Immutable.
 */
public final class TimeoutSpelling {
    /** The last two words of a key, by which it is recognized under any prefix and in any case. */
    private static final Pattern LAST_WORDS = Pattern.compile("(.*?)([A-Za-z]+)[-_.]([A-Za-z]+)");

    /** A key as the user writes it; the unit follows a number of milliseconds. */
    private record Key(String name, Notation notation, String unit) {}

    private final DeploymentProfile deployment;
    private final String program;

    /** The user's keys, by those that the deployment suggests. */
    private final Map<String, Key> keys;

    private TimeoutSpelling(DeploymentProfile deployment, String program, Map<String, Key> keys) {
        this.deployment = deployment;
        this.program = program;
        this.keys = Map.copyOf(keys);
    }

    /**
     * Returns how a member would write each key that its deployment suggests; empty if nothing shows that.
     *
     * @param isTimeout tells whether an entry sets a timeout
     * @param ofServer tells whether the server itself reads a key
     */
    static Optional<TimeoutSpelling> of(
            Section member,
            DeploymentProfile deployment,
            String program,
            Predicate<Entry> isTimeout,
            Predicate<String> ofServer) {
        List<Entry> suggested = suggested(deployment, deployment.defaults(), program);
        Map<String, Entry> stated = new LinkedHashMap<>();
        for (Entry wanted : suggested) {
            Predicate<String> named =
                    lastWords(wanted.key()).map(Pattern::asPredicate).orElse(_ -> false);
            member.entries.stream()
                    .filter(own -> named.test(own.key()) && isTimeout.test(own) == isTimeout.test(wanted))
                    .reduce((_, later) -> later)
                    .ifPresent(own -> stated.put(wanted.key(), own));
        }
        Optional<Map.Entry<String, Entry>> sibling = stated.entrySet().stream()
                .filter(each -> isTimeout.test(each.getValue()))
                .findFirst();
        Optional<Entry> neighbor = neighbor(member, ofServer)
                .filter(_ ->
                        suggested.stream().filter(isTimeout).map(Entry::key).allMatch(ofServer));
        Map<String, Key> keys = new LinkedHashMap<>();
        for (Entry wanted : suggested) {
            Entry own = stated.get(wanted.key());
            boolean timeout = isTimeout.test(wanted);
            Optional<Key> key;
            if (own != null) {
                // Another key keeps the user's value.
                key = key(member, own, own.key(), wanted).filter(_ -> timeout);
            } else if (sibling.isPresent()) {
                Entry model = sibling.get().getValue();
                key = beside(model.key(), sibling.get().getKey(), wanted.key())
                        // An installer may have no key for anything but the timeouts.
                        .filter(name -> timeout || ofServer.test(model.key()) || name.endsWith(wanted.key()))
                        .flatMap(name -> key(member, model, name, wanted));
            } else {
                key = neighbor.flatMap(model -> key(member, model, inSyntax(wanted.key(), model, program), wanted));
            }
            if (timeout && (key.isEmpty() || !wanted.value().matches("\\d+(?:ms)?"))) {
                return Optional.empty();
            }
            key.ifPresent(found -> keys.put(wanted.key(), found));
        }
        return Optional.of(new TimeoutSpelling(deployment, program, keys)).filter(_ -> !keys.isEmpty());
    }

    /**
     * Writes variables as the services of a Compose file write those with the same first word.
     *
     * @return one line per variable; in a map if the file has no such variable, or cannot be parsed
     */
    public static List<String> ofVariables(Map<String, String> variables, String composeFile, String program) {
        List<Section> sections;
        try {
            sections = ConfigurationParser.parse(composeFile, program, Optional.empty());
        } catch (InputException unreadable) {
            sections = List.of();
        }
        List<String> lines = new ArrayList<>();
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            String family = variable.getKey().replaceFirst("_.*", "_");
            Notation notation = sections.stream()
                    .flatMap(section -> section.notations.entrySet().stream())
                    .filter(each -> each.getKey().startsWith(family))
                    .map(Map.Entry::getValue)
                    .findFirst()
                    .orElse(Notation.YAML);
            lines.add(notation.format(variable.getKey(), variable.getValue()));
        }
        return lines;
    }

    /** Returns the text that gives a member these timeouts. */
    public String format(Timeouts timeouts) {
        StringBuilder text = new StringBuilder();
        boolean inCommand = false;
        for (Entry wanted : suggested(deployment, timeouts, program)) {
            Key key = keys.get(wanted.key());
            if (key != null) {
                text.append(text.isEmpty() ? "" : inCommand && key.notation.isArgument() ? " " : "\n")
                        .append(key.notation.format(key.name, wanted.value() + key.unit));
                inCommand = key.notation.isArgument();
            }
        }
        return text.toString();
    }

    private static List<Entry> suggested(DeploymentProfile deployment, Timeouts timeouts, String program) {
        return ConfigurationParser.parse(deployment.configuration(timeouts), program, Optional.empty()).stream()
                .flatMap(section -> section.entries.stream())
                .filter(entry -> !entry.value().isEmpty())
                .toList();
    }

    /** Returns a key of the server in the syntax that the member uses most, preferring variables. */
    private static Optional<Entry> neighbor(Section member, Predicate<String> ofServer) {
        return member.entries.stream()
                .filter(entry -> entry.syntax() != Syntax.UNEXPORTED && ofServer.test(entry.key()))
                .collect(Collectors.groupingBy(Entry::syntax, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .max(Comparator.<List<Entry>>comparingInt(List::size)
                        .thenComparing(same -> same.getFirst().syntax() == Syntax.VARIABLE))
                .map(List::getFirst);
    }

    /** Returns a key in the notation of the model. */
    private static Optional<Key> key(Section member, Entry model, String name, Entry wanted) {
        // Unless the key has dots of its own, they separate the levels of a document.
        String last = wanted.key().contains(".") ? name : name.substring(name.lastIndexOf('.') + 1);
        boolean needsUnit = wanted.value().matches("\\d+")
                && ConfigurationParser.TIMEOUT.matcher(model.key()).find()
                && model.value().matches("[\\d.]+m?s");
        // A server's own file has typed values, so the quotes of a string would make it reject a number.
        boolean typed = model.syntax() == Syntax.KEY
                && !ConfigurationParser.TIMEOUT.matcher(model.key()).find();
        return Optional.ofNullable(member.notations.get(model.key()))
                .map(notation -> typed ? notation.unquoted() : notation)
                .map(notation -> new Key(last, notation, needsUnit ? "ms" : ""));
    }

    /** Matches the last words of a suggested key at the end of the user's; the groups are the words and the separator. */
    private static Optional<Pattern> lastWords(String suggested) {
        return words(suggested)
                .map(words -> Pattern.compile("(?i)(" + words.group(2) + ")([-_.]?)(" + words.group(3) + ")$"));
    }

    private static Optional<Matcher> words(String key) {
        return Optional.of(LAST_WORDS.matcher(key)).filter(Matcher::matches);
    }

    /** Names a key as the user names another: {@code etcd_heartbeat_interval} beside {@code etcd_election_timeout}. */
    private static Optional<String> beside(String own, String ownSuggested, String wanted) {
        if (wanted.contains(".") && own.endsWith(ownSuggested)) {
            return Optional.of(own.substring(0, own.length() - ownSuggested.length()) + wanted);
        }
        Optional<String> head = words(ownSuggested).map(words -> words.group(1));
        return words(wanted)
                .filter(words -> head.equals(Optional.of(words.group(1))))
                .flatMap(words -> lastWords(ownSuggested)
                        .map(pattern -> pattern.matcher(own))
                        .filter(Matcher::find)
                        .map(model -> own.substring(0, model.start())
                                + inCase(words.group(2), model.group(1))
                                + model.group(2)
                                + inCase(words.group(3), model.group(3))));
    }

    private static String inCase(String word, String model) {
        String upper = word.toUpperCase(Locale.ROOT);
        String lower = word.toLowerCase(Locale.ROOT);
        if (model.equals(model.toUpperCase(Locale.ROOT))) {
            return upper;
        }
        return Character.isUpperCase(model.charAt(0)) ? upper.charAt(0) + lower.substring(1) : lower;
    }

    /** Names a key of the server for the syntax of the model. A property has the same name in each. */
    private static String inSyntax(String wanted, Entry model, String program) {
        if (wanted.contains(".")) {
            return wanted;
        }
        String flag = wanted.toLowerCase(Locale.ROOT).replace('_', '-').replace(program + "-", "");
        return model.syntax() == Syntax.VARIABLE
                ? (program + "-" + flag).toUpperCase(Locale.ROOT).replace('-', '_')
                : flag;
    }
}
