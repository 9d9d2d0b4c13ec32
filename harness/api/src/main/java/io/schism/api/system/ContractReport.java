package io.schism.api.system;

import io.schism.api.spi.contract.Contract;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.ConsoleText;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The result of checking the {@link Contract}. Immutable.
 *
 * @param results one result per check, in the order in which the checks ran
 */
public record ContractReport(List<Result> results) {
    public ContractReport {
        results = List.copyOf(results);
    }

    /** The outcome of one check. */
    public enum Status {
        OK,
        FAILED,
        /** The check does not apply to this system, or an earlier failure makes it meaningless. */
        SKIPPED
    }

    /**
     * The result of one check.
     *
     * @param id the stable name of the check, such as {@code timeouts}
     * @param message for {@link Status#OK}, what holds; otherwise what is wrong and how to fix it, or why the check was
     *     skipped
     */
    public record Result(String id, Status status, String message) {
        /** Formats the result as a row of the report, with any stack trace or log below it. */
        @Override
        public String toString() {
            String label = status == Status.FAILED ? "FAILED" : status.name().toLowerCase(Locale.ROOT);
            String row = String.format(Locale.ROOT, "%-8s %-13s %s", label, id, Secrets.mask(message));
            return String.join("\n", ConsoleText.message(row));
        }
    }

    /** Returns the results that have this status. */
    public List<Result> with(Status status) {
        return results.stream().filter(result -> result.status() == status).toList();
    }

    /** Returns whether no check failed. */
    public boolean passed() {
        return with(Status.FAILED).isEmpty();
    }

    /** Returns the counts of the results, such as {@code 9 ok, 1 failed, 2 skipped}. */
    public String summary() {
        return with(Status.OK).size() + " ok, " + with(Status.FAILED).size() + " failed, "
                + with(Status.SKIPPED).size() + " skipped";
    }

    /** Formats the report, with one row per check. */
    @Override
    public String toString() {
        return results.stream().map(Result::toString).collect(Collectors.joining("\n", "", "\n" + summary()));
    }
}
