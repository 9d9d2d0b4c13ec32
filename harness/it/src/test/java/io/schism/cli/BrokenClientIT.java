package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs client programs that mishandle one request, and otherwise act as an empty store. */
@Timeout(120)
class BrokenClientIT {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            read  | echo nonsense           | responded to read with `nonsense`
            cas   | reply error '"code":10' | implement this request
            write | reply error '"code":13' | no node served write of register
            """)
    void endsWithAUsageErrorBeforeTheWorkload(String request, String mistake, String message) throws IOException {
        Path script = Files.writeString(directory.resolve("client.sh"), """
                id=0
                reply() { echo '{"in_reply_to":'$id',"type":"'$1'",'$2'}'; }
                while read -r line; do
                  id=$((id + 1))
                  case $line in
                    *'"%s"'*) %s ;;
                    *'"describe"'*) reply error '"code":10' ;;
                    *'"init"'*) reply init_ok '"supports":[]' ;;
                    *'"write"'*) reply write_ok '"code":0' ;;
                    *) reply error '"code":20' ;;
                  esac
                done
                """.formatted(request, mistake));

        CommandRun run = CommandRun.of(
                "test",
                "--client=sh " + script,
                "--endpoints=127.0.0.1:1",
                "--call-timeout=10s",
                "--ready-timeout=5s",
                "--runs=" + directory.resolve("runs"));

        assertThat(run.err()).contains(message);
        assertThat(run.exit()).as(run.err()).isEqualTo(64);
    }
}
