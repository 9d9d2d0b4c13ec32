package io.schism.base.spi.file;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The process that created a file, a mount or a container. Its {@linkplain #toString() text} is stored with the thing,
 * so that another process can tell whether the thing is still in use.
 *
 * @param machine identifies the machine across reboots
 * @param boot identifies the running kernel
 * @param namespace identifies the PID namespace, outside of which {@code pid} means nothing
 * @param started the start time, which tells the process from a later one with the same PID
 */
public record Owner(String machine, String boot, String namespace, long pid, long started) {
    private static final Pattern TEXT = Pattern.compile("(\\w+)\\.(\\w+)\\.(\\w+)\\.(\\d{1,18})\\.(\\d{1,18})");
    private static final Path PROC = Path.of("/proc");
    private static final boolean HAS_PROC = Files.isReadable(PROC.resolve("self/stat"));

    /** The index of {@code starttime} among the fields of {@code /proc/PID/stat} that follow the command. */
    private static final int START_TIME = 19;

    private static final Owner CURRENT = identify();

    /** What this process can know about an owner. */
    public enum State {
        ALIVE,
        DEAD,
        /** The owner ran on another machine or in another PID namespace, and may be alive. */
        UNKNOWN;

        /**
         * Returns whether what the owner left behind may be removed: it has ended, or its state is unknown and the user
         * has named its run. What an owner that is known to be alive has is never removed.
         */
        public boolean isGone(boolean named) {
            return this == DEAD || (named && this == UNKNOWN);
        }
    }

    /** Returns this process. */
    public static Owner current() {
        return CURRENT;
    }

    /** Returns another process of this PID namespace; empty if it has ended. */
    public static Optional<Owner> of(long pid) {
        return startOf(pid).map(start -> new Owner(CURRENT.machine, CURRENT.boot, CURRENT.namespace, pid, start));
    }

    /** Parses the {@linkplain #toString() text} of an owner; empty if it is anything else. */
    public static Optional<Owner> parse(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches()
                ? Optional.of(new Owner(
                        parts.group(1),
                        parts.group(2),
                        parts.group(3),
                        Long.parseLong(parts.group(4)),
                        Long.parseLong(parts.group(5))))
                : Optional.empty();
    }

    /** Returns whether the process is running. */
    public State state() {
        if (equals(CURRENT)) {
            return State.ALIVE;
        }
        if (!boot.equals(CURRENT.boot)) {
            return isOnAnotherMachine() ? State.UNKNOWN : State.DEAD;
        }
        if (!namespace.equals(CURRENT.namespace)) {
            return State.UNKNOWN;
        }
        return startOf(pid)
                .map(start -> start == started ? State.ALIVE : State.DEAD)
                .orElse(hidesOtherUsers() ? State.UNKNOWN : State.DEAD);
    }

    /** Returns whether the process ran neither on this kernel, in whatever container, nor here before a reboot. */
    public boolean isOnAnotherMachine() {
        return !boot.equals(CURRENT.boot) && !machine.equals(CURRENT.machine);
    }

    /** See {@link State#isGone}. */
    public boolean isGone(boolean named) {
        return state().isGone(named);
    }

    /** Returns up to 63 letters, digits and dots, which are valid in a file name and in a label of a container. */
    @Override
    public String toString() {
        return machine + "." + boot + "." + namespace + "." + pid + "." + started;
    }

    private static Owner identify() {
        long pid = ProcessHandle.current().pid();
        String machine =
                digest(hostName() + " " + read(Path.of("/etc/machine-id")).orElse(""));
        return new Owner(
                machine,
                read(PROC.resolve("sys/kernel/random/boot_id"))
                        .map(Owner::digest)
                        .orElse(machine),
                digest(pidNamespace()),
                pid,
                startOf(pid).orElse(0L));
    }

    /**
     * Returns the start time of a running process. On Linux, {@link ProcessHandle.Info#startInstant} shifts whenever the
     * clock is set, so the time is in ticks since the boot.
     */
    private static Optional<Long> startOf(long pid) {
        if (!HAS_PROC) {
            return ProcessHandle.of(pid)
                    .map(process -> process.info()
                            .startInstant()
                            .map(start -> start.toEpochMilli())
                            .orElse(0L));
        }
        return read(PROC.resolve(pid + "/stat"))
                .map(stat -> stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1))
                .filter(fields -> fields.length > START_TIME && !fields[0].equals("Z"))
                .map(fields -> Long.parseLong(fields[START_TIME]));
    }

    /** Returns whether {@code /proc} is mounted with {@code hidepid}. */
    private static boolean hidesOtherUsers() {
        return HAS_PROC && !Files.isReadable(PROC.resolve("1/stat"));
    }

    private static String hostName() {
        return read(PROC.resolve("sys/kernel/hostname")).orElseGet(() -> {
            try {
                return InetAddress.getLocalHost().getHostName();
            } catch (UnknownHostException unresolvable) {
                return String.valueOf(unresolvable.getMessage()); // starts with the name
            }
        });
    }

    private static String pidNamespace() {
        try {
            return Files.readSymbolicLink(PROC.resolve("self/ns/pid")).toString();
        } catch (IOException notLinux) {
            return "";
        }
    }

    private static Optional<String> read(Path file) {
        try {
            return Optional.of(Files.readString(file, StandardCharsets.ISO_8859_1));
        } catch (IOException missing) {
            return Optional.empty();
        }
    }

    /** Shortens an identifier, and keeps the machine's own out of files that are published. */
    private static String digest(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8))
                .toString()
                .replace("-", "")
                .substring(0, 12);
    }
}
