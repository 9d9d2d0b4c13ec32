package io.schism.maelstrom.internal.checker;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.OperationLabel;
import io.schism.checkers.spi.check.PairedCheck;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.Literal;
import io.schism.checkers.spi.history.OperationPair;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Checks that every response echoes its request.
 *
 * <p>Operations: {@code echo} is invoked with any value and must return the same value. Anomaly: {@code wrong-echo}.
 * Incremental; retains nothing, and ignores the budget.
 */
public final class Echo implements IncrementalChecker {
    private static final String NAME = "echo";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        return new Check();
    }

    private static final class Check extends PairedCheck {
        private long responses;

        Check() {
            super(new ViolationCollector(NAME));
        }

        @Override
        protected void step(Operation response, OperationPair call) {
            if (!response.f().equals("echo") || response.type() != Operation.Type.OK) {
                return;
            }
            responses++;
            Operation request = call.invocation();
            if (!Objects.equals(request.value(), response.value())) {
                findings.add(
                        Anomaly.of("wrong-echo"),
                        "Wrong echo: " + OperationLabel.of(response) + " returned " + Literal.of(response.value())
                                + ", expected " + Literal.of(request.value()),
                        List.of(request, response),
                        Map.of());
            }
        }

        @Override
        protected CheckResult result() {
            record Details(long responses) {}
            findings.guarantee("echo").checked(responses);
            return findings.result(
                    new Details(responses),
                    responses == 0 ? "no echo request succeeded" : null,
                    Formats.count(responses, "response") + " echoed the request");
        }
    }
}
