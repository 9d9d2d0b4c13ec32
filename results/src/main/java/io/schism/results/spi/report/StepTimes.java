package io.schism.results.spi.report;

import java.util.regex.Pattern;

/** Rewords the times of a run in lock-step, whose whole seconds are the numbers of steps. Thread-safe. */
public final class StepTimes {
    private static final Pattern AT = Pattern.compile("\\bat ([\\d,]+)\\.\\d+ s\\b");
    private static final Pattern BEFORE = Pattern.compile("(?<=\\bbefore )(\\d+)\\.\\d{3} s\\b");
    private static final Pattern CELL = Pattern.compile("(?<=>)(\\d+)\\.\\d{3} s(?=</td>)");

    private StepTimes() {}

    /** Replaces the times in a message, such as {@code at 6.000 s} with {@code in step 6}. Durations stay. */
    public static String inSteps(String message) {
        return BEFORE.matcher(AT.matcher(message).replaceAll("in step $1")).replaceAll("step $1");
    }

    /** Replaces the times in the text and the tables of a report. */
    static String inHtml(String html) {
        return CELL.matcher(inSteps(html)).replaceAll("step $1");
    }
}
