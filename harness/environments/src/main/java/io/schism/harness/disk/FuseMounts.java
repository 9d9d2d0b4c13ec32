package io.schism.harness.disk;

import io.schism.harness.environment.process.Subprocess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The mounts of this machine that are Schism's. Stateless. */
public final class FuseMounts {
    /** The type under which the kernel lists them. */
    private static final String TYPE = "fuse.schism";

    private static final Path SETTINGS = Path.of("/etc/fuse.conf");
    /** Only against waiting for ever. */
    private static final long PROGRAM_SECONDS = 60;

    private FuseMounts() {}

    /** All of them, also those that killed runs left. */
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

    /** The kernel writes space, tab, newline and backslash as three octal digits. */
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

    /** Unmounts it, even while it is in use; returns whether it is gone. */
    public static boolean detach(Path mount) {
        for (String program : List.of("fusermount -u -z", "fusermount3 -u -z", "umount -l")) {
            if (!all().contains(mount)) {
                return true;
            }
            run(program + " " + "\"$0\"", mount);
        }
        return !all().contains(mount);
    }

    private static void run(String script, Path mount) {
        try {
            var unused = Subprocess.run(Duration.ofSeconds(PROGRAM_SECONDS), "sh", "-c", script, mount.toString());
        } catch (IOException failed) {
            return; // the caller tries the next program
        }
    }

    /** Whether we may let other users into our mounts: root always may, others need a line in {@code /etc/fuse.conf}. */
    static boolean othersMayLook() {
        if (root()) {
            return true;
        }
        try {
            return Files.readAllLines(SETTINGS).stream()
                    .anyMatch(line -> line.strip().equals("user_allow_other"));
        } catch (IOException absent) {
            return false;
        }
    }

    private static boolean root() {
        try {
            return ((Number) Files.getAttribute(Path.of("/proc/self"), "unix:uid")).intValue() == 0;
        } catch (IOException | UnsupportedOperationException notLinux) {
            return false;
        }
    }
}
