package io.schism.harness.environment.process;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Starts scripts in a session of their own, where the machine has {@code setsid} or {@code perl}. Otherwise Ctrl-C in the terminal would also end
 * the nodes, and the harness still has to heal faults and to read from them. Immutable.
 */
public final class Shell {
    private static final long SIGNAL_SECONDS = 10;

    private final List<String> session;

    private Shell(List<String> session) {
        this.session = session;
    }

    public static Shell ofThisMachine() {
        if (SearchPath.find("setsid").isPresent()) {
            return withSetsid();
        }
        return SearchPath.find("perl").isPresent() ? withPerl() : plain();
    }

    static Shell withSetsid() {
        return new Shell(List.of("setsid"));
    }

    /** For macOS, which has no setsid. */
    static Shell withPerl() {
        return new Shell(List.of("perl", "-e", "use POSIX; POSIX::setsid(); exec @ARGV or exit 127;"));
    }

    /** In our own session, where there is no other way. */
    static Shell plain() {
        return new Shell(List.of());
    }

    /** Whether a process started here leads a process group of its own. */
    public boolean groups() {
        return !session.isEmpty();
    }

    /** A process that runs the script with these arguments; the first is its name ({@code $0}). */
    public ProcessBuilder prepare(String script, List<String> arguments) {
        List<String> command = new ArrayList<>(session);
        command.addAll(List.of("sh", "-c", script));
        command.addAll(arguments);
        return new ProcessBuilder(command);
    }

    /** Sends a signal to the process and, where it leads a group, to the whole group: a node may be a script around the real program. */
    public void signal(String name, long pid) throws IOException {
        // No "--" before the number: the shells of Debian and BusyBox do not accept it.
        String target =
                groups() ? "kill -" + name + " -" + pid + " || kill -" + name + " " + pid : "kill -" + name + " " + pid;
        var unused = Subprocess.run(Duration.ofSeconds(SIGNAL_SECONDS), "sh", "-c", target);
    }

    /** Removes the variables that name a proxy: the node's traffic has to go through ours. */
    public static void withoutProxies(Map<String, String> environment) {
        environment
                .keySet()
                .removeIf(name -> name.equalsIgnoreCase("http_proxy")
                        || name.equalsIgnoreCase("https_proxy")
                        || name.equalsIgnoreCase("all_proxy")
                        || name.equalsIgnoreCase("no_proxy"));
    }
}
