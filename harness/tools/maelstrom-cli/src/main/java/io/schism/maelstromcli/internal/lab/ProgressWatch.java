package io.schism.maelstromcli.internal.lab;

import static io.schism.maelstromcli.internal.lab.LabMessages.campaigns;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Delivered;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.maelstromcli.internal.lab.ProgressRule.Stall;
import io.schism.maelstromcli.internal.lab.ReplicationProgress.Obstacle;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides when a stall breaks a {@link ProgressRule}. It must last for a number of round trips, of which a slow machine
 * completes fewer, and also long enough for the nodes' timers. That time is counted in the lab's own polls, so it
 * stands still while the machine does. Not thread-safe.
 */
final class ProgressWatch implements Consumer<RaftEvent> {
    /** The interval at which {@link #tick} should be called. */
    static final Duration TICK = Duration.ofMillis(10);

    private static final int ROUNDS = 10;

    /** The shortest stall that counts while the nodes respond to each other. */
    private static final Duration BUSY_STALL = Duration.ofSeconds(8);

    /** The shortest stall that counts if a node may be waiting for a timer. */
    private static final Duration IDLE_STALL = Duration.ofSeconds(20);

    /** A stall also lasts this many times as long as the longest election timeout that was seen. */
    private static final int TIMEOUTS = 3;

    private final ElectionProgress elections;
    private final ReplicationProgress replication;
    private final Map<String, Long> lastActive = new TreeMap<>();
    private final Map<String, Sent> lastSent = new HashMap<>();
    private final Map<List<Object>, Age> ages = new HashMap<>();

    private Function<ReplicationProgress, Optional<Obstacle>> goal = progress -> Optional.empty();
    private long clock;
    private long watchedSince;
    private long longestTimeout;

    /** For how long an obstacle has been seen. */
    private static final class Age {
        long nanos;
        long rounds;
        long lastRound;
    }

    ProgressWatch(List<String> nodes) {
        int majority = nodes.size() / 2 + 1;
        elections = new ElectionProgress(majority);
        replication = new ReplicationProgress(majority);
        nodes.forEach(this::active);
    }

    /** Expects progress from a majority whose messages to each other are all delivered, until {@link #rest}. */
    void expect(Collection<String> connected, Function<ReplicationProgress, Optional<Obstacle>> obstacle) {

        goal = obstacle;
        watchedSince = clock;
        ages.clear();
        elections.watch(connected);
    }

    /** Expects only that timers fire. */
    void rest() {
        expect(List.of(), progress -> Optional.empty());
    }

    /** Notes that a node has sent or received a message of any kind. */
    void active(String node) {
        lastActive.put(node, clock);
    }

    @Override
    public void accept(RaftEvent event) {
        elections.accept(event);
        replication.accept(event);
        if (event instanceof Sent sent) {
            String node = sent.message().from();
            if (campaigns(sent.message())) {
                longestTimeout = Math.max(longestTimeout, clock - lastActive.getOrDefault(node, clock));
            }
            lastSent.put(node, sent);
            active(node);
        } else if (event instanceof Delivered delivered) {
            active(delivered.message().to());
        } else if (event instanceof RaftEvent.Started start) {
            active(start.member());
        }
    }

    /** Counts one poll that took this long, and returns a stall that has now lasted too long. */
    Optional<Stall> tick(long nanos) {
        long counted = Math.min(nanos, 2 * TICK.toNanos());
        clock += counted;
        elections.delayed(nanos - TICK.toNanos());
        return silence()
                .or(this::lostElections)
                .or(() -> goal.apply(replication).flatMap(obstacle -> age(obstacle, counted)));
    }

    private Optional<Stall> silence() {
        return lastActive.entrySet().stream()
                .filter(node -> exceeds(clock - node.getValue(), IDLE_STALL))
                .findFirst()
                .map(node -> new Stall(
                        ProgressRule.TIMER_FIRES,
                        "%s heard from no node for %s, but sent neither a vote request nor a heartbeat"
                                .formatted(node.getKey(), Formats.duration(clock - node.getValue())),
                        Stream.<RaftEvent>ofNullable(lastSent.get(node.getKey()))
                                .toList()));
    }

    private Optional<Stall> lostElections() {
        return elections
                .stall()
                .filter(stall -> elections.exhausted()
                        && exceeds(clock - watchedSince, elections.hasSilentVoter() ? IDLE_STALL : BUSY_STALL));
    }

    private Optional<Stall> age(Obstacle obstacle, long nanos) {
        Age age = ages.computeIfAbsent(obstacle.state(), first -> new Age());
        age.nanos += nanos;
        age.rounds += obstacle.rounds() > age.lastRound ? 1 : 0;
        age.lastRound = obstacle.rounds();
        if (age.rounds < ROUNDS || !exceeds(age.nanos, obstacle.awaitsTimer() ? IDLE_STALL : BUSY_STALL)) {
            return Optional.empty();
        }
        Stall stall = obstacle.stall();
        return Optional.of(new Stall(
                stall.rule(), stall.diagnosis() + ", in " + age.rounds + " rounds of messages", stall.events()));
    }

    private boolean exceeds(long nanos, Duration least) {
        return nanos > Math.max(least.toNanos(), TIMEOUTS * longestTimeout);
    }

    /** Returns a stall that has lasted for a while, although not for long enough to count. */
    Optional<String> suspicion() {
        return goal.apply(replication)
                .filter(obstacle -> ages.getOrDefault(obstacle.state(), new Age()).rounds >= ROUNDS)
                .map(Obstacle::stall)
                .or(() -> elections.stall().filter(stall -> elections.suspicious()))
                .map(Stall::diagnosis);
    }
}
