package io.schism.nightly.internal.kubernetes;

import io.schism.base.spi.process.JvmOptions;
import io.schism.cli.Main;
import io.schism.nemesis.Polling;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Starts Schism in a directory, with the kubectl of a cluster. All processes append to one output. */
final class CampaignCallers implements AutoCloseable {
    private final Path directory;
    private final List<Process> callers = new ArrayList<>();

    CampaignCallers(Path directory) {
        this.directory = directory;
    }

    Process start(KubernetesCluster cluster, String arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                JvmOptions.ALLOW_NATIVE_ACCESS,
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(List.of(arguments.split(" ")));
        ProcessBuilder builder = JvmOptions.withoutInherited(new ProcessBuilder(command))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("output").toFile()));
        builder.environment().merge("PATH", cluster.bin().toString(), (path, bin) -> bin + File.pathSeparator + path);
        builder.environment().remove("GITHUB_STEP_SUMMARY");
        callers.add(builder.start());
        return callers.get(callers.size() - 1);
    }

    /** Waits for a match in the callers' output, after skipping some, and returns its first group. */
    String awaitOutput(String regex, int skipped) {
        Process caller = callers.get(callers.size() - 1);
        Optional<String> group = Polling.until(
                found -> found.isPresent() || !caller.isAlive(),
                () -> Pattern.compile(regex)
                        .matcher(output())
                        .results()
                        .skip(skipped)
                        .map(match -> match.group(1))
                        .findFirst(),
                Duration.ofMillis(100),
                Duration.ofMinutes(10));
        return group.orElseThrow(() -> new AssertionError("no " + regex + " in:\n" + output()));
    }

    String output() {
        try {
            return Files.readString(directory.resolve("output"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        callers.forEach(caller -> caller.destroyForcibly().onExit().join());
    }
}
