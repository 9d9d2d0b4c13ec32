package io.schism.results.spi.report;

import io.schism.base.spi.json.Json;
import io.schism.results.spi.spec.TestSpec;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The paths by which a reader on another machine knows the files of this process, such as the build that was sent to
 * a pod. {@link CommandLine} uses them, so that every printed command works where it is read. Immutable.
 *
 * @param aliases the reader's path of each file or directory, by its path here
 */
public record PathAliases(Map<String, String> aliases) {
    /** The aliases of a process whose reader is on the same machine. */
    public static final PathAliases NONE = new PathAliases(Map.of());

    private static final String PROPERTY = "schism.aliases";

    static final PathAliases OF_THIS_PROCESS =
            Json.read(System.getProperty(PROPERTY, "{}"), PathAliases.class).orElse(NONE);

    public PathAliases {
        aliases = Map.copyOf(aliases);
    }

    /** Returns the JVM option that gives these aliases to a process, and to those that it launches. */
    public String jvmOption() {
        return "-D" + PROPERTY + "=" + Json.line(this);
    }

    /** Translates an argument of a command, if it or its value after {@code =} is a path that has an alias. */
    public String apply(String argument) {
        int start = argument.startsWith("--") ? argument.indexOf('=') + 1 : 0;
        String path = argument.substring(start);
        return aliases.keySet().stream()
                .filter(own -> path.equals(own) || path.startsWith(own + "/"))
                .max(Comparator.comparingInt(String::length))
                .map(own -> argument.substring(0, start) + aliases.get(own) + path.substring(own.length()))
                .orElse(argument);
    }

    /** Translates the paths among the values of a test. */
    public TestSpec apply(TestSpec test) {
        Map<String, Object> values = new LinkedHashMap<>(test.toMap());
        values.replaceAll((key, value) -> value instanceof String path ? apply(path) : value);
        return values.equals(test.toMap()) ? test : TestSpec.fromMap(values);
    }
}
