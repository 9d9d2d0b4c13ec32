package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.system.ClusterIdentity.Member;
import io.schism.base.spi.file.DirectoryTree;
import io.schism.base.spi.json.Json;
import io.schism.docker.internal.TrialStartResult.Connection;
import io.schism.docker.internal.TrialStartResult.Identity;
import io.schism.docker.internal.TrialStartResult.Replica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

class AnswerCacheTest {
    private static final String FILE = """
            {"services": {"gone": {"image": "shop"}, "a": {"image": "store", "env_file": ["HERE/variables"],
              "environment": {"SIZE": "1"}, "secrets": [{"source": "token"}], "volumes": [
                {"type": "bind", "source": "HERE/file", "target": "/file"},
                {"type": "bind", "source": "HERE/directory", "target": "/directory", "read_only": true}]}},
             "secrets": {"token": {"file": "HERE/token"}}}
            """;

    @TempDir
    Path directory;

    private Path lasting;
    private List<String> notes = List.of("a note");
    private int trials;

    @BeforeEach
    void writeFiles() throws IOException {
        lasting = directory.resolve("cache/containers");
        Files.createDirectory(directory.resolve("directory"));
        for (String name : List.of("variables", "file", "directory/inner", "token", "certificate")) {
            Files.writeString(directory.resolve(name), "old");
        }
    }

    @Test
    void givesTheWholeResultToALaterCommand() throws IOException {
        select(command(), key(), true);
        NodeSelection.Result reused = select(command(), key(), true);

        assertThat(trials).isOne();
        assertThat(reused.model().services()).containsExactly("a");
        assertThat(reused).usingRecursiveComparison().ignoringFields("model").isEqualTo(tried());
        assertThat(Files.getPosixFilePermissions(lasting)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"variables", "file", "directory/inner", "directory/new", "token", "certificate"})
    void keyCoversTheContentOfFiles(String name) throws IOException {
        AnswerCache.Key before = key();
        Files.writeString(directory.resolve(name), "new");

        assertThat(key().lasting()).isPresent().isNotEqualTo(before.lasting());
        // A mounted directory may hold the runs of this very command.
        assertThat(key().ofCommand().equals(before.ofCommand())).isEqualTo(name.startsWith("directory"));
    }

    @Test
    void keyCoversPermissionsButNotTimes() throws IOException {
        AnswerCache.Key before = key();
        Path file = Files.setLastModifiedTime(directory.resolve("file"), FileTime.fromMillis(0));
        assertThat(key()).isEqualTo(before);

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        assertThat(key()).isNotEqualTo(before);
    }

    @Test
    void keyCoversTheModelTheFactsTheCredentialsAndTheCode() throws IOException {
        List<Class<?>> code = List.of(Test.class);

        assertThat(List.of(
                        TrialStartKey.of(model(FILE), List.of(), Map.of(), code),
                        TrialStartKey.of(model(FILE.replace("\"1\"", "\"2\"")), List.of(), Map.of(), code),
                        TrialStartKey.of(model(FILE), List.of("image"), Map.of(), code),
                        TrialStartKey.of(model(FILE), List.of(), Map.of("USER", "a"), code),
                        TrialStartKey.of(model(FILE), List.of(), Map.of("USER", "b"), code),
                        TrialStartKey.of(model(FILE), List.of(), Map.of(), List.of(ParameterizedTest.class))))
                .extracting(key -> key.lasting().orElseThrow())
                .doesNotHaveDuplicates();
        assertThat(TrialStartKey.of(model(FILE), List.of(), Map.of(), List.of(String.class))
                        .lasting())
                .isEmpty();
    }

    @Test
    void keepsInconclusiveResultOnlyForItsCommand() throws IOException {
        AnswerCache command = command();
        select(command, key(), false);
        select(command, key(), false);
        assertThat(trials).isOne();
        assertThat(lasting).doesNotExist();

        select(command(), key(), false);
        assertThat(trials).isEqualTo(2);
    }

    @Test
    void keepsNothingOfATrialThatFails() throws IOException {
        AnswerCache command = command();
        assertThatThrownBy(() -> command.reuseOr(key(), () -> {
                    throw new EnvironmentException("no cluster");
                }))
                .hasMessage("no cluster");

        select(command, key(), true);
        assertThat(trials).isOne();
    }

