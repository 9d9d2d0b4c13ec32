package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeFilesArchiveTest {

    @Test
    void aNodeThatIsNotRootCanReadItsKey(@TempDir Path directory) throws IOException {
        Path key = Files.writeString(directory.resolve("key.pem"), "key");

        try (TarArchiveInputStream tar = new TarArchiveInputStream(ContainerFactory.archiveOf(key))) {
            assertThat(tar.getNextEntry().getMode() & 0777).isEqualTo(0644);
        }
    }
}
