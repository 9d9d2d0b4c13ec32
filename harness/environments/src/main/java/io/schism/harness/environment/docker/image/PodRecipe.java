package io.schism.harness.environment.docker.image;

import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.process.JvmOptions;
import io.schism.harness.environment.process.SearchPath;
import io.schism.harness.shaper.Shaper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;

/**
 * Defines the sidecar image: a shell, network tools, and the {@link Shaper} with a minimal Java runtime. The shaper's
 * classes are the only Schism code in it, so other code changes do not trigger a rebuild.
 */
final class PodRecipe {
    private static final String MODULES = "java.base,jdk.unsupported";
    private static final String JARS = "/opt/shaper";
    private static final String CLASSES = JARS + "/classes";
    private static final String FOLDER = Shaper.class.getPackageName().replace('.', '/') + "/";
    private static final Pattern LIBRARY = Pattern.compile("(jnr-ffi|jffi|asm|jnr-a64asm|jnr-x86asm)-\\w.*\\.jar");
    private static final Pattern EXTENSION = Pattern.compile("libxt_(NFQUEUE|mark|standard)\\.so");

    /** The command that runs the shaper. The heap is sized for ten packets per millisecond. */
    static final String SHAPER = Recipe.RUNTIME
            + "/bin/java -Xmx48m -Xss256k -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData "
            + JvmOptions.ALLOW_NATIVE_ACCESS + " " + JvmOptions.ALLOW_UNSAFE + " -cp " + CLASSES
            + ":" + JARS + "/* " + Shaper.class.getName();

    private PodRecipe() {}

    static Recipe pod() {
        List<Path> programs = new ArrayList<>(List.of(
                Programs.need("bash", "bash"),
                Programs.need("sleep", "coreutils"),
                Programs.need("cat", "coreutils"),
                Programs.need("timeout", "coreutils"),
                Programs.need("dd", "coreutils"),
                Programs.need("base64", "coreutils"),
                Programs.need("du", "coreutils"),
                Programs.need("mv", "coreutils"),
                Programs.need("rm", "coreutils"),
                Programs.need("cp", "coreutils"),
                Programs.need("mkdir", "coreutils"),
                Programs.need("rmdir", "coreutils"),
                Programs.need("nft", "nftables"),
                Programs.need("ip", "iproute2"),
                Programs.need("tc", "iproute2"),
                Programs.need("ss", "iproute2")));
        // Fallback for kernels whose nftables cannot queue packets; the sidecar probes for that at run time.
        SearchPath.findAnywhere("iptables-legacy").ifPresent(programs::add);
        SearchPath.findAnywhere("iptables-legacy-restore").ifPresent(programs::add);
        List<Path> extensions = filterExtensions();
        List<Path> hashed = new ArrayList<>(programs);
        hashed.addAll(extensions);
        hashed.add(Recipe.javaHome().resolve("release"));
        Map<String, byte[]> shaper = shaperFiles();
        return new Recipe(
                LocalImages.FAMILY + "pod:" + Recipe.digest(hashed, shaper),
                "bash, nft, iptables, ip, tc, ss and a shaper",
                () -> {
                    RootFilesystem files = Recipe.withRuntime(new RootFilesystem(), MODULES)
                            .folder("/data")
                            .folder("/run");
                    programs.forEach(files::program);
                    extensions.forEach(files::program);
                    shaper.forEach((place, bytes) -> files.content(place, bytes));
                    return files.programAt(programs.get(0), "/bin/sh");
                });
    }

    /** Returns the extensions that iptables loads at run time: the mark match, and the NFQUEUE and standard targets. */
    private static List<Path> filterExtensions() {
        Path libraries = Path.of("/usr/lib");
        try (Stream<Path> found = Files.find(
                libraries,
                3,
                (path, attributes) -> path.toString().contains("/xtables/")
                        && EXTENSION.matcher(path.getFileName().toString()).matches())) {
            return found.sorted().toList();
        } catch (IOException | UncheckedIOException unreadable) {
            return List.of(); // iptables reports missing extensions when it runs
        }
    }

    /** Returns the shaper's classes and its FFI libraries, keyed by their paths in the image. */
    private static Map<String, byte[]> shaperFiles() {
        Map<String, byte[]> files = new TreeMap<>();
        try {
            List<Path> libraries = Recipe.classPath()
                    .filter(path ->
                            LIBRARY.matcher(path.getFileName().toString()).matches())
                    .sorted()
                    .toList();
            for (Path jar : libraries) {
                files.put(JARS + "/" + jar.getFileName(), Files.readAllBytes(jar));
            }
            Path origin = Path.of(Shaper.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            if (Files.isDirectory(origin)) {
                fromFolder(origin, files);
            } else {
                fromJar(origin, files);
            }
        } catch (IOException | URISyntaxException e) {
            throw new EnvironmentException("cannot read the shaper's classes and libraries: " + e.getMessage(), e);
        }
        return files;
    }

    private static void fromFolder(Path origin, Map<String, byte[]> files) throws IOException {
        try (Stream<Path> found = Files.list(origin.resolve(FOLDER))) {
            for (Path file : (Iterable<Path>) found.sorted()::iterator) {
                files.put(CLASSES + "/" + FOLDER + file.getFileName(), Files.readAllBytes(file));
            }
        }
    }

    private static void fromJar(Path origin, Map<String, byte[]> files) throws IOException {
        try (JarFile jar = new JarFile(origin.toFile())) {
            for (ZipEntry entry : (Iterable<ZipEntry>) jar.stream().map(ZipEntry.class::cast)::iterator) {
                if (entry.getName().startsWith(FOLDER) && !entry.isDirectory()) {
                    try (InputStream in = jar.getInputStream(entry)) {
                        files.put(CLASSES + "/" + entry.getName(), in.readAllBytes());
                    }
                }
            }
        }
    }
}
