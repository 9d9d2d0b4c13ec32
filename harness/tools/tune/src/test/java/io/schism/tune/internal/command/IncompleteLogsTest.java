package io.schism.tune.internal.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.core.spi.plugin.Plugins;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.Observations;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import shaded.schism.org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import shaded.schism.org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** Tests that what is missing, damaged or set aside is named, and that it rules out a healthy cluster. */
class IncompleteLogsTest {
    private static final String START = "2026-02-03 08:00:00.000000 I | mvcc: finished scheduled compaction at 1\n";
    private static final String QUIET = START + START.replace("08:", "20:");

    @TempDir
    Path logs;

    @ParameterizedTest
    @CsvSource({"0, unknown", "1, unknown", "2, healthy"})
    void needsTheWholeLogOfEveryMember(int lines, String status) throws IOException {
        writeQuietLogs();
        Files.write(logs.resolve("n3/etcd.log"), QUIET.lines().limit(lines).toList());

        assertThat(health().status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({"n4/etcd.log.gz, unknown", "bundle.zip, unknown", "other/syslog.gz, healthy"})
    void namesADamagedFileAndReadsTheRest(String name, String status) throws IOException {
        writeQuietLogs();
        Files.createDirectories(logs.resolve(name).getParent());
        Files.write(logs.resolve(name), HexFormat.of().parseHex("1f8b" + "ff".repeat(99)));

        assertThat(health().status()).isEqualTo(status);
        assertThat(new ClusterDiagnosis(read()).input())
                .anySatisfy(line -> assertThat(line).contains(name, "ot understood"));
    }

    @ParameterizedTest
    @CsvSource({"bundle.tar", "bundle.tar.gz"})
    void readsATarArchive(String name) throws IOException {
        try (OutputStream file = Files.newOutputStream(logs.resolve(name));
                TarArchiveOutputStream tar =
                        new TarArchiveOutputStream(name.endsWith("gz") ? new GZIPOutputStream(file) : file)) {
            for (String member : List.of("n1", "n2", "n3")) {
                TarArchiveEntry entry = new TarArchiveEntry(member + ".log");
                entry.setSize(QUIET.length());
                tar.putArchiveEntry(entry);
                tar.write(QUIET.getBytes(StandardCharsets.UTF_8));
                tar.closeArchiveEntry();
            }
        }

        assertThat(health().summary()).isEqualTo("No problem in 12 h of data from 3 members.");
    }

    @ParameterizedTest
    @CsvSource({"n1.log", "skipped.yaml"})
    void limitsTheExpansionOfAZipArchive(String entry) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(logs.resolve("bundle.zip")))) {
            zip.putNextEntry(new ZipEntry(entry));
            zip.write(new byte[8 << 20]);
        }

        assertThatThrownBy(this::read).hasMessageContaining("500 times its size");
    }

    @Test
    void countsTheWarningsThatAStallExplains() throws IOException {
        Files.write(
                logs.resolve("n1.log"),
                List.of(
                        "2026-02-03 08:00:01.000000 W | wal: sync duration of 2s, expected less than 1s",
                        "2026-02-03 08:00:01.000000 W | etcdserver: timed out waiting for read index response"));

        assertThat(health().summary()).contains("Not listed: 1 warning");
    }

    @Test
    void takesTheWriterAndThePeriodFromTheLinesOfAProduct() throws IOException {
        Files.write(
                logs.resolve("server.log"),
                List.of(
                        "2026-02-03 08:00:00,000 [s1@group-0A-StateMachineUpdater] INFO Store: saved",
                        "2026-02-03 20:00:00,000 [main] INFO Store: idle"));

        assertThat(new ClusterDiagnosis(read()).input())
                .singleElement()
                .asString()
                .startsWith("Log of s1: 12 h");
    }

    private void writeQuietLogs() throws IOException {
        for (String member : List.of("n1", "n2", "n3")) {
            Files.writeString(Files.createDirectory(logs.resolve(member)).resolve("etcd.log"), QUIET);
        }
    }

    private Health health() throws IOException {
        return Health.of(read());
    }

    private Observations read() throws IOException {
        return new Observations(
                ClusterLogs.read(List.of(logs), Conditions.tunableSystems(Plugins.installed())).stream()
                        .findFirst(),
                Optional.empty());
    }
}
