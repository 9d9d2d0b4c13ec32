package io.schism.nightly.internal.assess;

import io.schism.base.spi.file.Sha256;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Short names for the targets of a campaign, such as {@code kraft 4.2.2 (your settings), local}. They are only for
 * people: the whole name, with every setting, enters the ids of failures, so files and commands keep it. Immutable.
 */
public final class TargetNames {
    public static final TargetNames NONE = new TargetNames(List.of());

    /** Settings of up to this many characters stay in a name. */
    private static final int MAX_SETTINGS = 32;

    private static final int DIGITS = 6;
    private static final Pattern BEFORE_SETTING = Pattern.compile(" (?=[\\w.-]+=)");

    /** The option, and a quote in any format's escapes. */
    private static final String IN_COMMAND = "(--target-name\\S{0,8}? ?\\S{0,8}?)?";

    /** The software whose name is shortened, and its short name. The longest is first, as it may contain another. */
    private final Map<String, String> shortNames =
            new TreeMap<>(Comparator.comparingInt(String::length).reversed().thenComparing(Comparator.naturalOrder()));

    /** A name without its environment, cut into its release and its settings. */
    private record Software(String name, String release, List<String> settings) {
        static Software of(String name) {
            List<String> parts = List.of(BEFORE_SETTING.split(name, -1));
            return new Software(name, parts.getFirst(), parts.subList(1, parts.size()));
        }

        boolean isLong() {
            return String.join(" ", settings).length() > MAX_SETTINGS;
        }
    }

    /** Names the targets, given their names without the environment. */
    public TargetNames(Collection<String> software) {
        Map<String, List<Software>> byRelease = software.stream()
                .distinct()
                .map(Software::of)
                .filter(Software::isLong)
                .collect(Collectors.groupingBy(Software::release));
        for (List<Software> alike : byRelease.values()) {
            alike.forEach(
                    one -> shortNames.put(one.name, one.release + " (your settings" + difference(one, alike) + ")"));
        }
    }

    /** Returns what tells a target from the others of its release: its own settings, or else a digest. */
    private static String difference(Software one, List<Software> alike) {
        List<String> own = new ArrayList<>(one.settings);
        own.removeIf(setting -> alike.stream().allMatch(other -> other.settings.contains(setting)));
        String text = String.join(" ", own);
        if (text.length() > MAX_SETTINGS) {
            return " #" + Sha256.ofText(one.name, DIGITS);
        }
        return text.isEmpty() ? "" : " with " + text;
    }

    /** Shortens the names in plain text. */
    public String shorten(String text) {
        return shorten(text, UnaryOperator.identity());
    }

    /** Shortens the names in a document that has escaped them. The value of {@code --target-name} stays whole. */
    public String shorten(String document, UnaryOperator<String> escape) {
        String text = document;
        for (Map.Entry<String, String> name : shortNames.entrySet()) {
            String brief = escape.apply(name.getValue());
            text = Pattern.compile(IN_COMMAND + Pattern.quote(escape.apply(name.getKey())))
                    .matcher(text)
                    .replaceAll(found -> Matcher.quoteReplacement(found.group(1) == null ? brief : found.group()));
        }
        return text;
    }

    /** Returns a line for each short name, with the settings that it stands for. */
    public List<String> describe() {
        return shortNames.entrySet().stream()
                .map(name -> name.getValue() + " has " + String.join(" ", Software.of(name.getKey()).settings))
                .toList();
    }
}
