package io.schism.checkers.echo;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Formats;
import io.schism.checkers.OperationLabel;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Literal;
import io.schism.checkers.history.Operation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks that every response echoes its request.
 *
 * <p>Operations: {@code echo} is invoked with any value and must return the same value. Anomaly: {@code wrong-echo}.
 * Runs in one pass and ignores the budget.
 */
public final class Echo implements Checker {
    private static final String NAME = "echo";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        ViolationCollector findings = new ViolationCollector(NAME);
        long responses = 0;
        for (int i = 0; i < history.size(); i++) {
            Operation response = history.get(i);
            if (!response.ofClient() || !response.f().equals("echo") || response.type() != Operation.Type.OK) {
                continue;
            }
            responses++;
            Operation request = history.get(history.pairOf(i));
            if (!Objects.equals(request.value(), response.value())) {
                findings.add(
                        "wrong-echo",
                        "Wrong echo: " + OperationLabel.of(response) + " returned " + Literal.of(response.value())
                                + ", expected " + Literal.of(request.value()),
                        List.of(request, response),
                        Map.of());
            }
        }
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("responses", responses);
        return findings.result(
                details,
                responses == 0 ? "no echo request succeeded" : null,
                Formats.count(responses, "response") + " echoed the request");
    }
}
