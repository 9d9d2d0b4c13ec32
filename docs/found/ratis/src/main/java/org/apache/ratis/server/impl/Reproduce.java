package org.apache.ratis.server.impl;

import java.util.Map;
import java.util.TreeMap;
import java.util.logging.LogManager;

/**
 * Runs one reproduction or its control and prints the result on the last line. Exits with 0 if the bug was reproduced,
 * 1 if it was not, and 2 if the reproduction itself failed.
 *
 * <p>The classes are in this package because parts of MiniRaftCluster are package-private.
 */
public final class Reproduce {
    private static final Map<String, Reproduction> ALL = new TreeMap<>(Map.of(
            "stale-read", new StaleRead(),
            "late-answers", new LateAnswers(),
            "lost-write", new LostWrite(),
            "leader-without-followers", new LeaderWithoutFollowers()));

    private Reproduce() {}

    /** Takes the name of the bug and, for the control, {@code true}. */
    public static void main(String[] arguments) {
        Reproduction reproduction = ALL.get(arguments[0]);
        if (reproduction == null) {
            System.out.println("choose a bug: -Dbug=" + String.join("|", ALL.keySet()));
            System.exit(2);
        }
        LogManager.getLogManager().reset(); // gRPC has its own logger, which writes to the console
        int exitCode = 2;
        try {
            Reproduction.Result result = reproduction.run(new Steps(), Boolean.parseBoolean(arguments[1]));
            System.out.println(
                    "RESULT " + (result.bugShowed() ? "reproduced: " : "not reproduced: ") + result.reason());
            exitCode = result.bugShowed() ? 0 : 1;
        } catch (Exception e) {
            e.printStackTrace(System.out);
        }
        System.out.flush();
        // Exit without a graceful shutdown, which would wait for stuck servers.
        Runtime.getRuntime().halt(exitCode);
    }
}
