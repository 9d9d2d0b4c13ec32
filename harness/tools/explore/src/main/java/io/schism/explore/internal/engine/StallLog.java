package io.schism.explore.internal.engine;

import io.schism.process.spi.CrashReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Selects the exceptions that a node of a stalled cluster has logged, which often name the cause. */
final class StallLog {
    private static final int MAX_EXCEPTIONS = 5;
    private static final Pattern EXCEPTION = Pattern.compile("\\b[A-Z]\\w*+(?<=Exception|Error): .*");

    private StallLog() {}

    /**
     * Returns the last occurrence of each of the latest exceptions, marked as before or during the heal. Exceptions that
     * differ only in numbers count as one.
     *
     * @param before what the node logged from its start until the heal
     * @param during what it logged since
     */
    static List<String> exceptions(String before, String during) {
        Map<String, String> latest = new LinkedHashMap<>();
        collect(before, "before the heal: ", latest);
        collect(during, "during the heal: ", latest);
        List<String> lines = new ArrayList<>(latest.values());
        return lines.subList(Math.max(0, lines.size() - MAX_EXCEPTIONS), lines.size());
    }

    private static void collect(String log, String phase, Map<String, String> latest) {
        for (Matcher exception = EXCEPTION.matcher(log); exception.find(); ) {
            String kind = exception.group().replaceAll("\\w*\\d\\w*", "");
            latest.remove(kind);
            latest.put(kind, phase + CrashReport.printable(exception.group()));
        }
    }
}
