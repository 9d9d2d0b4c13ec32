package io.schism.tune.internal.command;

import io.schism.base.InputException;
import io.schism.core.spi.configuration.Configuration;
import io.schism.tune.internal.Conditions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The keys of the user's configuration besides the timeouts.
 *
 * @param conditions the conditions with every key that the servers under test accept
 * @param ignored the other keys
 */
record ServerConfiguration(Conditions conditions, List<String> ignored) {
    /** Applies configurations, of which later ones take precedence. Values from {@code --set} override them all. */
    static ServerConfiguration of(List<Configuration> configurations, Conditions requested) {
        Map<String, String> entries = new LinkedHashMap<>();
        configurations.forEach(configuration -> entries.putAll(configuration.otherKeys()));
        Conditions conditions = requested;
        List<String> ignored = new ArrayList<>();
        for (Map.Entry<String, String> entry : entries.entrySet()) {
            Optional<String> setting = requested
                    .timeouts()
                    .settingFor(entry.getKey())
                    .filter(name -> !requested.settings().containsKey(name)
                            && isAccepted(requested.with(Map.of(name, entry.getValue()))));
            if (setting.isPresent()) {
                conditions = conditions.with(Map.of(setting.get(), entry.getValue()));
            } else {
                ignored.add(entry.getKey());
            }
        }
        return new ServerConfiguration(conditions, ignored);
    }

    private static boolean isAccepted(Conditions conditions) {
        try {
            var _ = conditions.create(conditions.defaultTimeouts());
            return true;
        } catch (InputException rejected) {
            return false;
        }
    }
}
