package io.schism.etcd.internal.release;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.file.Sha256;
import io.schism.base.spi.text.BoundedInput;
import io.schism.base.spi.text.InputLimit;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.zip.GZIPInputStream;
import shaded.schism.org.apache.commons.compress.archivers.ArchiveEntry;
import shaded.schism.org.apache.commons.compress.archivers.ArchiveInputStream;
import shaded.schism.org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import shaded.schism.org.apache.commons.compress.archivers.zip.ZipArchiveInputStream;

/**
 * The archive that the etcd project publishes for one version and platform.
 *
 * @param version the full version, without a leading {@code v}
 * @param platform Go's names for the operating system and architecture, such as {@code linux-amd64}
 */
record ReleaseArchive(String version, String platform) {
    /** Returns the platform for the values of {@code os.name} and {@code os.arch}. */
    static String platform(String system, String architecture) {
        return (system.startsWith("Mac") ? "darwin-" : "linux-")
                + switch (architecture) {
                    case "x86_64" -> "amd64";
                    case "aarch64" -> "arm64";
                    default -> architecture;
                };
    }

    String fileName() {
        return rootDirectory() + (isZip() ? ".zip" : ".tar.gz");
    }

    /**
     * Downloads the archive, verifies it against the release's {@code SHA256SUMS}, and unpacks its binaries.
     *
     * @param releases the URL of the directory that contains one directory per release, ending in a slash
     * @throws IOException if the archive or its checksum is unavailable
     * @throws EnvironmentException if the checksum does not match
     */
    void download(Downloads downloads, URI releases, Path directory) throws IOException {
        URI sums = releases.resolve("v" + version + "/SHA256SUMS");
        String expected = downloads
                .text(sums)
                .lines()
                .map(line -> line.strip().split("\\s+\\*?", 2))
                .filter(fields -> fields.length == 2 && fields[1].equals(fileName()))
                .map(fields -> fields[0])
                .findFirst()
                .orElseThrow(() -> new IOException(sums + " does not list " + fileName()));
        URI uri = sums.resolve(fileName());
        Path archive = directory.resolve(fileName());
        downloads.save(uri, archive);
        String actual = Sha256.of(archive);
        if (!actual.equalsIgnoreCase(expected)) {
            throw new EnvironmentException("checksum mismatch: " + uri + " has SHA-256 " + actual
                    + ", but SHA256SUMS lists " + expected + "; nothing was installed; check your proxy or mirror");
        }
        unpack(archive, directory);
    }

    /** Writes only regular files with fixed names, so no entry can escape the directory or become a link. */
    private void unpack(Path archive, Path directory) throws IOException {
        try (InputStream file = new BufferedInputStream(Files.newInputStream(archive));
                ArchiveInputStream<?> entries = isZip()
                        ? new ZipArchiveInputStream(file)
                        : new TarArchiveInputStream(new GZIPInputStream(file))) {
            InputStream content = new BoundedInput(entries, InputLimit.DOWNLOAD_SIZE, "the content of " + fileName());
            for (ArchiveEntry entry = entries.getNextEntry(); entry != null; entry = entries.getNextEntry()) {
                for (String program : EtcdFetcher.PROGRAMS) {
                    if (entry.getName().equals(rootDirectory() + "/" + program)) {
                        Files.copy(content, directory.resolve(program), StandardCopyOption.REPLACE_EXISTING);
                    }
                }
                content.transferTo(OutputStream.nullOutputStream()); // the other entries count too
            }
        }
    }

    private String rootDirectory() {
        return "etcd-v" + version + "-" + platform;
    }

    private boolean isZip() {
        return platform.startsWith("darwin");
    }
}
