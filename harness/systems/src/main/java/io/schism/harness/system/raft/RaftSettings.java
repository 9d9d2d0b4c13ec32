package io.schism.harness.system.raft;

import io.schism.harness.system.Settings;
import io.schism.harness.system.raft.node.NodeOptions.Read;
import io.schism.nemesis.schedule.Aliases;
import io.schism.nemesis.schedule.Parameter;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** What can be set about the Raft store. */
final class RaftSettings {
    static final Parameter<Read> READ = Parameter.choice(
            "read",
            Read.LINEARIZABLE,
            "How reads are answered. `linearizable` and `lease`: Ratis' linearizable reads, without and with a leader lease."
                    + " `default`: the leader answers from its own state, as Ratis does when nothing is set. `logged`: after an"
                    + " entry of its own was committed. `stale`: each node answers from its own state, however old that is.");
    static final Parameter<Duration> HEARTBEAT = Parameter.duration(
            "heartbeat",
            "100ms",
            Duration.ofMillis(5),
            Duration.ofSeconds(30),
            "Time between the heartbeats of an idle leader.");
    static final Parameter<Duration> ELECTION_TIMEOUT = Parameter.duration(
            "election-timeout",
            "1s",
            Duration.ofMillis(20),
            Duration.ofMinutes(2),
            "The longest a follower waits for its leader before it starts an election; more than two heartbeats.");
    static final Parameter<Long> SNAPSHOT_THRESHOLD =
            Parameter.number("snapshot-threshold", 10_000, 10, 10_000_000, "Log entries between two snapshots.");
    static final Parameter<Boolean> PRE_VOTE = Parameter.onOff(
            "pre-vote", true, "Whether a node starts an election only if a majority would vote for it.");
    static final Parameter<Duration> STEP_DOWN_WAIT = Parameter.duration(
            "step-down-wait",
            "10s",
            Duration.ZERO,
            Duration.ofMinutes(2),
            "How long a leader that stepped down because it lost its followers does not become a candidate again. If the"
                    + " next leader is lost meanwhile, there may be none until then.");
    static final Parameter<Flush> FLUSH = Parameter.choice(
            "flush",
            Flush.SAFE,
            "With `unsafe`, entries are acknowledged before they are on disk (a setting of Ratis).");
    static final Parameter<Beginning> BEGINNING = Parameter.choice(
            "bootstrap",
            Beginning.COMMON,
            "Whether all nodes begin with the same first entry. With `per-node`, as Ratis does it, a deposed first leader can"
                    + " disagree with all later ones for ever.");
    static final Parameter<Append> APPEND = Parameter.choice(
            "append",
            Append.DIRECT,
            "With `composed`, as Ratis does it when nothing is set, a follower can acknowledge an entry that it never writes"
                    + " (`./schism bugs ratis-composed-appends`).");

    static final Parameter<Clients> CLIENT = Parameter.choice(
            "client",
            Clients.PINNED,
            "With `retrying`, a client sends a write once more when no answer comes in time, as many clients do. A lesson:"
                    + " the first one may have arrived.");

    static final List<Parameter<?>> ALL = List.of(
            READ,
            HEARTBEAT,
            ELECTION_TIMEOUT,
            SNAPSHOT_THRESHOLD,
            PRE_VOTE,
            STEP_DOWN_WAIT,
            FLUSH,
            BEGINNING,
            APPEND,
            CLIENT);

    private RaftSettings() {}

    enum Flush {
        SAFE,
        UNSAFE
    }

    enum Beginning {
        COMMON,
        PER_NODE
    }

    enum Append {
        DIRECT,
        COMPOSED
    }

    enum Clients {
        PINNED,
        RETRYING
    }

    /**
     * The settings in force.
     *
     * @throws IllegalArgumentException for an unknown key, a value that is not allowed, or two values that do not go together
     */
    static Settings of(Map<String, String> given) {
        Settings settings = Settings.of(ALL, Aliases.settings("ratis", given));
        if (settings.get(ELECTION_TIMEOUT).compareTo(settings.get(HEARTBEAT).multipliedBy(2)) <= 0) {
            throw new IllegalArgumentException("--set election-timeout=" + settings.text(ELECTION_TIMEOUT)
                    + " must be more than twice the heartbeat (" + settings.text(HEARTBEAT)
                    + "): Ratis waits between twice the heartbeat and the election time-out");
        }
        return settings;
    }
}
