package io.schism.linux.spi.disk;

import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.control.DiskControl.Loss;
import io.schism.nemesis.control.DiskImpairment;
import io.schism.nemesis.control.Node;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The program that serves the disks of one run. The first argument is the socket of the {@link FeedReceiver}. With a
 * second, it does not mount the disks itself, but listens in that directory for a {@link Mounter} and a {@link
 * KillWatcher}. The program
 * prints {@code ready} or {@code failed REASON}, then responds to each command on stdin with {@code ok …} or
 * {@code failed REASON}:
 *
 * <pre>
 * mount NAME DATA MOUNT      adds a disk; both directories are URL-encoded
 * impair NAME KIND NUMBER    activates an impairment; returns its identifier
 * affected NAME IDENTIFIER   returns the number of operations it has affected
 * heal NAME IDENTIFIER
 * defect NAME                returns the nanoseconds since the first error that was not injected, or -1
 * report NAME MASK           selects the file operations to report to the harness
 * log NAME PATTERN...        sets the URL-encoded patterns of the write-ahead log
 * journal NAME FILE PATTERN  records writes and syncs in a {@link SharedJournal}; both are URL-encoded
 * commit NAME                makes all directory changes durable
 * lose NAME SHARE            discards unsynced changes; returns them
 * power NAME CUT             does the same for a {@link PowerCut}
 * </pre>
 *
 * <p>When stdin closes, for example because the harness was killed, it heals all disks, unmounts its own
 * mounts and exits.
 */
public final class DiskServer {
    /**
     * The interval between simulated write-backs of dirty data, the same as in Linux. It is also the age at which dirty
     * data is written back, whereas Linux waits until the data is 30 s old.
     */
    static final long WRITE_BACK_SECONDS = 5;

    private final Map<String, Disk> disks = new LinkedHashMap<>();
    private final List<Path> mounts = new ArrayList<>();
    private final ScheduledExecutorService writeBackTimer =
            Executors.newSingleThreadScheduledExecutor(DaemonThread.named("schism-disk"));
    private final Path feedSocket;
    private @Nullable Handover handover;
    private LongFunction<Caller> callers = Caller::thread;
    private @Nullable SharedJournal journal;

    private record Disk(Volume volume, FeedSender feed, ReportingVolume changes, VolumeFileSystem files) {}

    private DiskServer(Path feedSocket) {
        this.feedSocket = feedSocket;
    }

