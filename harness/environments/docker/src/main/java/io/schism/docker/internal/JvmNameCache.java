package io.schism.docker.internal;

import io.schism.nemesis.control.NameCache;
import java.io.IOException;
import java.io.StringReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives how long a JVM caches lookups, by the rules that {@link java.net.InetAddress} documents. What a program sets
 * in its own code cannot be seen from outside.
 */
final class JvmNameCache {
    /** The cache of an unmodified JDK. */
    static final NameCache DEFAULT = new NameCache(Duration.ofSeconds(30), Duration.ofSeconds(10));

    private static final String ADDRESSES = "networkaddress.cache.ttl";
    private static final String FAILURES = "networkaddress.cache.negative.ttl";

    private JvmNameCache() {}

    /**
     * Returns the cache of a process.
     *
     * @param environment its variables, each as {@code NAME=VALUE}
     * @param library the path of its {@code libjvm.so}, if that is known
     * @param files returns the content of one of its files, or empty if that cannot be read
     */
    static NameCache of(
            List<String> commandLine,
            List<String> environment,
            Optional<String> library,
            Function<String, Optional<String>> files) {
        Map<String, String> system = systemProperties(commandLine, environment);
        Properties security = new Properties();
        String extra = system.getOrDefault("java.security.properties", "");
        if (!extra.startsWith("=")) { // a second equals sign replaces the JDK's file
            load(security, library.flatMap(path -> securityFile(path, files)).orElse(FAILURES + "=10"));
        }
        Optional.of(extra.replaceFirst("^=?(file:(//)?)?", ""))
                .filter(file -> !file.isEmpty())
                .flatMap(files)
                .ifPresent(text -> load(security, text));
        boolean managed = !List.of("allow", "disallow").contains(system.getOrDefault("java.security.manager", "allow"));
        return new NameCache(
                time(security.getProperty(ADDRESSES))
                        .or(() -> time(system.get("sun.net.inetaddr.ttl")))
                        .orElse(managed ? NameCache.FOREVER : DEFAULT.addresses()),
                time(security.getProperty(FAILURES))
                        .or(() -> time(system.get("sun.net.inetaddr.negative.ttl")))
                        .orElse(Duration.ZERO));
    }

    /** Returns the properties that options define. Later ones win, and the JVM reads its sources in this order. */
    private static Map<String, String> systemProperties(List<String> commandLine, List<String> environment) {
        Map<String, String> properties = new HashMap<>();
        Stream.of(
                        options(environment, "JAVA_TOOL_OPTIONS="),
                        options(environment, "JDK_JAVA_OPTIONS="),
                        commandLine.stream(),
                        options(environment, "_JAVA_OPTIONS="))
                .flatMap(Function.identity())
                .filter(option -> option.startsWith("-D"))
                .map(option -> option.substring(2).split("=", 2))
                .forEach(parts -> properties.put(parts[0], parts.length == 2 ? parts[1] : ""));
        return properties;
    }

    private static Stream<String> options(List<String> environment, String prefix) {
        return environment.stream()
                .filter(variable -> variable.startsWith(prefix))
                .flatMap(variable -> Stream.of(variable.substring(prefix.length())
                        .replaceAll("[\"']", "")
                        .split("\\s+")));
    }

    /** The library is in {@code lib/server}, or up to Java 8 in {@code lib/ARCH/server}. */
    private static Optional<String> securityFile(String library, Function<String, Optional<String>> files) {
        String home = library.substring(0, Math.max(0, library.lastIndexOf("/lib/")));
        return files.apply(home + "/conf/security/java.security")
                .or(() -> files.apply(home + "/lib/security/java.security"));
    }

    private static void load(Properties properties, String text) {
        try {
            properties.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException malformed) {
            return; // the lines before the mistake still count
        }
    }

    private static Optional<Duration> time(@Nullable String seconds) {
        return Optional.ofNullable(seconds)
                .map(String::strip)
                .filter(text -> text.matches("[-+]?\\d{1,10}"))
                .map(Long::parseLong)
                .map(number -> number < 0 ? NameCache.FOREVER : Duration.ofSeconds(number));
    }
}
