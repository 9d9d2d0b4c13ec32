package io.schism.ratis.internal;

import io.schism.api.spi.admin.DurationText;
import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.UsageException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The products that embed Ratis. Each names the class of that product which defines its defaults and keys. */
@SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
enum RatisDeployment implements DeploymentProfile {
    /** See {@code RaftServerConfigKeys}. */
    PROPERTIES("Apache Ratis properties", "raft.server.rpc.timeout.%s", 150, 300),
    /** See {@code OMConfigKeys}. Ozone has no keys for the maximum, which is 200 ms above the minimum. */
    OZONE_OM(
            "Ozone Manager, ozone-site.xml", "ozone.om.ratis.minimum.timeout", 5000, 5200, "ozone.om.", "OzoneManager"),
    /** See {@code ScmConfigKeys}. */
    OZONE_SCM(
            "Ozone SCM, ozone-site.xml",
            "ozone.scm.ha.ratis.leader.election.timeout",
            5000,
            5200,
            "scm.ha.",
            "SCMStateMachine"),
    /** See {@code ScmConfigKeys}. */
    OZONE_DATANODE(
            "Ozone datanode, ozone-site.xml",
            "hdds.ratis.leader.election.minimum.timeout.duration",
            5000,
            5200,
            "ratis.leader.election.minimum",
            "XceiverServerRatis",
            "ContainerStateMachine"),
    /** See {@code PropertyKey}. */
    ALLUXIO(
            "alluxio-site.properties",
            "alluxio.master.embedded.journal.election.timeout.%s",
            10_000,
            20_000,
            "alluxio.",
            "RaftJournal",
            "group-ABB3109A44C1"),
    /** See {@code ConfigNodeConfig}, as for the two kinds of region. */
    IOTDB_CONFIG(
            "IoTDB ConfigNode, iotdb-system.properties",
            "config_node_ratis_rpc_leader_election_timeout_%s_ms",
            2000,
            4000,
            "config_node_ratis",
            "log_confignode",
            "ConfigRegionStateMachine"),
    IOTDB_DATA(
            "IoTDB data region, iotdb-system.properties",
            "data_region_ratis_rpc_leader_election_timeout_%s_ms",
            2000,
            4000,
            "data_region_ratis",
            "group-00010000"),
    IOTDB_SCHEMA(
            "IoTDB schema region, iotdb-system.properties",
            "schema_region_ratis_rpc_leader_election_timeout_%s_ms",
            2000,
            4000,
            "schema_region_ratis",
            "group-00020000"),
    /** See {@code CelebornConf}, which truncates both values to whole seconds. */
    CELEBORN(
            "celeborn-defaults.conf",
            "celeborn.master.ha.ratis.raft.server.rpc.timeout.%s",
            3000,
            5000,
            "celeborn",
            "HARaftServer",
            "group-47BEDE733167");

    private final String title;

    /** The key of the minimum, or that of both bounds with a placeholder for {@code min} and {@code max}. */
    private final String key;

    private final long minMillis;
    private final long maxMillis;
    private final List<String> markers;

    RatisDeployment(String title, String key, long minMillis, long maxMillis, String... markers) {
        this.title = title;
        this.key = key;
        this.minMillis = minMillis;
        this.maxMillis = maxMillis;
        this.markers = List.of(markers);
    }

    @Override
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public String title() {
        return title;
    }

    @Override
    public List<String> markers() {
        return markers;
    }

    @Override
    public Timeouts defaults() {
        return new Timeouts(Duration.ofMillis(minMillis / 2), Duration.ofMillis(maxMillis));
    }

    private boolean derivesMaximum() {
        return !key.contains("%s");
    }

    @Override
    public Timeouts nearest(Timeouts timeouts) {
        if (this == CELEBORN) {
            long min = RatisTimeouts.min(timeouts).plusMillis(999).toSeconds();
            long max = Math.max(min + 1, timeouts.election().plusMillis(999).toSeconds());
            return new Timeouts(Duration.ofSeconds(min).dividedBy(2), Duration.ofSeconds(max));
        }
        return derivesMaximum()
                ? new Timeouts(timeouts.heartbeat(), RatisTimeouts.min(timeouts).plusMillis(maxMillis - minMillis))
                : timeouts;
    }

    @Override
    public String configuration(Timeouts timeouts) {
        String unit = key.endsWith("_ms") ? "" : "ms";
        String min = RatisTimeouts.min(timeouts).toMillis() + unit;
        String max = timeouts.election().toMillis() + unit;
        if (derivesMaximum()) {
            return "<property>\n  <name>" + key + "</name>\n  <value>" + min + "</value>\n</property>";
        }
        return key.formatted("min") + "=" + min + "\n" + key.formatted("max") + "=" + max
                + (this == PROPERTIES ? "\nraft.server.leaderelection.leader.step-down.wait-time=" + max : "");
    }

    @Override
    public Optional<Timeouts> parse(Map<String, String> configuration) {
        // Earlier releases have other prefixes.
        String suffix = key.replaceFirst("^hdds\\.|.*raft\\.server\\.", "");
        Optional<Duration> min = DurationText.configured(".*" + Pattern.quote(suffix.formatted("min")), configuration);
        Optional<Duration> max = DurationText.configured(".*" + Pattern.quote(suffix.formatted("max")), configuration);
        if (min.isEmpty() && max.isEmpty()) {
            return Optional.empty();
        }
        Duration shortest = min.orElse(Duration.ofMillis(minMillis));
        Timeouts stated = new Timeouts(shortest.dividedBy(2), max.orElse(Duration.ofMillis(maxMillis)));
        Timeouts timeouts = derivesMaximum() ? nearest(stated) : stated;
        if (shortest.compareTo(timeouts.election()) > 0) {
            throw new UsageException(suffix.formatted("min") + " (" + Timeouts.format(shortest) + ") must not exceed "
                    + suffix.formatted("max") + " (" + Timeouts.format(timeouts.election()) + ")");
        }
        return Optional.of(timeouts);
    }

    @Override
    public List<String> logCommands() {
        return List.of("scp -r MEMBER:LOG_DIRECTORY logs/MEMBER  # with org.apache.ratis at the INFO level");
    }
}
