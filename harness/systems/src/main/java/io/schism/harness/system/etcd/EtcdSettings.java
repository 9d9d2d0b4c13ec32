package io.schism.harness.system.etcd;

import io.schism.harness.system.Settings;
import io.schism.nemesis.schedule.Parameter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What can be set about etcd. Heartbeat, time-out and snapshot threshold have etcd's own defaults. */
final class EtcdSettings {
    static final Parameter<Read> READ = Parameter.choice(
            "read",
            Read.LINEARIZABLE,
            "How members answer reads: with the newest value, or from their own copy, which may be old.");
    static final Parameter<Duration> HEARTBEAT = Parameter.duration(
            "heartbeat", "100ms", Duration.ofMillis(5), Duration.ofSeconds(10), "Time between a leader's heartbeats.");
    static final Parameter<Duration> ELECTION_TIMEOUT = Parameter.duration(
            "election-timeout",
            "1s",
            Duration.ofMillis(25),
            Duration.ofSeconds(50),
            "How long a follower waits for its leader before it starts an election; at least five heartbeats.");
    static final Parameter<Long> SNAPSHOT_THRESHOLD = Parameter.number(
            "snapshot-threshold",
            10_000,
            1,
            100_000_000,
            "Log entries between two snapshots (etcd's `--snapshot-count`).");
    static final Parameter<Long> CATCH_UP_ENTRIES = Parameter.number(
            "catch-up-entries",
            5_000,
            1,
            100_000_000,
            "Log entries kept for members that lag; one that needs older entries gets a snapshot. Always 5,000 before 3.5.14.");
    static final Parameter<PreVote> PRE_VOTE = Parameter.choice(
            "pre-vote",
            PreVote.AS_RELEASED,
            "Whether a member starts an election only if a majority would vote for it. As released: off in 3.4, on from 3.5.");
    static final Parameter<Boolean> UNSAFE_NO_FSYNC = Parameter.onOff(
            "unsafe-no-fsync", false, "Acknowledge writes before they are on disk (etcd's `--unsafe-no-fsync`).");
    static final Parameter<Tls> TLS = Parameter.choice(
            "tls",
            Tls.NONE,
            "With `mutual`, members and clients speak TLS and know each other by certificates alone. The certificates are made"
                    + " for the run and stay in its `tls/`; only their owner can read the keys.");
    static final Parameter<String> UPGRADE_TO = Parameter.text(
            "upgrade-to",
            EtcdUpgrades.NEWEST,
            "Where the fault `upgrade` goes: a version, a path, or `newest` for the newest release of the next minor version"
                    + " on this machine. From 3.6 on it may also be the minor version before.");
    static final Parameter<Client> CLIENT = Parameter.choice(
            "client",
            Client.PINNED,
            "Schism's own client makes one attempt a call, to one member. jetcd 0.8.2 repeats calls by itself, even writes,"
                    + " unless it is told not to.");
    static final Parameter<Set<EtcdIssue>> KNOWN_BUGS = Parameter.some(
            "known-bugs",
            EtcdIssue.class,
            "The workloads `store` and `kubernetes` leave out what shows a known bug of the tested version again and again, so that a run shows what"
                    + " is new. These are shown all the same; the numbers are those of etcd's issues.");
    static final Parameter<String> FEATURE_GATES = Parameter.text(
            "feature-gates",
            "",
            "etcd's feature gates, by their names in 3.6 and later: `--set feature-gates=FastLeaseKeepAlive=false,InitialCorruptCheck=true`."
                    + " 3.5 has most of them under other names, and gets those.");
    static final Parameter<Boolean> VERIFY = Parameter.onOff(
            "verify",
            false,
            "Members check themselves and stop when something is wrong (`ETCD_VERIFY=all`, as in etcd's own tests).");
    static final Parameter<String> FLAG = Parameter.text(
            "flag",
            "",
            "More flags for every member: `--set flag=\"--max-wals=3 --snapshot-catchup-entries=10\"`. Flags that were experimental"
                    + " before 3.6 are spelled as each version wants them.");
    static final Parameter<String> API_SERVER = Parameter.text(
            "api-server",
            "",
            "A `kube-apiserver` for the workload `kubernetes`: one runs in front of each member, and clients talk to these.");

    static final List<Parameter<?>> ALL = List.of(
            READ,
            HEARTBEAT,
            ELECTION_TIMEOUT,
            SNAPSHOT_THRESHOLD,
            CATCH_UP_ENTRIES,
            PRE_VOTE,
            UNSAFE_NO_FSYNC,
            TLS,
            UPGRADE_TO,
            CLIENT,
            KNOWN_BUGS,
            FEATURE_GATES,
            VERIFY,
            FLAG,
            API_SERVER);

    private EtcdSettings() {}

    enum Read {
        LINEARIZABLE,
        SERIALIZABLE
    }

    enum PreVote {
        AS_RELEASED,
        ON,
        OFF
    }

    enum Tls {
        NONE,
        MUTUAL
    }

    enum Client {
        PINNED("pinned"),
        RETRYING("jetcd-0.8.2"),
        NOT_RETRYING("jetcd-0.8.2-without-retries");

        private final String word;

        Client(String word) {
            this.word = word;
        }

        @Override
        public String toString() {
            return word;
        }
    }

    /**
     * The settings in force.
     *
     * @throws IllegalArgumentException for an unknown key, a value that is not allowed, or two values that do not go together
     */
    static Settings of(Map<String, String> given) {
        Settings settings = Settings.of(ALL, given);
        if (settings.get(ELECTION_TIMEOUT).compareTo(settings.get(HEARTBEAT).multipliedBy(5)) < 0) {
            throw new IllegalArgumentException("--set election-timeout=" + settings.text(ELECTION_TIMEOUT)
                    + " must be at least five times the heartbeat (" + settings.text(HEARTBEAT)
                    + "); etcd requires this");
        }
        boolean plain = settings.get(READ) == Read.LINEARIZABLE && settings.get(TLS) == Tls.NONE;
        if (settings.get(CLIENT) != Client.PINNED && !plain) {
            throw new IllegalArgumentException("--set client=" + settings.text(CLIENT)
                    + " reads linearizably and without certificates; leave --set read and --set tls out, or take client="
                    + Client.PINNED);
        }
        if (!settings.get(API_SERVER).isEmpty() && (settings.get(CLIENT) != Client.PINNED || !plain)) {
            throw new IllegalArgumentException(
                    "--set api-server reads as API servers do, and without certificates; leave --set read, tls and client out");
        }
        var unused = EtcdFeature.parse(settings.get(FEATURE_GATES));
        return settings;
    }
}
