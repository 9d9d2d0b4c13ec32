package io.schism.linux.spi.machine;

import io.schism.nemesis.FaultException;

/**
 * A persistent shell on a machine. In a container, a command takes 2 to 4 ms this way, compared with 50 to 90 ms for a
 * new {@code docker exec}. Thread-safe; commands run one at a time.
 */
public final class MachineShell implements AutoCloseable {
    private static final String END_MARKER = "--schism-end-of-output-";

    private final ProgramSession session;
    private long sequence;

    /** Wraps a newly started bash session. */
    public MachineShell(ProgramSession session) {
        this.session = session;
    }

    /** Returns the command line that starts the shell. */
    public static String[] program() {
        return new String[] {"bash", "--norc", "--noprofile"};
    }

    /**
     * Runs a command and returns its combined stdout and stderr, without leading and trailing whitespace.
     *
     * @throws FaultException if the command fails or times out
     */
    public synchronized String run(String command) {
        String marker = END_MARKER + ++sequence;
        StringBuilder output = new StringBuilder();
        // Save the exit status first. The extra echo terminates output that lacks a final newline.
        session.send("{ " + command + "\n} 2>&1 </dev/null; STATUS=$?; echo; echo " + marker + " $STATUS\n");
        String last = session.readUntil(command, line -> line.startsWith(marker), line -> {
            if (line.startsWith(END_MARKER)) {
                output.setLength(0); // discard the late output of an abandoned command
            } else {
                output.append(line).append('\n');
            }
        });
        String text = output.toString().strip();
        if (!last.equals(marker + " 0")) {
            throw new FaultException("in " + session.location() + ": " + command + ": " + text);
        }
        return text;
    }

    @Override
    public void close() {
        session.close();
    }
}
