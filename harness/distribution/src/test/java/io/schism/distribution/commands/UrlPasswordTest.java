package io.schism.distribution.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Puts a URL with a password where an error repeats what it was given. */
class UrlPasswordTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            test --from FILE         | datastore-endpoint: URL           | runs no etcd itself
            test --from FILE         | k3s server --datastore-endpoint=URL | runs no etcd itself
            test --from FILE         | ETCD_CONFIG_FILE=URL              | postgres://me:***@db
            test FILE                | nodes: URL                        | postgres://me:***@db
            test --system URL        | unused                            | postgres://me:***@db
            test --no-such-flag=URL  | unused                            | no-such-flag
            """)
    void noMessageHasThePassword(String command, String content, String message) throws IOException {
        String url = "postgres://me:Uk7-not-for-logs@db.example.test:5432/k3s";
        Path file = Files.writeString(directory.resolve("config.yaml"), content.replace("URL", url) + "\n");

        CommandRun run = CommandRun.of(
                command.replace("FILE", file.toString()).replace("URL", url).split(" "));

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.out() + run.err()).contains(message).doesNotContain("Uk7");
    }
}
