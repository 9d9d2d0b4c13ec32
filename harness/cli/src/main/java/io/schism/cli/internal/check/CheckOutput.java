package io.schism.cli.internal.check;

import io.schism.api.spi.verdict.Judge;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.json.JsonStreams;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.OperationWriter;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.txn.IsolationDetails;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Opening;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.store.CheckerList;
import io.schism.results.spi.store.VerdictFormats;
import io.schism.results.spi.verdict.BugLabel;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import shaded.schism.tools.jackson.core.JsonGenerator;

/** The output format of {@code schism check}, which reports one file at a time. */
interface CheckOutput {
    /** Reports the result for a file. */
    void write(Checked checked);

    /** Reports an unreadable file. The message includes the file name, line and column. */
    void unreadable(Path path, String message);

    /** Reports the last line of a command with several histories. */
    void summary(String line);

    /**
     * The result of checking one file.
     *
     * @param path the path as given by the user
     * @param result the checker's result, and what the baseline makes of it
     * @param millis the checking time in milliseconds; the median if the check was repeated
     * @param operations the number of client invocations
     * @param history the checked history; empty if it was streamed
     * @param dropped a description of the truncated tail that the reader skipped, if any
     * @param notes the assumptions made and the run's uncaught exceptions, one sentence each
     */
    record Checked(
            Path path,
            Result result,
            double millis,
            long operations,
            History history,
            Optional<String> dropped,
            List<String> notes) {
        public Checked {
            notes = List.copyOf(notes);
        }

        /** Returns what was observed in a file, before any baseline applies. */
        static Result resultOf(Path path, Observed observed) {
            return Judge.run(observed, TestTarget.ofHistory(path.toString()));
        }

        /** Returns the result of a file whose history was not read. */
        static Checked withoutHistory(Path path, Observed observed) {
            return new Checked(
                    path, resultOf(path, observed), 0, 0, History.of(List.of()), Optional.empty(), List.of());
        }

        /** Returns a copy that does not keep the history in memory. */
        Checked withoutOperations() {
            return new Checked(path, result, millis, operations, History.of(List.of()), dropped, notes);
        }

        Checked with(Result reached, List<String> moreNotes) {
            return new Checked(
                    path,
                    reached,
                    millis,
                    operations,
                    history,
                    dropped,
                    Stream.concat(notes.stream(), moreNotes.stream()).toList());
        }
    }

    /**
     * Human-readable output: one line per file, followed by any violations.
     *
     * @param out receives verdicts
     * @param err receives errors about unreadable files
     * @param baseline whether the user gave one
     */
    record Text(PrintWriter out, PrintWriter err, boolean baseline) implements CheckOutput {
        private static final int MAX_SHOWN = 3;
        private static final String INDENT = "    ";

        @Override
        public void write(Checked checked) {
            Result result = checked.result();
            out.println((result.status() + " " + result.qualifier()).strip() + "  " + duration(checked.millis()) + "  "
                    + checked.path());
            checked.dropped().ifPresent(dropped -> detail("Ignored " + dropped));
            checked.notes().forEach(note -> detail(note));
            if (result.withoutBaseline() != Verdict.VALID) {
                explain(result);
            }
            if (baseline) {
                result.decided().forEach(finding -> detail(finding.describe()));
                if (result.verdict() == Verdict.UNKNOWN && !result.decided().isEmpty()) {
                    detail(result.reason());
                }
            }
            ProtocolReport.excusedIn(result.checks()).ifPresent(excused -> detail("Raft's rules, " + excused));
            Opening.of(result).notTested().ifPresent(gaps -> detail("Not tested: " + gaps));
            out.flush();
        }

        @Override
        public void unreadable(Path path, String message) {
            err.println("schism: " + message);
            err.flush();
        }

        @Override
        public void summary(String line) {
            out.println(line);
            out.flush();
        }

        private static String duration(double millis) {
            return millis < 1000
                    ? Formats.decimal(millis, millis < 10 ? 2 : 0) + " ms"
                    : Formats.decimal(millis / 1000, 2) + " s";
        }

        private void detail(String text) {
            out.println(INDENT + text);
        }

