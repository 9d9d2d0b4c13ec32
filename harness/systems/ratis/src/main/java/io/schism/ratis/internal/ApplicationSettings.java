package io.schism.ratis.internal;

import io.schism.api.spi.system.Settings;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.UsageException;
import io.schism.nemesis.plan.Parameter;
import io.schism.ratis.spi.cluster.ApplicationDefaults;
import io.schism.ratis.spi.cluster.RatisSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Applies the properties of a user's application to a cluster. Those that Schism must know become the defaults of its
 * own settings, a few are {@linkplain #deviations replaced}, and the rest reach the servers unchanged. Immutable.
 */
final class ApplicationSettings {
    /** The defaults of nodes that run as processes. */
    static final ApplicationDefaults DEFAULTS = new ApplicationDefaults(
            Map.of(RatisSettings.SNAPSHOT_THRESHOLD.name(), "20", RatisSettings.STEP_DOWN_WAIT.name(), "1000ms"),
            OptionalInt.empty());

    /** The transport and the files belong to the environment, and a test needs snapshots and purges within seconds. */
    private static final Pattern MANAGED =
            Pattern.compile("raft\\.(rpc\\.type|datastream\\.type|(grpc|netty)\\..*\\.(host|port)"
                    + "|server\\.(storage\\.dir|close\\.threshold|snapshot\\.(auto\\.trigger\\.threshold|creation\\.gap)"
                    + "|log\\.(purge\\..*|segment\\.size\\.max|preallocated\\.size|write\\.buffer\\.size)))");

    private static final int ENTRY_FRAME_BYTES = 64;

    private static final List<Parameter<?>> APPLICABLE = List.of(
            RatisSettings.READ,
            RatisSettings.HEARTBEAT,
            RatisSettings.ELECTION_TIMEOUT,
            RatisSettings.SNAPSHOT_THRESHOLD,
            RatisSettings.SEGMENT_SIZE,
            RatisSettings.SNAPSHOT_INSTALL,
            RatisSettings.PRE_VOTE,
            RatisSettings.STEP_DOWN_WAIT,
            RatisSettings.FLUSH,
            RatisSettings.BOOTSTRAP,
            RatisSettings.APPEND,
            RatisSettings.NATIVE);

    private final Map<String, String> defaults;
    private final Map<String, String> unchanged;
    private final List<String> replaced;
    private final OptionalInt maxEntryMebibytes;

    /**
     * Sorts the properties.
     *
     * @throws UsageException if one that Schism must know is malformed
     */
    ApplicationSettings(Map<String, String> properties, ApplicationDefaults chosen) {
        defaults = new HashMap<>(chosen.settings());
        maxEntryMebibytes = chosen.maxEntryMebibytes();
        unchanged = new TreeMap<>(properties);
        replaced =
                unchanged.keySet().stream().filter(MANAGED.asMatchPredicate()).toList();
        replaced.forEach(unchanged::remove);

        setDefault(RatisSettings.SEGMENT_SIZE, "1");
        translateTimeouts();
        boolean lease = flag(RaftServerConfigKeys.Read.LEADER_LEASE_ENABLED_KEY, false);
        boolean linearizable = take(RaftServerConfigKeys.Read.OPTION_KEY, RaftServerConfigKeys.Read.Option::valueOf)
                .equals(Optional.of(RaftServerConfigKeys.Read.Option.LINEARIZABLE));
        setDefault(RatisSettings.READ, !linearizable ? "default" : lease ? "lease" : "linearizable");
        setDefault(RatisSettings.PRE_VOTE, flag(RaftServerConfigKeys.LeaderElection.PRE_VOTE_KEY, true) ? "on" : "off");
        setDefault(
                RatisSettings.FLUSH,
                flag(RaftServerConfigKeys.Log.UNSAFE_FLUSH_ENABLED_KEY, false) ? "unsafe" : "safe");
        setDefault(
                RatisSettings.APPEND,
                flag(RaftServerConfigKeys.Log.APPEND_ENTRIES_COMPOSE_ENABLED_KEY, false) ? "composed" : "direct");
    }

    private void translateTimeouts() {
        Optional<Long> min = millis(RaftServerConfigKeys.Rpc.TIMEOUT_MIN_KEY);
        Optional<Long> max = millis(RaftServerConfigKeys.Rpc.TIMEOUT_MAX_KEY);
        if (min.isPresent() || max.isPresent()) {
            Timeouts usual = RatisDeployment.PROPERTIES.defaults();
            setDefault(
                    RatisSettings.HEARTBEAT,
                    min.map(value -> value / 2).orElse(usual.heartbeat().toMillis()) + "ms");
            setDefault(
                    RatisSettings.ELECTION_TIMEOUT, max.orElse(usual.election().toMillis()) + "ms");
        }
        millis(RaftServerConfigKeys.LeaderElection.LEADER_STEP_DOWN_WAIT_TIME_KEY)
                .ifPresent(wait -> setDefault(RatisSettings.STEP_DOWN_WAIT, wait + "ms"));
    }

    private void setDefault(Parameter<?> setting, String value) {
        defaults.put(setting.name(), value);
    }

    private boolean flag(String key, boolean unset) {
        return take(key, Boolean::valueOf).orElse(unset);
    }

    private Optional<Long> millis(String key) {
        return take(
                key, text -> TimeDuration.valueOf(text, TimeUnit.MILLISECONDS).toLong(TimeUnit.MILLISECONDS));
    }

    private <T> Optional<T> take(String key, Function<String, T> parser) {
        return Optional.ofNullable(unchanged.remove(key)).map(text -> parse(key, text, parser));
    }

    private static <T> T parse(String key, String text, Function<String, T> parser) {
        try {
            return parser.apply(text.strip());
        } catch (IllegalArgumentException e) {
            throw new UsageException(
                    "the application's " + key + " (" + text + ") is invalid; use a value that Ratis accepts", e);
        }
    }

    /** Describes what differs from the application's properties and, for the other keys, from Ratis' defaults. */
    List<String> deviations(Settings settings) {
        List<String> notes = new ArrayList<>();
        notes.add("Schism chose the ports, directories, log segments, purges and a snapshot threshold of "
                + settings.get(RatisSettings.SNAPSHOT_THRESHOLD)
                + ", and the timeouts and cache sizes that the application does not set"
                + (maxEntryMebibytes.isPresent()
                        ? "; entries are limited to " + maxEntryMebibytes.getAsInt() + " MiB"
                        : "")
                + (replaced.isEmpty() ? "" : "; it ignored " + String.join(", ", replaced)));
        List<String> workarounds = RatisSettings.withoutWorkarounds(settings.all());
        if (!workarounds.isEmpty()) {
            notes.add("The nodes avoid known bugs of Ratis that your servers may have; for Ratis' own behavior, set "
                    + String.join(", ", workarounds));
        }
        if (fetchesSnapshots(properties(settings))) {
            notes.add(
                    "The log is never purged, because the application would fetch snapshots from a server of its own");
        }
        return notes;
    }

    private static boolean fetchesSnapshots(Map<String, String> properties) {
        return "false".equalsIgnoreCase(properties.get(RaftServerConfigKeys.Log.Appender.INSTALL_SNAPSHOT_ENABLED_KEY));
    }

    /** Returns what {@code --set} accepts. */
    List<Parameter<?>> parameters() {
        return APPLICABLE.stream()
                .<Parameter<?>>map(
                        setting -> setting.withDefault(defaults.getOrDefault(setting.name(), setting.defaultValue())))
                .toList();
    }

    /** Returns the settings under the given {@code --set} values. */
    Settings settings(Map<String, String> overrides) {
        return RatisSettings.of(Settings.of(parameters(), overrides).all());
    }

    /** Returns the properties that override the settings on each server. */
    Map<String, String> properties(Settings settings) {
        Map<String, String> properties = new TreeMap<>(unchanged);
        String limitKey = RaftServerConfigKeys.Log.Appender.BUFFER_BYTE_LIMIT_KEY;
        long limit = parse(limitKey, properties.getOrDefault(limitKey, "4MB"), SizeInBytes::valueOf)
                .getSize();
        if (maxEntryMebibytes.isPresent()) {
            limit = Math.min(limit, maxEntryMebibytes.getAsInt() * SizeInBytes.ONE_MB.getSize());
        }
        properties.put(limitKey, Long.toString(limit));
        properties.putIfAbsent(RaftServerConfigKeys.Log.Appender.SNAPSHOT_CHUNK_SIZE_MAX_KEY, "64KB");
        properties.putAll(settings.matching(RatisSettings.NATIVE));

        limit = parse(limitKey, Objects.requireNonNull(properties.get(limitKey)), SizeInBytes::valueOf)
                .getSize();
        properties.putIfAbsent(
                RaftServerConfigKeys.Log.WRITE_BUFFER_SIZE_KEY, Long.toString(limit + ENTRY_FRAME_BYTES));
        if (fetchesSnapshots(properties)) {
            properties.putIfAbsent(RaftServerConfigKeys.Log.PURGE_GAP_KEY, Integer.toString(Integer.MAX_VALUE));
        }
        return properties;
    }
}
