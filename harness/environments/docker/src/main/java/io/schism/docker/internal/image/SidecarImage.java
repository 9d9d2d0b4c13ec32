package io.schism.docker.internal.image;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.image.ImagePrograms;
import io.schism.base.spi.file.ResourceText;
import io.schism.base.spi.process.JvmOptions;
import io.schism.base.spi.process.SearchPath;
import io.schism.docker.internal.tunnel.Tunnel;
import io.schism.linux.spi.image.ImageSpec;
import io.schism.linux.spi.image.RootFilesystem;
import io.schism.linux.spi.libc.Libc;
import io.schism.linux.spi.network.ContainerNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;

/**
 * Defines the helper image: a shell, network tools, a Java runtime, the shaper and the {@link Tunnel}. These two,
 * and {@link Libc}, are the only Schism code in it, so other code changes do not trigger a rebuild.
 */
final class SidecarImage {
    /** The agent runs on this runtime too, and its Jackson needs {@code java.xml}. */
    private static final String MODULES = "java.base,java.logging,java.xml,jdk.unsupported";

    private static final String HOME = "/opt/shaper";
    private static final String CLASSES = HOME + "/classes";

    private static final List<String> COREUTILS = List.of(
            "base64",
            "cat",
            "chmod",
            "chown",
            "cp",
            "dd",
            "du",
            "mkdir",
            "mv",
            "readlink",
            "rm",
            "rmdir",
            "sleep",
            "sync",
            "timeout");

    private static final Pattern EXTENSION = Pattern.compile("libxt_(NFQUEUE|mark|standard)\\.so");

    /** Without this, the disks could not store files whose names are not ASCII. */
    private static final Path UTF8_LOCALE = Path.of("/usr/lib/locale/C.utf8/LC_CTYPE");

    /** The command that runs the shaper. Its JVM heap is sized for traffic of ten packets per millisecond. */
    static final String SHAPER = "java -Xmx48m -Xss256k -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData "
            + JvmOptions.ALLOW_NATIVE_ACCESS + " " + JvmOptions.ALLOW_UNSAFE + " -cp " + CLASSES + " "
            + ContainerNetwork.shaper().getName();

    /** Starts a JVM that leaves standard output to its program. */
    static final String QUIET_JAVA =
            "exec java -Xmx256m -Xmn8m -Xss256k -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData"
                    + " -Xlog:disable -XX:+DisplayVMOutputToStderr -XX:+ExitOnOutOfMemoryError";

    /** The command that runs the far end of the {@link Tunnel}. */
    static final String TUNNEL = QUIET_JAVA + " -cp " + CLASSES + " " + Tunnel.class.getName();

    private SidecarImage() {}

    /** Returns the image that takes its programs from the image with the given ID. */
    static ImageSpec basedOn(String imageId) {
        String base = "FROM " + imageId + "\nUSER 0";
        return spec(base, "from --helper-image", () -> new RootFilesystem(base));
    }

    /**
     * Returns the default image. Copies its programs from this machine if possible, which needs no network, and
     * otherwise uses the Dockerfile. The tag is the same either way, so an engine that has the image needs neither.
     *
     * @param engineArchitecture the engine's CPU architecture in Go's spelling, such as {@code arm64}
     */
    static ImageSpec standard(String engineArchitecture) {
        String dockerfile = dockerfile();
        return publishedBase(engineArchitecture).isEmpty()
                ? spec(dockerfile, "from local programs", SidecarImage::localPrograms)
                : spec(dockerfile, "from Debian's packages", () -> new RootFilesystem(dockerfile));
    }

    /** Returns the image that the default image is built on, or empty if this machine's programs serve. */
    static Optional<String> publishedBase(String engineArchitecture) {
        boolean local = matchesThisMachine(engineArchitecture)
                && Stream.of("bash", "nft", "ip", "tc", "ss", "getent")
                        .allMatch(name -> SearchPath.findAnywhere(name).isPresent());
        return dockerfile()
                .lines()
                .filter(line -> !local && line.startsWith("FROM "))
                .map(line -> line.substring("FROM ".length()))
                .findFirst();
    }

    private static ImageSpec spec(String base, String origin, Supplier<RootFilesystem> programs) {
        Map<String, byte[]> own = ownFiles();
        own.put(HOME + "/Dockerfile", base.getBytes(StandardCharsets.UTF_8));
        // The tag derives from these files, and must change with the runtime.
        own.put(
                HOME + "/modules",
                (ImageSpec.describeRuntime(MODULES) + " " + UTF8_LOCALE).getBytes(StandardCharsets.UTF_8));
        own.put(HOME + "/programs", (String.join(" ", COREUTILS) + " getent").getBytes(StandardCharsets.UTF_8));
        return new ImageSpec(
                LocalImages.REPOSITORY_PREFIX + "pod:" + ImageSpec.digest(List.of(), own),
                "network tools " + origin,
                () -> {
                    RootFilesystem files = programs.get().directory("/data");
                    own.forEach(files::content);
                    return files;
                });
    }