    /** Serves commands until stdin closes. */
    public static void main(String[] arguments) throws IOException {
        DiskServer server = new DiskServer(Path.of(arguments[0]));
        try (FileOutputStream out = new FileOutputStream(FileDescriptor.out)) {
            writeLine(
                    out,
                    server.listen(arguments).map(reason -> "failed " + reason).orElse("ready"));
            BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                writeLine(out, server.handle(line));
            }
        } finally {
            // Heal and unmount the disks even if writing a response failed because the harness has died.
            for (Disk disk : server.disks.values()) {
                disk.feed().select(0);
                disk.volume().healAll();
            }
            server.mounts.forEach(FuseDevice::unmount);
            FeedReceiver.remove(server.feedSocket);
        }
        // A normal exit would wait a moment for the threads that are blocked on /dev/fuse.
        Runtime.getRuntime().halt(0);
    }

    private static void writeLine(FileOutputStream out, String line) throws IOException {
        out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        out.flush();
    }

    /** Opens the sockets that the arguments ask for. Returns the reason for a failure, or empty on success. */
    private Optional<String> listen(String[] arguments) {
        try {
            if (arguments.length > 1) {
                // The watcher starts after a mounter has connected, so its socket comes first.
                callers = new KillWatcher.Connection(Path.of(arguments[1]))::caller;
                handover = new Handover(Path.of(arguments[1]));
            }
            return Optional.empty();
        } catch (IOException | LinkageError e) {
            return Optional.of(reason(e));
        }
    }

    private static String reason(Throwable error) {
        return (error instanceof LinkageError
                        ? "cannot call the C library: " + error
                        : String.valueOf(error.getMessage()))
                .replace('\n', ' ');
    }

    private void mount(String name, Path data, Path mountPoint) throws IOException {
        Volume volume = new Volume(data);
        FeedSender feed = new FeedSender(new Node(name), feedSocket);
        ReportingVolume changes = new ReportingVolume(volume, feed);
        VolumeFileSystem files = new VolumeFileSystem(volume, changes);
        disks.put(name, new Disk(volume, feed, changes, files));
        var _ = writeBackTimer.scheduleWithFixedDelay(
                files::writeBack, WRITE_BACK_SECONDS, WRITE_BACK_SECONDS, TimeUnit.SECONDS);
        if (handover == null) {
            FuseSession.start(FuseDevice.mount(mountPoint, false), files, callers);
            mounts.add(mountPoint);
        } else {
            FuseSession.start(new FuseDevice(handover.take(name)), files, callers);
        }
    }

    private String mount(List<String> fields) {
        try {
            mount(
                    fields.get(1),
                    Path.of(URLDecoder.decode(fields.get(2), StandardCharsets.UTF_8)),
                    Path.of(URLDecoder.decode(fields.get(3), StandardCharsets.UTF_8)));
            return "ok 0";
        } catch (IOException | LinkageError e) {
            return "failed " + reason(e);
        }
    }

    private String handle(String line) {
        List<String> fields = List.of(line.split(" "));
        if (fields.get(0).equals("mount")) {
            return mount(fields);
        }
        Disk disk = fields.size() < 2 ? null : disks.get(fields.get(1));
        if (disk == null) {
            return "failed no such disk: " + line;
        }
        Volume volume = disk.volume();
        try {
            return "ok "
                    + switch (fields.get(0)) {
                        case "impair" -> volume.impair(impairment(fields.get(2), Long.parseLong(fields.get(3))));
                        case "affected" -> volume.affected(Long.parseLong(fields.get(2)));
                        case "heal" -> {
                            volume.heal(Long.parseLong(fields.get(2)));
                            yield 0L;
                        }
                        case "defect" -> disk.files().nanosSinceDefect();
                        case "report" -> {
                            disk.feed().select(Long.parseLong(fields.get(2)));
                            yield 0L;
                        }
                        case "journal" -> {
                            if (journal == null) {
                                journal = new SharedJournal(
                                        Path.of(URLDecoder.decode(fields.get(2), StandardCharsets.UTF_8)));
                            }
                            disk.feed()
                                    .record(
                                            journal,
                                            Pattern.compile(URLDecoder.decode(fields.get(3), StandardCharsets.UTF_8)));
                            yield 0L;
                        }
                        case "log" -> {
                            disk.changes()
                                    .logFiles(fields.stream()
                                            .skip(2)
                                            .map(pattern -> URLDecoder.decode(pattern, StandardCharsets.UTF_8))
                                            .toList());
                            yield 0L;
                        }
                        case "commit" -> {
                            volume.commit();
                            yield 0L;
                        }
                        case "erase" -> String.valueOf(volume.erase());
                        case "power" -> encode(volume.losePower(PowerCut.parse(fields.get(2))));
                        case "tear" -> String.valueOf(volume.tear(Double.parseDouble(fields.get(2))));
                        case "lose" -> encode(volume.loseUnsynced(Double.parseDouble(fields.get(2))));
                        default -> throw new IllegalArgumentException("unknown command: " + fields.get(0));
                    };
        } catch (IOException | RuntimeException e) {
            disk.files().recordDefect(e);
            return "failed " + String.valueOf(e).replace('\n', ' ');
        }
    }

    /**
     * Encodes an impairment for the {@code impair} command: its kind, then its delay in milliseconds, its writes per
     * second, or 0.
     */
    public static String encode(DiskImpairment impairment) {
        long number = 0;
        if (impairment instanceof DiskImpairment.SlowSync slow) {
            number = slow.delay().toMillis();
        }
        if (impairment instanceof DiskImpairment.SlowDbSync slow) {
            number = slow.delay().toMillis();
        }
        if (impairment instanceof DiskImpairment.Throttled throttled) {
            number = throttled.writesPerSecond();
        }
        return impairment.kind() + " " + number;
    }

    /** Encodes a loss as URL-encoded words: {@code PATH=BYTES} for a file, and the description of an undone change. */
    private static String encode(Loss loss) {
        StringJoiner words = new StringJoiner(" ");
        loss.files().forEach((path, bytes) -> words.add(URLEncoder.encode(path, StandardCharsets.UTF_8) + "=" + bytes));
        loss.undone().forEach(change -> words.add(URLEncoder.encode(change, StandardCharsets.UTF_8)));
        return words.toString();
    }

    public static Loss decodeLoss(String response) {
        Map<String, Long> files = new LinkedHashMap<>();
        List<String> undone = new ArrayList<>();
        for (String word : response.split(" ", -1)) {
            String[] parts = word.split("=", 2);
            String text = URLDecoder.decode(parts[0], StandardCharsets.UTF_8);
            if (parts.length == 2) {
                files.put(text, Long.parseLong(parts[1]));
            } else if (!text.isEmpty()) {
                undone.add(text);
            }
        }
        return new Loss(files, undone);
    }

    private static DiskImpairment impairment(String kind, long number) {
        return switch (kind) {
            case "full" -> new DiskImpairment.Full();
            case "slow-fsync" -> new DiskImpairment.SlowSync(Duration.ofMillis(number));
            case "slow-log-fsync" -> new DiskImpairment.SlowSync(Duration.ofMillis(number), true);
            case "slow-db-fsync" -> new DiskImpairment.SlowDbSync(Duration.ofMillis(number));
            case "hung" -> new DiskImpairment.Hung();
            case "throttled" -> new DiskImpairment.Throttled((int) number);
            case "read-only" -> new DiskImpairment.ReadOnly();
            default -> throw new IllegalArgumentException("unknown impairment: " + kind);
        };
    }
}
