package io.schism.learn.internal.lessons;

import io.schism.api.event.RunEvent.FaultChanged;
import io.schism.api.event.RunEvent.OperationRecorded;
import io.schism.checkers.history.Operation;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.core.spi.run.LiveCluster;
import io.schism.core.spi.run.RunProgress.Phase;
import io.schism.learn.internal.play.PlayRun;
import io.schism.nemesis.Polling;
import io.schism.nemesis.event.FaultEvent;
import io.schism.results.spi.replay.RaftReplay.Member;
import io.schism.results.spi.replay.ReplayRecorder;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;

/** The cluster of a {@link LessonScript}. Each action returns once it has taken effect. For one thread. */
final class SteeredCluster {
    private static final int REPLAY_STEPS = 6_000;
    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(90);

    private final PlayRun run;
    private final ReplayRecorder recorder = new ReplayRecorder(REPLAY_STEPS);
    private final BlockingQueue<Operation.Type> writeOutcomes = new LinkedBlockingQueue<>();
    private final Set<Integer> begun = ConcurrentHashMap.newKeySet();
    private final Set<Integer> ended = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> refusals = new ConcurrentHashMap<>();
    private volatile boolean abandoned;

    /** Ends a script whose cluster has done something else than the script waited for. */
    static final class DerailedException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** Observes a run that has not been executed yet. */
    SteeredCluster(PlayRun run) {
        this.run = run;
        run.test().observeRaft(recorder.andThen(this::countRefusal));
        run.test().events().subscribe(OperationRecorded.class, event -> onOperation(event.operation()));
        run.test().events().subscribe(FaultChanged.class, event -> onFault(event.fault()));
    }

    private void countRefusal(RaftEvent event) {
        if (event instanceof RaftEvent.Delivered delivered
                && delivered.message().rejected()
                && delivered.message().type() == MessageType.PRE_VOTE_RESPONSE) {
            refusals.merge(delivered.message().to(), 1L, Long::sum);
        }
    }

    private void onOperation(Operation operation) {
        if (operation.f().equals("write") && operation.type() != Operation.Type.INVOKE) {
            writeOutcomes.add(operation.type());
        }
    }

    private void onFault(FaultEvent event) {
        if (event.what() instanceof FaultEvent.Begun) {
            begun.add(event.planned().id());
        } else if (event.what() instanceof FaultEvent.Healed || event.what() instanceof FaultEvent.Skipped) {
            ended.add(event.planned().id());
        }
    }

    ReplayRecorder recorder() {
        return recorder;
    }

    /** Makes any waiting fail. Thread-safe. */
    void abandon() {
        abandoned = true;
    }

    /** Waits until the run's first write has succeeded, n1 leads, and all logs are equal and committed. */
    void prepare() {
        while (run.test().cluster().isEmpty()) {
            pause(POLL);
        }
        await(() -> writeOutcomes.poll() == Operation.Type.OK);
        await(() -> {
            await(this::settled);
            if (leader().filter(leader -> leader.name().equals("n1")).isPresent()) {
                return true;
            }
            int transfer = live().inject("leadership", "transfer", Map.of("nodes", "n1"));
            await(() -> ended.contains(transfer));
            return false;
        });
    }

    private boolean settled() {
        return leader().filter(leader -> leader.termAt(leader.lastIndex()) == leader.term()
                        && members().stream()
                                .allMatch(member ->
                                        member.term() == leader.term() && member.commit() == leader.lastIndex()))
                .isPresent();
    }

    List<Member> members() {
        return recorder.members();
    }

    Member member(String name) {
        return members().stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the last member that has acted as a leader, and not as anything else since. */
    Optional<Member> leader() {
        return members().stream()
                .filter(member -> member.role().equals("leader"))
                .max(Comparator.comparingLong(Member::term));
    }

    /** Returns how many refusals of a pre-vote the member has received. */
    long refusals(String member) {
        return refusals.getOrDefault(member, 0L);
    }

    long nanos() {
        return live().nanos();
    }

    /** Returns the id of the fault. */
    int inject(String family, String variant, Map<String, String> parameters) {
        int id = live().inject(family, variant, parameters);
        await(() -> begun.contains(id) || ended.contains(id));
        if (!begun.contains(id)) {
            throw new DerailedException();
        }
        return id;
    }

    void heal(int id) {
        live().heal(id);
        await(() -> ended.contains(id));
    }

    /** Sends a write, and returns whether it was acknowledged. */
    boolean write(String node) {
        run.write(node);
        await(() -> !writeOutcomes.isEmpty());
        return writeOutcomes.remove() == Operation.Type.OK;
    }

    void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + STEP_TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            pause(POLL);
            if (System.nanoTime() - deadline > 0) {
                throw new DerailedException();
            }
        }
    }

    void pause(Duration time) {
        if (!Polling.sleep(time) || abandoned || run.test().progress().phase().compareTo(Phase.RUNNING) > 0) {
            throw new DerailedException();
        }
    }

    private LiveCluster live() {
        return run.test().cluster().orElseThrow();
    }
}
