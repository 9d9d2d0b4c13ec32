package io.schism.cli;

import io.schism.base.spi.process.JvmOptions;
import io.schism.base.spi.process.Subprocess;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The result of a command that ran inside this JVM. */
public record CommandRun(int exit, String out, String err) {
    public static CommandRun of(String... arguments) {
        return of(Main.commandLineFor(List.of(arguments)), arguments);
    }

    public static CommandRun of(CommandLine line, String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();

        line.setOut(new PrintWriter(out));
        line.setErr(new PrintWriter(err));
        int exit = line.execute(arguments);
        return new CommandRun(exit, out.toString(), err.toString());
    }

    /** Runs a command in a new JVM whose class path lacks the systems and environments that other tests use. */
    public static Subprocess.Result withoutSystems(String... arguments) throws IOException {
        Pattern plugin = Pattern.compile("harness/(systems|environments)/|schism-(local|ratis|etcd|maelstrom)-");
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(plugin.asPredicate().negate())
                .collect(Collectors.joining(File.pathSeparator));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder builder =
                new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-cp", classPath, Main.class.getName());
        builder.command().addAll(List.of(arguments));
        JvmOptions.withoutInherited(builder);
        return Subprocess.run(Duration.ofMinutes(2), builder.redirectErrorStream(true));
    }
}
