package io.schism.core.spi.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.configuration.Section.Entry;
import io.schism.core.spi.configuration.Section.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks what the parsers yield when all keys matter. */
class ReferencedFilesTest {

    @TempDir
    Path directory;

    @Test
    void variablesBesideAUnitOverrideItsOwnAndFillItsFlags() throws IOException {
        Files.writeString(directory.resolve("etcd"), "ETCD_MAX_WALS=2\nSIZE=7\nOPTS=--a=1 --b=2\n");

        Section server = server("[Service]\nEnvironmentFile=-/etc/default/%p\nEnvironment=ETCD_MAX_WALS=1\n"
                + "ExecStart=/bin/etcd --size ${SIZE} $OPTS");

        assertThat(server.references).isEmpty();
        assertThat(server.entries.stream().map(entry -> entry.key() + "=" + entry.value()))
                .contains("ETCD_MAX_WALS=2", "size=7", "a=1", "b=2")
                .doesNotContain("ETCD_MAX_WALS=1");
    }

    @Test
    void aCopyDoesNotReadThisMachinesFileAtTheSamePath(@TempDir Path elsewhere) throws IOException {
        Path other = Files.writeString(elsewhere.resolve("etcd.env"), "ETCD_MAX_WALS=2");

        assertThat(new ReferencedFiles(directory.resolve("etcd.service")).read(other.toString()))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            docker run -d -p 1:1 corp/etcd:3.6 /bin/etcd --name a             | corp/etcd:3.6
            docker run --rm corp/etcd:3.6 etcd --name a                       | corp/etcd:3.6
            podman run --net host corp/etcd:3.6 --name a                      | corp/etcd:3.6
            {"image": "corp/store:1", "command": ["etcd", "--name=a"]}        | corp/store:1
            set -e; mkdir -p /data; etcdctl --debug member list; etcd --name a | ''
            """)
    void aServerHasItsImageAndOnlyItsOwnFlags(String text, String image) {
        Section server = server(text);

        assertThat(server.image).isEqualTo(image);
        assertThat(server.entries.stream().filter(Entry::flag).map(Entry::key)).containsExactly("name");
    }

    @Test
    void aNegativeNumberIsTheValueOfAFlag() {
        assertThat(server("etcd --quota-backend-bytes -1 --enable-pprof -name a").entries.stream()
                        .map(entry -> entry.key() + "=" + entry.value()))
                .containsExactly("quota-backend-bytes=-1", "enable-pprof=true", "name=a");
    }

    private Section server(String text) {
        return ConfigurationParser.parse(text, "etcd", Optional.of(new ReferencedFiles(directory.resolve("file"))))
                .stream()
                .filter(section -> section.kind == Kind.SERVER)
                .findFirst()
                .orElseThrow();
    }
}
