package io.schism.core.internal.replica;

import io.schism.api.environment.Environment;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent;
import io.schism.api.spi.event.RunEvent.LineLogged;
import io.schism.api.spi.event.RunEvent.RoleChanged;
import io.schism.api.spi.system.RoleQuery;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.api.system.LogPatterns;
import io.schism.api.system.LogPatterns.RoleChange;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.logtext.LogFile;
import io.schism.results.spi.logtext.LogLine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Tails the node logs for role and term changes and for snapshot installations, which puts no load on the nodes. A
 * change gets the timestamp of its log line, clamped to the interval between the two polls in which the line appeared,
 * because the node's clock may be skewed. {@link LogGrowth} lets reports do the same for every line. The nodes of a
 * {@link RoleQuery} are polled instead.
 */
public final class RoleWatch implements AutoCloseable {
    private static final long POLL_INTERVAL_MS = 25;
    private static final long CLOSE_TIMEOUT_MS = 5_000;
    private static final long MAX_READ_BYTES = 1 << 20;

    private static final Duration QUERY_INTERVAL = Duration.ofMillis(200);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);

    private final EventStream events;
    private final List<Tail> tails = new ArrayList<>();
    private final List<LogGrowth> growth = new ArrayList<>();
    private final CountDownLatch stopSignal = new CountDownLatch(1);
    private final Thread reader = DaemonThread.of("schism-roles", this::read);

    /** A node installed {@code count} more snapshots. A count of 0 announces that its log would report them. */
    public record SnapshotsInstalled(long time, Node node, long count) implements RunEvent {}

    private RoleWatch(Database system, Environment environment, EventStream events) {
        this.events = events;
        // Read the wall clock only once, so that the times stay on the run's clock if the host's is set later.
        Instant origin = Instant.now().minusNanos(events.nanos());
        LogPatterns patterns = LogPatterns.of(system);
        Optional<String> installed = patterns.snapshotInstalledMarker();
        for (Node node : environment.nodes()) {
            environment.liveLog(node).ifPresent(log -> {
                installed.ifPresent(marker -> events.publish(new SnapshotsInstalled(events.nanos(), node, 0)));
                growth.add(new LogGrowth(log, () -> origin.plusNanos(events.nanos())));
                tails.add(new Tail(
                        log,
                        line -> {
                            events.publish(new LineLogged(events.nanos(), node, line));
                            if (installed.filter(line::contains).isPresent()) {
                                events.publish(new SnapshotsInstalled(events.nanos(), node, 1));
                            }
                            return patterns.parseRoleChange(line);
                        },
                        (time, change) -> events.publish(new RoleChanged(time, node, change.role(), change.term()))));
            });
        }
    }

    /** Starts tailing the logs. What the nodes logged while they started is published before this returns. */
    public static RoleWatch start(Database system, Environment environment, EventStream events) {
        RoleWatch watch = new RoleWatch(system, environment, events);
        watch.poll();
        watch.reader.start();
        if (system instanceof RoleQuery query) {
            for (Node node : environment.nodes()) {
                ClientContext context = ClientContext.of(environment, node, QUERY_TIMEOUT);
                DaemonThread.start("schism-role-" + node, () -> watch.query(query, context));
            }
        }
        return watch;
    }

    /** Returns whether the nodes report their roles, in their logs or on request. */
    public static boolean seesRoles(Database system, Environment environment) {
        return system instanceof RoleQuery
                || (system instanceof LogPatterns patterns
                        && patterns.logsRoles()
                        && environment.nodes().stream()
                                .anyMatch(node -> environment.liveLog(node).isPresent()));
    }

    /** Polls one node until this watch is closed. A node that does not respond has no role. */
    private void query(RoleQuery query, ClientContext context) {
        Optional<RoleChange> last = Optional.empty();
        long term = 0;
        try {
            do {
                Optional<RoleChange> now = query.role(context);
                term = now.map(RoleChange::term).orElse(term);
                synchronized (this) {
                    if (!now.equals(last) && stopSignal.getCount() > 0) {
                        events.publish(new RoleChanged(
                                events.nanos(),
                                context.node(),
                                now.map(RoleChange::role).orElse(null),
                                term));
                    }
                }
                last = now;
            } while (!stopSignal.await(QUERY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void read() {
        try {
            boolean last = false;
            while (!last) {
                last = stopSignal.await(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS);
                poll();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void poll() {
        long now = events.nanos();
        long wall = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
        tails.forEach(tail -> tail.poll(now, wall));
        growth.forEach(LogGrowth::poll);
    }

    /** Reads the remaining lines and closes the files. Idempotent. */
    @Override
    public void close() {
        if (stopSignal.getCount() == 0) {
            return;
        }
        stopSignal.countDown();
        try {
            reader.join(CLOSE_TIMEOUT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        growth.forEach(LogGrowth::close);
    }

    /** Returns the timestamp of a log line in nanoseconds since the epoch, or -1. */
    static long timestamp(String line) {
        return LogLine.timestampIn(line)
                .map(instant -> TimeUnit.SECONDS.toNanos(instant.getEpochSecond()) + instant.getNano())
                .orElse(-1L);
    }

    /** Reads the log of one node incrementally. */
    static final class Tail {
        private final LogFile log;
        private final Function<String, Optional<RoleChange>> parser;
        private final BiConsumer<Long, RoleChange> sink;
        private long lastPoll;

        Tail(Path path, Function<String, Optional<RoleChange>> parser, BiConsumer<Long, RoleChange> sink) {
            this.log = LogFile.following(path);
            this.parser = parser;
            this.sink = sink;
        }

        /**
         * Reads what was written since the last poll.
         *
         * @param now nanoseconds since the start of the run
         * @param wall the same moment, in nanoseconds since the epoch
         */
        void poll(long now, long wall) {
            try {
                log.poll(MAX_READ_BYTES, line -> read(line, wall - now, now));
            } catch (IOException gone) {
                return; // the report can omit these role changes
            }
            lastPoll = now;
        }

        private void read(String line, long epoch, long now) {
            parser.apply(line).ifPresent(roleChange -> {
                long timestamp = timestamp(line);
                sink.accept(timestamp < 0 ? now : Math.max(lastPoll, Math.min(timestamp - epoch, now)), roleChange);
            });
        }
    }
}