    @Test
    void doesNotKeepAnswerWithASecret() throws IOException {
        command().reuseOr(key(), () -> new AnswerCache.Answer("https://user:hunter2hunter2@registry.example/x", true));

        assertThat(lasting).doesNotExist();
    }

    @Test
    void masksSecretsInNotes() throws IOException {
        notes = List.of("cannot pull https://user:hunter2hunter2@registry.example/x");

        assertThat(KeptSelection.write(tried())).contains("cannot pull").doesNotContain("hunter2");
    }

    @Test
    void ignoresOldEntry() throws IOException {
        select(command(), key(), true);
        Files.setLastModifiedTime(lasting.resolve(key().lasting().orElseThrow()), FileTime.fromMillis(0));

        select(command(), key(), true);

        assertThat(trials).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"empty", "truncated", "edited", "of another key", "binary"})
    void replacesEntryThatIsDamagedOrForeign(String damage) throws IOException {
        select(command(), new AnswerCache.Key("other", Optional.of("other")), true);
        select(command(), key(), true);
        Path entry = lasting.resolve(key().lasting().orElseThrow());
        String text = Files.readString(entry);
        switch (damage) {
            case "empty" -> Files.writeString(entry, "");
            case "truncated" -> Files.writeString(entry, text.substring(0, text.length() - 9));
            case "edited" -> Files.writeString(entry, text.replace("7000", "7001"));
            case "binary" -> Files.write(entry, new byte[] {-1, -2, 0});
            default -> Files.write(entry, Files.readAllBytes(lasting.resolve("other")));
        }

        assertThat(select(command(), key(), true).ports()).containsEntry("a", 7000);
        select(command(), key(), true);
        assertThat(trials).isEqualTo(3);
    }

    @Test
    void worksWithoutAUsableCacheDirectory() throws IOException {
        Files.writeString(directory.resolve("cache"), "a file");
        AnswerCache command = command();

        select(command, key(), true);
        select(command, key(), true);

        assertThat(trials).isOne();
    }

    @Test
    void deletesOnlyItsOwnOldEntries() throws IOException {
        select(command(), new AnswerCache.Key("old", Optional.of("old")), true);
        select(command(), new AnswerCache.Key("recent", Optional.of("recent")), true);
        Files.setLastModifiedTime(lasting.resolve("old"), FileTime.fromMillis(0));
        Files.setLastModifiedTime(Files.writeString(lasting.resolve("foreign"), "x\n{}"), FileTime.fromMillis(0));

        select(command(), new AnswerCache.Key("new", Optional.of("new")), true);

        assertThat(DirectoryTree.entries(lasting))
                .extracting(entry -> entry.getFileName().toString())
                .containsExactlyInAnyOrder("recent", "foreign", "new");
    }

    private AnswerCache command() throws IOException {
        return new AnswerCache(Files.createTempDirectory(directory, "command"), lasting);
    }

    private AnswerCache.Key key() throws IOException {
        return TrialStartKey.of(
                model(FILE),
                List.of(),
                Map.of("CERT", directory.resolve("certificate").toString()),
                List.of());
    }

    private NodeSelection.Result select(AnswerCache cache, AnswerCache.Key key, boolean conclusive) throws IOException {
        String tried = KeptSelection.write(tried());
        String text = cache.reuseOr(key, () -> {
            trials++;
            return new AnswerCache.Answer(tried, conclusive);
        });
        return KeptSelection.read(text, model(FILE));
    }

    private NodeSelection.Result tried() throws IOException {
        TrialStartResult seen = new TrialStartResult(
                new Replica("a", 1),
                true,
                Set.of(7000),
                Set.of(new Connection(new Replica("a", 2), 7001)),
                Optional.of(new Identity(7000, new Member("x", "a", 1, Set.of(7001), Map.of("prefix", "/app/")))),
                new DataFinder(List.of("/data/log"), Optional.of("/data")),
                Optional.empty(),
                OptionalInt.of(2));
        return new NodeSelection.Result(
                model(FILE).without(List.of("gone")), Map.of("a", 7000), Set.of("a"), Set.of(), List.of(seen), notes);
    }

    private ComposeModel model(String json) throws IOException {
        return new ComposeModel(
                directory.resolve("compose.yaml"), (ObjectNode) Json.tree(json.replace("HERE", directory.toString())));
    }
}
