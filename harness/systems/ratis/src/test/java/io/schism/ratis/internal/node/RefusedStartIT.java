package io.schism.ratis.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Seeds errors in the transport of a standalone server, which Ratis creates on the thread that starts it. */
@Timeout(180)
class RefusedStartIT {
    @TempDir
    Path directory;

    @Test
    void omitsOnlyTheStackTraceOfTheRefusal() throws Exception {
        Path log = directory.resolve("output.log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        LoggingTransport.class.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor()).as("%s", Files.readString(log)).isZero();
        } finally {
            process.destroyForcibly();
        }

        // A stack trace is what check-logs reports.
        assertThat(Files.readString(log))
                .contains("as expected: refusal")
                .doesNotContain("IllegalStateException: refusal\n\tat ")
                .contains(
                        "IllegalStateException: before the call\n\tat ",
                        "IllegalStateException: on another thread\n\tat ",
                        "IllegalStateException: after the call\n\tat ",
                        "NullPointerException: logged\n\tat ",
                        "IllegalStateException: with a null pointer\n\tat ");
    }

    @Test
    void aThrownNullPointerExceptionIsNoRefusal() {
        assertThatThrownBy(() -> requireRefusal(directory, BrokenTransport.class))
                .isInstanceOf(Expectations.Violation.class)
                .hasMessageContaining("an obstacle caused a NullPointerException");
        assertThatCode(() -> requireRefusal(directory, RefusingTransport.class)).doesNotThrowAnyException();
    }

    private static void requireRefusal(Path directory, Class<? extends RpcType> transport) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(new Testbed(directory.resolve("standalone"), 0))) {
            node.properties().set(RaftConfigKeys.Rpc.TYPE_KEY, transport.getName());
            node.requireRefusal(StartupOption.FORMAT, "an obstacle");
        }
    }

    static class RefusingTransport implements RpcType {
        @Override
        public String name() {
            return getClass().getName();
        }

        @Override
        public RpcFactory newFactory(Parameters parameters) {
            throw new IllegalStateException("refusal");
        }
    }

    static final class BrokenTransport extends RefusingTransport {
        @Override
        public RpcFactory newFactory(Parameters parameters) {
            throw new IllegalStateException("refusal", new NullPointerException("thrown"));
        }
    }

    /** Runs in a JVM of its own, because {@link NodeLogging} takes over all loggers. */
    static final class LoggingTransport extends RefusingTransport {
        public static void main(String[] arguments) throws IOException {
            NodeLogging.install();
            log(new IllegalStateException("before the call"));
            requireRefusal(Path.of(arguments[0]), LoggingTransport.class);
            log(new IllegalStateException("after the call"));
        }

        @Override
        public RpcFactory newFactory(Parameters parameters) {
            log(new IllegalStateException("refusal"));
            log(new NullPointerException("logged"));
            log(new IllegalStateException("with a null pointer", new NullPointerException()));
            CompletableFuture.runAsync(
                            () -> log(new IllegalStateException("on another thread")), task -> new Thread(task).start())
                    .join();
            return super.newFactory(parameters);
        }

        private static void log(RuntimeException error) {
            LoggerFactory.getLogger(LoggingTransport.class).error("Failed to start", error);
        }
    }
}
