package io.schism.core.spi.configuration;

import static io.schism.core.spi.configuration.Documents.lastKey;

import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tells by its path whose a key in the file of a chart or an installer is. The flags in {@code local.extraArgs} are the
 * server's, and those in {@code apiServer.extraArgs} or {@code backup.extraArgs} are not.
 *
 * @param program the name of the system's executable
 */
record KeyOwners(String program) {
    /** The keys that only group others, and name no program. */
    private static final Pattern GROUPING = Pattern.compile(
            "(?i)spec|template|pod(?:Template|Options)?|statefulSet|(?:main)?container|local|manager|server|cluster"
                    + "|values(?:Object|Content|Inline)?|helm(?:Charts)?|sources?|releases|items|roles|all|global|common");

    private static final Pattern GENERIC_CARRIER = Pattern.compile(
            "(?i)e|(?:extra|additional|custom|command)?[-_]?(?:args?\\+?|flags|env|envs|envvars|environment)");

    /** Returns whether a path leads only through keys that name no other program. */
    boolean staysWithServer(String path) {
        return path.isEmpty()
                || Stream.of(path.split("\\.", -1))
                        .allMatch(key -> GROUPING.matcher(key).matches() || key.equalsIgnoreCase(program));
    }

    /**
     * Returns whether a key holds the flags, variables or configuration of another program.
     *
     * @param kind that of the enclosing object; empty if there is none
     */
    boolean carriesForAnother(String path, String kind) {
        String key = lastKey(path);
        if (!ConfigurationParser.CARRIER.matcher(key).matches() || namesProgram(key)) {
            return false;
        }
        boolean named = ConfigurationParser.syntaxIn(key).isPresent()
                && !GENERIC_CARRIER.matcher(key).matches();
        return named || !staysWithServer(parent(path)) || (path.equals(key) && !kind.isEmpty() && !isOwnKind(kind));
    }

    /** Returns whether objects of a kind describe a cluster of the system, as {@code EtcdCluster} does. */
    boolean isOwnKind(String kind) {
        return kind.matches("(?i)" + program + "(?:cluster|member)?(?:config(?:uration)?)?");
    }

    boolean namesProgram(String text) {
        return text.toLowerCase(Locale.ROOT).contains(program);
    }

    static String parent(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('.')));
    }
}
