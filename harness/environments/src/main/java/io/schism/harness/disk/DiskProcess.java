package io.schism.harness.disk;

import io.schism.harness.environment.process.JvmOptions;
import io.schism.harness.environment.process.LineProcess;
import io.schism.nemesis.FaultException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The process that mounts and serves the disks of one run. It unmounts them and ends when the harness does, even by {@code kill -9}. Safe for several
 * threads, one order at a time.
 */
final class DiskProcess implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    /** Ctrl-C in the terminal must not end the disks before the nodes. */
    private static final String SCRIPT = "trap '' INT HUP TERM QUIT TSTP; exec \"$@\"";

    private final LineProcess process;

    /**
     * Starts it.
     *
     * @param disks arguments of {@link DiskServer}
     * @param log receives messages of libfuse
     * @throws FaultException when the disks cannot be mounted; nothing is left then
     */
    DiskProcess(List<String> disks, Path log) {
        List<String> command = new ArrayList<>(List.of(
                "sh",
                "-c",
                SCRIPT,
                "schism-disks",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx96m",
                "-Xss512k",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                JvmOptions.ALLOW_NATIVE_ACCESS,
                JvmOptions.ALLOW_UNSAFE,
                // By default the JVM warns on its standard output, where the answers are.
                "-Xlog:disable",
                "-Xlog:all=warning:stderr",
                DiskServer.class.getName()));
        command.addAll(disks);
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        try {
            process = new LineProcess(builder);
        } catch (IOException e) {
            throw new FaultException("cannot start the process of the disks: " + e.getMessage(), e);
        }
        try {
            answer("ready");
        } catch (FaultException e) {
            close();
            throw e;
        }
    }

    /**
     * Sends an order.
     *
     * @return the number in the answer
     * @throws FaultException when it could not be done, with its reason
     */
    synchronized long order(String line) {
        try {
            process.send(line);
        } catch (IOException e) {
            throw new FaultException("the process of the disks is gone; see disks.log of the run", e);
        }
        return Long.parseLong(answer("ok").strip());
    }

    private String answer(String good) {
        try {
            String line = process.receive();
            if (line == null) {
                throw new FaultException("the process of the disks is gone; see disks.log of the run");
            }
            if (!line.startsWith(good)) {
                throw new FaultException(line.startsWith("failed ") ? line.substring("failed ".length()) : line);
            }
            return line.substring(good.length());
        } catch (IOException e) {
            throw new FaultException("the process of the disks does not answer: " + e.getMessage(), e);
        }
    }

    /** Ends it; it heals and unmounts first. */
    @Override
    public void close() {
        process.end(PATIENCE);
    }
}
