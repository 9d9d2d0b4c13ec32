package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.docker.StandInImages;
import io.schism.linux.Requires;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code examples/redis} as a user would. */
@Timeout(400)
class ClientProgramIT {
    private static final String KILL_PRIMARY = """
            {"event":"planned","id":1,"at":"4s","hold":"500ms","fault":"kill","variant":"one","seed":1,"parameters":{"nodes":"n1"}}
            """;

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"yes, 0, VALID", "no, 1, lost"})
    void redisKeepsAcknowledgedWritesOnlyWithAnAppendOnlyFile(String appendOnly, int exit, String summary)
            throws Exception {
        StandInImages.requireCompose();
        Requires.program("redis-server", "redis-server");
        Requires.program("python3", "python3");

        ForkedJvm.Result result = ForkedJvm.Result.of(ForkedJvm.processBuilder(
                Map.of("REDIS_IMAGE", StandInImages.of("redis-server"), "APPENDONLY", appendOnly),
                "test",
                "--compose=../../examples/redis/compose.yaml",
                "--client=../../examples/redis/client.py",
                "--workload=set",
                "--rate=100",
                "--concurrency=2n",
                "--time-limit=6s",
                "--seed=1",
                "--plan=" + Files.writeString(directory.resolve("plan.jsonl"), KILL_PRIMARY),
                "--runs=" + directory));

        assertThat(result.output())
                .contains("n1 is primary:6379", "1 injected, 1 verified, 1 healed")
                .containsIgnoringCase(summary)
                .containsPattern(exit == 1 ? "replay .*--set .?program=" : "repeat .*--client");
        assertThat(result.exit()).as(result.output()).isEqualTo(exit);
    }

    @Test
    void campaignTargetPassesItsClientToRuns() throws IOException {
        Files.writeString(directory.resolve("compose.yaml"), "services: {}");
        Path matrix = Files.writeString(
                directory.resolve("nightly.yaml"), "targets: [{compose: compose.yaml, client: ./absent.py}]");

        CommandRun run = CommandRun.of("nightly", "--matrix=" + matrix, "--list", "--budget=2m");

        assertThat(run.out()).as(run.err()).contains("custom", "program=./absent.py");
        assertThat(run.exit()).isZero();
    }

    /** The store cannot be read before it is set up, and refuses the first attempt at that. */
    @Test
    void followsTheDeclarationAndSetsUpOnce() throws IOException {
        CommandRun run = runScript("[{\"name\":\"counter\",\"consistency\":\"eventual\"},{\"name\":\"set\"}]");

        assertThat(run.out())
                .as(run.err())
                .containsPattern("\nVALID( without .*)?  counter on custom")
                .contains("required: eventual");
        assertThat(run.exit()).isZero();
        assertThat(Files.readAllLines(directory.resolve("setups"))).hasSize(2);
        CommandRun again =
                CommandRun.of("check", directory.resolve("runs/latest").toString(), "--json");
        assertThat(again.out()).as(again.err()).contains("\"valid\",\"reason\":\"consistency: ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [{"name":"set"}]                              | workload (counter) is not known
            ["counter"]                                   | describe_ok is malformed
            [{"name":"counter","guarantee":"eventual"}]   | describe_ok is malformed
            [{"name":"counter","consistency":"eventuel"}] | use linearizable or eventual
            """)
    void rejectsAWorkloadThatIsNotProperlyDeclared(String workloads, String hint) throws IOException {
        CommandRun run = runScript(workloads, "--workload=counter");

        assertThat(run.err()).contains(hint).hasLineCount(1);
        assertThat(run.exit()).isEqualTo(64);
    }

    /** Runs a client whose store is a directory, with one file per counter. */
    private CommandRun runScript(String workloads, String... options) throws IOException {
        Path script = Files.writeString(directory.resolve("client.sh"), """
                cd "$(dirname "$0")"
                id=0
                reply() { echo '{"in_reply_to":'$id',"type":"'$1'",'$2'}'; }
                while read -r line; do
                  id=$((id + 1))
                  key=${line#*'"key":"'}; key=store/${key%%%%'"'*}
                  case $line in
                    *'"describe"'*) reply describe_ok '"workloads":%s' ;;
                    *'"init"'*) reply init_ok '"supports":["setup"]' ;;
                    *'"setup"'*) [ -e setups ] && mkdir store && type=setup_ok || type=error
                      echo >>setups; reply $type '"code":11' ;;
                    *'"add"'*) delta=${line#*'"delta":'}; printf "%%${delta%%%%,*}s" '' >>"$key"; reply add_ok '"code":0' ;;
                    *) touch "$key" || exit 1; reply read_ok '"value":'$(wc -c <"$key") ;;
                  esac
                done
                """.formatted(workloads));
        List<String> arguments = new ArrayList<>(List.of(
                "test",
                "--client=sh " + script,
                "--endpoints=127.0.0.1:1,127.0.0.1:2",
                "--time-limit=2s",
                "--call-timeout=10s",
                "--runs=" + directory.resolve("runs")));
        arguments.addAll(List.of(options));
        return CommandRun.of(arguments.toArray(String[]::new));
    }
}
