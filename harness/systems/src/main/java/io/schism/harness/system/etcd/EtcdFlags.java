package io.schism.harness.system.etcd;

import io.schism.harness.environment.Site;
import io.schism.harness.system.Settings;
import io.schism.harness.system.etcd.EtcdSettings.Tls;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The command line of a member. Differences between the versions of etcd belong here. */
final class EtcdFlags {
    /** The token of every cluster; a restored snapshot needs the same. */
    static final String TOKEN = "schism";

    private static final EtcdVersion FIRST_WITH_CATCH_UP = new EtcdVersion(3, 5, "3.5.14");

    private static final Pattern FLAG = Pattern.compile("--?(?:experimental-)?([a-z0-9-]+)(?:=(.*))?");

    /** Flags with {@code experimental-} before their names in 3.5. 3.6 takes them with and without it, 3.7 only without. */
    private static final Set<String> ONCE_EXPERIMENTAL = Set.of(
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

    private EtcdFlags() {}

    /**
     * All flags.
     *
     * @param joined the members of a running cluster, when this one joins it
     */
    static List<String> of(EtcdVersion version, Settings settings, Site site, List<Site> all, Optional<String> joined) {
        List<String> flags = new ArrayList<>();
        String scheme = scheme(settings);
        flags.add("--name=" + site.node().name());
        flags.add("--data-dir=" + site.dataDirectory());
        flags.add("--listen-peer-urls=" + scheme + site.listenHost() + ":" + site.peerPort());
        flags.add("--listen-client-urls=" + scheme + site.listenHost() + ":" + site.clientPort());
        flags.add("--advertise-client-urls=" + scheme + site.announcedHost() + ":" + site.clientPort());
        flags.add("--initial-advertise-peer-urls=" + peerUrl(settings, site));
        flags.add("--initial-cluster=" + joined.orElseGet(() -> founders(settings, all)));
        flags.add("--initial-cluster-state=" + (joined.isPresent() ? "existing" : "new"));
        flags.add("--initial-cluster-token=" + TOKEN);
        flags.add("--heartbeat-interval=" + settings.get(EtcdSettings.HEARTBEAT).toMillis());
        flags.add("--election-timeout="
                + settings.get(EtcdSettings.ELECTION_TIMEOUT).toMillis());
        flags.add("--snapshot-count=" + settings.get(EtcdSettings.SNAPSHOT_THRESHOLD));
        String kept = settings.text(EtcdSettings.CATCH_UP_ENTRIES);
        if (!kept.equals(EtcdSettings.CATCH_UP_ENTRIES.usual()) && version.compareTo(FIRST_WITH_CATCH_UP) >= 0) {
            flags.add(spelled(version, "--snapshot-catchup-entries=" + kept));
        }
        flags.add("--pre-vote=" + preVote(version, settings));
        flags.add("--log-outputs=stderr");
        if (!version.atLeast(3, 5)) {
            flags.add("--logger=zap");
        }
        if (settings.get(EtcdSettings.UNSAFE_NO_FSYNC)) {
            flags.add("--unsafe-no-fsync");
        }
        // Upgrades change the version: a member gets the gates that its version has.
        EtcdFeature.parse(settings.get(EtcdSettings.FEATURE_GATES))
                .forEach((feature, on) ->
                        feature.flag(version, String.valueOf(on)).ifPresent(flags::add));
        String further = settings.get(EtcdSettings.FLAG);
        if (!further.isEmpty()) {
            Arrays.stream(further.split(" "))
                    .map(flag -> spelled(version, flag))
                    .forEach(flags::add);
        }
        return flags;
    }

    /** A flag that somebody wrote for one version, as another one wants it. */
    static String spelled(EtcdVersion version, String flag) {
        Matcher matcher = FLAG.matcher(flag);
        if (!matcher.matches()) {
            return flag;
        }
        String name = matcher.group(1);
        String value = matcher.group(2);
        if (ONCE_EXPERIMENTAL.contains(name)) {
            return (version.atLeast(3, 6) ? "--" : "--experimental-") + name + (value == null ? "" : "=" + value);
        }
        return EtcdFeature.ofFlag(name)
                .flatMap(feature -> feature.flag(version, value == null ? "true" : value))
                .orElse(flag);
    }

    /** {@code http://} or {@code https://}. */
    private static String scheme(Settings settings) {
        return settings.get(EtcdSettings.TLS) == Tls.NONE ? "http://" : "https://";
    }

    /** The address that a member announces to the others. */
    static String peerUrl(Settings settings, Site site) {
        return scheme(settings) + site.announcedPeerAddress();
    }

    /** The members of a new cluster: {@code n1=http://…,n2=http://…}. */
    static String founders(Settings settings, List<Site> all) {
        return all.stream()
                .map(each -> each.node().name() + "=" + peerUrl(settings, each))
                .collect(Collectors.joining(","));
    }

    /** Off by default in 3.4 and on from 3.5. Always given as a flag, so that the run's record shows it. */
    static boolean preVote(EtcdVersion version, Settings settings) {
        return switch (settings.get(EtcdSettings.PRE_VOTE)) {
            case AS_RELEASED -> version.atLeast(3, 5);
            case ON -> true;
            case OFF -> false;
        };
    }
}
