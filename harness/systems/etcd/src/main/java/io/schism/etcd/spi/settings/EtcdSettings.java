package io.schism.etcd.spi.settings;

import io.schism.api.spi.system.Settings;
import io.schism.api.spi.system.Upgrades;
import io.schism.base.spi.input.Durations;
import io.schism.checkers.UsageException;
import io.schism.nemesis.plan.Parameter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The {@code --set} settings of etcd. Heartbeat and election timeout use etcd's defaults. */
public final class EtcdSettings {
    /** The {@code upgrade-to} value that selects the target automatically. */
    public static final String NEWEST = "newest";

    public static final Parameter<Read> READ = Parameter.choice(
            "read",
            Read.LINEARIZABLE,
            "Consistency of reads. Serializable reads are served from the member's local state and may be stale.");
    public static final Parameter<Duration> HEARTBEAT = Parameter.duration(
            "heartbeat",
            "100ms",
            Duration.ofMillis(5),
            Duration.ofSeconds(10),
            "Interval between the leader's heartbeats.");
    public static final Parameter<Duration> ELECTION_TIMEOUT = Parameter.duration(
            "election-timeout",
            "1s",
            Duration.ofMillis(25),
            Duration.ofSeconds(50),
            "How long a follower waits for a heartbeat before it starts an election. At least five heartbeat intervals.");
    public static final Parameter<Long> SNAPSHOT_THRESHOLD = Parameter.number(
            "snapshot-threshold",
            10_000,
            0,
            100_000_000,
            "Log entries between two snapshots (etcd's `--snapshot-count`). With 0, etcd's default: 100,000 before 3.6, and 10,000 since.");
    public static final Parameter<Long> CATCH_UP_ENTRIES = Parameter.number(
            "catch-up-entries",
            5_000,
            1,
            100_000_000,
            "Log entries retained for lagging members; a member that is further behind gets a snapshot. Fixed at 5,000 before 3.5.14.");
    public static final Parameter<Long> WAL_SEGMENT_BYTES = Parameter.number(
            "wal-segment-bytes",
            64_000_000,
            512,
            64_000_000,
            "In lock-step, the size at which a member starts a new WAL file. etcd has no flag for it, so Schism sets the variable"
                    + " `wal.SegmentSizeBytes` in memory. It has no effect on a build with another default.");
    public static final Parameter<PreVote> PRE_VOTE = Parameter.choice(
            "pre-vote",
            PreVote.AS_RELEASED,
            "Whether a member starts an election only if a majority would vote for it. etcd's default (`as-released`) is off in 3.4 and on since 3.5.");
    public static final Parameter<Boolean> UNSAFE_NO_FSYNC = Parameter.onOff(
            "unsafe-no-fsync", false, "Acknowledge writes before they are on disk (etcd's `--unsafe-no-fsync`).");
    public static final Parameter<Tls> TLS = Parameter.choice(
            "tls",
            Tls.NONE,
            "With `mutual`, members and clients authenticate each other with TLS certificates. With `server`, clients show none."
                    + " The certificates are generated in the run's `tls/` directory, readable only by their owner.");

    public static final Parameter<PeerTls> PEER_TLS = Parameter.choice(
            "peer-tls",
            PeerTls.AS_CLIENTS,
            "TLS between the members, if it differs from `tls`. With `auto`, they sign their own certificates.");
    public static final Parameter<Boolean> AUTH = Parameter.onOff(
            "auth",
            false,
            "Enable authentication. Clients act as a user without the root role. Most local targeted runs and sweeps turn it on.");
    public static final Parameter<Tokens> TOKENS = Parameter.choice(
            "tokens",
            Tokens.JWT,
            "With `auth=on` in real time: JWTs, or etcd's default `simple` tokens, which most local targeted runs and sweeps use.");
    public static final Parameter<Duration> TOKEN_TTL = new Parameter<>(
            "token-ttl",
            "auto",
            "With `auto`, JWTs outlast the run, and simple tokens expire after 3 s, under open streams.",
            "auto, or whole seconds from 2s",
            text -> text.equals("auto")
                    ? Optional.of(Duration.ZERO)
                    : Durations.parse(text).filter(ttl -> ttl.toNanosPart() == 0 && ttl.toSeconds() >= 2));
    public static final Parameter<String> SIGN_METHOD = Parameter.choice(
            "sign-method",
            "HS256",
            "Algorithm of JWTs.",
            List.of(
                    "HS256", "HS384", "HS512", "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384",
                    "ES512", "EdDSA"),
            method -> method);

    /** The setting for the cost of a password's hash, which Schism lowers unless it is given. */
    public static final String BCRYPT_COST = "etcd.bcrypt-cost";

