package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.file.Owner;
import io.schism.docker.internal.image.LocalImages;
import io.schism.docker.internal.owned.OwnedResources;
import io.schism.results.spi.store.RunLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DockerCleanupTest {
    private static final Owner SELF = Owner.current();

    private final StandInEngine engine = new StandInEngine();

    @AfterEach
    void stopEngine() {
        engine.close();
    }

    @ParameterizedTest
    @CsvSource({
        "dead,            true,  true",
        "alive,           false, false",
        "this process,    false, true",
        "other machine,   false, true",
        "other namespace, false, true",
        "earlier build,   false, true"
    })
    void removesRunOnlyIfItsOwnerHasEndedOrIsUnseenAndNamed(String owner, boolean unnamed, boolean named) {
        plant(Map.of(OwnedResources.RUN_LABEL, "r", OwnedResources.OWNER_LABEL, owner(owner)));
        List<String> all = List.of("/containers/c", "/networks/n", "/volumes/v");

        var unused = cleanup().remove(Optional.of("another"));
        assertThat(engine.requests("DELETE")).isEmpty();

        List<String> lines = cleanup().remove(Optional.empty());
        assertThat(engine.requests("DELETE")).isEqualTo(unnamed ? all : List.of());
        if (!unnamed) {
            assertThat(lines).singleElement().asString().startsWith("kept the containers of run r");
            unused = cleanup().remove(Optional.of("r"));
            assertThat(engine.requests("DELETE")).isEqualTo(named ? all : List.of());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"other namespace", "this process"})
    void keepsRunOnlyWhileItHoldsItsLock(String owner, @TempDir Path runs) throws IOException {
        Path run = Files.createDirectory(runs.resolve("R"));
        Files.writeString(run.resolve(".owner"), owner(owner));

        try (RunLock lock = RunLock.hold(run)) {
            Map<String, String> labels = new HashMap<>(DockerCleanup.labels(DockerCleanup.id(run)));
            labels.put(OwnedResources.OWNER_LABEL, owner(owner));
            plant(labels);

            assertThat(cleanup().remove(Optional.of("r")))
                    .containsExactly("kept the containers of run r, which is in progress");
            assertThat(engine.requests("DELETE")).isEmpty();
        }

        assertThat(cleanup().remove(Optional.empty())).hasSize(3);
    }

    @Test
    void endOfRunSparesRunOfTheSameNameInAnotherProcess() {
        plant(Map.of(OwnedResources.RUN_LABEL, "r", OwnedResources.OWNER_LABEL, owner("other machine")));

        cleanup().removeOwn("r");

        assertThat(engine.requests("DELETE")).isEmpty();
    }

    @Test
    void runsOfTheSameNameHaveTheirOwnResourcesAndAreCleanedByThatName() {
        String first = DockerCleanup.id(Path.of("register/R"));
        plant(OwnedResources.labels(first));

        cleanup().removeOwn(DockerCleanup.id(Path.of("append/R")));
        assertThat(engine.requests("DELETE")).isEmpty();

        assertThat(cleanup().remove(Optional.of("r"))).hasSize(3);
    }

    @Test
    void nameProvesNothing() {
        plant(Map.of());
        engine.answer("/containers/schism-r-n1/json", Map.of("Id", "c", "Config", Map.of()));

        assertThat(cleanup().remove(Optional.of("r"))).isEmpty();
        assertThatThrownBy(() -> new OwnedResources(engine.connect().client()).removeOwnContainer("schism-r-n1"))
                .hasMessageContaining("is not this run's");
        assertThat(engine.requests("DELETE")).isEmpty();
    }

    @Test
    void keepsContainerThatInheritsLabelsFromCommittedImage() {
        Map<String, String> labels = Map.of(OwnedResources.RUN_LABEL, "r", OwnedResources.OWNER_LABEL, owner("dead"));
        plant(labels);
        engine.answer("/images/i/json", Map.of("Config", Map.of("Labels", labels)));

        var unused = cleanup().remove(Optional.empty());

        assertThat(engine.requests("DELETE")).containsExactly("/networks/n", "/volumes/v");
    }

    @Test
    void removesOnlyImagesThatSchismBuiltUnderTheirTag() {
        List<String> tags = List.of("schism/built:1", "schism/derived:1", "schism/users:1");
        Map<String, ?> built = Map.of("Config", Map.of("Labels", OwnedResources.imageLabels("schism/built:1")));
        engine.answer("/images/json", List.of(Map.of("RepoTags", tags, "Size", 1)));
        engine.answer("/images/schism/built:1/json", built);
        engine.answer("/images/schism/derived:1/json", built);
        engine.answer("/images/schism/users:1/json", Map.of());
        List<String> lines = new ArrayList<>();

        assertThat(new LocalImages(engine.connect().client(), lines::add).removeAll())
                .hasSize(1);

        assertThat(engine.requests("DELETE")).containsExactly("/images/schism/built:1");
        assertThat(lines).hasSize(2).allMatch(line -> line.contains("docker rmi"));
    }

    private DockerCleanup cleanup() {
        return new DockerCleanup(engine.connect());
    }

    private void plant(Map<String, String> labels) {
        engine.answer(
                "/containers/json",
                List.of(Map.of("Id", "c", "ImageID", "i", "Names", List.of("/schism-r-n1"), "Labels", labels)));
        engine.answer("/networks", List.of(Map.of("Id", "n", "Name", "schism-r", "Labels", labels)));
        engine.answer("/volumes", Map.of("Volumes", List.of(Map.of("Name", "v", "Labels", labels))));
    }

    private static String owner(String kind) {
        Object owner = switch (kind) {
            case "dead" -> new Owner(SELF.machine(), SELF.boot(), SELF.namespace(), SELF.pid(), SELF.started() + 1);
            case "alive" ->
                Owner.of(ProcessHandle.current().parent().orElseThrow().pid()).orElseThrow();
            case "this process" -> SELF;
            case "other machine" -> new Owner("other", "other", SELF.namespace(), 1, 1);
            case "other namespace" -> new Owner(SELF.machine(), SELF.boot(), "other", 1, 1);
            default -> "0b9d5c0e-3f0a-4a55-8a39-6f2f3f1f7d10";
        };
        return owner.toString();
    }

    @Test
    void removesContainerBeforeOwnerOfItsNamespace() {
        Stream<String> oldestFirst = Stream.of("/schism-r-n1-side", "/schism-r-n1", "/schism-r-n1-clock");

        assertThat(oldestFirst.sorted(Comparator.comparingInt(DockerCleanup::removalRank)))
                .containsExactly("/schism-r-n1-clock", "/schism-r-n1", "/schism-r-n1-side");
    }
}
