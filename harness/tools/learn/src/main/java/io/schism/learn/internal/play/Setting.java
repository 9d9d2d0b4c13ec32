package io.schism.learn.internal.play;

import io.schism.core.spi.options.RunConfiguration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A setting of the system that the page can change. Immutable.
 *
 * @param choices the valid values, or an empty list if the value is free text
 */
record Setting(String name, String value, String description, List<String> choices) {
    private static final List<String> TIMEOUTS = List.of("heartbeat", "election-timeout");

    /** Only these can be changed from the page, because other settings may name programs to run. */
    private static final List<String> CHANGEABLE = List.of("heartbeat", "election-timeout", "read", "pre-vote");

    /** Returns the changeable settings that the system has, with their values in a run. */
    public static List<Setting> of(RunConfiguration configuration) {
        return CHANGEABLE.stream()
                .flatMap(name -> configuration.system().parameters().stream()
                        .filter(parameter -> parameter.name().equals(name)))
                .map(parameter -> new Setting(
                        parameter.name(),
                        configuration.settings().getOrDefault(parameter.name(), parameter.defaultValue()),
                        parameter.description(),
                        parameter.choices()))
                .toList();
    }

    /** Returns the values of the settings that determine the failover time. */
    static Map<String, String> timeouts(RunConfiguration configuration) {
        Map<String, String> values = new LinkedHashMap<>();
        of(configuration).stream()
                .filter(setting -> TIMEOUTS.contains(setting.name()))
                .forEach(setting -> values.put(setting.name(), setting.value()));
        return values;
    }
}
