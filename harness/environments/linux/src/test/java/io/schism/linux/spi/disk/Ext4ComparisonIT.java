package io.schism.linux.spi.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.linux.Requires;
import io.schism.nemesis.control.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares simulated power failures with ext4. The copy of a loop device's image, taken while it is mounted, has what
 * would survive.
 */
@Timeout(300)
final class Ext4ComparisonIT {
    private static final Node N1 = new Node("n1");

    /** Either file system may write back at any moment, and then keeps more. */
    private static final int ATTEMPTS = 5;

    private static final String SETUP = "mkdir d e && printf old > d/a && printf new > d/tmp && printf log > d/log"
            + " && printf x > e/x && sync d/* e/* d e .";

    private static final List<String> SCRIPTS = List.of(
            "mv d/tmp d/a",
            "mv d/tmp d/a 3< d/a",
            "mv d/tmp d/a && sync d",
            "mv d/tmp d/a && printf more >> d/log && sync -d d/log",
            "mv d/tmp d/a && printf L 1<> d/log && sync -d d/log",
            "mv d/tmp d/a && printf N 1<> d/a && sync -d d/a",
            "{ mv d/tmp d/a && printf O | dd conv=notrunc,fdatasync status=none >&3; } 3<> d/a",
            "mv d/tmp d/a && rm e/x && sync e",
            "mv d/tmp d/a && printf newer > d/tmp",
            "printf b > d/b && sync d/b",
            "printf b > d/b && mv d/b d/c && printf more >> d/log && sync d/log",
            "truncate -s 1 d/log && mv d/log d/closed && sync d",
            "rm d/a",
            "rm d/a 3< d/a",
            "mv d aside && mv e d && rm -r aside");

    @TempDir
    Path run;

    @Test
    void leavesTheSameFilesAsExt4() throws Exception {
        Requires.fuse();
        assumeTrue(
                shell(
                        run,
                        "mkdir mnt && truncate -s 16M empty && mkfs.ext4 -q -b 4096 -O ^fast_commit"
                                + " -E lazy_itable_init=0,lazy_journal_init=0 empty && unshare -m mount -o loop empty mnt"),
                "needs ext4 on a loop device");
        try (NodeDisks disks = NodeDisks.create(List.of(N1), run)) {
            for (String script : SCRIPTS) {
                Map<Path, String> real = onExt4(script);
                Map<Path, String> simulated = simulated(disks, script);
                for (int i = 1; i < ATTEMPTS && !simulated.equals(real); i++) {
                    real = onExt4(script);
                    simulated = simulated(disks, script);
                }
                assertThat(simulated).as(script).isNotEmpty().isEqualTo(real);
            }
            assertThat(disks.internalFailure()).isEmpty();
        }
    }

    /** Mounts in a namespace of its own, so that no mount outlives the shell. */
    private Map<Path, String> onExt4(String script) throws Exception {
        String steps = "rm -rf live copy result && cp empty live && mount -o loop,commit=600 live mnt"
                + " && (cd mnt && " + SETUP + " && " + script + ") && cp live copy"
                + " && mount -o loop copy mnt && cp -r mnt result";
        assertThat(shell(run, "unshare -m sh -c '" + steps + "'")).as(steps).isTrue();
        return files(run.resolve("result"));
    }

    private static Map<Path, String> simulated(NodeDisks disks, String script) throws Exception {
        Path directory = Files.createTempDirectory(disks.data(N1).orElseThrow(), "case");
        assertThat(shell(directory, SETUP + " && " + script)).as(script).isTrue();
        disks.loseUnsynced(N1, 1);
        return files(directory);
    }

    private static Map<Path, String> files(Path directory) throws Exception {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(directory.relativize(file), Files.readString(file));
            }
        }
        return contents;
    }

    private static boolean shell(Path directory, String command) throws Exception {
        Process shell = new ProcessBuilder("sh", "-c", "PATH=$PATH:/usr/sbin:/sbin; " + command)
                .directory(directory.toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        return shell.waitFor() == 0;
    }
}
