package io.schism.workloads.internal.application;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.LaterFaults;
import io.schism.checkers.Lines;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds a history, one millisecond per event. Values are JSON with single quotes. */
final class Script {
    private final List<Operation> operations = new ArrayList<>();
    private long millis;

    Script ok(int process, String f, String request, String response) {
        return invoke(process, f, request).complete(process, f, response);
    }

    Script invoke(int process, String f, String request) {
        return add(process, Type.INVOKE, f, request, null);
    }

    Script complete(int process, String f, String response) {
        return add(process, Type.OK, f, response, null);
    }

    Script fail(int process, String f, String request, ErrorKind kind) {
        return invoke(process, f, request).add(process, Type.FAIL, f, request, kind);
    }

    Script info(int process, String f, String request) {
        return invoke(process, f, request).add(process, Type.INFO, f, request, ErrorKind.TIMEOUT);
    }

    Script subscribe(int process, String request) {
        return ok(process, "subscribe", request, request);
    }

    /** Records notifications of subscription 1, each given without its braces and id. */
    Script hear(int process, String... notifications) {
        List<String> heard = new ArrayList<>();
        for (String notification : notifications) {
            heard.add("{" + (notification.contains("'id'") ? "" : "'id':1,") + notification + "}");
        }
        return ok(process, "listen", "{}", "{'heard':" + heard + "}");
    }

    /** Listens four times a second and hears nothing. */
    Script silence(int process, int seconds) {
        for (int i = 0; i < 4 * seconds; i++) {
            pass(250).hear(process);
        }
        return this;
    }

    Script fault(String family, String phase) {
        return add(Operation.NEMESIS, Type.INFO, family, "{'id':1,'phase':'" + phase + "'}", null);
    }

    Script pass(long duration) {
        millis += duration;
        return this;
    }

    private Script add(int process, Type type, String f, String json, @Nullable ErrorKind kind) {
        Object value =
                Lines.history("0 invoke f " + json.replace('\'', '"')).get(0).value();
        String error = kind == null ? null : "error";
        operations.add(new Operation(
                operations.size(), ++millis * 1_000_000, process, type, f, null, value, error, null, kind));
        return this;
    }

    /** Checks the history, and that a violation is reported before its end and survives any later fault. */
    CheckResult check(IncrementalChecker checker) {
        IncrementalCheck check = checker.start(Budget.ofDefaults(), HistoryArchive.of(History.of(operations)));
        operations.forEach(check::accept);
        boolean early = check.violated();
        CheckResult result = check.finish();
        if (early != (result.verdict() == Verdict.INVALID)) {
            throw new AssertionError("violated() was " + early + ", but the result is " + result);
        }
        if (early) {
            LaterFaults.assertKeepViolations(checker, History.of(operations));
        }
        return result;
    }

    /** Returns the anomalies, or the verdict if it is not invalid. */
    List<String> outcome(IncrementalChecker checker) {
        CheckResult result = check(checker);
        return result.verdict() == Verdict.INVALID
                ? result.evidence().stream().map(found -> found.anomaly().id()).toList()
                : List.of(result.verdict().id());
    }
}
