package io.schism.tune.internal;

import io.schism.api.environment.provider.EnvironmentRequest.Compose;
import io.schism.api.spi.system.ComposeSettings;
import io.schism.api.spi.system.TimeoutProperties;
import io.schism.api.system.ElectionTimeout;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.UsageException;
import io.schism.core.spi.configuration.TimeoutSpelling;
import io.schism.results.spi.spec.TestKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * An election timeout of a user's system, in the terms of its adapter. Immutable.
 *
 * @param election the timeout that the adapter reports with these values
 * @param values the {@code --set} values that select it; empty for the adapter's default
 */
public record TimeoutSetting(Duration election, Map<String, String> values) {
    public TimeoutSetting {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
    }

    /**
     * Returns the timeout that the system has with the user's {@code --set} values.
     *
     * @throws UsageException if the adapter does not name the settings of its timeout
     */
    public static TimeoutSetting current(Conditions conditions) {
        ElectionTimeout adapter = adapter(conditions);
        Duration election = adapter.electionTimeout();
        Map<String, String> stated = new TreeMap<>(conditions.settings());
        stated.keySet().retainAll(adapter.timeoutSettings(election).keySet());
        return new TimeoutSetting(election, stated);
    }

    /**
     * Returns the setting that the adapter chooses for a timeout, which it may round.
     *
     * @throws UsageException if the adapter names no settings, or rejects its own values
     */
    public static TimeoutSetting near(Duration timeout, Conditions conditions) {
        Map<String, String> values = adapter(conditions).timeoutSettings(timeout);
        return new TimeoutSetting(adapter(conditions.with(values)).electionTimeout(), values);
    }

    /** Returns this setting with the values that it leaves to the defaults, or to the user's files. */
    public TimeoutSetting completed(Conditions conditions) {
        return new TimeoutSetting(election, adapter(conditions).timeoutSettings(election));
    }

    private static ElectionTimeout adapter(Conditions conditions) {
        if (conditions.create(conditions.defaultTimeouts()) instanceof ElectionTimeout adapter
                && !adapter.timeoutSettings(adapter.electionTimeout()).isEmpty()) {
            return adapter;
        }
        throw new UsageException(conditions.system() + " names no timeout to tune; implement ElectionTimeout, and let"
                + " timeoutSettings(timeout) return its settings, such as Map.of(\"election-ms\", \"\" +"
                + " timeout.toMillis())");
    }

    /**
     * Throws {@link UsageException} if one of the values differs from that of the conditions, but leaves their Compose
     * file as it is.
     */
    public void requireEffectOn(Conditions conditions) {
        conditions
                .compose()
                .filter(any -> !(conditions.provider() instanceof ComposeSettings)) // which overrides the file
                .ifPresent(before -> values.forEach((name, value) -> {
                    Compose after =
                            conditions.with(Map.of(name, value)).compose().orElseThrow();
                    if (!after.variables().equals(before.variables()) && after.contentHash() == before.contentHash()) {
                        throw new UsageException("setting " + name + " does not reach the nodes; use ${"
                                + Compose.variableFor(name) + "} in " + before.file());
                    }
                }));
    }

    /** Returns the timeouts that pace the trials. The heartbeat interval is not known, so it is a typical one. */
    public Timeouts timeouts() {
        return new Timeouts(election.dividedBy(10), election);
    }

    /** Returns the options that select this setting, such as {@code --set election-ms=1500}. */
    public String arguments() {
        return values.entrySet().stream().map(value -> "--set " + value).collect(Collectors.joining(" "));
    }

    /** Returns what to paste: the variables for a Compose file, the system's own properties, or else the options. */
    public List<String> configuration(Conditions conditions) {
        if (conditions.options().has(TestKey.COMPOSE) && conditions.provider() instanceof ComposeSettings system) {
            Map<String, String> variables = new LinkedHashMap<>();
            system.serverOptions(values).forEach(option -> variables.put(option.variable(), option.value()));
            Path file = Path.of(conditions.options().get(TestKey.COMPOSE));
            return TimeoutSpelling.ofVariables(variables, TextFiles.read(file), conditions.system());
        }
        return conditions.provider() instanceof TimeoutProperties system
                ? system.timeoutProperties(values)
                : List.of(arguments());
    }

    /** Formats the election timeout, such as {@code 1.5 s}. */
    @Override
    public String toString() {
        return Timeouts.format(election);
    }
}
