package io.schism.etcd.spi.settings;

import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.system.Settings;
import io.schism.api.system.SettingSpace;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.etcd.spi.settings.EtcdSettings.Tls;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds a member's command line, and handles the differences in flags between etcd versions. */
public final class EtcdFlags {
    /** The setting for the interval of a watch's progress notifications, which Schism shortens unless it is given. */
    public static final String PROGRESS_INTERVAL = "etcd.watch-progress-notify-interval";

    /** The initial cluster token. Restoring a snapshot must use the same token. */
    public static final String TOKEN = "schism";

    private static final EtcdVersion FIRST_WITH_CATCH_UP = new EtcdVersion(3, 5, "3.5.14");
    private static final EtcdVersion FIRST_WITH_COMPACT_HASH_CHECK = new EtcdVersion(3, 5, "3.5.5");

    private static final Pattern FLAG = Pattern.compile("--?(?:experimental-)?([a-z0-9-]+)(?:=(.*))?");

    /**
     * Flags that need the {@code experimental-} prefix in 3.5. Version 3.6 accepts both spellings, and 3.7 only the
     * plain one.
     */
    private static final Set<String> FORMERLY_EXPERIMENTAL = Set.of(
            "bootstrap-defrag-threshold-megabytes",
            "compact-hash-check-time",
            "compaction-batch-limit",
            "compaction-sleep-interval",
            "corrupt-check-time",
            "distributed-tracing-address",
            "distributed-tracing-instance-id",
            "distributed-tracing-sampling-rate",
            "distributed-tracing-service-name",
            "downgrade-check-time",
            "enable-distributed-tracing",
            "max-learners",
            "memory-mlock",
            "peer-skip-client-san-verification",
            "snapshot-catchup-entries",
            "warning-apply-duration",
            "warning-unary-request-duration",
            "watch-progress-notify-interval");

    /** The flags and gates that the seed varies but etcd 3.4 lacks. */
    private static final Set<String> SINCE_3_5 =
            Set.of("bootstrap-defrag-threshold-megabytes", "TxnModeWriteWithSharedBuffer");

    private EtcdFlags() {}

    /** Returns whether a release can be told how many entries to keep for slow followers. */
    public static boolean hasCatchUpEntries(EtcdVersion version) {
        return version.compareTo(FIRST_WITH_CATCH_UP) >= 0;
    }

    /**
     * Returns all flags of a member.
     *
     * @param existingCluster the {@code --initial-cluster} value if the member joins a running cluster
     */
    public static List<String> of(
            EtcdVersion version,
            Settings settings,
            NodeConfig site,
            List<NodeConfig> all,
            Optional<String> existingCluster) {
        List<String> flags = new ArrayList<>();
        String scheme = settings.get(EtcdSettings.TLS) == Tls.NONE ? "http://" : "https://";
        flags.add("--name=" + site.node().name());
        flags.add("--data-dir=" + site.dataDirectory());
        flags.add("--listen-peer-urls=" + peerScheme(settings) + site.listenHost() + ":" + site.peerPort());
        flags.add("--listen-client-urls=" + scheme + site.listenHost() + ":" + site.clientPort());
        flags.add("--advertise-client-urls=" + scheme + site.advertisedHost() + ":" + site.clientPort());
        flags.add("--initial-advertise-peer-urls=" + peerUrl(settings, site));
        flags.add("--initial-cluster=" + existingCluster.orElseGet(() -> initialCluster(settings, all)));
        flags.add("--initial-cluster-state=" + (existingCluster.isPresent() ? "existing" : "new"));
        flags.add("--initial-cluster-token=" + TOKEN);
        flags.addAll(ofSettings(version, settings));
        return flags;
    }

    /** Returns the flags that are the same for all members. */
    public static List<String> ofSettings(EtcdVersion version, Settings settings) {
        List<String> flags = new ArrayList<>();
        flags.add("--heartbeat-interval=" + settings.get(EtcdSettings.HEARTBEAT).toMillis());
        flags.add("--election-timeout="
                + settings.get(EtcdSettings.ELECTION_TIMEOUT).toMillis());
        if (settings.get(EtcdSettings.SNAPSHOT_THRESHOLD) > 0) {
            flags.add("--snapshot-count=" + settings.get(EtcdSettings.SNAPSHOT_THRESHOLD));
        }
        String catchUpEntries = settings.text(EtcdSettings.CATCH_UP_ENTRIES);
        if (!catchUpEntries.equals(EtcdSettings.CATCH_UP_ENTRIES.defaultValue()) && hasCatchUpEntries(version)) {
            flags.add(translate(version, "--snapshot-catchup-entries=" + catchUpEntries));
        }
        if (version.atLeast(3, 6)
                && EtcdSettings.clientsUseMembers(settings)
                && !settings.matching(EtcdSettings.NATIVE).containsKey(PROGRESS_INTERVAL)) {
            // The default of ten minutes is longer than most runs.
            flags.add("--watch-progress-notify-interval=250ms");
        }
        flags.add("--pre-vote=" + preVote(version, settings));
        flags.add("--log-outputs=stderr");
        if (!version.atLeast(3, 5)) {
            flags.add("--logger=zap");
        }
        if (settings.get(EtcdSettings.UNSAFE_NO_FSYNC)) {
            flags.add("--unsafe-no-fsync");
        }
        long checkMillis = settings.get(EtcdSettings.CORRUPT_CHECK).toMillis();
        if (checkMillis > 0) {
            flags.add(translate(version, "--corrupt-check-time=" + checkMillis + "ms"));
            if (version.compareTo(FIRST_WITH_COMPACT_HASH_CHECK) >= 0) {
                flags.add(translate(version, "--compact-hash-check-enabled"));
                flags.add(translate(version, "--compact-hash-check-time=" + checkMillis + "ms"));
            }
        }
        nativeSettings(settings)
                .forEach((name, value) -> nativeFlag(version, name.substring(name.indexOf('.') + 1), value)
                        .ifPresent(flags::add));
        // The version can change during a run, so pass only the gates that this version supports.
        EtcdFeature.parse(settings.get(EtcdSettings.FEATURE_GATES))
                .forEach((feature, on) ->
                        feature.flag(version, String.valueOf(on)).ifPresent(flags::add));
        String extraFlags = settings.get(EtcdSettings.FLAG);
        if (!extraFlags.isEmpty()) {
            Arrays.stream(extraFlags.split(" "))
                    .map(flag -> translate(version, flag))
                    .forEach(flags::add);
        }
        String omitted = settings.get(EtcdSettings.OMIT_FLAGS);
        return omitted.isEmpty() ? flags : EtcdArgument.without(Set.copyOf(List.of(omitted.split(","))), flags);
    }

