package io.schism.core.spi.recording;

import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.results.spi.logs.MergedLog;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Overwrites the secrets in the logs of a run, while it lasts and at its end. Nodes write their logs directly, so that
 * a slow harness never blocks them. The sweep therefore works in place and keeps every offset. Thread-safe.
 */
public final class SecretSweep implements AutoCloseable {
    private static final long PERIOD_MILLIS = 200;
    private static final int CHUNK_BYTES = 1 << 20;

    /** How far each read reaches back, for a secret that the previous one has cut in two. */
    private static final int OVERLAP_BYTES = 16 << 10;

    /** The history is masked as it is written. A node's other files may be on a disk that a fault has stalled. */
    private static final Pattern LOG =
            Pattern.compile("(?!history\\.).*\\.(jsonl|txt)|" + MergedLog.FILE_NAME.pattern());

    private final Path run;
    private final Consumer<String> warnings;
    private final Map<File, Long> swept = new HashMap<>();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(DaemonThread.named("schism-secrets"));

    private SecretSweep(Path run, Consumer<String> warnings) {
        this.run = run;
        this.warnings = warnings;
    }

    /**
     * Starts to sweep a run's directory.
     *
     * @param warnings receives a line for each log that the last sweep could not mask
     */
    public static SecretSweep start(Path run, Consumer<String> warnings) {
        SecretSweep sweep = new SecretSweep(run, warnings);
        var _ = sweep.timer.scheduleWithFixedDelay(sweep::catchUp, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
        return sweep;
    }

    /** Masks what has been logged so far. Call this before a verdict or a report quotes the logs. */
    public void catchUp() {
        sweep(retriedLater -> {});
    }

    private synchronized void sweep(Consumer<String> failures) {
        Stream.concat(Stream.of(run.toFile()), entries(run.resolve("nodes").toFile()))
                .flatMap(SecretSweep::entries)
                .filter(file -> LOG.matcher(file.getName()).matches())
                .filter(file -> isProse(file) || Secrets.exist())
                .filter(file -> file.isFile() && !Files.isSymbolicLink(file.toPath()))
                .forEach(file -> {
                    try {
                        sweep(file);
                    } catch (IOException e) {
                        failures.accept("cannot mask the secrets in " + e.getMessage() + "; do not publish that file");
                    }
                });
    }

    private static boolean isProse(File log) {
        return !log.getName().endsWith(".jsonl");
    }

    private static Stream<File> entries(File directory) {
        File[] entries = directory.listFiles();
        return entries == null ? Stream.empty() : Stream.of(entries);
    }

    private void sweep(File file) throws IOException {
        long length = file.length();
        long done = swept.getOrDefault(file, 0L);
        if (done == length) {
            return;
        }
        // Not a channel, which the interrupt of a stopped run would close.
        try (RandomAccessFile log = new RandomAccessFile(file, "rw")) {
            for (long next = done < length ? done : 0; next < length; next += CHUNK_BYTES) {
                long start = Math.max(0, next - OVERLAP_BYTES);
                byte[] bytes = new byte[(int) (Math.min(length, next + CHUNK_BYTES) - start)];
                log.seek(start);
                log.readFully(bytes);
                String text = new String(bytes, StandardCharsets.ISO_8859_1);
                String blanked = isProse(file) ? Secrets.blankProse(text) : Secrets.blank(text);
                if (!blanked.equals(text)) {
                    log.seek(start);
                    log.write(blanked.getBytes(StandardCharsets.ISO_8859_1));
                }
            }
        }
        swept.put(file, length);
    }

    /** Sweeps once more. Call this after the nodes and the clients have ended. */
    @Override
    public void close() {
        timer.shutdown();
        sweep(warnings);
    }
}
