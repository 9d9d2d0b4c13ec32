package io.schism.results.spi.report;

import io.schism.results.RunRecord;
import io.schism.results.logs.LogFormat;
import io.schism.results.spi.cluster.RunDiagram;
import java.math.BigInteger;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The lease IDs in the first violation of a run that the system prints differently from the history. Immutable. */
record LeaseIds(List<Id> all) {
    /** Shorter numbers are a workload's own names for its leases. */
    private static final Pattern LEASE = Pattern.compile("(?i)\\blease[ =:]+(\\d{10,19})\\b");

    public record Id(String recorded, String printed) {}

    static LeaseIds of(RunRecord run, RunDiagram diagram, LogFormat format) {
        String text = String.join(
                "\n",
                Headline.of(run.result()).reason(),
                diagram.cause(),
                String.join("\n", diagram.facts()),
                String.join("\n", diagram.fullTable()));
        return new LeaseIds(LEASE.matcher(text)
                .results()
                .map(found -> found.group(1))
                .distinct()
                .map(id -> new Id(id, format.formatLeaseId(new BigInteger(id).longValue())))
                .filter(id -> !id.recorded.equals(id.printed))
                .toList());
    }

    /** Returns the text with these IDs as the system prints them. A key that contains an ID keeps its name. */
    String printedIn(String text) {
        String printed = text;
        for (Id id : all) {
            printed =
                    printed.replaceAll("(?i)(?<=lease[ =:]{1,2})" + id.recorded, Matcher.quoteReplacement(id.printed));
        }
        return printed;
    }

    /** Returns both spellings of each ID, because logs may use either. */
    List<String> spellings() {
        return all.stream().flatMap(id -> Stream.of(id.recorded, id.printed)).toList();
    }
}
