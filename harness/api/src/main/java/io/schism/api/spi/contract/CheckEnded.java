package io.schism.api.spi.contract;

import io.schism.api.system.ContractReport;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Ends a check with a result other than success. */
final class CheckEnded extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ContractReport.Status status;

    private CheckEnded(ContractReport.Status status, String message) {
        super(message);
        this.status = status;
    }

    static CheckEnded failed(String problem) {
        return new CheckEnded(ContractReport.Status.FAILED, problem);
    }

    static CheckEnded skipped(String reason) {
        return new CheckEnded(ContractReport.Status.SKIPPED, reason);
    }

    /** Fails the check unless a call returned the expected value. */
    static void expect(String call, @Nullable Object actual, Object expected) {
        if (!expected.equals(actual)) {
            throw failed(call + " returned " + show(actual) + "; expected " + show(expected));
        }
    }

    private static String show(@Nullable Object value) {
        return value instanceof Optional<?> optional
                ? optional.map(String::valueOf).orElse("nothing")
                : String.valueOf(value);
    }

    ContractReport.Status status() {
        return status;
    }
}