        /** Prints the first violations, starting with the worst finding, or else the reason. */
        private void explain(Result result) {
            Optional<Evidence> worst = result.findings().stream()
                    .findFirst()
                    .map(finding -> finding.lead().evidence());
            List<Evidence> evidence = result.checks()
                    .allEvidence()
                    .sorted(Comparator.comparing(found -> !worst.equals(Optional.of(found))))
                    .toList();
            if (worst.isEmpty()) {
                Opening opening = Opening.of(result);
                detail(opening.reason());
                opening.furtherFinding().ifPresent(this::detail);
            }
            for (Evidence shown : evidence.subList(0, Math.min(MAX_SHOWN, evidence.size()))) {
                detail(shown.message() + " [" + shown.anomaly() + "]");
            }
            if (evidence.size() > MAX_SHOWN) {
                detail("… and " + (evidence.size() - MAX_SHOWN) + " more; --json shows them");
            }
        }
    }

    /** Machine-readable output: one single-line JSON object per file. With a baseline, it lists the decisions. */
    record JsonObjects(PrintWriter out, PrintWriter err, boolean baseline) implements CheckOutput {

        @Override
        public void write(Checked checked) {
            StringWriter line = new StringWriter();
            try (JsonGenerator generator = JsonStreams.generator(line)) {
                write(generator, checked);
            }
            out.print(line + "\n");
            out.flush();
        }

        @Override
        public void unreadable(Path path, String message) {
            write(Checked.withoutHistory(path, Observed.of(new Problem(Problem.Kind.READER, message))));
        }

        /** Prints to standard error, so that every line of the output stays the result of one history. */
        @Override
        public void summary(String line) {
            err.println(line);
            err.flush();
        }

        private void write(JsonGenerator generator, Checked checked) {
            Result verdict = checked.result();
            // A problem that has kept the checker from starting stands in its place.
            CheckResult combined = CheckerList.combined(verdict);
            CheckResult result = combined.parts().stream()
                    .filter(_ -> verdict.observed().checkers().isEmpty())
                    .findFirst()
                    .orElse(combined);
            generator.writeStartObject();
            generator.writeStringProperty("path", checked.path().toString());
            generator.writeStringProperty("checker", result.checker());
            generator.writeStringProperty("verdict", verdict.verdict().id());
            generator.writeStringProperty("reason", verdict.reason());
            Optional<BugLabel> bug = verdict.attribution().label();
            if (bug.isPresent()) {
                generator.writeStringProperty(
                        bug.get().confirmed() ? "knownBug" : "resembles",
                        bug.get().id());
            }
            if (baseline) {
                writeFindings(generator, "accepted", verdict.passing());
                writeFindings(generator, "rejected", verdict.rejected());
            }
            Optional<String> excused = ProtocolReport.excusedIn(result);
            if (excused.isPresent()) {
                generator.writeStringProperty("excused", excused.get());
            }
            generator.writeNumberProperty("millis", Math.round(checked.millis() * 1000) / 1000.0);
            generator.writeNumberProperty("operations", checked.operations());
            writeArray(generator, "anomalies", anomalies(result));
            writeArray(generator, "not", listed(result, IsolationDetails::not));
            writeArray(generator, "alsoNot", listed(result, IsolationDetails::alsoNot));
            if (!result.notTested().isEmpty()) {
                writeArray(generator, "notTested", result.notTested());
            }
            generator.writeName("scope");
            generator.writeRawValue(Json.line(CheckerList.json(verdict.scope())));
            if (checked.dropped().isPresent()) {
                generator.writeStringProperty("dropped", checked.dropped().get());
            }
            if (!checked.notes().isEmpty()) {
                writeArray(generator, "notes", checked.notes());
            }
            generator.writeArrayPropertyStart("evidence");
            for (Evidence evidence : result.allEvidence().toList()) {
                write(generator, evidence);
            }
            generator.writeEndArray();
            generator.writeEndObject();
        }

        private static void writeFindings(JsonGenerator generator, String name, List<Finding> findings) {
            generator.writeName(name);
            generator.writeRawValue(Json.line(VerdictFormats.json(findings)));
        }

        private static void writeArray(JsonGenerator generator, String name, Collection<String> values) {
            generator.writeArrayPropertyStart(name);
            for (String value : values) {
                generator.writeString(value);
            }
            generator.writeEndArray();
        }

        private static void write(JsonGenerator generator, Evidence evidence) {
            generator.writeStartObject();
            generator.writeStringProperty("title", evidence.anomaly().id());
            generator.writeStringProperty("message", evidence.message());
            generator.writeArrayPropertyStart("operations");
            for (Operation operation : evidence.operations()) {
                OperationWriter.write(generator, operation);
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
        result.evidence().forEach(evidence -> names.add(evidence.anomaly().id()));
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
