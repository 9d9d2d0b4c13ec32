package io.schism.nightly.internal.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import io.schism.nightly.internal.process.ScriptedRuns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A run may come from another machine, so no command starts a program that only the run names. */
@Timeout(300)
@DisabledOnOs(OS.WINDOWS)
class DownloadedRunTest {
    @TempDir
    Path directory;

    private Path run = Path.of("");
    private Path program = Path.of("");
    private Path started = Path.of("");

    @BeforeEach
    void storeRun() throws IOException {
        run = new ScriptedRuns(directory).run;
        started = directory.resolve("started");
        program = script("program", "touch '" + started + "'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replay             | binary: PROGRAM                      | needs --binary
            shrink             | binary: PROGRAM                      | needs --binary
            shrink --real-time | binary: PROGRAM                      | needs --binary
            shrink             | client: PROGRAM                      | --client
            shrink             | compose: PROGRAM                     | needs --compose
            shrink             | helper-image: other                  | needs --helper-image
            shrink             | hosts: [localhost]                   | needs --hosts
            shrink             | set: {flag: --log-outputs=PROGRAM}   | --set flag=VALUE
            bisect             | client: PROGRAM                      | --client
            bisect             | hosts: [localhost]                   | needs --hosts
            bisect             | set: {flag: --log-outputs=PROGRAM}   | --set flag=VALUE
            """)
    void refusesWhatOnlyTheRunNames(String command, String recorded, String hint) throws IOException {
        Files.writeString(
                run.resolve("test.yaml"),
                "system: etcd\nworkload: store\ntime-limit: 30s\nseed: 7\n"
                        + recorded.replace("PROGRAM", program.toString()));
        Stream<String> versions = command.equals("bisect")
                ? Stream.of("--binaries", version("old") + "," + version("new"))
                : Stream.empty();

        CommandRun result = CommandRun.of(Stream.of(Stream.of(command.split(" ")), Stream.of(run.toString()), versions)
                .flatMap(arguments -> arguments)
                .toArray(String[]::new));

        assertThat(result.exit()).as(result.out() + result.err()).isEqualTo(64);
        assertThat(result.err()).contains(hint).hasLineCount(1);
        assertThat(started).doesNotExist();
    }

    private Path version(String name) throws IOException {
        return script(name, "echo etcd Version: 3.5.1");
    }

    private Path script(String name, String command) throws IOException {
        Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + command + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
        return file;
    }
}
