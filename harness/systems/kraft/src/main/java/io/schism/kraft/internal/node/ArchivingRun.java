package io.schism.kraft.internal.node;

import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.base.spi.process.JvmOptions;
import io.schism.base.spi.thread.Deadline;
import io.schism.kraft.internal.client.ControllerApi;
import io.schism.kraft.internal.client.ControllerConnection;
import io.schism.kraft.internal.release.KafkaRelease;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.StoreException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** Runs a quorum of one controller for a few requests, so that its JVM can archive the classes that it has loaded. */
final class ArchivingRun {
    private static final String HOST = "127.0.0.1";
    private static final Duration TIME_LIMIT = Duration.ofMinutes(2);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private ArchivingRun() {}

    /**
     * Writes a class-data archive.
     *
     * @throws IOException if the controller does not serve or exit in time
     */
    static void archiveClasses(KafkaRelease release, Path archive) throws IOException {
        Path data = ScratchFiles.directory("kraft");
        try {
            int port = freePort();
            String directory = data.toString();
            var node = new NodeConfig(
                    new Node("n1"), HOST, port, port, HOST, directory, directory, OptionalInt.empty(), List.of());
            List<String> options =
                    List.of("-XX:ArchiveClassesAtExit=" + archive, "-D" + ControllerMain.TRIAL + "=true");
            run(
                    new ControllerLauncher(release, KraftSettings.of(Map.of())).launch(node, List.of(node), options),
                    release.bind(ControllerApi.class, ControllerApi.BINDING),
                    new InetSocketAddress(HOST, port));
        } finally {
            ScratchFiles.removeQuietly(data);
        }
    }

    private static void run(LaunchSpec spec, ControllerApi api, InetSocketAddress address) throws IOException {
        ProcessBuilder builder = JvmOptions.withoutInherited(new ProcessBuilder(spec.command()))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        builder.environment().putAll(spec.environment());
        Process process = builder.start();
        try {
            Deadline end = Deadline.after(TIME_LIMIT);
            boolean served = end.await(() -> !process.isAlive() || serves(api, address), POLL_INTERVAL);
            process.getOutputStream().close();
            if (!served || !end.await(() -> !process.isAlive(), POLL_INTERVAL) || process.exitValue() != 0) {
                throw new IOException("the trial start failed");
            }
        } finally {
            process.destroyForcibly();
        }
    }

    private static boolean serves(ControllerApi api, InetSocketAddress address) {
        try {
            return ControllerConnection.isReady(address, api, CALL_TIMEOUT)
                    && ControllerConnection.once(address, api.ledQuorum(), CALL_TIMEOUT)
                            .isPresent()
                    && ControllerConnection.once(address, api.createSubscription("trial"), CALL_TIMEOUT)
                    && !ControllerConnection.once(address, api.findSubscriptions(List.of("trial")), CALL_TIMEOUT)
                            .isEmpty();
        } catch (StoreException e) {
            return false;
        }
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
            return socket.getLocalPort();
        }
    }
}
