package io.schism.ratis.spi.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.application.ApplicationResponse;
import io.schism.api.application.CommittedEntry;
import io.schism.api.spi.application.ApplicationWire;
import io.schism.api.spi.application.ReplicaEvent;
import io.schism.ratis.Ratis;
import io.schism.ratis.spi.store.Reply;
import io.schism.statemachine.Route;
import io.schism.statemachine.WireFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs a scripted state machine on one real server in this JVM. */
@Timeout(120)
class StateMachineWrapperIT {
    private static final ByteString DATA = ByteString.copyFromUtf8("data outside the log");

    private final BlockingQueue<ReplicaEvent> events = new LinkedBlockingQueue<>();
    private final CompletableFuture<Message> late = new CompletableFuture<>();
    private final Semaphore elections = new Semaphore(0);
    private volatile ByteString stored = DATA;
    private volatile SnapshotInfo snapshot;
    private RaftServer server;
    private StateMachineWrapper wrapper;
    private LocalServer local;

    @TempDir
    Path directory;

    /** Does what each command says. */
    private final class Scripted extends BaseStateMachine {
        @Override
        public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
            return switch (request.getMessage().getContent().toStringUtf8()) {
                case "refuse" -> throw new IOException("refused");
                case "reject" -> super.startTransaction(request).setException(new IOException("rejected"));
                default ->
                    TransactionContext.newBuilder()
                            .setStateMachine(this)
                            .setClientRequest(request)
                            .setStateMachineData(DATA)
                            .build();
            };
        }

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            return switch (transaction.getStateMachineLogEntry().getLogData().toStringUtf8()) {
                case "null" -> CompletableFuture.completedFuture(null);
                case "fail" -> CompletableFuture.failedFuture(new IOException("failed"));
                case "late" -> late;
                default -> throw new IllegalStateException("unknown command");
            };
        }

        @Override
        public CompletableFuture<ByteString> read(LogEntryProto entry) {
            return CompletableFuture.completedFuture(stored);
        }

        @Override
        public SnapshotInfo getLatestSnapshot() {
            return snapshot;
        }

        @Override
        public void notifyLeaderReady() {
            elections.release();
        }
    }

    private void start() throws Exception {
        NodeOptions options =
                NodeOptions.of("n1", 0, 0, Map.of("n1", "127.0.0.1:1"), directory, Duration.ofMillis(200));
        wrapper = StateMachineWrapper.recording(
                Ratis.application(unused -> new Scripted()).nodeIds("%d"), options, events::add);
        server = wrapper.newServer(RatisConfiguration.properties(options)).build();
        local = new LocalServer(server, wrapper, NodeOptions.ReadMode.LOGGED);
        server.start();
        elections.acquire();
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    private CompletableFuture<Reply> write(String command) {
        return local.write(WireFormat.request(Route.WRITE, "call", command));
    }

    private static byte[] response(CompletableFuture<Reply> reply) throws Exception {
        return ((Reply.Result) reply.get()).response();
    }

    private <T extends ReplicaEvent> T next(Class<T> type) throws InterruptedException {
        ReplicaEvent event = events.take();
        return type.isInstance(event) ? type.cast(event) : next(type);
    }

    private CommittedEntry nextCommand() throws InterruptedException {
        CommittedEntry entry = next(ReplicaEvent.EntryDelivered.class).entry();
        return entry.data().isPresent() ? entry : nextCommand();
    }

    @Test
    void distinguishesRejectionsFromErrorsOfAppliedCommands() throws Exception {
        start();

        assertThat(response(write("refuse"))).isEqualTo(ApplicationWire.rejected("java.io.IOException: refused"));
        assertThat(response(write("reject"))).isEqualTo(ApplicationWire.rejected("java.io.IOException: rejected"));
        assertThat(response(write("fail")))
                .isEqualTo(ApplicationWire.committed(
                        nextCommand().index(), ApplicationResponse.ofError("java.io.IOException: failed")));
        assertThat(response(write("null")))
                .isEqualTo(ApplicationWire.committed(nextCommand().index(), ApplicationResponse.of(new byte[0])));
    }

    @Test
    void hidesTheBarrierAndRecordsLateResponses() throws Exception {
        start();
        CompletableFuture<Reply> pending = write("late");
        long index = nextCommand().index();
        CompletableFuture<Reply> read = local.read(WireFormat.request(Route.READ, "call", "anything"));
        late.complete(Message.valueOf("done"));

        assertThat(response(pending))
                .isEqualTo(ApplicationWire.committed(
                        index, next(ReplicaEvent.Responded.class).response()));
        assertThat(read.get()).isInstanceOf(Reply.Result.class);
        assertThat(events).noneMatch(ReplicaEvent.ContractBroken.class::isInstance);
    }

    @Test
    void recordsTheSameEntryWithItsDataAfterARestart() throws Exception {
        start();
        write("null").get();
        CommittedEntry first = nextCommand();
        stop();
        start();

        assertThat(nextCommand()).isEqualTo(first);
        assertThat(first.data().orElseThrow().toString()).contains(DATA.toStringUtf8());
        assertThat(server.getId()).hasToString("1");
        assertThat(local.report(0).leader()).isEqualTo("n1");
    }

    @Test
    void reportsDataThatChangesWhileItsEntryIsInTheLog() throws Exception {
        start();
        write("null").get();
        LogEntryProto entry = server.getDivision(RatisConfiguration.GROUP)
                .getRaftLog()
                .get(nextCommand().index());
        wrapper.data().read(entry, null).get();
        assertThat(events).noneMatch(ReplicaEvent.ContractBroken.class::isInstance);

        stored = ByteString.copyFromUtf8("overwritten");
        wrapper.data().read(entry, null).get();

        assertThat(next(ReplicaEvent.ContractBroken.class).rule()).isEqualTo("state-machine-data");
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, false"})
    void reportsASnapshotThatAnInstallationLeftUnchanged(long loaded, boolean reported) throws Exception {
        start();
        write("null").get();
        snapshot = new FileListSnapshotInfo(List.of(), TermIndex.valueOf(1, 0));
        wrapper.pause();
        events.clear();

        snapshot = new FileListSnapshotInfo(List.of(), TermIndex.valueOf(1, loaded));
        wrapper.reinitialize();

        assertThat(events.stream().anyMatch(ReplicaEvent.ContractBroken.class::isInstance))
                .isEqualTo(reported);
    }

    @Test
    void reportsAnExceptionOfTheStateMachine() throws Exception {
        start();

        var unused = write("anything else");

        assertThat(next(ReplicaEvent.ContractBroken.class).message())
                .startsWith("applyTransaction failed with java.lang.IllegalStateException: unknown command");
    }
}
