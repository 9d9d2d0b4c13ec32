package io.schism.kraft.internal.node;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.base.spi.process.JvmOptions;
import io.schism.base.spi.process.SearchPath;
import io.schism.kraft.internal.release.KafkaRelease;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the command and the properties of the controllers of a static quorum. Thread-safe. */
public final class ControllerLauncher {
    private static final List<String> JVM = List.of(
            SearchPath.JAVA,
            "-Xms64m",
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:-UsePerfData",
            "-Xlog:cds*=off",
            JvmOptions.ALLOW_NATIVE_ACCESS,
            JvmOptions.ALLOW_UNSAFE,
            // A download has SLF4J's simple logger; an unpacked Kafka has Log4j 2 or, before 4.0, reload4j.
            "-Dorg.slf4j.simpleLogger.showDateTime=true",
            "-Dorg.slf4j.simpleLogger.dateTimeFormat=yyyy-MM-dd'T'HH:mm:ss.SSSXXX",
            "-Dorg.slf4j.simpleLogger.showThreadName=false",
            "-Dorg.slf4j.simpleLogger.showShortLogName=true",
            "-Dlog4j2.level=INFO");

    private final KafkaRelease release;
    private final KraftSettings settings;

    /** Files keep passwords off the command line. A restart with the same properties uses the same file. */
    private final Map<Map<String, String>, Path> files = new ConcurrentHashMap<>();

    public ControllerLauncher(KafkaRelease release, KraftSettings settings) {
        this.release = release;
        this.settings = settings;
    }

    /** Returns Kafka's jars, followed by that of {@link ControllerMain}. */
    public String classPath() {
        return Stream.concat(
                        release.jars().stream(),
                        Stream.of(StartFiles.of(release).mainJar()))
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Returns how to start a node. The first call for a local node may take seconds; see {@link StartFiles}. */
    public LaunchSpec launch(NodeConfig node, List<NodeConfig> cluster) {
        List<String> options = node.isProxied() ? StartFiles.of(release).classDataOptions() : List.of();
        return launch(node, cluster, options);
    }

    LaunchSpec launch(NodeConfig node, List<NodeConfig> cluster, List<String> options) {
        Path file = files.computeIfAbsent(properties(node, cluster), ControllerLauncher::write);
        List<String> command = new ArrayList<>(JVM);
        command.addAll(options);
        command.addAll(List.of(ControllerMain.class.getName(), file.toString(), dataDirectory(node)));
        return new LaunchSpec(command, Map.of("CLASSPATH", classPath()), List.of(file));
    }

    /** Peers and clients share one listener. A leader tells its followers the advertised one, which is the proxy. */
    Map<String, String> properties(NodeConfig node, List<NodeConfig> cluster) {
        Map<String, String> properties = new HashMap<>(settings.properties());
        properties.put("process.roles", "controller");
        properties.put("node.id", id(node));
        properties.put("controller.listener.names", "CONTROLLER");
        properties.put("listeners", "CONTROLLER://" + node.listenHost() + ":" + node.clientPort());
        properties.put("advertised.listeners", "CONTROLLER://" + advertised(node));
        properties.put(
                "controller.quorum.voters",
                cluster.stream().map(peer -> id(peer) + "@" + advertised(peer)).collect(Collectors.joining(",")));
        properties.put("log.dirs", dataDirectory(node));
        return properties;
    }

    private static String id(NodeConfig node) {
        return node.node().name().replaceAll("\\D", "");
    }

    private static String advertised(NodeConfig node) {
        return node.tcpPeerHost() + ":" + node.advertisedClientPort();
    }

    private static String dataDirectory(NodeConfig node) {
        return node.isProxied() ? Path.of(node.dataDirectory()).toAbsolutePath().toString() : node.dataDirectory();
    }

    private static Path write(Map<String, String> values) {
        Properties properties = new Properties();
        properties.putAll(values);
        try {
            Path file = ScratchFiles.fileUntilExit("kraft", ".properties");
            try (OutputStream out = Files.newOutputStream(file)) {
                properties.store(out, null);
            }
            return file;
        } catch (IOException e) {
            throw new EnvironmentException("cannot write a temporary file (" + e + "); check java.io.tmpdir", e);
        }
    }
}
