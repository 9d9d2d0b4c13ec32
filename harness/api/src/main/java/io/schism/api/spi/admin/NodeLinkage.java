package io.schism.api.spi.admin;

import io.schism.api.environment.Environment;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.Launcher;
import io.schism.api.spi.library.JdkLoader;
import io.schism.base.spi.linkage.LinkageLog;
import io.schism.base.spi.process.JvmOptions;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Explains a linkage error in a node's log with the jars of that node, which may differ from the harness's. */
public final class NodeLinkage {
    private static final Set<String> CLASS_PATH_OPTIONS = Set.of("-cp", "-classpath", "--class-path", "-jar");

    private NodeLinkage() {}

    /**
     * Returns one line that starts with the node's name; empty if the log has no linkage error. The line names only
     * classes if the node's command has no class path, as when it is a script.
     */
    public static Optional<String> explain(LinkageLog log, Node node, Environment environment, Launcher system) {
        if (!log.found()) {
            return Optional.empty();
        }
        return explain(log, classPath(node, environment, system)).map(explanation -> "on " + node + ", " + explanation);
    }

    /** Explains the linkage error in the log of a JVM that had this class path; empty if there is none. */
    public static Optional<String> explain(LinkageLog log, String classPath) {
        try (URLClassLoader jars = new URLClassLoader(urls(classPath), JdkLoader.INSTANCE)) {
            return log.explain(jars);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String classPath(Node node, Environment environment, Launcher system) {
        try {
            return environment.nodeConfigs().stream()
                    .filter(config -> config.node().equals(node))
                    .findFirst()
                    .map(config -> classPath(system.launch(config, environment.nodeConfigs())))
                    .orElse("");
        } catch (RuntimeException noCommand) {
            return "";
        }
    }

    private static String classPath(LaunchSpec launch) {
        return launch.command().stream()
                .dropWhile(word -> !CLASS_PATH_OPTIONS.contains(word))
                .skip(1)
                .findFirst()
                .orElseGet(() -> launch.environment().getOrDefault("CLASSPATH", ""));
    }

    private static URL[] urls(String classPath) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path entry : JvmOptions.classPathEntries(classPath)) {
            urls.add(entry.toUri().toURL());
        }
        return urls.toArray(URL[]::new);
    }
}
