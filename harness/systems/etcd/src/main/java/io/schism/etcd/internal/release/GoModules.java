package io.schism.etcd.internal.release;

import io.schism.base.spi.process.SearchPath;
import io.schism.base.spi.process.Subprocess;
import io.schism.etcd.spi.server.EtcdVersion;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Lists and builds etcd 3.5 and later, and kine, from their Go modules. Go honors the user's {@code GOPROXY} and
 * verifies the modules against its checksum database. Immutable.
 */
final class GoModules {
    private static final String SERVER = "go.etcd.io/etcd/server/v3";
    private static final List<String> PROGRAMS =
            List.of(SERVER, "go.etcd.io/etcd/etcdctl/v3", "go.etcd.io/etcd/etcdutl/v3");
    private static final Duration LIST_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(30);

    private final String searchPath;

    /** Uses the {@code go} on the given {@code PATH}. */
    GoModules(String searchPath) {
        this.searchPath = searchPath;
    }

    /** Returns text that names all published versions of etcd. */
    String versions(Path directory) throws IOException {
        return versions(SERVER, directory);
    }

    /** Returns text that names all published versions of a module. */
    String versions(String module, Path directory) throws IOException {
        return go(directory, LIST_TIMEOUT, "list", "-m", "-versions", module);
    }

    /** Builds {@link EtcdFetcher#PROGRAMS} in the given directory. {@code .ci/fetch-etcd} has the same recipe. */
    void build(String version, Path directory) throws IOException {
        if (!EtcdVersion.tryParse(version).orElseThrow().atLeast(3, 5)) {
            throw new IOException("releases before 3.5 are not published as Go modules");
        }
        pin(version, directory, PROGRAMS);
        // The go.mod of a pre-release may require etcd's other modules at an older version, so pin those too.
        // Only the modules of the same major version share the release's number; client/v2 of 3.5 does not.
        List<String> modules = go(directory, BUILD_TIMEOUT, "list", "-m", "-f", "{{.Path}}", "go.etcd.io/etcd/...")
                .lines()
                .filter(line -> line.matches("go\\.etcd\\.io/etcd/\\S+/v3"))
                .toList();
        pin(version, directory, modules);
        compile(directory, "", PROGRAMS);
        Files.move(directory.resolve("server"), directory.resolve(EtcdRelease.PROGRAM));
    }

    /** Builds the main package of each module in the given directory, with additional flags for the linker. */
    void build(String version, Path directory, String linkerFlags, String... modules) throws IOException {
        pin(version, directory, List.of(modules));
        compile(directory, linkerFlags, List.of(modules));
    }

    private void pin(String version, Path directory, List<String> modules) throws IOException {
        Stream<String> pinned = modules.stream().map(module -> module + "@v" + version);
        go(directory, BUILD_TIMEOUT, Stream.concat(Stream.of("get"), pinned).toArray(String[]::new));
    }

    private void compile(Path directory, String linkerFlags, List<String> modules) throws IOException {
        Stream<String> build = Stream.of("build", "-trimpath", ("-ldflags=-s -w " + linkerFlags).strip(), "-o", ".");
        go(directory, BUILD_TIMEOUT, Stream.concat(build, modules.stream()).toArray(String[]::new));
    }

    private String go(Path directory, Duration timeout, String... arguments) throws IOException {
        Path go = SearchPath.find("go", Stream.of(searchPath.split(File.pathSeparator)))
                .orElseThrow(() -> new IOException("go is not on the PATH"));
        // "go install …@VERSION" rejects modules with replace directives, such as etcd's, so use a wrapper module.
        Path module = directory.resolve("go.mod");
        if (!Files.exists(module)) {
            Files.writeString(module, "module schism.example/etcd\n");
        }
        List<String> command = new ArrayList<>(List.of(go.toAbsolutePath().toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment()
                .putAll(Map.of(
                        "CGO_ENABLED", "0",
                        "GOFLAGS", "-mod=mod -buildvcs=false",
                        "GOWORK", "off",
                        "GOTMPDIR", directory.toString()));
        Subprocess.Result result = Subprocess.run(timeout, builder);
        if (result.exitCode() != 0) {
            String output = result.output().strip();
            throw new IOException(output.substring(output.lastIndexOf('\n') + 1).strip());
        }
        return result.output();
    }
}
