package io.schism.docker.internal.image;

import io.schism.api.spi.image.ImagePrograms;
import io.schism.base.spi.process.JvmOptions;
import io.schism.base.spi.process.SearchPath;
import io.schism.linux.spi.image.ImageSpec;
import io.schism.linux.spi.image.RootFilesystem;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Defines the image of Schism itself. It runs nodes as processes inside its own container, which needs no privileges.
 */
final class HarnessImage {
    /** The command-line tools that the reaper and the FUSE disks need. */
    private static final List<String> TOOLS =
            List.of("sleep", "cat", "kill", "mkdir", "cp", "rm", "rmdir", "mv", "ls", "env", "setsid", "ps", "tee");

    /** The tools that are included if this machine has them: for the CronJob, for kubectl cp, and for disk faults. */
    private static final List<String> OPTIONAL_TOOLS = List.of("kubectl", "tar", "umount");

    /** The users. Pods run as 10001, as does the image of the {@code Dockerfile}. */
    private static final String USERS = """
            root:x:0:0:root:/:/bin/sh
            schism:x:10001:10001:schism:/tmp:/bin/sh
            nobody:x:65534:65534:nobody:/:/bin/false
            """;

    /** Has the JVM options that {@code ./schism} uses for runs. */
    @SuppressWarnings("InlineFormatString") // a script is easier to read on its own
    private static final String LAUNCHER = """
            #!/bin/sh
            export LANG=C.UTF-8%s
            exec %s/bin/java %s %s -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=512m \
            -Djdk.console=java.base -cp '%s' %s "$@"
            """;

    private HarnessImage() {}

    /**
     * Returns an image that runs the given main class. {@code systems} maps paths in the image to local binaries of the
     * systems under test, and {@code variables} are exported for Schism.
     */
    static ImageSpec spec(Class<?> main, Map<String, Path> systems, Map<String, String> variables) {
        Map<String, Path> programs = new TreeMap<>(systems);
        programs.put("/bin/sh", ImagePrograms.require("bash", "bash"));
        for (String tool : TOOLS) {
            programs.put("/usr/bin/" + tool, ImagePrograms.require(tool, "coreutils util-linux procps"));
        }
        for (String tool : OPTIONAL_TOOLS) {
            SearchPath.find(tool).ifPresent(program -> programs.put("/usr/bin/" + tool, program));
        }
        String classPath = System.getProperty("java.class.path");
        String launcher = LAUNCHER.formatted(
                new TreeMap<>(variables)
                        .entrySet().stream()
                                .map(variable -> " " + variable.getKey() + "='" + variable.getValue() + "'")
                                .collect(Collectors.joining()),
                ImageSpec.RUNTIME,
                JvmOptions.ALLOW_NATIVE_ACCESS,
                JvmOptions.ALLOW_UNSAFE,
                ImageSpec.classPathInImage(classPath),
                main.getName());
        List<Path> digestInputs = new ArrayList<>(programs.values());
        digestInputs.addAll(ImageSpec.classPath().sorted().toList());
        digestInputs.add(ImageSpec.javaHome().resolve("release"));
        return new ImageSpec(
                LocalImages.REPOSITORY_PREFIX + "harness:" + ImageSpec.digest(digestInputs, Map.of()),
                "Schism with " + (systems.isEmpty() ? "no further binaries" : String.join(", ", systems.keySet())),
                () -> {
                    RootFilesystem files = ImageSpec.withClassPath(classPath)
                            .content("/etc/passwd", USERS.getBytes(StandardCharsets.UTF_8));
                    programs.forEach((imagePath, program) -> files.programAt(program, imagePath));
                    return files.script("/usr/bin/schism", launcher);
                });
    }
}
