package io.schism.harness.environment.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.harness.Needs;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Machines {@code m1}, {@code m2}, … made of network namespaces of this one, which {@link #ssh} reaches. They vanish with this process. */
public final class TestMachines implements AutoCloseable {
    private final Path folder;
    private final Process script;

    /**
     * Makes them; the test is skipped where that cannot be done.
     *
     * @param folder empty, for keys and names
     * @param kind {@code entered}, or {@code sshd} for real logins
     * @param variables of the script
     */
    public TestMachines(Path folder, int number, String kind, Map<String, String> variables) throws IOException {
        Needs.program("ip", "iproute2");
        Needs.program("nft", "nftables");
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root, to make network namespaces");
        this.folder = folder;
        Path file = folder.resolve("machines.sh");
        try (InputStream in = TestMachines.class.getResourceAsStream("machines.sh")) {
            Files.copy(in, file);
        }
        ProcessBuilder builder =
                new ProcessBuilder("bash", file.toString(), folder.toString(), Integer.toString(number), kind);
        builder.environment().putAll(variables);
        script = builder.redirectError(folder.resolve("errors").toFile()).start();
        String answer =
                new BufferedReader(new InputStreamReader(script.getInputStream(), StandardCharsets.UTF_8)).readLine();
        assertThat(answer).as(Files.readString(folder.resolve("errors"))).isEqualTo("ready");
    }

    /** Machines without sshd, which is quick. */
    public TestMachines(Path folder, int number) throws IOException {
        this(folder, number, "entered", Map.of());
    }

    /** What stands in for ssh. */
    public String ssh() {
        return folder.resolve("ssh").toString();
    }

    /** For a harness of its own process. */
    public Map<String, String> variables() {
        return Map.of("SCHISM_SSH", ssh());
    }

    /** What a command prints on a machine, beside the harness. */
    public String run(String machine, String command) throws IOException, InterruptedException {
        String namespaces = Files.readString(folder.resolve(machine)).split(" ")[0];
        Process process = new ProcessBuilder(List.of(
                        "nsenter",
                        "--target",
                        namespaces,
                        "--net",
                        "--mount",
                        "bash",
                        "-c",
                        "PATH=$PATH:/usr/sbin:/sbin; " + command))
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        process.waitFor();
        return printed;
    }

    /** All that a run may have changed on a machine. */
    public String traces(String machine) throws IOException, InterruptedException {
        return run(
                machine,
                "nft list ruleset; ls -A /var/lib/schism; ip -o link; tc qdisc;"
                        + " find /sys/fs/cgroup -maxdepth 3 -name schism-" + DoomedHarness.RUN + "-n"
                        + machine.substring(1) + " 2>/dev/null");
    }

    @Override
    public void close() throws IOException {
        script.getOutputStream().close();
        try {
            script.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