    public static final Parameter<String> UPGRADE_TO = Parameter.text(
            Upgrades.TO,
            NEWEST,
            "Target of an [upgrade](faults.md#upgrades); `newest` is the newest installed release of the next minor"
                    + " version. Since 3.6, it can be the previous one.");
    public static final Parameter<Client> CLIENT = Parameter.choice(
            "client",
            Client.PINNED,
            "Client library. Schism's own client (`pinned`) sends each request once, to one member. `jetcd` is release "
                    + Client.JETCD.release + " with all endpoints and its default options. jetcd 0.8.2 also retries"
                    + " writes, unless retries are disabled; install it with `schism fetch jetcd 0.8.2`. With jetcd, the"
                    + " default workload is `append`.");
    public static final Parameter<Set<EtcdIssue>> KNOWN_BUGS = Parameter.enumSet(
            "known-bugs",
            EtcdIssue.class,
            "Known bugs to check for anyway, by etcd issue number. By default, `store` and its narrower mixes avoid"
                    + " known bugs of the tested version, so that they do not hide new ones.");
    public static final Parameter<String> FEATURE_GATES = Parameter.text(
            "feature-gates",
            "",
            "etcd's feature gates, named as in 3.6 and later: `--set feature-gates=FastLeaseKeepAlive=false,InitialCorruptCheck=true`."
                    + " On 3.5, they are translated to the equivalent flags where those exist.");
    public static final Parameter<Boolean> VERIFY = Parameter.onOff(
            "verify",
            false,
            "Enable etcd's internal assertions, which stop a member when they fail (`ETCD_VERIFY=all`, as in etcd's own tests).");
    public static final Parameter<Duration> CORRUPT_CHECK = Parameter.duration(
            "corrupt-check",
            "0s",
            Duration.ZERO,
            Duration.ofHours(1),
            "Interval of etcd's periodic and compaction hash checks, or `0s` for none. Each reads the whole store. Local targeted runs and sweeps use 10 s.");
    public static final Parameter<String> FLAG = Parameter.text(
            "flag",
            "",
            "Extra flags for every member: `--set flag=\"--max-wals=3 --snapshot-catchup-entries=10\"`. Flags that were experimental"
                    + " before 3.6 are translated to each version's spelling.");
    public static final Parameter<String> OMIT_FLAGS = Parameter.text(
            "omit-flags",
            "",
            "Flags and feature gates that no member gets, such as `enable-v2,proxy`. A campaign lists those that a version rejects.");

    /** The value of an {@code etcd.*} setting that passes no flag, and so leaves etcd its default. */
    public static final String AS_RELEASED = "as-released";

    public static final Parameter<String> NATIVE = new Parameter<>(
            "etcd.*",
            "",
            "Any flag or feature gate of etcd, such as `etcd.max-wals=3` or `etcd.LeaseCheckpoint=true`. The seed varies some. Use `flag` for paths, hosts and other text.",
            "a number, a duration, or words with commas between them",
            text -> Optional.of(text)
                    .filter(value ->
                            value.equals(AS_RELEASED) || value.matches("\\w+(,\\w+)*|(TLS)?\\d+\\.\\d+[a-z]{0,2}")));
    public static final Parameter<Proxy> PROXY = Parameter.choice(
            "proxy",
            Proxy.NONE,
            "With `grpc`, an `etcd grpc-proxy` runs in front of each member, clients connect to the proxies, and the default"
                    + " workload is `store`.");
    public static final Parameter<String> PREFIX = Parameter.text(
            "prefix",
            "/schism/",
            "With `--endpoints` or `--compose`: the key prefix under which each run creates a random prefix of its own."
                    + " With `--compose`, a user without the root role gets one from its grants by default.");

    public static final List<Parameter<?>> ALL = List.of(
            READ,
            HEARTBEAT,
            ELECTION_TIMEOUT,
            SNAPSHOT_THRESHOLD,
            CATCH_UP_ENTRIES,
            WAL_SEGMENT_BYTES,
            PRE_VOTE,
            UNSAFE_NO_FSYNC,
            TLS,
            PEER_TLS,
            AUTH,
            TOKENS,
            TOKEN_TTL,
            SIGN_METHOD,
            UPGRADE_TO,
            CLIENT,
            KNOWN_BUGS,
            FEATURE_GATES,
            VERIFY,
            CORRUPT_CHECK,
            NATIVE,
            FLAG,
            OMIT_FLAGS,
            PROXY,
            PREFIX);

    /**
     * The settings that apply when Schism does not start the members. The election timeout scales the faults if the
     * members do not log theirs.
     */
    public static final List<String> OF_CLIENTS =
            List.of(READ.name(), CLIENT.name(), KNOWN_BUGS.name(), ELECTION_TIMEOUT.name(), PREFIX.name());

    private EtcdSettings() {}

    /** Rejects the settings that have no effect on the servers of a Compose file. */
    public static void requireOnly(List<String> allowed, Map<String, String> settings) {
        for (String name : settings.keySet()) {
            if (!allowed.contains(name)) {
                throw new UsageException("the setting " + name
                        + " has no effect with --compose or your own containers, which configure the servers; omit it"
                        + (name.equals(TLS.name()) || name.equals(AUTH.name())
                                ? ", and set ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY or ETCDCTL_USER as for etcdctl"
                                : ", and configure the servers there"));
            }
        }
    }

