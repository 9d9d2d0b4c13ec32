package io.schism.api.system;

import io.schism.checkers.UsageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The values of {@code --set} that a seed chooses from. Immutable.
 *
 * <pre>{@code
 * SettingSpace.EMPTY
 *         .always("pre-vote", "on", "off")
 *         .sometimes("batch-size", "1", "8")
 * }</pre>
 *
 * <p>Each draw first decides how many of the optional settings it uses, from none to half of them, as in swarm testing
 * (Groce et al., ISSTA 2012). A feature that hides a bug is thus often off.
 */
public final class SettingSpace {

    /** The space whose only draw is empty. */
    public static final SettingSpace EMPTY = new SettingSpace(List.of());

    private static final double[] OPTIONAL_SHARES = {0, 0.15, 0.3, 0.5};

    private final List<Choice> choices;

    private record Choice(boolean optional, List<Map<String, String>> alternatives) {
        Map<String, String> usual() {
            return optional ? Map.of() : alternatives.get(0);
        }

        Stream<String> names() {
            return alternatives.stream().flatMap(settings -> settings.keySet().stream());
        }
    }

    private SettingSpace(List<Choice> choices) {
        this.choices = choices;
    }

    /** Adds a setting that every draw has. The first value is the usual one; repeat a value to make it more likely. */
    public SettingSpace always(String name, String... values) {
        return always(alternatives(name, values));
    }

    /** Like {@link #always(String, String...)}, for settings that depend on each other. A draw has one of the maps. */
    public SettingSpace always(List<Map<String, String>> alternatives) {
        return with(false, alternatives);
    }

    /** Adds a setting that about a quarter of the draws have. The others leave it at its default. */
    public SettingSpace sometimes(String name, String... values) {
        return sometimes(alternatives(name, values));
    }

    /** Like {@link #sometimes(String, String...)}, for settings that depend on each other. */
    public SettingSpace sometimes(List<Map<String, String>> alternatives) {
        return with(true, alternatives);
    }

    private static List<Map<String, String>> alternatives(String name, String... values) {
        return Stream.of(values).map(value -> Map.of(name, value)).toList();
    }

    private SettingSpace with(boolean optional, List<Map<String, String>> alternatives) {
        Choice choice =
                new Choice(optional, alternatives.stream().map(Map::copyOf).toList());
        if (alternatives.isEmpty() || choice.names().anyMatch(names()::contains)) {
            throw new UsageException("add each setting once, with at least one value: " + alternatives);
        }
        return new SettingSpace(
                Stream.concat(choices.stream(), Stream.of(choice)).toList());
    }

    /** Returns the names of all settings that a draw can have. */
    public Set<String> names() {
        return choices.stream().flatMap(Choice::names).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns whether some draw gives a setting this value. */
    public boolean offers(String name, String value) {
        return choices.stream()
                .flatMap(choice -> choice.alternatives().stream())
                .anyMatch(settings -> value.equals(settings.get(name)));
    }

    /** Returns the draw with the usual values and no optional setting. */
    public Map<String, String> usual() {
        Map<String, String> settings = new TreeMap<>();
        choices.forEach(choice -> settings.putAll(choice.usual()));
        return settings;
    }

    /** Draws settings. The result depends only on the state of the generator. */
    public Map<String, String> draw(RandomGenerator random) {
        double share = OPTIONAL_SHARES[random.nextInt(OPTIONAL_SHARES.length)];
        Map<String, String> settings = new TreeMap<>();
        for (Choice choice : choices) {
            if (!choice.optional() || random.nextDouble() < share) {
                settings.putAll(choice.alternatives()
                        .get(random.nextInt(choice.alternatives().size())));
            }
        }
        return settings;
    }

    /**
     * Returns the draws that a shrinker should try instead of one: without its optional settings, and then without
     * each.
     */
    public List<Map<String, String>> simplerThan(Map<String, String> drawn) {
        Map<String, String> plain = new TreeMap<>(drawn);
        List<Map<String, String>> simpler = new ArrayList<>();
        for (Choice choice : choices) {
            if (choice.optional()) {
                Map<String, String> without = new TreeMap<>(drawn);
                choice.names().forEach(without::remove);
                choice.names().forEach(plain::remove);
                simpler.add(without);
            }
        }
        simpler.add(0, plain);
        return simpler.stream().distinct().filter(other -> !other.equals(drawn)).toList();
    }
}
