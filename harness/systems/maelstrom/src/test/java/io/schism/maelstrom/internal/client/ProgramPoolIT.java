package io.schism.maelstrom.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.SystemOptions;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.nemesis.control.Node;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class ProgramPoolIT {
    private static final Node NODE = new Node("n1");

    /** Starts a child, returns its PID for a read, and runs the argument for a write. */
    private static final String CLIENT = """
            sleep 120 &
            id=0
            reply() { echo '{"in_reply_to":'$id',"type":"'$1'","value":'$!',"code":0}'; }
            while read -r line; do
              id=$((id + 1))
              case $line in *init*) reply init_ok ;; *read*) reply read_ok ;; *) eval "$0" ;; esac
            done
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            echo oops >&2; exit 3 | exited with status 3 during write (oops)
            sleep 120             | did not respond to write
            echo hello            | responded to write with `hello`
            cat /dev/zero         | exceeds the limit of 16,777,216 characters
            id=1; reply write_ok  | "in_reply_to" must be
            reply error           |
            """)
    void replacesProcessAfterIndeterminateWrite(String onWrite, String failure) throws Exception {
        ClientProgram program = new ClientProgram(
                List.of("sh", "-c", CLIENT, onWrite),
                SystemOptions.local(Map.of(), Optional.empty()),
                Duration.ofSeconds(onWrite.startsWith("sleep") ? 5 : 30));
        ProgramPool pool = new ProgramPool(
                program, new ProgramPool.Destination(NODE, InetSocketAddress.createUnresolved("a", 1), Duration.ZERO));
        List<Long> children = new ArrayList<>();
        try {
            children.add((Long) call(pool, "read", "k").result());
            assertThat(call(pool, "write", "k", 1L)).isInstanceOf(ProgramResponse.Indeterminate.class);
            children.add((Long) call(pool, "read", "k").result());
        } finally {
            pool.close();
        }

        CheckResult result = program.check(History.of(List.of()), Budget.ofDefaults());
        assertThat(result.verdict()).isEqualTo(failure == null ? Verdict.VALID : Verdict.UNKNOWN);
        assertThat(result.reason())
                .contains(Objects.requireNonNullElse(failure, "followed the protocol"))
                .hasLineCount(1);
        assertThat(program.failure(NODE, Duration.ofHours(1)).isPresent()).isEqualTo(failure != null);
        assertThat(program.failure(NODE, Duration.ZERO)).isEmpty();
        assertThat(program.failure(new Node("n2"), Duration.ofHours(1))).isEmpty();
        assertThat(program.fatalError(NODE)).isEmpty();
        // A zombie has no command.
        while (children.stream()
                .anyMatch(pid -> ProcessHandle.of(pid)
                        .flatMap(child -> child.info().command())
                        .isPresent())) {
            Thread.sleep(10);
        }
    }

    private static ProgramResponse call(ProgramPool pool, String operation, Object... arguments) throws Exception {
        return pool.submit(
                        ProgramRequest.of("register", operation, List.of(arguments)),
                        Deadline.after(Duration.ofSeconds(30)))
                .get();
    }
}
