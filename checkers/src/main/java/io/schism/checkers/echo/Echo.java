package io.schism.checkers.echo;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Findings;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Literal;
import io.schism.checkers.history.Operation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Every answer repeats what was sent.
 *
 * <p>Operations: {@code echo} with any value, {@code ok} with the same. Anomaly: {@code wrong-echo}. One pass; ignores the budget.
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
                        "process " + answer.process() + " sent " + Literal.of(request.value()) + " and was answered "
                                + Literal.of(answer.value()),
                        List.of(request, answer),
                        Map.of());
            }
        }
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("responses", answered);
        return findings.result(
                details,
                answered == 0 ? "nothing was answered" : null,
                "all " + answered + " answers repeat the request");
    }
}
