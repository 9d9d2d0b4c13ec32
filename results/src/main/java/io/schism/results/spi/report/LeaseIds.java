package io.schism.results.spi.report;

import io.schism.results.spi.logtext.LogFormat;
import io.schism.results.spi.run.RunRecord;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The lease IDs in the first violation of each checker that the system prints differently from the history. Immutable.
 */
record LeaseIds(List<Id> all) {
    /** Shorter numbers are a workload's own names for its leases. */
    private static final long SMALLEST_ID = 1_000_000_000;

    /** A response can list the keys of hundreds of leases. */
    private static final int MAX_IDS = 8;

    public record Id(String recorded, String printed) {}

    static LeaseIds of(RunRecord run, LogFormat format) {
        return new LeaseIds(CheckerSection.checkers(run.result()).stream()
                .flatMap(checker -> checker.allEvidence().limit(1))
                .flatMap(evidence -> Stream.concat(
                        evidence.subject().lease().stream(),
                        evidence.operations().stream().flatMap(operation -> leasesIn(operation.value()))))
                .filter(id -> id >= SMALLEST_ID)
                .distinct()
                .limit(MAX_IDS)
                .map(id -> new Id(id.toString(), format.formatLeaseId(id)))
                .filter(id -> !id.recorded.equals(id.printed))
                .toList());
    }

    private static Stream<Long> leasesIn(@Nullable Object json) {
        if (json instanceof Map<?, ?> object) {
            return object.entrySet().stream()
                    .flatMap(member -> "lease".equals(member.getKey()) && member.getValue() instanceof Long id
                            ? Stream.of(id)
                            : leasesIn(member.getValue()));
        }
        return json instanceof List<?> items ? items.stream().flatMap(LeaseIds::leasesIn) : Stream.empty();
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