    /** Returns whether Schism's own client connects to the members directly. */
    static boolean clientsUseMembers(Settings settings) {
        return settings.get(CLIENT) == Client.PINNED && settings.get(PROXY) == Proxy.NONE;
    }

    /** Returns whether the user's settings leave it to Schism how clients reach the members and authenticate. */
    public static boolean allowsAuth(Map<String, String> explicit) {
        return Stream.of(CLIENT, PROXY, TLS, FLAG).map(Parameter::name).noneMatch(explicit::containsKey);
    }

    public enum Read {
        LINEARIZABLE,
        SERIALIZABLE
    }

    public enum PreVote {
        AS_RELEASED,
        ON,
        OFF
    }

    public enum Tokens {
        JWT,
        SIMPLE
    }

    public enum Proxy {
        NONE,
        GRPC
    }

    public enum Tls {
        NONE,
        SERVER,
        MUTUAL
    }

    public enum PeerTls {
        AS_CLIENTS,
        NONE,
        MUTUAL,
        AUTO
    }

    /** Returns how the members secure their connections to each other; never {@link PeerTls#AS_CLIENTS}. */
    public static PeerTls peerTls(Settings settings) {
        PeerTls asClients = settings.get(TLS) == Tls.NONE ? PeerTls.NONE : PeerTls.MUTUAL;
        return settings.get(PEER_TLS) == PeerTls.AS_CLIENTS ? asClients : settings.get(PEER_TLS);
    }

    public enum Client {
        PINNED("pinned", ""),
        JETCD("jetcd", "0.8.7"),
        RETRYING("jetcd-0.8.2", "0.8.2"),
        NOT_RETRYING("jetcd-0.8.2-without-retries", "0.8.2");

        /** The version of jetcd, or empty for Schism's own client. */
        public final String release;

        private final String id;

        Client(String id, String release) {
            this.id = id;
            this.release = release;
        }

        @Override
        public String toString() {
            return id;
        }
    }

    /**
     * Validates the given values and returns the effective settings.
     *
     * @throws UsageException if a key is unknown, a value is invalid, or two values conflict
     */
    public static Settings of(Map<String, String> overrides) {
        overrides.forEach(EtcdSettings::rejectTextFlag);
        Settings settings = Settings.of(ALL, overrides);
        if (settings.get(ELECTION_TIMEOUT).compareTo(settings.get(HEARTBEAT).multipliedBy(5)) < 0) {
            throw new UsageException("the setting election-timeout=" + settings.text(ELECTION_TIMEOUT)
                    + " must be at least five times the heartbeat (" + settings.text(HEARTBEAT)
                    + "); etcd requires this");
        }
        boolean defaultReadAndTls = settings.get(READ) == Read.LINEARIZABLE && settings.get(TLS) == Tls.NONE;
        if (settings.get(CLIENT) != Client.PINNED && !defaultReadAndTls) {
            throw new UsageException("the setting client=" + settings.text(CLIENT)
                    + " supports only linearizable reads without TLS; remove the settings read and tls, or use client="
                    + Client.PINNED);
        }
        if (settings.get(PROXY) == Proxy.GRPC
                && (settings.get(TLS) != Tls.NONE || settings.get(CLIENT) != Client.PINNED)) {
            throw new UsageException(
                    "the setting proxy=grpc cannot be combined with tls or client; remove those settings");
        }
        if (settings.get(AUTH) && !clientsUseMembers(settings)) {
            throw new UsageException(
                    "the setting auth=on cannot be combined with client or proxy; remove those settings");
        }
        for (String name : settings.matching(NATIVE).keySet()) {
            // A replayed file may set these without asking, so they must not reach a file or a host.
            if (leadsOutside(name.substring("etcd.".length()))) {
                throw new UsageException(
                        "the setting " + name + " names a file or a host; use the setting flag=--NAME=VALUE");
            }
        }
        var _ = EtcdFeature.parse(settings.get(FEATURE_GATES));
        return settings;
    }

    /** Returns whether a flag, given without dashes, makes a member use a file or another host. */
    public static boolean leadsOutside(String flag) {
        return flag.matches(
                "(?!socket-).*-(dir|file|path|outputs?|urls?|address|endpoints?)|(.*-)?(discovery|tracing|proxy)(-.*)?");
    }

    /** The setting can come from a file or the command line. Feature gates are capitalized, and never take text. */
    private static void rejectTextFlag(String name, String value) {
        if (name.matches("etcd\\.[A-Z].*") && !value.matches("true|false")) {
            throw new UsageException("the setting " + name + " is a feature gate; it takes true or false");
        }
        if (name.matches("etcd\\.[a-z][\\w-]*") && !NATIVE.accepts(value)) {
            String flag = "--" + name.substring("etcd.".length()) + "=" + value;
            throw new UsageException("the setting " + name + " takes only " + NATIVE.range()
                    + "; remove it, and add --set flag=" + flag + " to the command line");
        }
    }
}
