package io.schism.api.spi.library;

import io.schism.base.spi.text.VersionOrder;
import io.schism.checkers.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A library that the user's project provides, in the version that the user chose. Immutable and thread-safe.
 *
 * <p>The module that needs the library declares it in {@code META-INF/schism/libraries/ID.properties}. The keys are
 * {@code name}, {@code group}, {@code artifact}, {@code class}, {@code tested}, and {@code oldest.USE} for each use.
 * {@code docs/reference/supported-versions.md} is generated from these files.
 *
 * @param name the name in messages and documentation
 * @param group the Maven group ID
 * @param artifact the Maven artifact ID
 * @param markerClass a public class that every release of the artifact contains; it is looked up, but never loaded
 * @param oldest the oldest version that works, for each use
 * @param tested the newest version that Schism was tested with
 */
public record UserLibrary(
        String name, String group, String artifact, String markerClass, Map<LibraryUse, String> oldest, String tested) {
    /** The resource directory of the declarations. */
    public static final String DIRECTORY = "META-INF/schism/libraries";

    public UserLibrary {
        oldest = Collections.unmodifiableMap(new EnumMap<>(oldest));
    }

    /**
     * Checks that the class path of {@code caller} has a library in a version that supports {@code use}. Call it before
     * any class that refers to the library is loaded.
     *
     * @param id the name of the declaration's file, without its extension
     * @throws UsageException if the library is absent or too old
     */
    public static void require(String id, LibraryUse use, Class<?> caller) {
        ClassLoader loader = caller.getClassLoader();
        declared(id, loader).require(use, loader);
    }

    /** Reads the declaration named {@code id} from the resources of {@code loader}. */
    public static UserLibrary declared(String id, ClassLoader loader) {
        String resource = DIRECTORY + "/" + id + ".properties";
        return read(Objects.requireNonNull(loader.getResource(resource), resource));
    }

    /** Reads a declaration. */
    public static UserLibrary read(URL declaration) {
        Properties values;
        try {
            values = propertiesAt(declaration);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Map<LibraryUse, String> oldest = new EnumMap<>(LibraryUse.class);
        for (LibraryUse use : LibraryUse.values()) {
            String version = values.getProperty("oldest." + use.id());
            if (version != null) {
                oldest.put(use, version);
            }
        }
        return new UserLibrary(
                required(values, "name"),
                required(values, "group"),
                required(values, "artifact"),
                required(values, "class"),
                oldest,
                required(values, "tested"));
    }

    /** Returns the Maven coordinates, as {@code group:artifact}. */
    public String coordinates() {
        return group + ":" + artifact;
    }

    /**
     * Checks that {@code loader} has the library in a version that supports {@code use}. A version that is newer than
     * {@link #tested}, or cannot be read, is accepted.
     *
     * @throws UsageException if the library is absent or too old
     */
    public void require(LibraryUse use, ClassLoader loader) {
        String needed = Objects.requireNonNull(oldest.get(use), () -> name + " is not declared for " + use.label());
        if (loader.getResource(markerResource()) == null) {
            throw new UsageException("%s is not on the class path; for %s, add %s %s or newer"
                    .formatted(name, use.label(), coordinates(), needed));
        }
        Optional<String> found = version(loader);
        if (found.isPresent() && VersionOrder.isOlder(found.get(), needed)) {
            throw new UsageException(
                    "%s %s is too old for %s; use %s or newer".formatted(name, found.get(), use.label(), needed));
        }
    }

    /** Returns whether {@code version} is older than the oldest that supports {@code use}, which must be declared. */
    public boolean isTooOld(String version, LibraryUse use) {
        return VersionOrder.isOlder(version, Objects.requireNonNull(oldest.get(use)));
    }

    /**
     * Returns the version that {@code loader} would load, from the Maven metadata in the library's jar, or else from
     * the jar's name. The manifest is not used, because in a fat jar it has the version of the application.
     */
    public Optional<String> version(ClassLoader loader) {
        return Optional.ofNullable(loader.getResource(markerResource()))
                .map(URL::toString)
                .filter(location -> location.endsWith(markerResource()))
                .map(location -> location.substring(
                        0, location.length() - markerResource().length()))
                .flatMap(root -> versionInMetadata(root).or(() -> versionInFileName(root)));
    }

    private Optional<String> versionInMetadata(String root) {
        try {
            URI metadata = URI.create(root + "META-INF/maven/" + group + "/" + artifact + "/pom.properties");
            return Optional.ofNullable(propertiesAt(metadata.toURL()).getProperty("version"));
        } catch (IOException | IllegalArgumentException e) {
            // Jars that Gradle has built contain no Maven metadata.
            return Optional.empty();
        }
    }

    private Optional<String> versionInFileName(String root) {
        Matcher jar = Pattern.compile("/" + Pattern.quote(artifact) + "-(\\d[^/]*)\\.jar!/$")
                .matcher(root);
        return jar.find() ? Optional.of(jar.group(1)) : Optional.empty();
    }

    private String markerResource() {
        return markerClass.replace('.', '/') + ".class";
    }

    private static String required(Properties values, String key) {
        return Objects.requireNonNull(values.getProperty(key), key);
    }

    private static Properties propertiesAt(URL url) throws IOException {
        URLConnection connection = url.openConnection();
        // A cached connection would keep the jar open.
        connection.setUseCaches(false);
        try (InputStream in = connection.getInputStream()) {
            Properties values = new Properties();
            values.load(in);
            return values;
        }
    }
}
