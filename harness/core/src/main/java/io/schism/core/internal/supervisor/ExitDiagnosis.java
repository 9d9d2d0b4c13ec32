package io.schism.core.internal.supervisor;

import io.schism.api.spi.process.CrashReport;
import io.schism.api.spi.process.CrashReport.Severity;
import io.schism.base.spi.crash.RuntimeMessage;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.Formats;
import io.schism.nemesis.control.ProcessExit;
import io.schism.results.spi.run.Incident.LoggedError;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An exit together with what the log says about it. Immutable.
 *
 * @param report decides what caused the exit
 * @param shown the same without the user's data, for whatever is printed or stored
 */
record ExitDiagnosis(ProcessExit exit, Optional<CrashReport> report, Optional<CrashReport> shown) {
    /** The statuses after SIGHUP, SIGINT, SIGKILL and SIGTERM, which come from outside a process. */
    private static final Set<Integer> KILLED = Set.of(129, 130, 137, 143);

    /** The statuses after SIGILL, SIGFPE and SIGSEGV. */
    private static final Set<Integer> TRAPPED = Set.of(132, 136, 139);

    private static final Pattern PORT_TAKEN = Pattern.compile("(?i)address (already )?in use|EADDRINUSE");
    private static final Pattern EXHAUSTED = Pattern.compile(
            "(?i)no space left on device|disk quota exceeded|disk is full|cannot allocate memory|out ?of ?memory"
                    + "|insufficient memory|failed to create new OS thread|pthread_create failed");
    private static final Pattern TIMEOUT = Pattern.compile("(?i)time(d )?out|deadline exceeded");

    private static final int LAST_MESSAGES = 20;

    static ExitDiagnosis of(ProcessExit exit) {
        List<String> hidden = exit.log().stream().map(Secrets::hidePlaces).toList();
        return new ExitDiagnosis(exit, CrashReport.unmasked(exit.log()), CrashReport.in(hidden));
    }

    Severity severity() {
        return report.map(CrashReport::severity).orElse(Severity.NONE);
    }

    /** Returns a clause that says how the machine caused the exit, or may have; empty if the system did. */
    Optional<String> machineCause() {
        Integer status = exit.status();
        if (exit.oomKilled()) {
            return Optional.of("the machine ran out of memory");
        }
        if (mentions(PORT_TAKEN)) {
            return Optional.of("its port was taken");
        }
        if (mentions(EXHAUSTED)) {
            return Optional.of("it ran out of memory, threads or disk space");
        }
        boolean killed =
                status == null ? severity() == Severity.NONE : KILLED.contains(status) && severity() != Severity.FATAL;
        return killed
                ? Optional.of("it logged no fatal error, so something outside the run may have killed it")
                : Optional.empty();
    }

    /** Returns whether the process ended in a panic or a trap, as opposed to reporting an error and exiting. */
    boolean panicked() {
        Integer status = exit.status();
        return (status != null && TRAPPED.contains(status))
                || mentions(RuntimeMessage.PANIC::matches)
                || hitProgrammingError();
    }

    /** Returns whether a bug, such as a nil dereference, ended the process. A JVM may also survive one in a thread. */
    boolean hitProgrammingError() {
        return (failed() || severity() == Severity.FATAL) && mentions(RuntimeMessage.PROGRAMMING_ERROR::matches);
    }

    private boolean failed() {
        Integer status = exit.status();
        return status != null && status != 0 && !KILLED.contains(status);
    }

    /** Returns whether the error that ended the process names a cause, or the process gave no reason for its exit. */
    boolean mayStemFrom(Pattern cause) {
        return switch (severity()) {
            case FATAL -> mentions(cause);
            // A logger prints its own message before the exception.
            case ERROR ->
                !failed() || loggedLines().filter(line -> !line.startsWith(" ")).anyMatch(cause.asPredicate());
            case NONE -> true;
        };
    }

    /** Returns whether any of the last lines of the log matches. */
    boolean logged(Pattern pattern) {
        return exit.log().stream().anyMatch(pattern.asPredicate());
    }

    /** Returns whether one of the last {@value #LAST_MESSAGES} messages matches. Stack frames are no messages. */
    boolean loggedLast(Pattern pattern) {
        List<String> messages = exit.log().stream()
                .filter(line -> !line.isEmpty() && !Character.isWhitespace(line.charAt(0)))
                .toList();
        return messages.stream()
                .skip(Math.max(0, messages.size() - LAST_MESSAGES))
                .anyMatch(pattern.asPredicate());
    }

    /** Returns whether the exit status reports a failure, but the log has no error in a known format. */
    boolean failedSilently() {
        return failed() && severity() == Severity.NONE;
    }

    /** Returns whether the process gave up waiting, which an overloaded machine can explain. */
    boolean timedOut() {
        return mentions(TIMEOUT);
    }

    private boolean mentions(Pattern pattern) {
        return mentions(pattern.asPredicate());
    }

    /** Searches the error and its causes, but no unrelated line of the log. */
    private boolean mentions(Predicate<String> sought) {
        return Stream.concat(
                        report.map(CrashReport::message).stream(),
                        loggedLines().filter(line -> line.startsWith(RuntimeMessage.CAUSED_BY)))
                .anyMatch(sought);
    }

    private Stream<String> loggedLines() {
        return report.stream().flatMap(found -> found.lines().stream());
    }

    /** Returns what identifies this kind of exit across runs. */
    String signature() {
        String program = exit.companion().isEmpty() ? "" : exit.companion() + ", ";
        return program
                + shown.filter(found -> found.severity() != Severity.NONE)
                        .map(CrashReport::signature)
                        .orElse("exit status " + exit.status());
    }

    List<LoggedError> errors() {
        return shown.map(found -> new LoggedError(found.message(), false)).stream()
                .toList();
    }

    List<String> lines() {
        return shown.map(CrashReport::lines).orElse(List.of());
    }

    /** Describes the exit, given its time in nanoseconds since the start of the run. */
    String describe(long time) {
        return (exit.companion().isEmpty() ? "" : "the " + exit.companion() + " of ") + exit.node() + " exited"
                + (exit.status() == null ? "" : " with status " + exit.status()) + Formats.at(time)
                + shown.map(found -> (found.severity() == Severity.NONE ? ", after logging: " : ": ") + found.message())
                        .orElse("");
    }
}
