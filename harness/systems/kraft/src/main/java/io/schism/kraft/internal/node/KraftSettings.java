package io.schism.kraft.internal.node;

import io.schism.api.spi.system.Settings;
import io.schism.checkers.UsageException;
import io.schism.nemesis.plan.Parameter;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The values of {@code --set}, which are Kafka's own server properties. Immutable. */
public final class KraftSettings {
    public static final Parameter<Long> FETCH_TIMEOUT = Parameter.number(
            "controller.quorum.fetch.timeout.ms",
            2_000,
            1,
            Integer.MAX_VALUE,
            "how long a follower waits for the leader before it seeks an election; Kafka's default");
    public static final Parameter<Long> ELECTION_TIMEOUT = Parameter.number(
            "controller.quorum.election.timeout.ms",
            1_000,
            1,
            Integer.MAX_VALUE,
            "how long a candidate waits for votes before it tries again; Kafka's default");

    private static final Parameter<String> OTHER = Parameter.text(
            "*", "", "any other property of the release or its plug-ins, except its addresses and directories");

    /** The value that leaves a property to Kafka. */
    static final String AS_RELEASED = "as-released";

    /** The properties whose defaults differ from Kafka's. */
    private static final List<Parameter<?>> FREQUENT_SNAPSHOTS = List.of(
            Parameter.text(
                    "metadata.log.max.record.bytes.between.snapshots",
                    "16384",
                    "the growth of the log that causes a snapshot; with Kafka's 20 MB, a run would see none"),
            Parameter.text(
                    "metadata.max.retention.bytes",
                    "1",
                    "the size above which log that a snapshot covers is deleted, so that a follower that lags must"
                            + " fetch the snapshot; Kafka's default is 100 MB"),
            Parameter.text(
                    "metadata.log.segment.ms", "10000", "the age at which the log rolls; Kafka's default is 7 days"));

    public static final List<Parameter<?>> ALL = Stream.of(
                    List.<Parameter<?>>of(FETCH_TIMEOUT, ELECTION_TIMEOUT),
                    FREQUENT_SNAPSHOTS,
                    List.<Parameter<?>>of(OTHER))
            .flatMap(List::stream)
            .toList();

    /** The properties that {@link ControllerLauncher} sets, and those that would override them. */
    private static final Set<String> MANAGED = Set.of(
            "process.roles",
            "node.id",
            "broker.id",
            "listeners",
            "advertised.listeners",
            "listener.security.protocol.map",
            "controller.listener.names",
            "controller.quorum.voters",
            "controller.quorum.bootstrap.servers",
            "log.dir",
            "log.dirs",
            "metadata.log.dir");

    private final Map<String, String> properties;

    private KraftSettings(Map<String, String> properties) {
        this.properties = properties;
    }

    /**
     * Adds the defaults to the user's values.
     *
     * @throws UsageException if Schism must choose one of them, or a timeout is invalid
     */
    public static KraftSettings of(Map<String, String> overrides) {
        overrides.keySet().stream().filter(MANAGED::contains).findFirst().ifPresent(name -> {
            throw new UsageException("the setting " + name + " is managed by Schism; remove it");
        });
        Map<String, String> properties =
                new LinkedHashMap<>(Settings.of(ALL, overrides).all());
        properties.values().removeIf(AS_RELEASED::equals);
        return new KraftSettings(properties);
    }

    /** Returns the settings under which Kafka has its own defaults. */
    public static Map<String, String> asReleased() {
        return FREQUENT_SNAPSHOTS.stream().collect(Collectors.toMap(Parameter::name, _ -> AS_RELEASED));
    }

    /** Returns whether Schism chooses the value of a property. */
    public static boolean isManaged(String name) {
        return MANAGED.contains(name);
    }

    /** Returns only the named properties, for controllers that do not get Schism's defaults. */
    public KraftSettings only(Set<String> names) {
        Map<String, String> kept = new TreeMap<>(properties);
        kept.keySet().retainAll(names);
        return new KraftSettings(kept);
    }

    /** Returns the value of {@link #FETCH_TIMEOUT} or {@link #ELECTION_TIMEOUT}. */
    public Duration timeout(Parameter<Long> setting) {
        return Duration.ofMillis(setting.parse(properties.getOrDefault(setting.name(), setting.defaultValue())));
    }

    /** Returns the properties that every controller gets. */
    public Map<String, String> properties() {
        return properties;
    }
}
