package io.schism.base.spi.process;

import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Options for every JVM that runs on Schism's class path. Schism and its libraries call native code and use
 * {@code sun.misc.Unsafe}, and the JVM warns about both. The launcher {@code ./schism} passes the same ones.
 */
public final class JvmOptions {
    /** Allows libraries on the class path to load native code (JEP 472). */
    public static final String ALLOW_NATIVE_ACCESS = "--enable-native-access=ALL-UNNAMED";

    /** Allows {@code sun.misc.Unsafe} (JEP 498). */
    public static final String ALLOW_UNSAFE = "--sun-misc-unsafe-memory-access=allow";

    private static final List<String> VARIABLES = List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    private JvmOptions() {}

    /**
     * Returns this JVM's {@code --add-opens} and {@code --add-exports}, which a user's classes also need on the nodes.
     */
    public static List<String> moduleOptions() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("--add-opens=") || option.startsWith("--add-exports="))
                .toList();
    }

    /**
     * Removes the environment variables from which a JVM takes options, such as {@code JAVA_TOOL_OPTIONS}. A child JVM
     * announces them in its output, and does not start if they conflict with its own collector or heap size.
     *
     * @return {@code builder}
     */
    public static ProcessBuilder withoutInherited(ProcessBuilder builder) {
        VARIABLES.forEach(builder.environment()::remove);
        return builder;
    }

    /**
     * Adds the launcher's class-data archive to a command for this machine. The archive is valid only for the harness's
     * own JDK and class path, so any other command is returned unchanged.
     *
     * @param environment the command's environment variables, which pass the class path as {@code CLASSPATH}
     */
    public static List<String> withClassData(List<String> command, Map<String, String> environment) {
        String archive = System.getProperty("schism.classData");
        if (archive == null
                || !command.get(0).equals(SearchPath.JAVA)
                || !System.getProperty("java.class.path").equals(environment.get("CLASSPATH"))) {
            return command;
        }
        List<String> shared = new ArrayList<>(command);
        shared.addAll(
                1,
                List.of(
                        "-XX:SharedArchiveFile=" + archive,
                        "-Xlog:cds*=off,aot*=off",
                        // At a random address, every JVM would rewrite and so copy the whole archive.
                        "-XX:+UnlockDiagnosticVMOptions",
                        "-XX:ArchiveRelocationMode=0"));
        return shared;
    }

    /** Returns the existing files and directories of a class path, with its wildcards expanded as the JVM does. */
    public static List<Path> classPathEntries(String classPath) {
        return Stream.of(classPath.split(File.pathSeparator))
                .filter(entry -> !entry.isEmpty())
                .map(File::new)
                .flatMap(entry -> entry.getName().equals("*") ? jarsBeside(entry) : Stream.of(entry))
                .filter(File::exists)
                .map(File::toPath)
                .toList();
    }

    private static Stream<File> jarsBeside(File wildcard) {
        File[] jars = wildcard.getAbsoluteFile().getParentFile().listFiles((directory, name) -> name.endsWith(".jar"));
        return jars == null ? Stream.empty() : Stream.of(jars);
    }
}
