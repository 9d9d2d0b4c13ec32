package io.schism.core.internal.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class NodeLogScanTest {
    private static final String HANDLED = """
            2026-01-01T10:00:00.000 [grpc-1] WARN org.apache.ratis.grpc.server.GrpcLogAppender - n1->n2: Failed appendEntries
            java.util.concurrent.CompletionException: UNAVAILABLE: io exception
            \tat java.base/java.lang.Thread.run(Thread.java:840)
            Caused by: java.net.ConnectException: Connection refused
            {"level":"warn","msg":"rejected a request","error":"panic: is only quoted here"}
            Error: connect ECONNREFUSED 127.0.0.1:7000
                at TCPConnectWrap.afterConnect (node:net:1494:16)
            """;

    @TempDir
    Path run;

    static Stream<Arguments> crashes() {
        return Stream.of(
                arguments("""
                        Exception in thread "apply" java.lang.IllegalStateException: gap
                        \tat Store.apply(Store.java:7)
                        """, "Exception in thread \"apply\" java.lang.IllegalStateException: gap", 1),
                arguments("""
                        10:00:01 [updater] ERROR org.apache.ratis.util.Daemon - updater threw an uncaught exception
                        java.lang.IllegalStateException: gap
                        """, "java.lang.IllegalStateException: gap", 1),
                arguments("""
                        panic: index out of range [recovered]
                        \tpanic: index out of range

                        goroutine 1 [running]:
                        """, "panic: index out of range [recovered]", 1),
                arguments("fatal error: concurrent map writes", "fatal error: concurrent map writes", 1),
                arguments("""
                        Exception in thread Thread-1 (helper):
                        Traceback (most recent call last):
                          File "node.py", line 5, in helper
                            log[7]
                            ^^^^^^
                        KeyError: 7

                        During handling of the above exception, another exception occurred:

                        Traceback (most recent call last):
                          File "node.py", line 7, in helper
                        RuntimeError: gap
                        """, "RuntimeError: gap", 12),
                arguments(
                        "Traceback (most recent call last):\n  File \"node.py\"",
                        "Traceback (most recent call last):",
                        1),
                arguments("""
                        /app/node.js:3
                          throw new TypeError("gap");
                          ^

                        TypeError: gap
                            at apply (/app/node.js:3:9)

                        Node.js v20.11.0
                        """, "TypeError: gap", 5),
                arguments(
                        "thread 'main' panicked at src/main.rs:2:5:\ngap\n",
                        "thread 'main' panicked at src/main.rs:2:5: gap",
                        1),
                arguments(
                        "thread 'w' panicked at 'gap', src/main.rs:2:5\n",
                        "thread 'w' panicked at 'gap', src/main.rs:2:5",
                        1),
                arguments(
                        "terminate called after throwing an instance of 'E'\n  what():  gap\n",
                        "terminate called after throwing an instance of 'E' what():  gap",
                        1),
                arguments(
                        "node.rb:3:in `apply': gap (RuntimeError)\r\n", "node.rb:3:in `apply': gap (RuntimeError)", 1));
    }

    @ParameterizedTest
    @MethodSource("crashes")
    void reportsNodeErrorAndLineAmongHandledExceptions(String crash, String error, int line) throws IOException {
        log("n1", HANDLED);
        log("n2", HANDLED.repeat(100) + crash);

        assertThat(NodeLogScan.notes(run))
                .containsExactly(
                        "uncaught exception or panic on n2: " + error + " (nodes/n2/output.log:" + (700 + line) + ")");
    }

    @Test
    void reportsNothingForHandledExceptionsOrMissingLogs() throws IOException {
        assertThat(NodeLogScan.notes(run)).isEmpty();
        log("n1", HANDLED);
        assertThat(NodeLogScan.notes(run)).isEmpty();
    }

    @Test
    void groupsFailuresThatDifferOnlyInNumbers() throws IOException {
        log("n1", "panic: index 17 is missing\npanic: index 18 is missing\n");
        log("n3", "panic: index 250 is missing\n");

        assertThat(NodeLogScan.notes(run))
                .containsExactly(
                        "uncaught exception or panic on n1, n3 (3 times): panic: index 17 is missing (nodes/n1/output.log:1)");
    }

    @Test
    void boundsTheNumberAndLengthOfNotesAndRemovesEscapes() throws IOException {
        log(
                "n1",
                "panic: \u001b[2J" + "x".repeat(100_000)
                        + "\npanic: b\npanic: c\npanic: d\npanic: e\npanic: f\npanic: g\n");

        assertThat(NodeLogScan.notes(run))
                .hasSize(6)
                .allSatisfy(note -> assertThat(note).hasSizeLessThan(400).doesNotContain("\u001b"))
                .endsWith("uncaught exceptions or panics not listed here: 2; see the logs under nodes/");
    }

    private void log(String node, String text) throws IOException {
        Files.writeString(
                Files.createDirectories(run.resolve("nodes").resolve(node)).resolve("output.log"), text);
    }
}
