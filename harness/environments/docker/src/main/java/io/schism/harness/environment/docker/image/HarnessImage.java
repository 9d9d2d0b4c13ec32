package io.schism.harness.environment.docker.image;

import io.schism.harness.environment.image.ImageSpec;
import io.schism.harness.environment.image.RootFilesystem;
import io.schism.harness.environment.process.JvmOptions;
import io.schism.harness.environment.process.Programs;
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
    /**
     * The command-line tools to include in the image. The reaper, the launcher script, the FUSE disks and
     * {@code docs/nightly/kubernetes.yaml} need them.
     */
    private static final List<String> TOOLS =
            List.of("sleep", "cat", "kill", "mkdir", "cp", "rm", "rmdir", "mv", "ls", "env", "setsid", "ps");

    private static final String LAUNCHER = """
            #!/bin/sh
            export LANG=C.UTF-8%s
            exec %s/bin/java %s %s -Djdk.console=java.base -cp '%s' %s "$@"
            """;

    private HarnessImage() {}

    /**
     * Returns an image that runs the given main class. {@code systems} maps paths in the image to local binaries of the
     * systems under test, and {@code variables} are exported for Schism. */
    static ImageSpec spec(Class<?> main, Map<String, Path> systems, Map<String, String> variables) {
        Map<String, Path> programs = new TreeMap<>(systems);
        programs.put("/bin/sh", Programs.require("bash", "bash"));
        for (String tool : TOOLS) {
            programs.put("/usr/bin/" + tool, Programs.require(tool, "coreutils util-linux procps"));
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
                    RootFilesystem files = ImageSpec.withClassPath(classPath);
                    programs.forEach((imagePath, program) -> files.programAt(program, imagePath));
                    return files.script("/usr/bin/schism", launcher);
                });
    }
}
