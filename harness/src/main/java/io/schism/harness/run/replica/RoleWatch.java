package io.schism.harness.run.replica;

import io.schism.harness.environment.Environment;
import io.schism.harness.system.TestedSystem;
import io.schism.harness.system.TestedSystem.RoleTaken;
import io.schism.nemesis.DaemonThread;
import io.schism.nemesis.target.Node;
import io.schism.results.store.RoleLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tails the node logs for role and term changes and for snapshot installations, which puts no load on the nodes. A
 * change gets the timestamp of its log line, clamped to the interval between the two polls in which the line appeared,
 * because the node's clock may be skewed.
 */
public final class RoleWatch implements AutoCloseable {
    private static final long BETWEEN_LOOKS_MS = 25;
    private static final long PATIENCE_MS = 5_000;
    private static final long MOST_BYTES = 1 << 20;
    private static final Pattern STAMP =
            Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)[T ](\\d\\d:\\d\\d:\\d\\d\\.\\d{3,9})(Z|[+-]\\d\\d:\\d\\d)?");

    private final LongSupplier nanos;
    private final RoleLog roles;
    private final List<Tail> tails = new ArrayList<>();
    /** The number of installed snapshots, by node. */
    private final Map<String, Long> snapshots = new ConcurrentSkipListMap<>();

    private final AtomicLong highestTerm = new AtomicLong();
    private final CountDownLatch over = new CountDownLatch(1);
    private final Thread reader = DaemonThread.of("schism-roles", this::read);

    private RoleWatch(TestedSystem system, Environment environment, LongSupplier nanos, RoleLog roles) {
        this.nanos = nanos;
        this.roles = roles;
        Optional<String> installed = system.snapshotInstalled();
        for (Node node : environment.nodes()) {
            environment.liveLog(node).ifPresent(log -> {
                installed.ifPresent(words -> snapshots.put(node.name(), 0L));
                tails.add(new Tail(
                        log,
                        line -> {
                            if (installed.filter(line::contains).isPresent()) {
                                snapshots.merge(node.name(), 1L, Long::sum);
                            }
                            return system.roleTaken(line);
                        },
                        (time, taken) -> {
                            highestTerm.accumulateAndGet(taken.term(), Math::max);
                            roles.append(node.name(), time, taken.role(), taken.term());
                        }));
            });
        }
    }

    /**
     * Starts tailing the logs.
     *
     * @param nanos supplies the nanoseconds since the start of the run
     * @param file the file that stores the role changes
     */
    public static RoleWatch start(TestedSystem system, Environment environment, LongSupplier nanos, Path file) {
        RoleWatch watch = new RoleWatch(system, environment, nanos, RoleLog.create(file));
        watch.reader.start();
        return watch;
    }

    private void read() {
        try {
            boolean last = false;
            while (!last) {
                last = over.await(BETWEEN_LOOKS_MS, TimeUnit.MILLISECONDS);
                look();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void look() {
        long now = nanos.getAsLong();
        long wall = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
        tails.forEach(tail -> tail.look(now, wall));
    }

    /** Returns the highest term logged so far, or 0 if there is none. */
    public long highestTerm() {
        look();
        return highestTerm.get();
    }

    /** Reads the remaining lines and closes the files. Idempotent. */
    @Override
    public void close() {
        if (over.getCount() == 0) {
            return;
        }
        over.countDown();
        try {
            reader.join(PATIENCE_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        tails.forEach(Tail::close);
        snapshots.forEach((node, installed) -> roles.snapshots(node, nanos.getAsLong(), installed));
        roles.close();
    }

    /** Returns the timestamp of a log line in nanoseconds since the epoch, or -1. */
    static long stamp(String line) {
        Matcher stamp = STAMP.matcher(line);
        if (!stamp.find()) {
            return -1;
        }
        try {
            String local = stamp.group(1) + "T" + stamp.group(2);
            Instant instant = stamp.group(3) == null
                    ? LocalDateTime.parse(local).atZone(ZoneId.systemDefault()).toInstant()
                    : OffsetDateTime.parse(local + stamp.group(3)).toInstant();
            return TimeUnit.SECONDS.toNanos(instant.getEpochSecond()) + instant.getNano();
        } catch (DateTimeException e) {
            return -1;
        }
    }

    /** Reads the log of one node incrementally. */
    static final class Tail {
        private final Path path;
        private final Function<String, Optional<RoleTaken>> parser;
        private final BiConsumer<Long, RoleTaken> sink;
        private final StringBuilder torn = new StringBuilder();
        private @Nullable FileChannel channel;
        private long looked;

        Tail(Path path, Function<String, Optional<RoleTaken>> parser, BiConsumer<Long, RoleTaken> sink) {
            this.path = path;
            this.parser = parser;
            this.sink = sink;
        }

        /**
         * Reads what was written since the last poll.
         *
         * @param now nanoseconds since the start of the run
         * @param wall the same moment, in nanoseconds since the epoch
         */
        void look(long now, long wall) {
            try {
                FileChannel log = channel == null ? FileChannel.open(path) : channel;
                channel = log;
                ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(MOST_BYTES, log.size() - log.position()));
                if (bytes.capacity() > 0 && log.read(bytes) > 0) {
                    // Role changes are logged in ASCII, so a multi-byte character split across reads is harmless.
                    torn.append(new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8));
                    int end = torn.lastIndexOf("\n") + 1;
                    torn.substring(0, end).lines().forEach(line -> read(line, wall - now, now));
                    torn.delete(0, end);
                }
            } catch (IOException gone) {
                return; // the report can omit these role changes
            }
            looked = now;
        }

        private void read(String line, long epoch, long now) {
            parser.apply(line).ifPresent(taken -> {
                long stamp = stamp(line);
                sink.accept(stamp < 0 ? now : Math.max(looked, Math.min(stamp - epoch, now)), taken);
            });
        }

        void close() {
            try {
                if (channel != null) {
                    channel.close();
                }
            } catch (IOException e) {
                return; // nothing was written
            }
        }
    }
}
