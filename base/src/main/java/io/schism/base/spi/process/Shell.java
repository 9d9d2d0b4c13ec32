package io.schism.base.spi.process;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Starts each script in a new session, if {@code setsid} or {@code perl} is available. Otherwise Ctrl-C in the terminal
 * would also kill the nodes, while the harness still needs them to heal faults and run the final reads. Immutable.
 */
public final class Shell {
    private static final long SIGNAL_TIMEOUT_SECONDS = 10;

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

    /** Returns a shell that uses Perl to create sessions, for macOS, which has no {@code setsid} command. */
    static Shell withPerl() {
        return new Shell(List.of("perl", "-e", "use POSIX; POSIX::setsid(); exec @ARGV or exit 127;"));
    }

    /** Returns a fallback shell that starts scripts in the harness's own session. */
    static Shell plain() {
        return new Shell(List.of());
    }

    /** Returns whether each started process leads its own process group. */
    public boolean usesProcessGroups() {
        return !session.isEmpty();
    }

    /** Returns a builder that runs the script. The first argument becomes the script's name ({@code $0}). */
    public ProcessBuilder prepare(String script, List<String> arguments) {
        List<String> command = new ArrayList<>(session);
        command.addAll(List.of("sh", "-c", script));
        command.addAll(arguments);
        return new ProcessBuilder(command);
    }

    /** Signals the process, or its whole process group if it leads one, because a node may be a wrapper script. */
    public void signal(String name, long pid) throws IOException {
        // Omit "--" before the PID, because the Debian and BusyBox shells reject it.
        String target = usesProcessGroups()
                ? "kill -" + name + " -" + pid + " || kill -" + name + " " + pid
                : "kill -" + name + " " + pid;
        var _ = Subprocess.run(Duration.ofSeconds(SIGNAL_TIMEOUT_SECONDS), "sh", "-c", target);
    }

    /** Removes the proxy variables from an environment, because node traffic must use Schism's proxy. */
    public static void withoutProxies(Map<String, String> environment) {
        environment
                .keySet()
                .removeIf(name -> name.equalsIgnoreCase("http_proxy")
                        || name.equalsIgnoreCase("https_proxy")
                        || name.equalsIgnoreCase("all_proxy")
                        || name.equalsIgnoreCase("no_proxy"));
    }
}
