package io.schism.ratis.spi.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.process.CrashReport;
import io.schism.ratis.Ratis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Watches a real server in a JVM of its own. */
@Timeout(180)
class ShutdownWatchIT {
    @TempDir
    Path directory;

    enum Ending {
        SEEDED_ERROR,
        SILENT_CLOSE,
        APPLICATION_ERROR,
        REMOVAL,
        GRACEFUL_STOP
    }

    @Test
    void errorIsACrashNamedAfterItsRootCause() throws Exception {
        CrashReport report = CrashReport.in(run(Ending.SEEDED_ERROR, 1)).orElseThrow();

        assertThat(report.severity()).isEqualTo(CrashReport.Severity.FATAL);
        assertThat(report.signature())
                .isEqualTo("Terminating due to java.lang.IllegalStateException: seeded at _ in "
                        + SeededStore.class.getName() + ".notifyTermIndexUpdated");
    }

    @Test
    void memberThatClosesWithoutAnErrorIsACrash() throws Exception {
        assertThat(run(Ending.SILENT_CLOSE, 1)).contains("Terminating due to a member that closed itself as leader");
    }

    @ParameterizedTest
    @EnumSource(names = {"APPLICATION_ERROR", "REMOVAL", "GRACEFUL_STOP"})
    void otherShutdownsAreNoCrashes(Ending ending) throws Exception {
        assertThat(run(ending, 0)).anyMatch(line -> line.endsWith(": shutdown"));
    }

    private List<String> run(Ending ending, int expectedStatus) throws Exception {
        Path log = directory.resolve("output.log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        WatchedServer.class.getName(),
                        ending.name(),
                        directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor()).as("%s", Files.readString(log)).isEqualTo(expectedStatus);
            return Files.readAllLines(log);
        } finally {
            process.destroyForcibly();
        }
    }

    private static final class SeededStore extends ReplicatedStore {
        final CountDownLatch elected = new CountDownLatch(1);
        private final boolean fails;

        SeededStore(Path data, boolean fails) {
            super(data, NodeOptions.SnapshotFiles.SINGLE, true);
            this.fails = fails;
        }

        @Override
        public void notifyTermIndexUpdated(long term, long index) {
            if (fails) {
                throw new CompletionException(new IllegalStateException("seeded at " + index + "\ndetail".repeat(40)));
            }
            super.notifyTermIndexUpdated(term, index);
        }

        @Override
        public void notifyLeaderReady() {
            elected.countDown();
        }
    }

    /** The leader of a group of two. Exits with 0 if the watch lets it live. */
    static final class WatchedServer {
        private static final String NOWHERE = "127.0.0.1:1";

        public static void main(String[] arguments) throws Exception {
            NodeLogging.install();
            Ending ending = Ending.valueOf(arguments[0]);
            Path data = Path.of(arguments[1]);
            NodeOptions passive = options("n2", NOWHERE, data, Duration.ofHours(1));
            String follower = "127.0.0.1:" + new RatisNode(passive, RatisConfiguration.properties(passive)).peerPort();
            NodeOptions options = options("n1", follower, data, Duration.ofSeconds(3));
            boolean fails = ending == Ending.SEEDED_ERROR || ending == Ending.APPLICATION_ERROR;
            SeededStore store = new SeededStore(options.data(), fails);
            StateMachineWrapper wrapper = ending == Ending.APPLICATION_ERROR
                    ? StateMachineWrapper.recording(Ratis.application(unused -> store), options, event -> {})
                    : StateMachineWrapper.ofStore(store, options);
            RaftServer server =
                    wrapper.newServer(RatisConfiguration.properties(options)).build();
            server.start();
            if (!fails) {
                store.elected.await();
                close(server, ending, follower);
            }
            ShutdownWatch.await(server, wrapper.probe());
            Runtime.getRuntime().halt(0);
        }

        private static NodeOptions options(String name, String follower, Path data, Duration electionTimeout) {
            return NodeOptions.of(
                    name, 0, 0, Map.of("n1", NOWHERE, "n2", follower), data.resolve(name), electionTimeout);
        }

        private static void close(RaftServer server, Ending ending, String follower) throws IOException {
            switch (ending) {
                case REMOVAL ->
                    server.setConfiguration(new SetConfigurationRequest(
                            ClientId.randomId(),
                            server.getId(),
                            RatisConfiguration.GROUP,
                            1,
                            List.of(RaftPeer.newBuilder()
                                    .setId("n2")
                                    .setAddress(follower)
                                    .build())));
                case SILENT_CLOSE ->
                    server.getDivision(RatisConfiguration.GROUP).close();
                default -> server.close();
            }
        }
    }
}
