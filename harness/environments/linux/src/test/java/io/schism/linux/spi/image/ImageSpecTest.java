package io.schism.linux.spi.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import shaded.schism.org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import shaded.schism.org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

class ImageSpecTest {
    @TempDir
    Path directory;

    @Test
    @EnabledOnOs(OS.LINUX)
    void includesSharedLibrariesAndChangesTagWithContent() throws IOException {
        Path program = directory.resolve("tool");
        Files.copy(Path.of(System.getProperty("java.home"), "bin", "java"), program);
        ImageSpec spec = ImageSpec.ofPrograms("tool", "1.0", List.of(program));

        assertThat(spec.reference()).matches("schism/tool:1\\.0-[0-9a-f]{12}");
        assertThat(files(spec))
                .contains("Dockerfile", "rootfs/usr/bin/tool")
                .anyMatch(name -> name.contains("libc.so"));

        Files.writeString(program, "another");
        assertThat(ImageSpec.ofPrograms("tool", "1.0", List.of(program)).reference())
                .isNotEqualTo(spec.reference());
    }

    @Test
    void packagesTheFirstOfTwoJarsWithOneName() throws IOException {
        Path first =
                Files.writeString(Files.createDirectory(directory.resolve("a")).resolve("raft.jar"), "selected build");
        Path second =
                Files.writeString(Files.createDirectory(directory.resolve("b")).resolve("raft.jar"), "shadowed build");
        ByteArrayOutputStream archive = new ByteArrayOutputStream();

        ImageSpec.ofClassPathOn("store", "base", "", first + File.pathSeparator + second)
                .writeTo(archive);

        assertThat(archive.toString(StandardCharsets.ISO_8859_1))
                .contains("selected build")
                .doesNotContain("shadowed build");
    }

    private static List<String> files(ImageSpec spec) throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        spec.filesystem().writeTo(archive);
        List<String> names = new ArrayList<>();
        try (TarArchiveInputStream tar = new TarArchiveInputStream(new ByteArrayInputStream(archive.toByteArray()))) {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                names.add(entry.getName());
            }
        }
        return names;
    }
}
