package io.schism.harness.disk;

import io.schism.nemesis.DaemonThread;
import io.schism.nemesis.target.DiskImpairment;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The program that mounts the disks of one run. Arguments: {@code strangers} when processes of other users will use them, else {@code own}; then
 * name, directory and mount point of every disk. It prints {@code ready} or {@code failed WHY}, and then answers each order on its standard input
 * with {@code ok …} or {@code failed WHY}:
 *
 * <pre>
 * impair NAME KIND NUMBER    puts an impairment in force; answers with its identifier
 * affected NAME IDENTIFIER   answers how many operations it has hit
 * heal NAME IDENTIFIER
 * lose NAME                  loses what was not synced; answers how many bytes
 * </pre>
 *
 * <p>When its input ends, also because the harness was killed, it heals and unmounts all disks and ends.
 */
public final class DiskServer {
    /** Only processes of the same user may use the disks. */
    public static final String OWN = "own";

    /** Processes of other users may, too, as far as the modes of the files allow. */
    public static final String STRANGERS = "strangers";

    /** How often Linux looks for changes that are old enough to be written back. Old enough is as long as this here, and 30 s in Linux. */
    static final long WRITE_BACK_SECONDS = 5;

    /** Only against waiting for ever: on a busy machine, a new JVM needs many seconds for its first mount. */
    private static final long MOUNT_SECONDS = 120;

    private final Map<String, Volume> volumes = new LinkedHashMap<>();

    private DiskServer() {}

    /** Runs until its input ends. */
    public static void main(String[] arguments) throws IOException {
        DiskServer server = new DiskServer();
        Map<Path, VolumeFileSystem> mounts = new LinkedHashMap<>();
        try (FileOutputStream out = new FileOutputStream(FileDescriptor.out)) {
            say(out, server.mount(arguments, mounts).map(why -> "failed " + why).orElse("ready"));
            BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = orders.readLine(); line != null; line = orders.readLine()) {
                say(out, server.answer(line));
            }
        } finally {
            // Also when the harness is gone and nobody reads our answers.
            server.volumes.values().forEach(Volume::healAll);
            mounts.keySet().forEach(FuseMounts::detach);
        }
        // Not exit(): threads of libfuse may still be in a call.
        Runtime.getRuntime().halt(0);
    }

    private static void say(FileOutputStream out, String line) throws IOException {
        out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        out.flush();
    }

    /** Mounts all disks; returns why that failed, or empty. */
    private Optional<String> mount(String[] arguments, Map<Path, VolumeFileSystem> mounts) {
        ScheduledExecutorService kernel = Executors.newSingleThreadScheduledExecutor(DaemonThread.named("schism-disk"));
        String[] options = options(arguments[0].equals(STRANGERS));
        for (int i = 1; i + 2 < arguments.length; i += 3) {
            Volume volume = new Volume(Path.of(arguments[i + 1]));
            Path point = Path.of(arguments[i + 2]);
            try {
                VolumeFileSystem files = new VolumeFileSystem(volume);
                volumes.put(arguments[i], volume);
                mounts.put(point, files);
                Thread loop = DaemonThread.of("schism-disk", () -> files.mount(point, true, false, options));
                loop.start();
                if (!mounted(files, loop)) {
                    return Optional.of(
                            loop.isAlive()
                                    ? "the kernel did not mount it within " + MOUNT_SECONDS + " s"
                                    : "the kernel does not let us mount");
                }
            } catch (UnsatisfiedLinkError missing) {
                return Optional.of("libfuse.so.2 is not installed");
            }
            var unused = kernel.scheduleWithFixedDelay(
                    volume::writeBack, WRITE_BACK_SECONDS, WRITE_BACK_SECONDS, TimeUnit.SECONDS);
        }
        return Optional.empty();
    }

    private static boolean mounted(VolumeFileSystem files, Thread loop) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(MOUNT_SECONDS);
        try {
            while (!files.mountedLatch().await(10, TimeUnit.MILLISECONDS)) {
                if (!loop.isAlive() || System.nanoTime() > deadline) {
                    return false;
                }
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * The kernel may cache the content of open files but no attributes, because a loss changes file sizes. Users of containers are not our own
     * user and need {@code allow_other}. Then the kernel also has to check the modes of files, because we do everything with our own rights.
     */
    private static String[] options(boolean strangers) {
        String others = strangers ? ",allow_other,default_permissions" : "";
        return new String[] {
            "-o", "fsname=schism,subtype=schism,big_writes,attr_timeout=0,entry_timeout=0,negative_timeout=0" + others
        };
    }

    private String answer(String line) {
        List<String> words = List.of(line.split(" "));
        Volume volume = words.size() < 2 ? null : volumes.get(words.get(1));
        if (volume == null) {
            return "failed there is no such disk: " + line;
        }
        try {
            return "ok "
                    + switch (words.get(0)) {
                        case "impair" -> volume.impair(impairment(words.get(2), Long.parseLong(words.get(3))));
                        case "affected" -> volume.affected(Long.parseLong(words.get(2)));
                        case "heal" -> {
                            volume.heal(Long.parseLong(words.get(2)));
                            yield 0L;
                        }
                        case "lose" -> volume.loseUnsynced();
                        default -> throw new IllegalArgumentException("what is " + words.get(0) + "?");
                    };
        } catch (IOException | IllegalArgumentException e) {
            return "failed " + String.valueOf(e).replace('\n', ' ');
        }
    }

    /** An impairment as an order names it: its kind, and its number of milliseconds or of writes a second if it has one. */
    static String words(DiskImpairment impairment) {
        long number = 0;
        if (impairment instanceof DiskImpairment.SlowSync slow) {
            number = slow.delay().toMillis();
        }
        if (impairment instanceof DiskImpairment.SlowState slow) {
            number = slow.delay().toMillis();
        }
        if (impairment instanceof DiskImpairment.Throttled throttled) {
            number = throttled.writesPerSecond();
        }
        return impairment.kind() + " " + number;
    }

    private static DiskImpairment impairment(String kind, long number) {
        return switch (kind) {
            case "full" -> new DiskImpairment.Full();
            case "slow-fsync" -> new DiskImpairment.SlowSync(Duration.ofMillis(number));
            case "slow-db-fsync" -> new DiskImpairment.SlowState(Duration.ofMillis(number));
            case "hung" -> new DiskImpairment.Hung();
            case "throttled" -> new DiskImpairment.Throttled((int) number);
            case "read-only" -> new DiskImpairment.ReadOnly();
            default -> throw new IllegalArgumentException("impairment (" + kind + ") is not known");
        };
    }
}
