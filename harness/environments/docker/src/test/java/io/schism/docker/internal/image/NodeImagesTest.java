package io.schism.docker.internal.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.system.Packaging;
import io.schism.linux.spi.image.ImageSpec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeImagesTest implements NodeImages.Catalog {
    private static final String PUBLISHED = "example.org/store:1";

    private final Map<String, String> engine = new HashMap<>();
    private final List<ImageSpec> built = new ArrayList<>();
    private Optional<String> registryArchitecture = Optional.of("arm64");
    private int pulls;

    @TempDir
    Path directory;

    @Test
    void prefersPublishedImageExceptForOwnBuild() {
        assertThat(choose(true, release())).isEqualTo(PUBLISHED);
        assertThat(choose(true, Packaging.ofPrograms("1", List.of(directory)))).startsWith("schism/store:1-");
    }

    @Test
    void fallsBackToLocalProgramsAndAsksRegistryOnlyOnce() {
        registryArchitecture = Optional.empty();

        assertThat(List.of(choose(true, release()), choose(true, release())))
                .allMatch(image -> image.startsWith("schism/"));
        assertThat(pulls).isOne();
    }

    @Test
    void refusesImageAndProgramsOfAnotherPlatform() {
        registryArchitecture = Optional.of("amd64");

        assertThatThrownBy(() -> choose(false, release()))
                .hasMessageContainingAll("is for amd64", "linux/arm64", "--image");
    }

    @Test
    void takesOnlyJarsFromThisMachineForJavaNodes() throws IOException {
        choose(
                false,
                Packaging.ofJava(
                        Files.createFile(directory.resolve("store.jar")).toString()));

        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        built.get(0).writeTo(archive);
        assertThat(archive.toString(StandardCharsets.ISO_8859_1))
                .contains("FROM eclipse-temurin:", "store.jar")
                .doesNotContain("bin/java");
    }

    private Packaging release() {
        return new Packaging.NativePrograms("1", List.of(directory), Optional.of(PUBLISHED));
    }

    private String choose(boolean runsLocalPrograms, Packaging packaging) {
        return new NodeImages(this, "arm64", runsLocalPrograms, line -> {}).choose("store", packaging);
    }

    @Override
    public Optional<String> architectureOf(String image) {
        return Optional.ofNullable(engine.get(image));
    }

    @Override
    public Optional<String> pull(String image) {
        pulls++;
        registryArchitecture.ifPresent(architecture -> engine.put(image, architecture));
        return registryArchitecture.isPresent() ? Optional.empty() : Optional.of("no such host");
    }

    @Override
    public String buildIfMissing(ImageSpec spec) {
        built.add(spec);
        engine.put(spec.reference(), "arm64");
        return spec.reference();
    }
}
