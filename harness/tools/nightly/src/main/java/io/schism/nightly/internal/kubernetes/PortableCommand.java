package io.schism.nightly.internal.kubernetes;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.BuildFiles;
import io.schism.base.InputException;
import io.schism.base.spi.input.InputValue;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.TextFiles;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.shard.ShardFiles;
import io.schism.results.spi.report.PathAliases;
import io.schism.results.spi.spec.TestFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * A {@code schism nightly} command line together with the files that it names, so that it can run in a pod. The files
 * are read once, so that all pods get the same content, even if the user rebuilds a plug-in during the campaign. Their
 * paths start with {@link #DIRECTORY} and are relative to the working directory. Thread-safe once all options are
 * added.
 */
public final class PortableCommand {
    /** The option with the user's path of a build, followed by its path in the pod. */
    public static final String SENT_BUILD = "--sent-build";

    /** The directory that holds the files. */
    static final String DIRECTORY = "input";

    private static final String PLUGIN_DIRECTORY = DIRECTORY + "/plugin/";

    private final List<String> options = new ArrayList<>();
    private final Map<String, byte[]> files = new LinkedHashMap<>();
    /** The user's value of each option that names files, by its value in the pod. */
    private final Map<String, String> originals = new LinkedHashMap<>();

    private final List<PortableBuild> builds = new ArrayList<>();

    private Optional<String> plugin = Optional.empty();

    /** Adds an option, such as {@code --budget=8h}. */
    public void add(String option) {
        options.add(option);
    }

    /** Adds an option whose value is a file. */
    public void addFile(String option, Path file) {
        addFile(option, file, sealed(file));
    }

    /** Adds an option whose value is a file, which has other content in the pod. */
    public void addFile(String option, Path file, byte[] content) {
        String name = DIRECTORY + "/" + files.size() + "/" + file.getFileName();
        files.put(name, content);
        originals.put(name, file.toString());
        add(option + "=" + name);
    }

    /** Adds an option whose value is a directory with these files, unless there are none. */
    public void addDirectory(String option, List<Path> content) {
        String directory = DIRECTORY + "/" + files.size();
        for (Path file : content) {
            String name = directory + "/" + file.getFileName();
            files.put(name, sealed(file));
            originals.put(name, file.toString());
        }
        if (!content.isEmpty()) {
            add(option + "=" + directory);
        }
    }

    /**
     * Adds {@code --plugin}. Class directories travel as jars, and libraries in a {@code lib} directory beside them.
     */
    public void addPlugin(String path) {
        Plugins.ClassPath classPath = Plugins.classPath(path);
        List<String> jars = new ArrayList<>();
        for (Path entry : classPath.code()) {
            String name = PLUGIN_DIRECTORY + jars.size() + ".jar";
            files.put(name, read(entry));
            jars.add(name);
        }
        for (Path library : classPath.libraries()) {
            // The number keeps the order of the class path, and keeps apart libraries with the same name.
            files.put(PLUGIN_DIRECTORY + "lib/%04d-%s".formatted(files.size(), library.getFileName()), read(library));
        }
        plugin = Optional.of(String.join(":", jars));
        originals.put(plugin.get(), path);
    }

    /** Adds the build that a value of {@code --binary} or {@code --against} selects, and returns its description. */
    public String addBuild(String program, BuildFiles content) {
        PortableBuild build = new PortableBuild(program, content);
        builds.add(build);
        build.programInPod().ifPresent(path -> {
            originals.putIfAbsent(path, program);
            options.addAll(List.of(SENT_BUILD, program, path));
        });
        return build.describe();
    }

    List<PortableBuild> builds() {
        return List.copyOf(builds);
    }

    /** Returns the arguments of {@code schism}, followed by further options. */
    List<String> arguments(String... more) {
        List<String> arguments = new ArrayList<>();
        plugin.ifPresent(jars -> arguments.addAll(List.of("--plugin", jars)));
        arguments.add("nightly");
        arguments.addAll(options);
        arguments.addAll(List.of(more));
        return arguments;
    }

    /** Returns the environment variables that hold the secrets to which the files refer. */
    List<String> secrets() {
        return files.values().stream()
                .flatMap(content -> Secrets.variablesIn(new String(content, StandardCharsets.UTF_8)))
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the contents of the files by their paths. */
    Map<String, byte[]> files() {
        return Collections.unmodifiableMap(files);
    }

    /** Returns the user's paths of the files, and of some directories, by each form of their paths in the pod. */
    PathAliases aliases(Map<String, String> directories) {
        Map<String, String> aliases = new LinkedHashMap<>();
        for (Map<String, String> paths : List.of(originals, directories)) {
            paths.forEach((inPod, original) -> Stream.of(inPod, inPod.replaceFirst("^\\./", ""))
                    .flatMap(form -> Stream.of(form, Manifests.WORKING_DIRECTORY + "/" + form))
                    .forEach(form -> aliases.put(form, original)));
        }
        return new PathAliases(aliases);
    }

    /** Replaces the paths in a pod's message with those that the user has given. */
    String withOriginalPaths(String message) {
        String result = message;
        for (Map.Entry<String, String> path : originals.entrySet()) {
            result = result.replace(path.getKey(), path.getValue());
        }
        return result;
    }

    /** Returns the content of a matrix, a test or a schedule, with references in place of its secrets. */
    private static byte[] sealed(Path file) {
        String text = TextFiles.read(file);
        String sealed;
        try {
            sealed = InputValue.parse(text).isScalar() ? Secrets.seal("", text) : TestFile.sealed(text);
        } catch (InputException notYaml) {
            sealed = Secrets.seal("", text);
        }
        return sealed.equals(text) ? read(file) : sealed.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the content of a file, or a directory as a jar. */
    private static byte[] read(Path path) {
        try {
            if (!Files.isDirectory(path)) {
                return Files.readAllBytes(path);
            }
            Path root = path.toRealPath();
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (ZipOutputStream jar = new ZipOutputStream(bytes)) {
                for (String name : ShardFiles.list(root, root)) {
                    ZipEntry entry = new ZipEntry(name);
                    entry.setTime(Files.getLastModifiedTime(root.resolve(name)).toMillis());
                    jar.putNextEntry(entry);
                    Files.copy(root.resolve(name), jar);
                }
            }
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new EnvironmentException("cannot read " + path + ": " + e.getMessage(), e);
        }
    }
}
