package io.schism.lockstep.spi.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.RaftDecoder;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Operation;
import io.schism.checkers.raft.Quorums;
import io.schism.lockstep.EmbeddedNode;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.engine.embedded.ClassLoading;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.engine.workspace.Workspace;
import io.schism.lockstep.spi.process.ControlledProcess;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.lockstep.spi.step.BusyLoopException;
import io.schism.lockstep.toy.ToyStore;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.verdict.Failure;
import io.schism.statemachine.KeyValueStateMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SteppedClusterTest {
    private static final Node N1 = ClusterShape.node(1);
    private static final Node N2 = ClusterShape.node(2);

    @Test
    void reportsACrashWhenAnInitialVoterShutsItselfDown() throws IOException {
        Episode episode = run(ScheduleStep.of(StepKind.READ, N1));

        assertThat(episode.failures()).extracting(Failure::message).containsExactly("Crash: n1 exited with status 0");
    }

    @Test
    void excusesTheShutdownOfANodeWhoseRemovalWasRequested() throws IOException {
        Episode episode = run(ScheduleStep.of(StepKind.REMOVE, N1, N1), ScheduleStep.of(StepKind.READ, N1));

        assertThat(episode.failures()).isEmpty();
        assertThat(episode.counts().of(Tolerance.SHUTDOWN)).isZero();
    }

    @Test
    void countsTheShutdownOfAnAddedNode() throws IOException {
        Episode episode = run(ScheduleStep.of(StepKind.ADD_VOTER, N1, N2), ScheduleStep.of(StepKind.READ, N2));

        assertThat(episode.failures()).isEmpty();
        assertThat(episode.counts().of(Tolerance.SHUTDOWN)).isOne();
    }

    @ParameterizedTest
    @CsvSource({"none, UNKNOWN", "amnesia, INVALID"})
    void anUndecodableLogIsNeverValidAndHidesNoLostWrite(String flaw, Verdict verdict) throws IOException {
        Episode episode = run(
                new UndecodableStores(flaw),
                true,
                ScheduleStep.of(StepKind.WRITE, N1),
                ScheduleStep.of(StepKind.CRASH, N1),
                ScheduleStep.of(StepKind.READ, N1));

        assertThat(episode.steps()).hasSize(3);
        assertThat(episode.result().verdict()).isEqualTo(verdict);
        assertThat(episode.result().parts())
                .extracting(CheckResult::reason)
                .contains("cannot decode what n1 wrote to log: unknown format");
    }

    @Test
    void recordsTheResponseThatPrecedesABusyLoop() throws IOException, ReflectiveOperationException {
        var constructor = BusyLoopException.class.getDeclaredConstructor(String.class);
        constructor.setAccessible(true);
        BusyLoopException loop = constructor.newInstance("it never stopped");

        try (EpisodePool pool = new EpisodePool(new ToyStore(), Optional.empty(), 1)) {
            pool.open(Optional.empty());
            Episode episode = pool.runFresh(new ClusterShape(1, 0, false, Map.of()), stepper -> {
                SteppedNode node = stepper.running().get(0);
                node.launched(new Looping(Objects.requireNonNull(node.process()), loop));
                node.endStart();
                stepper.apply(ScheduleStep.of(StepKind.WRITE, N1));
            });

            assertThat(episode.failures()).extracting(Failure::anomaly).containsExactly(BusyLoops.ANOMALY);
            assertThat(episode.history().operations())
                    .extracting(Operation::type)
                    .containsExactly(Operation.Type.INVOKE, Operation.Type.OK);
        }
    }

    /** Reacts like another process, and is then in a busy loop. */
    private record Looping(ControlledProcess process, BusyLoopException loop) implements ControlledProcess {
        @Override
        public void awaitIdle() throws IOException {
            process.awaitIdle();
            throw loop;
        }

        @Override
        public void advanceTo(long nanos) throws IOException {
            process.advanceTo(nanos);
        }

        @Override
        public OptionalInt exitStatus() {
            return process.exitStatus();
        }

        @Override
        public List<String> threadStates() {
            return process.threadStates();
        }

        @Override
        public void kill() throws IOException {
            process.kill();
        }
    }

    private static Episode run(ScheduleStep... steps) throws IOException {
        return run(new Quitters(), false, steps);
    }

    private static Episode run(EmbeddedServers servers, boolean disks, ScheduleStep... steps) throws IOException {
        try (Workspace workspace = new Workspace(disks ? Optional.of(servers) : Optional.empty())) {
            return Stepper.run(
                    servers,
                    new ClusterShape(1, 0, disks, Map.of()),
                    workspace,
                    Stepper.Script.of(List.of(steps)),
                    ClassLoading.WARM,
                    () -> true);
        }
    }

    /** Exits with status 0 at its first read, and responds to nothing. */
    public static final class Quitter implements EmbeddedNode {
        @Override
        public void start(Context context) {}

        @Override
        public void receive(String from, Object message) {}

        @Override
        public byte[] readLocal(byte[] request) {
            return new KeyValueStateMachine().read(request);
        }

        @Override
        public Collection<String> members() {
            return List.of("n1");
        }

        @Override
        public CompletableFuture<?> administer(Request request) {
            return new CompletableFuture<>();
        }

        @Override
        public CompletableFuture<byte[]> write(byte[] command) {
            return new CompletableFuture<>();
        }

        @Override
        @SuppressWarnings("SystemExitOutsideMain") // ends only the virtual process
        public CompletableFuture<byte[]> read(byte[] query) {
            System.exit(0);
            return new CompletableFuture<>();
        }
    }

    private static final class UndecodableStores extends Quitters {
        private final String flaw;

        UndecodableStores(String flaw) {
            this.flaw = flaw;
        }

        @Override
        public Class<? extends EmbeddedNode> nodeClass() {
            return ToyStore.Server.class;
        }

        @Override
        public Map<String, String> description() {
            return Map.of("flaw", flaw);
        }

        @Override
        public boolean pureJavaStorage() {
            return true;
        }

        @Override
        public FileDecoder file(Node node, String path, FileContent content) {
            return (offset, bytes) -> {
                throw new IOException("unknown format");
            };
        }
    }

    private static class Quitters implements EmbeddedServers, RaftDecoder {
        @Override
        public Class<? extends EmbeddedNode> nodeClass() {
            return Quitter.class;
        }

        @Override
        public boolean supports(Request request) {
            return true;
        }

        @Override
        public Map<String, String> description() {
            return Map.of();
        }

        @Override
        public Duration tick() {
            return Duration.ofSeconds(1);
        }

        @Override
        public Duration electionTimeout() {
            return tick();
        }

        @Override
        public RaftDecoder raftDecoder() {
            return this;
        }

        @Override
        public Quorums quorums() {
            return Quorums.majorities(Quorums.Changes.ON_APPEND);
        }

        @Override
        public Pattern files() {
            return Pattern.compile("log");
        }
    }
}
