package io.schism.nightly.internal.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.base.spi.process.SearchPath;
import io.schism.base.spi.process.Subprocess;
import io.schism.docker.internal.image.HarnessImages;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A real Kubernetes cluster that has the image of this build; see {@code cluster.sh}. */
final class KubernetesCluster implements AutoCloseable {
    static final String IMAGE = "localhost/schism:test";

    private static final Path SCRIPT = Path.of("src/test/resources/campaign/kubernetes/cluster.sh");
    private static final List<String> PROGRAMS = List.of(
            "kubelet",
            "kubectl",
            "kube-apiserver",
            "kube-controller-manager",
            "kube-scheduler",
            "containerd",
            "ctr",
            "runc",
            "etcd",
            "ip",
            "nsenter",
            "unshare",
            "openssl");

    private final Path directory;
    private final Process script;

    private KubernetesCluster(Path directory, Process script) {
        this.directory = directory;
        this.script = script;
    }

    /**
     * Starts one or two nodes in an empty directory. Skips the test if this machine cannot run a pod, which is decided
     * before any code of Schism runs in the cluster.
     */
    static KubernetesCluster start(Path directory, int nodes) throws IOException {
        for (String program : PROGRAMS) {
            assumeTrue(SearchPath.findAnywhere(program).isPresent(), "needs a " + program + " on the PATH");
        }
        Path context = directory.resolve("context.tar");
        KubernetesCluster cluster = new KubernetesCluster(
                directory,
                new ProcessBuilder(
                                "bash",
                                SCRIPT.toAbsolutePath().toString(),
                                directory.toString(),
                                IMAGE,
                                context.toString(),
                                Integer.toString(nodes))
                        .redirectErrorStream(true)
                        .start());
        boolean ready = false;
        try {
            HarnessImages.writeContext(SearchPath.findAnywhere("etcd").orElseThrow(), context);
            BufferedReader output = cluster.script.inputReader(StandardCharsets.UTF_8);
            List<String> lines = new ArrayList<>();
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (line.equals("ready")) {
                    ready = true;
                    break;
                }
                lines.add(line);
            }
            assumeTrue(ready, "needs a machine on which a kubelet can start: " + String.join(" ", lines));
            Files.delete(context);
            return cluster;
        } finally {
            if (!ready) {
                cluster.close();
            }
        }
    }

    /** Returns the directory of a kubectl that reaches this cluster. */
    Path bin() {
        return directory.resolve("bin");
    }

    /** Runs kubectl and returns its standard output. */
    String kubectl(String... arguments) throws IOException {
        return run("kubectl", arguments);
    }

    /** Connects node2 to the rest of the cluster, or cuts it off. Its pods keep running. */
    void connectSecondNode(boolean connected) throws IOException {
        run("ip", "link", "set", "node2", connected ? "up" : "down");
    }

    private String run(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(bin().resolve(program).toString()));
        command.addAll(List.of(arguments));
        Path errors = directory.resolve(program + ".log");
        Subprocess.Result result =
                Subprocess.run(Duration.ofMinutes(10), new ProcessBuilder(command).redirectError(errors.toFile()));
        assertThat(result.exitCode())
                .as("%s: %s", command, Files.readString(errors))
                .isZero();
        return result.output();
    }

    /** Evicts a pod through the Eviction API, as {@code kubectl drain} does. */
    void evict(String namespace, String pod, Duration gracePeriod) throws IOException {
        Path eviction =
                Files.writeString(directory.resolve("eviction.json"), """
                {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%s"},
                 "deleteOptions": {"gracePeriodSeconds": %d}}
                """.formatted(pod, gracePeriod.toSeconds()));
        kubectl(
                "create",
                "--raw=/api/v1/namespaces/" + namespace + "/pods/" + pod + "/eviction",
                "--filename=" + eviction);
    }

    @Override
    public void close() throws IOException {
        script.getOutputStream().close();
        script.onExit().orTimeout(5, TimeUnit.MINUTES).join();
    }
}
