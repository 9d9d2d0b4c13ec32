package io.schism.base.spi.process;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds programs by name, and the home directory, as a shell does. Stateless. */
public final class SearchPath {
    /** The path of {@code java} in the JDK that runs Schism. */
    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private static final List<String> SYSTEM_DIRECTORIES =
            List.of("/usr/local/sbin", "/usr/sbin", "/sbin", "/usr/bin", "/bin");

    private SearchPath() {}

    /** Returns the first executable with the given name on the PATH. */
    public static Optional<Path> find(String program) {
        return find(program, Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)));
    }

    /** Searches the PATH and then the system directories, such as {@code /usr/sbin}, which some users' PATH lacks. */
    public static Optional<Path> findAnywhere(String program) {
        return find(program).or(() -> find(program, SYSTEM_DIRECTORIES.stream()));
    }

    /** Resolves a program that the user specified as a path, as a name on the PATH, or as {@link #withOwnJava java}. */
    public static Optional<Path> resolve(String program) {
        String name = withOwnJava(program);
        return name.contains(File.separator)
                ? Optional.of(Path.of(name)).filter(file -> Files.isExecutable(file) && !Files.isDirectory(file))
                : find(name);
    }

    /** Replaces the name {@code java} with {@link #JAVA}, because the PATH may have an older JDK, or none. */
    public static String withOwnJava(String program) {
        return program.equals("java") ? JAVA : program;
    }

    /** Returns the first executable with the given name in the given directories. */
    public static Optional<Path> find(String program, Stream<String> directories) {
        return directories
                .map(directory -> Path.of(directory.isEmpty() ? "." : directory, program))
                .filter(file -> Files.isExecutable(file) && !Files.isDirectory(file))
                .findFirst();
    }

    /**
     * Returns {@code HOME}, or the {@code user.home} property if that variable is unset or empty. The two can differ,
     * because the JVM reads {@code user.home} from the password file.
     *
     * @param environment the environment variables
     */
    public static Path home(Map<String, String> environment) {
        String home = environment.getOrDefault("HOME", "");
        return Path.of(home.isEmpty() ? System.getProperty("user.home", ".") : home);
    }

    /** Returns Schism's directory in the user's cache, given the environment variables. */
    public static Path cache(Map<String, String> environment) {
        String cache = environment.getOrDefault("XDG_CACHE_HOME", "");
        return (cache.isEmpty() ? home(environment).resolve(".cache") : Path.of(cache)).resolve("schism");
    }
}
