package io.schism.etcd.spi.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One flag or one feature gate on etcd's command line.
 *
 * @param name the flag without dashes, or the gate
 * @param words the flag, followed by its value if that is a separate word
 */
public record EtcdArgument(String name, List<String> words) {
    private static final Pattern FLAG = Pattern.compile("--?([a-zA-Z][^=]*)(?:=(.*))?", Pattern.DOTALL);
    private static final String GATES = "feature-gates";

    /** Splits a command line into its flags, and a list of feature gates into single ones. */
    public static List<EtcdArgument> parse(List<String> words) {
        return flags(words).stream().flatMap(EtcdArgument::gatesOrSelf).toList();
    }

    /** Returns a command line without some flags and gates. */
    static List<String> without(Set<String> names, List<String> words) {
        return flags(words).stream()
                .flatMap(flag -> flag.gatesOrSelf().anyMatch(part -> names.contains(part.name))
                        ? flag.gatesOrSelf().filter(part -> !names.contains(part.name))
                        : Stream.of(flag))
                .flatMap(flag -> flag.words.stream())
                .toList();
    }

    private static List<EtcdArgument> flags(List<String> words) {
        List<EtcdArgument> flags = new ArrayList<>();
        for (int start = 0, end = 1; start < words.size(); end++) {
            if (end == words.size() || FLAG.matcher(words.get(end)).matches()) {
                Matcher flag = FLAG.matcher(words.get(start));
                flags.add(
                        new EtcdArgument(flag.matches() ? flag.group(1) : "", List.copyOf(words.subList(start, end))));
                start = end;
            }
        }
        return flags;
    }

    private Stream<EtcdArgument> gatesOrSelf() {
        if (!name.equals(GATES)) {
            return Stream.of(this);
        }
        return Stream.of(String.join("=", words).replaceFirst("^[^=]*=?", "").split(","))
                .map(gate -> new EtcdArgument(gate.replaceFirst("=.*", ""), List.of("--" + GATES + "=" + gate)));
    }

    /** Returns the name as the user knows it, without a value: {@code --max-wals} or {@code --feature-gates=Name}. */
    public String label() {
        return words.get(0).startsWith("--" + GATES + "=") ? "--" + GATES + "=" + name : "--" + name;
    }
}
