package io.schism.maelstromcli.internal.lab;

import io.schism.checkers.Verdict;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Writes the cases as JUnit XML. An unknown case is an error, because graders count a skipped test as passed. */
public final class LabJunit {
    private LabJunit() {}

    /** Returns the XML document. */
    public static String of(List<CaseOutcome> outcomes) {
        return """
                <?xml version="1.0" encoding="UTF-8"?>
                <testsuite name="schism.raft" tests="%s" failures="%s" errors="%s">
                %s</testsuite>
                """.formatted(
                        outcomes.size(),
                        count(outcomes, Verdict.INVALID),
                        count(outcomes, Verdict.UNKNOWN),
                        outcomes.stream().map(LabJunit::testCase).collect(Collectors.joining()));
    }

    private static long count(List<CaseOutcome> outcomes, Verdict verdict) {
        return outcomes.stream().filter(outcome -> outcome.verdict() == verdict).count();
    }

    private static String testCase(CaseOutcome outcome) {
        String text = escape(String.join("\n", outcome.details()));
        String message = escape(outcome.reason());
        return String.format(
                Locale.ROOT,
                "  <testcase classname=\"schism.raft\" name=\"%s\" time=\"%.3f\">%s</testcase>%n",
                outcome.labCase().id(),
                outcome.time().toMillis() / 1000.0,
                switch (outcome.verdict()) {
                    case VALID -> "<system-out>" + text + "</system-out>";
                    case INVALID -> "<failure message=\"" + message + "\">" + text + "</failure>";
                    case UNKNOWN -> "<error message=\"" + message + "\">" + text + "</error>";
                });
    }

    /** Also replaces the characters that XML forbids, which a node's output may contain. */
    private static String escape(String text) {
        return text.replaceAll("[^\\n\\x20-\\uD7FF\\uE000-\\uFFFD]", "?")
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