    private static Map<String, String> nativeSettings(Settings settings) {
        Map<String, String> given = new LinkedHashMap<>(settings.matching(EtcdSettings.NATIVE));
        given.values().removeIf(EtcdSettings.AS_RELEASED::equals);
        return given;
    }

    /** Returns the flags and gates that the user has spelled out, before any translation. */
    public static List<EtcdArgument> asWritten(Settings settings) {
        List<String> words = new ArrayList<>();
        nativeSettings(settings).forEach((setting, value) -> {
            String name = setting.substring(setting.indexOf('.') + 1);
            words.add((Character.isUpperCase(name.charAt(0)) ? "--feature-gates=" : "--") + name + "=" + value);
        });
        if (!settings.get(EtcdSettings.FEATURE_GATES).isEmpty()) {
            words.add("--feature-gates=" + settings.get(EtcdSettings.FEATURE_GATES));
        }
        Stream.of(settings.get(EtcdSettings.FLAG).split(" "))
                .filter(word -> !word.isEmpty())
                .forEach(words::add);
        return EtcdArgument.parse(words);
    }

    /** Returns the flag that Schism passes to a version in place of one that another version has. */
    public static Optional<EtcdArgument> respelled(EtcdVersion version, EtcdArgument flag) {
        Optional<String> ofGate = Stream.of(EtcdFeature.values())
                .filter(gate -> gate.toString().equals(flag.name()))
                .findFirst()
                .flatMap(gate -> gate.flag(version, "true"));
        return EtcdArgument.parse(List.of(
                        ofGate.orElseGet(() -> translate(version, flag.words().get(0)))))
                .stream()
                .findFirst();
    }

    /** Returns the flag for a native setting, or empty if it is known that this version lacks it. */
    private static Optional<String> nativeFlag(EtcdVersion version, String name, String value) {
        if (SINCE_3_5.contains(name) && !version.atLeast(3, 5)) {
            return Optional.empty();
        }
        if (!Character.isUpperCase(name.charAt(0))) {
            return Optional.of(translate(version, "--" + name + "=" + value));
        }
        return Stream.of(EtcdFeature.values())
                .filter(gate -> gate.toString().equals(name))
                .findFirst()
                .map(gate -> gate.flag(version, value))
                .orElse(Optional.of("--feature-gates=" + name + "=" + value));
    }

    /** Adds the flags and gates that change how a member stores its data, but none of its guarantees or timers. */
    public static SettingSpace withStorageVariants(SettingSpace space) {
        return space.sometimes("etcd.backend-batch-limit", "10", "100")
                .sometimes("etcd.TxnModeWriteWithSharedBuffer", "false");
    }

    /** Translates a flag from any version's spelling to the spelling of the given version. */
    public static String translate(EtcdVersion version, String flag) {
        Matcher matcher = FLAG.matcher(flag);
        if (!matcher.matches()) {
            return flag;
        }
        String name = matcher.group(1);
        String value = matcher.group(2);
        if (FORMERLY_EXPERIMENTAL.contains(name)) {
            return (version.atLeast(3, 6) ? "--" : "--experimental-") + name + (value == null ? "" : "=" + value);
        }
        return EtcdFeature.ofFlag(name)
                .flatMap(feature -> feature.flag(version, value == null ? "true" : value))
                .orElse(flag);
    }

    /** Returns {@code http://} or {@code https://}. */
    private static String peerScheme(Settings settings) {
        return EtcdSettings.peerTls(settings) == EtcdSettings.PeerTls.NONE ? "http://" : "https://";
    }

    /** Returns the peer URL that a member advertises. */
    public static String peerUrl(Settings settings, NodeConfig site) {
        return peerScheme(settings) + site.advertisedPeerAddress();
    }

    /** Returns the {@code --initial-cluster} value of a new cluster: {@code n1=http://…,n2=http://…}. */
    public static String initialCluster(Settings settings, List<NodeConfig> all) {
        return all.stream()
                .map(peer -> peer.node().name() + "=" + peerUrl(settings, peer))
                .collect(Collectors.joining(","));
    }

    /**
     * Returns whether pre-vote is enabled; etcd's default is off in 3.4 and on since 3.5. The flag is always passed, so
     * that the run records it.
     */
    public static boolean preVote(EtcdVersion version, Settings settings) {
        return switch (settings.get(EtcdSettings.PRE_VOTE)) {
            case AS_RELEASED -> version.atLeast(3, 5);
            case ON -> true;
            case OFF -> false;
        };
    }
}
