package io.schism.api.system;

import io.schism.checkers.UsageException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The local files from which Schism builds the root file system of a node.
 *
 * @see Packaged
 */
public sealed interface Packaging {
    /**
     * Packages a class path with a Java runtime of the current JDK's version. Nodes must be started with {@code java},
     * and receive this class path through {@code -cp} or the {@code CLASSPATH} variable.
     *
     * @param classPath jars, class directories and {@code lib/*} wildcards, separated as in {@code java.class.path}
     */
    static Packaging ofJava(String classPath) {
        return new JavaClassPath(classPath);
    }

    /**
     * Packages native programs with their shared libraries. Each is installed in {@code /usr/bin}.
     *
     * @param version the version, for the image tag: letters, digits, dots and dashes
     * @param programs the paths of the binaries, starting with the one that nodes run
     */
    static Packaging ofPrograms(String version, List<Path> programs) {
        return new NativePrograms(version, programs, Optional.empty());
    }

    /** The result of {@link #ofJava}. */
    record JavaClassPath(String classPath) implements Packaging {}

    /**
     * The result of {@link #ofPrograms}.
     *
     * @param publishedImage an image that has the same release of these programs on its PATH. Containers use it if it
     *     can be pulled, so they also work where the local binaries are not for Linux.
     */
    record NativePrograms(String version, List<Path> programs, Optional<String> publishedImage) implements Packaging {
        public NativePrograms {
            programs = List.copyOf(programs);
            if (programs.isEmpty()) {
                throw new UsageException("programs is empty; list the binary that nodes run");
            }
        }
    }
}
