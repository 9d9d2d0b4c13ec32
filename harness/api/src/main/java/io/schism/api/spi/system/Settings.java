package io.schism.api.spi.system;

import io.schism.base.InputException;
import io.schism.base.spi.input.Spelling;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.UsageException;
import io.schism.nemesis.plan.Parameter;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The validated settings of a system: its defaults, overridden by {@code --set key=value}. Immutable. */
public final class Settings {
    private final Map<String, Object> values = new LinkedHashMap<>();
    private final Map<String, String> texts = new LinkedHashMap<>();

    private Settings() {}

    /**
     * Validates the given values and fills in the defaults. Ignores {@link Upgrades#TO} unless it is declared.
     *
     * @throws UsageException if a key is unknown or a value is invalid; the message is one line with a hint
     */
    public static Settings of(List<Parameter<?>> declared, Map<String, String> overrides) {
        List<String> names = declared.stream().<String>map(Parameter::name).toList();
        for (String name : Upgrades.withoutTarget(overrides).keySet()) {
            if (declared.stream().noneMatch(setting -> setting.matches(name))) {
                throw unknown(name, names);
            }
        }
        Settings settings = new Settings();
        for (Parameter<?> setting : declared) {
            if (setting.matches(setting.name()) && !overrides.containsKey(setting.name())) {
                settings.put(setting, setting.name(), setting.defaultValue());
            }
            new TreeMap<>(overrides).forEach((name, text) -> {
                if (setting.matches(name)) {
                    settings.put(setting, name, text);
                }
            });
        }
        Secrets.watch(settings.texts); // a default may be secret too
        return settings;
    }

    /**
     * Returns the values in their {@linkplain Parameter#canonical canonical} spelling. Unknown settings are unchanged.
     */
    public static Map<String, String> canonical(List<Parameter<?>> declared, Map<String, String> values) {
        Map<String, String> canonical = new TreeMap<>(values);
        canonical.replaceAll((name, text) -> declared.stream()
                .filter(setting -> setting.matches(name))
                .findFirst()
                .map(setting -> setting.canonical(text))
                .orElse(text));
        return canonical;
    }

    private void put(Parameter<?> setting, String name, String written) {
        String text = Secrets.reveal(written);
        if (!setting.accepts(text)) {
            throw new UsageException("the setting " + name + "=" + Secrets.seal(name, written)
                    + " is not allowed; it takes " + setting.range());
        }
        values.put(name, setting.parse(text));
        texts.put(name, text);
    }

    /**
     * Returns the unparsed values of a family of settings, such as {@code raft.*}, by their full names. A family passes
     * a system's native settings through, and has no defaults.
     */
    public Map<String, String> matching(Parameter<?> family) {
        Map<String, String> found = new TreeMap<>(texts);
        found.keySet().removeIf(name -> !family.matches(name));
        return found;
    }

    /** Returns the parsed value of a setting. */
    @SuppressWarnings("unchecked") // the value was parsed by this same setting
    public <T> T get(Parameter<T> setting) {
        return (T) Objects.requireNonNull(values.get(setting.name()), () -> "no setting " + setting.name());
    }

    /** Returns the value as the user wrote it, for use in messages. */
    public String text(Parameter<?> setting) {
        return Objects.requireNonNull(texts.get(setting.name()), () -> "no setting " + setting.name());
    }

    /** Returns the unparsed values of all settings, in the order the system declares them. */
    public Map<String, String> all() {
        return Collections.unmodifiableMap(texts);
    }

    private static InputException unknown(String name, List<String> names) {
        String hint = Spelling.nearest(name, names)
                .map(nearest -> "did you mean " + nearest + "? Available settings: " + String.join(", ", names))
                .orElse("this system has no settings");
        return new UsageException(name + " is not a setting; " + hint);
    }
}
