package io.schism.ratis.spi.node;

import io.schism.ratis.spi.store.Reply;
import io.schism.ratis.spi.store.Request;
import io.schism.ratis.spi.store.Wire;
import io.schism.statemachine.KeyValueStateMachine;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.TimeDuration;

/**
 * Runs a group of two inside this JVM, and stops it again. This loads and compiles the code of a spare node, and shows
 * whether a build of Ratis links with the node.
 */
public final class WarmupCluster {
    private static final String HOST = "127.0.0.1";
    private static final String NOWHERE = HOST + ":1";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    private static final int WRITES = 5;

    private WarmupCluster() {}

    /**
     * Rehearses in the directory of the only argument, and fails if a class or method is missing. Any other failure is
     * left to a run.
     */
    public static void main(String[] arguments) {
        NodeLogging.install();
        Throwable failure = null;
        try {
            run(Path.of(arguments[0]), () -> false);
        } catch (IOException | RuntimeException | LinkageError e) {
            failure = e;
        }
        while (failure != null && !(failure instanceof LinkageError)) {
            failure = failure.getCause();
        }
        if (failure != null) {
            Thread.currentThread().getThreadGroup().uncaughtException(Thread.currentThread(), failure);
        }
        Runtime.getRuntime().halt(failure == null ? 0 : 1);
    }

    /**
     * Rehearses in a new directory, and deletes it. Logs nothing, because a spare's output is the log of its node.
     *
     * @param hurry whether to skip the rest, because the node is needed now
     */
    static void run(Path directory, BooleanSupplier hurry) throws IOException {
        if (hurry.getAsBoolean()) {
            return;
        }
        MutedLog log = new MutedLog();
        System.setErr(new PrintStream(new BufferedOutputStream(log), true, StandardCharsets.UTF_8));
        // Only the leader opens a connection, so both ports can be ephemeral.
        try (RatisNode follower = start("follower", NOWHERE, directory, TIMEOUT)) {
            if (!hurry.getAsBoolean()) {
                lead(HOST + ":" + follower.peerPort(), directory, hurry);
            }
        } finally {
            log.muted = false;
            FileUtils.deleteFully(directory);
        }
    }

    /** Standard error, which stays the same stream, because some loggers keep the one that they first see. */
    private static final class MutedLog extends FileOutputStream {
        volatile boolean muted = true;

        MutedLog() {
            super(FileDescriptor.err);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (!muted) {
                super.write(bytes, offset, length);
            }
        }
    }

    private static void lead(String follower, Path directory, BooleanSupplier hurry) throws IOException {
        List<Request> requests =
                new ArrayList<>(Collections.nCopies(WRITES, new Request.Execute(KeyValueStateMachine.noOp(), false)));
        requests.addAll(List.of(new Request.Inspect(0), new Request.Members(), new Request.TakeSnapshot()));
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try (RatisNode leader = start("leader", follower, directory, Duration.ofMillis(300));
                LeaderClient client = new LeaderClient(name -> HOST + ":" + leader.clientPort())) {
            for (Request request : requests) {
                CompletableFuture<Reply> reply = client.send("leader", Wire.encode(request));
                while (!reply.isDone()) {
                    if (hurry.getAsBoolean() || System.nanoTime() - deadline > 0) {
                        return;
                    }
                    LockSupport.parkNanos(POLL_INTERVAL.toNanos());
                }
            }
        }
    }

    private static RatisNode start(String name, String follower, Path directory, Duration firstElection)
            throws IOException {
        NodeOptions options = NodeOptions.of(
                name, 0, 0, Map.of("leader", NOWHERE, "follower", follower), directory.resolve(name), TIMEOUT);
        RaftProperties properties = RatisConfiguration.properties(options);
        TimeDuration timeout = TimeDuration.valueOf(firstElection.toMillis(), TimeUnit.MILLISECONDS);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, timeout.multiply(0.9));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, timeout);
        return new RatisNode(options, properties);
    }
}
