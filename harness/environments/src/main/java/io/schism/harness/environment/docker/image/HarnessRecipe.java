package io.schism.harness.environment.docker.image;

import io.schism.harness.environment.process.JvmOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Defines the image of Schism itself. It runs nodes as processes inside its own container, which needs no privileges.
 */
final class HarnessRecipe {
    /** Programs used by the reaper, the launcher script, the disks and docs/nightly/kubernetes.yaml. */
    private static final List<String> TOOLS =
            List.of("sleep", "cat", "kill", "mkdir", "cp", "rm", "rmdir", "mv", "ls", "env", "setsid", "ps");

    private static final String LAUNCHER = """
            #!/bin/sh
            export SCHISM_ETCD_DIR=/opt/etcd LANG=C.UTF-8
            exec %s/bin/java %s %s -Djdk.console=java.base -cp '%s' %s "$@"
            """;

    private HarnessRecipe() {}

    /**
     * Returns an image that runs the given main class. {@code systems} maps paths in the image to local binaries of the
     * systems under test.
     */
    static Recipe harness(Class<?> main, Map<String, Path> systems) {
        Map<String, Path> programs = new TreeMap<>(systems);
        programs.put("/bin/sh", Programs.need("bash", "bash"));
        for (String tool : TOOLS) {
            programs.put("/usr/bin/" + tool, Programs.need(tool, "coreutils util-linux procps"));
        }
        String launcher = LAUNCHER.formatted(
                Recipe.RUNTIME,
                JvmOptions.ALLOW_NATIVE_ACCESS,
                JvmOptions.ALLOW_UNSAFE,
                Recipe.classPathInImage(),
                main.getName());
        List<Path> hashed = new ArrayList<>(programs.values());
        hashed.addAll(Recipe.classPath().sorted().toList());
        hashed.add(Recipe.javaHome().resolve("release"));
        return new Recipe(
                LocalImages.FAMILY + "harness:" + Recipe.digest(hashed, Map.of()),
                "Schism with " + (systems.isEmpty() ? "no etcd" : String.join(", ", systems.keySet())),
                () -> {
                    RootFilesystem files = Recipe.withThisProgram();
                    programs.forEach((place, program) -> files.programAt(program, place));
                    return files.script("/usr/bin/schism", launcher);
                });
    }
}
