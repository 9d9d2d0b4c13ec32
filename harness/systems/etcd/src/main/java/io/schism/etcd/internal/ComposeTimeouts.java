package io.schism.etcd.internal;

import io.schism.api.spi.system.ComposeSettings.ServerOption;
import io.schism.api.spi.system.Settings;
import io.schism.etcd.spi.settings.EtcdSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Gives the members of a Compose file other timeouts. The setting {@code heartbeat} asks for that, because
 * {@code election-timeout} alone states the timeout that they already have.
 */
final class ComposeTimeouts {
    private ComposeTimeouts() {}

    /** Returns the settings that have an effect on the user's containers. */
    static List<String> allowedSettings(Map<String, String> explicit) {
        return areGiven(explicit)
                ? Stream.concat(
                                EtcdSettings.OF_CLIENTS.stream(),
                                Stream.of(EtcdSettings.HEARTBEAT.name(), EtcdSettings.PRE_VOTE.name()))
                        .toList()
                : EtcdSettings.OF_CLIENTS;
    }

    static List<ServerOption> serverOptions(Map<String, String> explicit) {
        if (!areGiven(explicit)) {
            return List.of();
        }
        Settings settings = EtcdSettings.of(explicit);
        List<ServerOption> options = new ArrayList<>(List.of(
                option(
                        "heartbeat-interval",
                        settings.get(EtcdSettings.HEARTBEAT).toMillis()),
                option(
                        "election-timeout",
                        settings.get(EtcdSettings.ELECTION_TIMEOUT).toMillis()),
                option("log-level", "info"))); // so that the logs show whether the timeouts are in force
        if (settings.get(EtcdSettings.PRE_VOTE) != EtcdSettings.PreVote.AS_RELEASED) {
            options.add(option("pre-vote", settings.get(EtcdSettings.PRE_VOTE) == EtcdSettings.PreVote.ON));
        }
        return options;
    }

    private static boolean areGiven(Map<String, String> explicit) {
        return explicit.containsKey(EtcdSettings.HEARTBEAT.name())
                && explicit.containsKey(EtcdSettings.ELECTION_TIMEOUT.name());
    }

    private static ServerOption option(String flag, Object value) {
        return new ServerOption(flag, "ETCD_" + flag.toUpperCase(Locale.ROOT).replace('-', '_'), value.toString());
    }
}
