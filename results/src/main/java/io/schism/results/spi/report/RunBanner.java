package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.results.spi.report.Banner.Remark;
import io.schism.results.spi.result.Opening;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.BugLabel;
import io.schism.results.spi.verdict.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds the banner of a run's report. Stateless. */
final class RunBanner {
    private RunBanner() {}

    /**
     * Returns the opening, with the known bug, the limits and the failures that do not count.
     *
     * @param setup describes the run, without a final period
     */
    static Banner of(Result run, TimeFormat times, String heading, String setup, Optional<BugLabel> bug) {
        List<Remark> remarks = new ArrayList<>();
        bug.filter(label -> label.confirmed() || run.verdict() == Verdict.INVALID)
                .ifPresent(label -> remarks.add(knownBug(label)));
        for (Assessment.Row row : limits(run)) {
            remarks.add(new Remark(row.name() + ": " + row.verdict(), "(" + row.reason() + ")", ""));
        }
        run.decided().stream()
                .filter(finding -> finding.status() != Status.NEW)
                .forEach(finding -> remarks.add(new Remark("", finding.describe(), "")));
        brokenRules(run, times).ifPresent(text -> remarks.add(new Remark("", text, "protocol")));
        return new Banner(
                Opening.of(run), heading, remarks, VerdictMeaning.of(run, times) + " " + setup + ".", true, true);
    }

    /** Returns the separate results for safety and limits; empty if the run had no limits. */
    static List<Assessment.Row> limits(Result run) {
        return run.observed().limits().isPresent() ? run.assessment().summaryRows() : List.of();
    }

    private static Remark knownBug(BugLabel bug) {
        if (!bug.confirmed()) {
            return new Remark(
                    "Treat this as a new failure.",
                    "It resembles the " + bug.kind() + " " + bug.id() + ", but " + bug.reason() + ".",
                    "");
        }
        String workaround = bug.workaround().isEmpty() ? "" : " Workaround: " + bug.workaround() + ".";
        return new Remark(bug.title() + " " + bug.id() + ":", bug.reason() + "." + workaround, "");
    }

    /** Explains the broken rules of Raft that leave the verdict alone. Beside a failure, they are a side issue. */
    private static Optional<String> brokenRules(Result run, TimeFormat times) {
        List<ProtocolSection> rules = ProtocolSection.of(CheckerSection.checkers(run.checks()), times);
        if (rules.isEmpty() || run.observed().failed()) {
            return Optional.empty();
        }
        if (rules.stream().allMatch(ProtocolSection::known)) {
            return ProtocolReport.excusedIn(run.checks())
                    .map(excused -> "The messages between the nodes broke rules of Raft, " + excused
                            + ". On its own, that does not fail the run; a wrong result to a client would.");
        }
        return Optional.of("The messages between the nodes broke " + Formats.count(rules.size(), "rule")
                + " of Raft. With --protocol advisory, that does not fail the run.");
    }
}
