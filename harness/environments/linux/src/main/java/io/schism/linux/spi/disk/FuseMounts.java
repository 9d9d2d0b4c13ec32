package io.schism.linux.spi.disk;

import io.schism.base.spi.process.Subprocess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Lists and unmounts Schism's FUSE mounts on this machine. Stateless. */
public final class FuseMounts {
    /** The file system type in {@code /proc/self/mounts}. */
    static final String TYPE = "fuse.schism";

    /** A generous limit that only prevents hangs. */
    private static final long UNMOUNT_TIMEOUT_SECONDS = 60;

    private FuseMounts() {}

    /** Returns all mount points, including those left behind by killed runs. */
    public static List<Path> all() {
        try {
            return Files.readAllLines(Path.of("/proc/self/mounts"), StandardCharsets.UTF_8).stream()
                    .map(line -> line.split(" "))
                    .filter(fields -> fields.length > 2 && fields[2].equals(TYPE))
                    .map(fields -> Path.of(unescaped(fields[1])))
                    .toList();
        } catch (IOException notLinux) {
            return List.of();
        }
    }

    /** Returns whether the server of a mount has ended, so that nobody can use it. Does not wait for one that hangs. */
    public static boolean isDisconnected(Path mount) {
        try {
            return Subprocess.run(Duration.ofSeconds(5), "env", "LC_ALL=C", "stat", "-f", mount.toString())
                    .output()
                    .strip()
                    .endsWith("not connected");
        } catch (IOException hangs) {
            return false;
        }
    }

    /** Decodes a mount point. The kernel escapes space, tab, newline and backslash as three octal digits. */
    private static String unescaped(String field) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < field.length(); i++) {
            if (field.charAt(i) == '\\' && i + 3 < field.length()) {
                text.append((char) Integer.parseInt(field.substring(i + 1, i + 4), 8));
                i += 3;
                continue;
            }
            text.append(field.charAt(i));
        }
        return text.toString();
    }

    /** Unmounts lazily, even if the mount is busy. Returns whether the mount is gone. */
    static boolean detach(Path mount) {
        for (String program : List.of("fusermount3 -u -z", "fusermount -u -z", "umount -l")) {
            if (!all().contains(mount)) {
                return true;
            }
            run(program + " " + "\"$0\"", mount);
        }
        return !all().contains(mount);
    }

    private static void run(String script, Path mount) {
        try {
            var _ = Subprocess.run(Duration.ofSeconds(UNMOUNT_TIMEOUT_SECONDS), "sh", "-c", script, mount.toString());
        } catch (IOException failed) {
            return; // the caller tries the next program
        }
    }

    static boolean isRoot() {
        try {
            return ((Number) Files.getAttribute(Path.of("/proc/self"), "unix:uid")).intValue() == 0;
        } catch (IOException | UnsupportedOperationException notLinux) {
            return false;
        }
    }
}
