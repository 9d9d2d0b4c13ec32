package io.schism.harness.bugs;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryOptions;
import io.schism.checkers.history.HistoryReader;
import io.schism.checkers.history.Operation;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.model.Models;
import io.schism.results.FaultWindow;
import io.schism.results.RunInfo;
import io.schism.results.RunRecord;
import io.schism.results.cluster.Cause;
import io.schism.results.cluster.Cause.Rule;
import io.schism.results.figures.RecordedCall;
import io.schism.results.night.NightRun.Explanation;
import io.schism.results.store.RunDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Says why an invalid run failed, and whether that is a bug of the ledger. Stateless. */
public final class Recognition {
    private Recognition() {}

    /** Why this run failed, as far as that can be told; nothing for a run that is not invalid or cannot be read. */
    public static Explanation of(RunDirectory run) {
        Optional<RunInfo> info = run.readInfo();
        Optional<CheckResult> result = run.readVerdict().filter(found -> found.verdict() == Verdict.INVALID);
        if (info.isEmpty() || result.isEmpty()) {
            return Explanation.NONE;
        }
        try {
            History history = HistoryReader.read(
                            run.historyFile(), HistoryOptions.ofDefaults().withTolerateTornEnd(true))
                    .history();
            return of(new RunRecord(info.get(), history, run.readFaults(), result.get(), List.of(), run.readRoles()));
        } catch (IOException | RuntimeException unreadable) {
            // The page is worth less without the cause, but the failure counts all the same.
            return Explanation.NONE;
        }
    }

    static Explanation of(RunRecord run) {
        List<Optional<Cause>> causes = causes(run);
        String cause = causes.stream()
                .flatMap(Optional::stream)
                .findFirst()
                .map(Cause::sentence)
                .orElse("");
        return BugLedger.all().stream()
                .flatMap(
                        bug -> why(run, causes, bug.signature())
                                .map(why -> new Explanation(cause, bug.name(), why, bug.mend()))
                                .stream())
                .findFirst()
                .orElseGet(() -> new Explanation(cause, "", "", ""));
    }

    /** Why the run is taken for this bug; empty when it is not. */
    private static Optional<String> why(RunRecord run, List<Optional<Cause>> causes, @Nullable Signature signature) {
        if (signature == null || !signature.fits(run.info()) || causes.isEmpty()) {
            return Optional.empty();
        }
        String made = "the run was made on " + signature.words(run.info()) + ", and ";
        if (causes.stream()
                .allMatch(cause ->
                        cause.filter(found -> found.rule() == signature.cause()).isPresent())) {
            return Optional.of(made
                    + (causes.size() == 1
                            ? "what is known to trigger the bug explains the contradiction"
                            : "what is known to trigger the bug explains each of the " + causes.size()
                                    + " contradictions"));
        }
        return signature.cause() == Rule.OWN_COPY && onlyReadsUnderFaults(run)
                ? Optional.of(made + "without the reads under faults, which promise nothing there, nothing is wrong")
                : Optional.empty();
    }

    /**
     * Whether everything is in order without the reads that began before the last fault was over. Reads from a node's own copy may be old then. Later ones
     * stay, for a write that was lost would show in them.
     */
    private static boolean onlyReadsUnderFaults(RunRecord run) {
        CheckResult whole = run.result();
        List<CheckResult> broken = (whole == null ? List.<CheckResult>of() : whole.parts())
                .stream().filter(part -> part.verdict() == Verdict.INVALID).toList();
        if (broken.size() != 1 || !(broken.get(0).details().get("model") instanceof String model)) {
            return false;
        }
        long over = run.faults().stream()
                .map(FaultWindow::healed)
                .filter(Objects::nonNull)
                .mapToLong(Long::longValue)
                .max()
                .orElse(0);
        List<Operation> others = new ArrayList<>();
        boolean readLater = false;
        for (RecordedCall call : RecordedCall.of(run.history())) {
            boolean read = call.invocation().f().equals("read");
            boolean later = call.invocation().time() > over;
            readLater |= read && later && call.outcome() == Operation.Type.OK;
            if (!read || later) {
                others.add(call.invocation());
                Optional.ofNullable(call.completion()).ifPresent(others::add);
            }
        }
        others.sort(Comparator.comparingLong(Operation::index));
        return readLater
                && Linearizable.builder(Models.named(model))
                                .build()
                                .check(History.of(others), Budget.ofDefaults())
                                .verdict()
                        == Verdict.VALID;
    }

    /** Of every contradiction: those that the report shows, and those of keys that it only counts. */
    private static List<Optional<Cause>> causes(RunRecord run) {
        long end = run.history().operations().stream()
                .mapToLong(Operation::time)
                .max()
                .orElse(0);
        List<Optional<Cause>> causes = new ArrayList<>();
        CheckResult whole = run.result();
        for (CheckResult part : whole == null ? List.<CheckResult>of() : whole.parts()) {
            if (part.details().get("invalidKeyCount") instanceof Long count
                    && count > 1
                    && part.details().get("model") instanceof String model) {
                List<CheckResult> keys = keys(run.history(), model);
                keys.forEach(key -> causes.addAll(Cause.ofAll(judged(run, key), end)));
                if (keys.size() != count) {
                    causes.add(Optional.empty()); // there is one that nobody has looked at
                }
            } else {
                causes.addAll(Cause.ofAll(judged(run, part), end));
            }
        }
        return causes;
    }

    private static RunRecord judged(RunRecord run, CheckResult result) {
        return new RunRecord(run.info(), run.history(), run.faults(), result, List.of(), run.roles());
    }

    /** The report shows the simplest key only, so each is checked alone. */
    private static List<CheckResult> keys(History history, String model) {
        Map<@Nullable Object, List<Operation>> keys = new LinkedHashMap<>();
        for (Operation operation : history.operations()) {
            if (operation.ofClient() && operation.key() != null) {
                keys.computeIfAbsent(operation.key(), key -> new ArrayList<>()).add(operation);
            }
        }
        Linearizable checker = Linearizable.builder(Models.named(model)).build();
        return keys.values().stream()
                .map(operations -> checker.check(History.of(operations), Budget.ofDefaults()))
                .filter(key -> key.verdict() == Verdict.INVALID)
                .toList();
    }
}
