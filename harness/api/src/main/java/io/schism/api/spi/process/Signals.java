package io.schism.api.spi.process;

import io.schism.base.spi.process.LineProcess;
import io.schism.base.spi.process.Shell;
import io.schism.nemesis.FaultException;
import java.io.IOException;
import java.util.List;

/**
 * Sends signals to processes through one long-lived shell. CPU throttling stops and resumes a node so often that
 * forking a process per signal would use more CPU than the node itself. Thread-safe; the signal has been sent when the
 * call returns.
 */
public final class Signals implements AutoCloseable {
    private static final String TO_GROUP =
            "while read -r name pid; do kill -$name -$pid || kill -$name $pid; echo $?; done 2>/dev/null";
    private static final String TO_PROCESS = "while read -r name pid; do kill -$name $pid; echo $?; done 2>/dev/null";

    private final LineProcess process;

    /**
     * Starts the shell.
     *
     * @throws FaultException if the shell cannot be started
     */
    public Signals(Shell shell) {
        try {
            process = new LineProcess(
                    shell.prepare(shell.usesProcessGroups() ? TO_GROUP : TO_PROCESS, List.of("schism-signals"))
                            .redirectError(ProcessBuilder.Redirect.DISCARD));
        } catch (IOException e) {
            throw new FaultException("cannot start a shell that sends signals: " + e.getMessage(), e);
        }
    }

    /**
     * Sends a signal such as {@code STOP} or {@code CONT} to a process, or to its process group if it leads one.
     *
     * @return false if the process does not exist or permission is denied
     * @throws FaultException if the shell has exited
     */
    public synchronized boolean send(String name, long pid) {
        try {
            process.send(name + " " + pid);
            String status = process.receive();
            if (status == null) {
                throw new FaultException("the shell that sends signals has exited");
            }
            return status.equals("0");
        } catch (IOException e) {
            throw new FaultException("cannot send SIG" + name + " to " + pid + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        process.terminate();
    }
}
