package io.schism.checkers.echo;

import io.schism.checkers.Amounts;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Findings;
import io.schism.checkers.OperationLabel;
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
        Findings findings = new Findings(NAME);
        long answered = 0;
        for (int i = 0; i < history.size(); i++) {
            Operation answer = history.get(i);
            if (!answer.ofClient() || !answer.f().equals("echo") || answer.type() != Operation.Type.OK) {
                continue;
            }
            answered++;
            Operation request = history.get(history.pairOf(i));
            if (!Objects.equals(request.value(), answer.value())) {
                findings.add(
                        "wrong-echo",
                        "Wrong echo: " + OperationLabel.of(answer) + " returned " + Literal.of(answer.value())
                                + ", expected " + Literal.of(request.value()),
                        List.of(request, answer),
                        Map.of());
            }
        }
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("responses", answered);
        return findings.result(
                details,
                answered == 0 ? "no echo request succeeded" : null,
                Amounts.count(answered, "response") + " echoed the request");
    }
}
