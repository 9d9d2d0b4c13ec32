package io.schism.harness.environment.machine;

import io.schism.nemesis.FaultException;

/**
 * A persistent shell on a machine. In a container, a command takes 2 to 4 ms this way, compared with 50 to 90 ms for a
 * new {@code docker exec}. Thread-safe; commands run one at a time.
 */
public final class MachineShell implements AutoCloseable {
    private static final String MARK = "--schism-end-of-output-";

    private final ProgramSession session;
    private long number;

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
        String mark = MARK + ++number;
        StringBuilder answer = new StringBuilder();
        // Save the exit status first. The extra echo terminates output that lacks a final newline.
        session.send("{ " + command + "\n} 2>&1 </dev/null; STATUS=$?; echo; echo " + mark + " $STATUS\n");
        while (true) {
            String line = session.readLine(command);
            if (line.startsWith(mark)) {
                String text = answer.toString().strip();
                if (!line.equals(mark + " 0")) {
                    throw new FaultException("in " + session.where() + ": " + command + ": " + text);
                }
                return text;
            }
            if (line.startsWith(MARK)) {
                answer.setLength(0); // discard the late output of an abandoned command
            } else {
                answer.append(line).append('\n');
            }
        }
    }

    @Override
    public void close() {
        session.close();
    }
}
