package io.schism.lockstep.spi.engine.checks;

import io.schism.api.spi.process.CrashReport;
import io.schism.base.spi.crash.RuntimeMessage;
import io.schism.results.spi.run.Incident.LoggedError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Selects the exceptions that a node of a stalled cluster has logged, which often name the cause. */
public final class StallLog {
    private static final int MAX_EXCEPTIONS = 5;

    private StallLog() {}

    /**
     * Returns the last occurrence of each of the latest exceptions, marked as before or during the heal. Exceptions
     * that differ only in numbers count as one.
     *
     * @param before what the node logged from its start until the heal
     * @param during what it logged since
     */
    static List<LoggedError> exceptions(String before, String during) {
        Map<String, LoggedError> latest = new LinkedHashMap<>();
        collect(before, false, latest);
        collect(during, true, latest);
        List<LoggedError> errors = new ArrayList<>(latest.values());
        return errors.subList(Math.max(0, errors.size() - MAX_EXCEPTIONS), errors.size());
    }

    /** Like {@link #exceptions}, for those whose message has the ID of a node as a whole word. */
    static List<String> exceptionsNaming(String id, String log) {
        Pattern naming = Pattern.compile("(?:Exception|Error): .*(?<!\\w)" + Pattern.quote(id) + "(?!\\w)");
        String lines = exceptionsIn(log).filter(naming.asPredicate()).collect(Collectors.joining("\n"));
        return exceptions("", lines).stream().map(LoggedError::text).toList();
    }

    /** Returns the first exception in a log, in one line. */
    public static Optional<String> firstException(String log) {
        return exceptionsIn(log).findFirst().map(CrashReport::printable);
    }

    private static Stream<String> exceptionsIn(String log) {
        return log.lines().flatMap(line -> RuntimeMessage.exceptionIn(line).stream());
    }

    private static void collect(String log, boolean duringHeal, Map<String, LoggedError> latest) {
        for (String exception : exceptionsIn(log).toList()) {
            String kind = exception.replaceAll("\\w*\\d\\w*", "");
            latest.remove(kind);
            latest.put(kind, new LoggedError(CrashReport.printable(exception), duringHeal));
        }
    }
}
