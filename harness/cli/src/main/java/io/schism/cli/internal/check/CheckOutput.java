package io.schism.cli.internal.check;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.OperationJson;
import io.schism.checkers.spi.Formats;
import io.schism.checkers.txn.IsolationDetails;
import io.schism.results.internal.report.GuaranteeSummary;
import io.schism.results.spi.CoverageSummary;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** The output format of {@code schism check}, which reports one file at a time. */
interface CheckOutput {
    /** Reports the result for a file. */
    void write(Checked checked) throws IOException;

    /** Reports an unreadable file. The message includes the file name, line and column. */
    void unreadable(Path path, String message) throws IOException;

    /**
     * The result of checking one file.
     *
     * @param path the path as given by the user
     * @param result the checker's result
     * @param millis the checking time in milliseconds; the median if the check was repeated
     * @param operations the number of client invocations
     * @param history the checked history; empty if it was streamed
     * @param dropped a description of the truncated tail that the reader skipped, if any
     * @param notes the assumptions made and the run's uncaught exceptions, one sentence each
     */
    record Checked(
            Path path,
            CheckResult result,
            double millis,
            long operations,
            History history,
            Optional<String> dropped,
            List<String> notes) {
        public Checked {
            notes = List.copyOf(notes);
        }
    }

    /**
     * Human-readable output: one line per file, followed by any violations.
     *
     * @param out receives verdicts
     * @param err receives errors about unreadable files
     */
    record Text(PrintWriter out, PrintWriter err) implements CheckOutput {
        private static final int MAX_SHOWN = 3;
        private static final String INDENT = "    ";

        @Override
        public void write(Checked checked) {
            out.println(checked.result().verdict().id() + "  " + duration(checked.millis()) + "  " + checked.path());
            checked.dropped().ifPresent(dropped -> detail("Ignored " + dropped));
            checked.notes().forEach(note -> detail(note));
            if (checked.result().verdict() != Verdict.VALID) {
                explain(checked);
            }
            GuaranteeSummary.of(checked.result()).notTested().ifPresent(names -> detail("Not tested: " + names));
            CoverageSummary.in(checked.result()).ifPresent(coverage -> detail("Coverage: " + coverage));
            out.flush();
        }

        @Override
        public void unreadable(Path path, String message) {
            err.println("schism: " + message);
            err.flush();
        }

        private static String duration(double millis) {
            return millis < 1000
                    ? Formats.decimal(millis, millis < 10 ? 2 : 0) + " ms"
                    : Formats.decimal(millis / 1000, 2) + " s";
        }

        /** Prints one indented line. A line break in a value must not start a line that looks like a verdict. */
        private void detail(String text) {
            out.println(INDENT + text.replace("\n", "\\n"));
        }

        private void explain(Checked checked) {
            List<Evidence> evidence = checked.result().allEvidence().toList();
            if (evidence.isEmpty()) {
                detail(checked.result().reason());
                return;
            }
            for (Evidence shown : evidence.subList(0, Math.min(MAX_SHOWN, evidence.size()))) {
                detail(shown.message() + " [" + shown.anomaly() + "]");
            }
            if (evidence.size() > MAX_SHOWN) {
                detail("… and " + (evidence.size() - MAX_SHOWN) + " more; --json shows them");
            }
        }
    }

    /** Machine-readable output: one single-line JSON object per file. */
    record Json(PrintWriter out) implements CheckOutput {
        private static final JsonFactory JSON = new JsonFactory();

        @Override
        public void write(Checked checked) throws IOException {
            StringWriter line = new StringWriter();
            try (JsonGenerator generator = JSON.createGenerator(line)) {
                write(generator, checked);
            }
            out.println(line);
            out.flush();
        }

        @Override
        public void unreadable(Path path, String message) throws IOException {
            CheckResult unreadable = CheckResult.unknown("reader", message);
            write(new Checked(path, unreadable, 0, 0, History.of(List.of()), Optional.empty(), List.of()));
        }

        private static void write(JsonGenerator generator, Checked checked) throws IOException {
            CheckResult result = checked.result();
            generator.writeStartObject();
            generator.writeStringField("path", checked.path().toString());
            generator.writeStringField("checker", result.checker());
            generator.writeStringField("verdict", result.verdict().id());
            generator.writeStringField("reason", result.reason());
            generator.writeNumberField("millis", Math.round(checked.millis() * 1000) / 1000.0);
            generator.writeNumberField("operations", checked.operations());
            writeArray(generator, "anomalies", anomalies(result));
            writeArray(generator, "not", listed(result, IsolationDetails::not));
            writeArray(generator, "alsoNot", listed(result, IsolationDetails::alsoNot));
            if (!result.notTested().isEmpty()) {
                writeArray(generator, "notTested", result.notTested());
            }
            if (checked.dropped().isPresent()) {
                generator.writeStringField("dropped", checked.dropped().get());
            }
            if (!checked.notes().isEmpty()) {
                writeArray(generator, "notes", checked.notes());
            }
            generator.writeArrayFieldStart("evidence");
            for (Evidence evidence : result.allEvidence().toList()) {
                write(generator, evidence);
            }
            generator.writeEndArray();
            generator.writeEndObject();
        }

        private static void writeArray(JsonGenerator generator, String name, Collection<String> values)
                throws IOException {
            generator.writeArrayFieldStart(name);
            for (String value : values) {
                generator.writeString(value);
            }
            generator.writeEndArray();
        }

        private static void write(JsonGenerator generator, Evidence evidence) throws IOException {
            generator.writeStartObject();
            generator.writeStringField("title", evidence.anomaly());
            generator.writeStringField("message", evidence.message());
            generator.writeArrayFieldStart("operations");
            for (Operation operation : evidence.operations()) {
                OperationJson.write(generator, operation);
            }
            generator.writeEndArray();
            generator.writeEndObject();
        }
    }

    /** Returns the sorted names of all anomalies that a result and its parts list, count or show. */
    private static Set<String> anomalies(CheckResult result) {
        Set<String> names = listed(result, IsolationDetails::anomalies);
        result.details(CheckResult.Counts.class)
                .ifPresent(counts -> names.addAll(counts.anomalies().keySet()));
        result.evidence().forEach(evidence -> names.add(evidence.anomaly()));
        result.parts().forEach(part -> names.addAll(anomalies(part)));
        return names;
    }

    /** Returns the sorted names that the transactional checkers among a result and its parts list. */
    private static Set<String> listed(CheckResult result, Function<IsolationDetails, List<String>> list) {
        Set<String> names =
                new TreeSet<>(result.details(IsolationDetails.class).map(list).orElse(List.of()));
        for (CheckResult part : result.parts()) {
            names.addAll(listed(part, list));
        }
        return names;
    }
}
