package io.schism.ratis.internal;

import io.schism.api.spi.library.LibraryUse;
import io.schism.api.spi.library.UserLibrary;
import io.schism.checkers.UsageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that a class path has the modules of Ratis that a test needs. Loads no class of Ratis. Thread-safe. */
final class RatisModules {
    /** The supported versions, from {@code META-INF/schism/libraries/ratis.properties}. */
    static final UserLibrary RATIS = UserLibrary.declared("ratis", RatisModules.class.getClassLoader());

    /** The modules that must have the same version, each with a public class. */
    static final Map<String, String> REQUIRED = new TreeMap<>(Map.of(
            "client", "org.apache.ratis.client.RaftClient",
            "common", "org.apache.ratis.conf.RaftProperties",
            "grpc", "org.apache.ratis.grpc.GrpcConfigKeys",
            "metrics-api", "org.apache.ratis.metrics.MetricRegistries",
            "proto", "org.apache.ratis.proto.RaftProtos",
            "server", RATIS.markerClass(),
            "server-api", "org.apache.ratis.server.RaftServer"));

    /** The default implementation of metrics. It must be of the same minor release as the other modules. */
    static final String METRICS = "metrics-default";

    private static final String METRICS_CLASS = "org.apache.ratis.metrics.impl.MetricRegistriesImpl";

    /** A server needs one of these: the default implementation of metrics, or the service entry of another. */
    private static final List<String> METRICS_RESOURCES = List.of(
            METRICS_CLASS.replace('.', '/') + ".class", "META-INF/services/org.apache.ratis.metrics.MetricRegistries");

    /** The releases that were published without {@link #METRICS}, each with a substitute. */
    private static final Map<String, String> METRICS_SUBSTITUTES = Map.of("3.1.1", "3.1.2", "3.2.1", "3.2.2");

    private RatisModules() {}

    /** Returns why a version can run neither in lock-step nor in real time. */
    static Optional<String> tooOldForClusters(String version) {
        return Stream.of(LibraryUse.LOCK_STEP, LibraryUse.REAL_TIME)
                .filter(use -> RATIS.isTooOld(version, use))
                .findFirst()
                .map(use -> "Ratis " + version + " is too old for lock-step and real-time tests; use "
                        + RATIS.oldest().get(use) + " or newer");
    }

    /**
     * Checks that servers can run on the Ratis of a class loader. A version that cannot be read is accepted.
     *
     * @throws UsageException if Ratis is too old, or a module is missing or has another version
     */
    static void requireForClusters(ClassLoader loader) {
        Optional<String> version = RATIS.version(loader);
        version.flatMap(RatisModules::tooOldForClusters).ifPresent(reason -> {
            throw new UsageException(reason);
        });
        List<String> missing = missingModules(loader);
        if (!missing.isEmpty()) {
            throw new UsageException("the class path lacks modules that a Ratis cluster needs; add "
                    + missing.stream()
                            .map(module -> version.map(known -> coordinates(module, known))
                                    .orElse(RATIS.group() + ":ratis-" + module))
                            .collect(Collectors.joining(", "))
                    + (version.isPresent()
                            ? ""
                            : " in one version, " + RATIS.oldest().get(LibraryUse.REAL_TIME) + " or newer"));
        }
        Map<String, String> markers = new TreeMap<>(REQUIRED);
        markers.put(METRICS, METRICS_CLASS);
        version.ifPresent(known -> requireSameVersion(known, markers, loader));
    }

    /**
     * Checks that a state machine can run without a cluster on the Ratis of a class loader.
     *
     * @throws UsageException if Ratis is absent or too old, or the modules that this mode uses differ in version
     */
    static void requireForStandalone(ClassLoader loader) {
        RATIS.require(LibraryUse.STANDALONE, loader);
        Map<String, String> markers = new TreeMap<>(REQUIRED);
        markers.keySet().retainAll(List.of("common", "proto", "server-api"));
        RATIS.version(loader).ifPresent(known -> requireSameVersion(known, markers, loader));
    }

    private static List<String> missingModules(ClassLoader loader) {
        List<String> missing = new ArrayList<>();
        REQUIRED.forEach((module, marker) -> {
            if (loader.getResource(marker.replace('.', '/') + ".class") == null) {
                missing.add(module);
            }
        });
        if (missing.contains("server")) {
            missing.retainAll(List.of("server", "grpc")); // these two depend on the others
        }
        if (METRICS_RESOURCES.stream().allMatch(resource -> loader.getResource(resource) == null)) {
            missing.add(METRICS);
        }
        return missing;
    }

    private static void requireSameVersion(String version, Map<String, String> markers, ClassLoader loader) {
        markers.forEach((module, marker) -> {
            String other = versionOf(module, marker, loader).orElse(version);
            if (!fits(module, other, version)) {
                throw new UsageException("the class path mixes ratis-server " + version + " with ratis-" + module + " "
                        + other + "; add " + coordinates(module, version));
            }
        });
    }

    /** Returns whether a version of a module can be used with a version of the server. */
    static boolean fits(String module, String version, String server) {
        return module.equals(METRICS) ? minorRelease(version).equals(minorRelease(server)) : version.equals(server);
    }

    private static String minorRelease(String version) {
        return version.replaceFirst("^(\\d+\\.\\d+).*", "$1");
    }

    private static Optional<String> versionOf(String module, String marker, ClassLoader loader) {
        return new UserLibrary(RATIS.name(), RATIS.group(), "ratis-" + module, marker, RATIS.oldest(), RATIS.tested())
                .version(loader);
    }

    /** Returns the Maven coordinates of a module for a version of Ratis. */
    static String coordinates(String module, String version) {
        return RATIS.group() + ":ratis-" + module + ":"
                + (module.equals(METRICS) ? METRICS_SUBSTITUTES.getOrDefault(version, version) : version);
    }
}
