package io.schism.nightly.internal.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.schism.base.spi.json.Json;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.Anomaly;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.Failure;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * A file in the {@code .index} directory of a campaign, which caches a function of some of its other files. Its first
 * line has the checksums of Schism's build, of those sources and of the second line, which is the value. It is used
 * only if all of them match. Checksums, unlike modification times, survive a CI cache and notice every edit.
 *
 * <p>Writers need no lock: they write the same bytes, and a reader rejects a mixture. Immutable.
 *
 * @param name the name of the file
 * @param type the stored record
 * @param version the version of that record
 * @param sources the names of the campaign's files from which the value is computed
 */
public record IndexFile<T>(String name, Class<T> type, int version, List<String> sources) {
    private static final String DIRECTORY = ".index";

    /** The modules that compute the values. Two builds with the same version may name or group failures differently. */
    private static final List<Long> BUILD =
            jarsOf(IndexFile.class, Fingerprint.class, Failure.class, Anomaly.class, FaultLabel.class);

    private record Header(int formatVersion, List<Long> sources, long checksum) {}

    /**
     * Returns the stored value if it is up to date, and otherwise the computed one.
     *
     * @param stores whether to store a computed value, where that is possible
     * @throws RunStoreException if {@code compute} does
     */
    public T get(CampaignDirectory campaign, Supplier<T> compute, boolean stores) {
        List<Long> checksums;
        try {
            checksums = checksums(campaign);
        } catch (IOException unreadable) {
            return compute.get(); // it says what is wrong
        }
        return read(campaign, checksums).orElseGet(() -> {
            T value = compute.get();
            if (stores) {
                store(campaign, checksums, value);
            }
            return value;
        });
    }

    private Optional<T> read(CampaignDirectory campaign, List<Long> checksums) {
        Path file = campaign.path().resolve(DIRECTORY).resolve(name);
        try (InputStream in = open(file)) {
            String text = new String(in.readAllBytes(), UTF_8);
            String value = text.substring(text.indexOf('\n') + 1);
            return text.startsWith(header(checksums, value)) && !hasSecret(value)
                    ? Json.read(value, type)
                    : Optional.empty();
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    private void store(CampaignDirectory campaign, List<Long> checksums, T value) {
        Path directory = campaign.path().resolve(DIRECTORY);
        Path file = directory.resolve(name);
        try {
            // A link leads out of the runs directory, and a campaign in progress may have changed the sources.
            if (Files.isSymbolicLink(campaign.path())
                    || Files.isSymbolicLink(directory)
                    || !checksums(campaign).equals(checksums)
                    || sourcesHaveSecret(campaign)) {
                return;
            }
            if (!Files.isDirectory(directory, NOFOLLOW_LINKS)) {
                Files.createDirectory(directory);
            }
            String line = Json.line(value) + "\n";
            AtomicFile.write(file, header(checksums, line) + line);
        } catch (IOException | RunStoreException unwritable) {
            // The next reader computes the value again.
        }
    }

    private String header(List<Long> checksums, String value) {
        CRC32C checksum = new CRC32C();
        checksum.update(value.getBytes(UTF_8));
        return Json.line(new Header(version, checksums, checksum.getValue())) + "\n";
    }

    private List<Long> checksums(CampaignDirectory campaign) throws IOException {
        List<Long> checksums = new ArrayList<>(BUILD);
        for (String source : sources) {
            try (InputStream in = open(campaign.path().resolve(source))) {
                checksums.add(checksum(in));
            }
        }
        return checksums;
    }

    private static long checksum(InputStream in) throws IOException {
        CheckedInputStream checked = new CheckedInputStream(in, new CRC32C());
        long length = checked.transferTo(OutputStream.nullOutputStream());
        return (length << Integer.SIZE) | checked.getChecksum().getValue();
    }

    /** Returns the checksum of the jar of each class. */
    static List<Long> jarsOf(Class<?>... types) {
        List<Long> checksums = new ArrayList<>();
        for (Class<?> type : types) {
            URL jar = type.getProtectionDomain().getCodeSource().getLocation();
            try (InputStream in = jar.openStream()) {
                checksums.add(checksum(in));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return List.copyOf(checksums);
    }

    /** Early builds stored secrets in clear. Such a record reads differently in a process that knows them. */
    private boolean sourcesHaveSecret(CampaignDirectory campaign) throws IOException {
        for (String source : sources) {
            if (Secrets.exist() && hasSecret(Files.readString(campaign.path().resolve(source)))) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasSecret(String text) {
        return !Secrets.mask(text).equals(text);
    }

    /** Opens no pipe, which would block, and uses no channel, which an interrupt would close. */
    private static InputStream open(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException(file + " is not a regular file");
        }
        return new FileInputStream(file.toFile());
    }
}