    private static String dockerfile() {
        return ResourceText.read(SidecarImage.class, "Dockerfile");
    }

    private static RootFilesystem localPrograms() {
        List<Path> programs = new ArrayList<>(List.of(
                ImagePrograms.require("bash", "bash"),
                ImagePrograms.require("nft", "nftables"),
                ImagePrograms.require("ip", "iproute2"),
                ImagePrograms.require("tc", "iproute2"),
                ImagePrograms.require("ss", "iproute2"),
                ImagePrograms.require("getent", "libc-bin")));
        COREUTILS.forEach(name -> programs.add(ImagePrograms.require(name, "coreutils")));
        // Fallback for kernels whose nftables cannot queue packets; the sidecar probes for that at run time.
        SearchPath.findAnywhere("iptables-legacy").ifPresent(programs::add);
        SearchPath.findAnywhere("iptables-legacy-restore").ifPresent(programs::add);
        RootFilesystem files = ImageSpec.withRuntime(new RootFilesystem(), MODULES)
                .directory("/run")
                .script("/usr/local/bin/java", "#!/bin/sh\nexec " + ImageSpec.RUNTIME + "/bin/java \"$@\"\n");
        if (Files.isRegularFile(UTF8_LOCALE)) {
            files.file(UTF8_LOCALE, UTF8_LOCALE.toString());
        }
        programs.forEach(files::program);
        filterExtensions().forEach(files::program);
        return files.programAt(programs.get(0), "/bin/sh");
    }

    /** Returns the extensions that iptables loads at run time: the mark match, and the NFQUEUE and standard targets. */
    private static List<Path> filterExtensions() {
        Path libraries = Path.of("/usr/lib");
        try (Stream<Path> paths = Files.find(
                libraries,
                3,
                (path, attributes) -> path.toString().contains("/xtables/")
                        && EXTENSION.matcher(path.getFileName().toString()).matches())) {
            return paths.sorted().toList();
        } catch (IOException | UncheckedIOException unreadable) {
            return List.of(); // iptables reports missing extensions when it runs
        }
    }

    /** Returns the classes of both programs, keyed by their paths in the image. */
    private static Map<String, byte[]> ownFiles() {
        Map<String, byte[]> files = new TreeMap<>();
        try {
            for (Class<?> type : List.of(ContainerNetwork.shaper(), Tunnel.class, Libc.class)) {
                read(origin(type), type.getPackageName().replace('.', '/') + "/", files);
            }
        } catch (IOException e) {
            throw new EnvironmentException("cannot read the shaper's classes: " + e.getMessage(), e);
        }
        return files;
    }

    private static void read(Path origin, String directory, Map<String, byte[]> files) throws IOException {
        if (Files.isDirectory(origin)) {
            readFromDirectory(origin, directory, files);
        } else {
            readFromJar(origin, directory, files);
        }
    }

    private static void readFromDirectory(Path origin, String directory, Map<String, byte[]> files) throws IOException {
        try (Stream<Path> paths = Files.walk(origin.resolve(directory))) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                files.put(CLASSES + "/" + origin.relativize(file), Files.readAllBytes(file));
            }
        }
    }

    private static void readFromJar(Path origin, String directory, Map<String, byte[]> files) throws IOException {
        try (JarFile jar = new JarFile(origin.toFile())) {
            for (ZipEntry entry : (Iterable<ZipEntry>) jar.stream().map(ZipEntry.class::cast)::iterator) {
                if (entry.getName().startsWith(directory) && !entry.isDirectory()) {
                    try (InputStream in = jar.getInputStream(entry)) {
                        files.put(CLASSES + "/" + entry.getName(), in.readAllBytes());
                    }
                }
            }
        }
    }

    /** Returns whether an engine, given by its architecture in Go's spelling, can run this machine's programs. */
    static boolean matchesThisMachine(String engineArchitecture) {
        return "Linux".equals(System.getProperty("os.name"))
                && System.getProperty("os.arch").replace("aarch64", "arm64").equals(engineArchitecture);
    }

    /** Returns the jar or directory from which a class was loaded. */
    static Path origin(Class<?> type) {
        try {
            return Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new EnvironmentException("cannot find the jar of " + type.getName() + ": " + e.getMessage(), e);
        }
    }
}
