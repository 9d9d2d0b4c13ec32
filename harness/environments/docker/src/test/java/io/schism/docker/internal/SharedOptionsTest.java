package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.spi.image.ImageStore.NodeOptions;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.checkers.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

class SharedOptionsTest {
    @TempDir
    Path directory;

    @Test
    void offersOnlyWhatTheNodesShareAndWhatNamesNothing() throws IOException {
        String shared =
                "SYNC: never, LEADER: a, DB_ROOT_PASSWORD: shared-7f3a, TLS_MODE: strict, LOGS: /logs, CLUSTER_ID: x7,"
                        + " CIPHER_SUITES: strong, JAVA_OPTS: -Djdk.tls.disabledAlgorithms=RC4";

        NodeOptions options = options("""
                services:
                  a: {environment: {%1$s, RANK: "1", FIRST: "yes"}, command: [db, --fast, --zone, east, --port, "7"]}
                  b: {environment: {%1$s, RANK: "2"}, command: [db, --fast, --zone, west, --port, "7"]}
                """.formatted(shared)).list();

        assertThat(options.all()).extracting(NodeOptions::id).containsExactly("variable:SYNC", "flag:fast");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {environment: {X: "1", Y: "2"}}                       | {environment: {Y: "2"}}
            {command: [db, --x, --y]}                             | {command: [db, --y]}
            {command: [db, --x, "-1", --xy=2]}                    | {command: [db, --xy=2]}
            {entrypoint: [db, -x=1], command: [--y, "1"]}         | {entrypoint: [db], command: [--y, "1"]}
            {command: [sh, -c, "a --x; db --x 'p q' --y"]}        | {command: [sh, -c, "a --x; db   --y"]}
            {entrypoint: [sh, -ec], command: ["exec db --x; fi"]} | {entrypoint: [sh, -ec], command: ["exec db ; fi"]}
            {command: [sh, -c, "db \\\\\\n--x 2>&1\\n"]}          | {command: [sh, -c, "db \\\\\\n 2>&1\\n"]}
            {command: [db, --y]}                                  | {command: [db, --y]}
            """)
    void removesAnOptionFromTheNodesAlone(String service, String expected) throws IOException {
        String file = "services: {a: %1$s, b: %1$s, client: %2$s}";
        ObjectNode changed = options(file.formatted(expected, service)).model().root();
        SharedOptions options = options(file.formatted(service, service));
        String before = options.model().json();

        assertThat(options.without(List.of("variable:X", "flag:x")).root()).isEqualTo(changed);
        assertThat(options.model().json()).isEqualTo(before);
    }

    @Test
    void keepsWhatAScriptNeedsOrFillsIn() throws IOException {
        String node = "{environment: {N: '5', OPTS: --fast}, command: [sh, -c, 'db --count=$$N $$OPTS']}";

        assertThat(options("services: {a: %1$s, b: %1$s}".formatted(node))
                        .list()
                        .all())
                .extracting(NodeOptions::id)
                .containsExactly("variable:OPTS");
    }

    @Test
    void refusesARecordingThatRemovesAStructuralOption() throws IOException {
        SharedOptions options = options("services: {a: {command: [db, --auth]}, b: {command: [db, --auth]}}");

        assertThatThrownBy(() -> options.without(List.of("flag:auth")))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("cannot run without auth");
    }

    @Test
    void listsTheFilesInWhichAnOptionMayStand() throws IOException {
        Files.writeString(directory.resolve("base.yaml"), "services: {db: {env_file: [{path: db.env}, absent.env]}}");
        Files.writeString(directory.resolve("db.env"), "");
        Files.writeString(directory.resolve(".env"), "");

        assertThat(options("services: {a: {extends: {file: base.yaml, service: db}}, b: {}}")
                        .list()
                        .files())
                .extracting(file -> String.valueOf(file.getFileName()))
                .containsExactly("compose.yaml", "base.yaml", "db.env", ".env");
    }

    private SharedOptions options(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("compose.yaml"), text);
        return new SharedOptions(
                new ComposeModel(file, (ObjectNode) ComposeCommand.asWritten(file)), List.of("a", "b"), new Store());
    }

    private static final class Store implements DatabaseProvider {
        @Override
        public String name() {
            return "store";
        }

        @Override
        public Database create(SystemOptions options) {
            throw new AssertionError("nothing starts");
        }
    }
}
