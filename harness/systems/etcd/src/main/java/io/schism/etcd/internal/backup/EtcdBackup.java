package io.schism.etcd.internal.backup;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.system.Settings;
import io.schism.api.spi.system.UserData;
import io.schism.api.system.SystemOptions;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.etcd.internal.admin.EtcdSnapshots;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.nemesis.FaultException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** The backup that {@code --data} names, which is only ever read. Thread-safe. */
public final class EtcdBackup {
    private static final String QUOTA_FLAG = "--quota-backend-bytes=";
    private static final long DEFAULT_QUOTA = 2L << 30;

    /**
     * A member logs a key that no request has named only when it finds its storage broken: in a field of that name, or
     * in bbolt's notation. A panic or a fatal entry may quote any data, so it is hidden from where that could begin.
     */
    private static final List<Pattern> LOGGED_KEYS = List.of(
            Pattern.compile("\"caller\":\"[^\\n]*?\"key\":\"((?:[^\"\\\\\\n]++|\\\\.)++)"),
            Pattern.compile("\"caller\":\"[^\\n]*?\"value\":\"((?:[^\"\\\\\\n]++|\\\\.)++)"),
            Pattern.compile("\\(hex\\)([0-9a-f]++)"),
            Pattern.compile("(?m)^\\t?panic: [^\\n]*?(?:[\"{/]|\\[(?=\\d+ \\d)|(?i:key|value)[:=] ?)([^\\n]++)"),
            // \G continues with the further fields of the same entry.
            Pattern.compile("(?:\"level\":\"(?:fatal|panic)\"|\\G(?!\\A))[^\\n]*?\\\\\"((?:[^\"\\\\\\n]++|\\\\.)++)"));

    private final Path file;
    private final Consumer<String> progress;
    private volatile Map<String, String> description = Map.of();

    private EtcdBackup(Path file, Consumer<String> progress) {
        this.file = file;
        this.progress = progress;
    }

    /**
     * Returns the backup of a run, if it has one.
     *
     * @throws UsageException if that is not a readable file, or the clients could not be kept away from its data
     */
    public static Optional<EtcdBackup> of(SystemOptions options, Settings settings) {
        return options.data().map(file -> {
            UserData.requireReadable(file);
            if (settings.get(EtcdSettings.CLIENT) != EtcdSettings.Client.PINNED) {
                throw new UsageException("--data needs Schism's own client, which keeps away from your keys; remove"
                        + " --set client=" + settings.text(EtcdSettings.CLIENT));
            }
            return new EtcdBackup(file, options.progress());
        });
    }

    /**
     * Gives every node a copy as its data, before any of them starts.
     *
     * @param flags the flags of the members
     * @throws UsageException if the backup is unusable, or does not suit the members
     */
    public void restore(EtcdSnapshots snapshots, EtcdVersion version, List<String> flags) {
        snapshots.unsupportedReason().ifPresent(reason -> {
            throw new UsageException("--data: " + reason);
        });
        hideLoggedKeys();
        try (BackupCopy copy = BackupCopy.of(file)) {
            requireFit(copy, version, flags);
            progress.accept("data: a copy of " + file.getFileName() + " at revision " + Formats.count(copy.revision())
                    + ", " + Formats.bytes(copy.bytes())
                    + (copy.dropped().isEmpty() ? "" : ", without its " + String.join(" and ", copy.dropped())));
            description = Map.of("data-revision", Long.toString(copy.revision()));
            snapshots.seed(copy.file());
        } catch (FaultException e) {
            throw new EnvironmentException(
                    "cannot restore --data " + file + ": " + e.getMessage()
                            + "; check the file with etcdutl snapshot status, and that the nodes have that tool",
                    e);
        }
    }

    static void hideLoggedKeys() {
        LOGGED_KEYS.forEach(Secrets::hideMatches);
    }

    private void requireFit(BackupCopy copy, EtcdVersion version, List<String> flags) {
        copy.version()
                .filter(writer -> !version.atLeast(writer.major(), writer.minor()))
                .map(writer -> writer.major() + "." + writer.minor())
                .ifPresent(writer -> {
                    throw new UsageException("--data " + file + " is from etcd " + writer + ", which etcd "
                            + version.text() + " cannot read; test " + writer + " or later");
                });
        long quota = quota(flags);
        if (copy.bytes() >= quota) {
            throw new UsageException("--data " + file + " has " + Formats.bytes(copy.bytes())
                    + ", so the members would refuse all writes under their quota of " + Formats.bytes(quota)
                    + "; add --set etcd.quota-backend-bytes=" + (copy.bytes() + DEFAULT_QUOTA));
        }
    }

    /** The last flag counts. To etcd, 0 means the default, and a negative value no quota. */
    static long quota(List<String> flags) {
        long quota = flags.stream()
                .filter(flag -> flag.matches(QUOTA_FLAG + "-?\\d{1,18}"))
                .mapToLong(flag -> Long.parseLong(flag.substring(QUOTA_FLAG.length())))
                .reduce(0, (earlier, later) -> later);
        return quota == 0 ? DEFAULT_QUOTA : quota < 0 ? Long.MAX_VALUE : quota;
    }

    /** Returns what {@code run.json} records of the backup, once it is restored. */
    public Map<String, String> description() {
        return description;
    }
}
