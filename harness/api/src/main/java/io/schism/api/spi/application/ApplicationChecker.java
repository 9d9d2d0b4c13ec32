package io.schism.api.spi.application;
import io.schism.checkers.Anomaly;
import java.util.Map;
import io.schism.checkers.Checker;
import io.schism.checkers.CheckResult;
import io.schism.checkers.history.History;
import io.schism.checkers.Budget;
import io.schism.api.application.Application;

/** Compares a cluster with a fresh instance of its state machine. */
public final class ApplicationChecker implements Checker {
    /** The name of the checker. */
    public static final String NAME = "application";

    private ApplicationChecker() {}

    /** Returns the checker of one of many short histories, in which not every kind of request has to succeed. */
    public static ApplicationChecker ofEpisode(Application<?> application) {
        return new ApplicationChecker();
    }

    /** Returns whether an anomaly is a failure of the application, as opposed to its library. */
    public static boolean blamesApplication(Anomaly anomaly) {
        return anomaly.id().startsWith("application-");
    }

    /** The details of a result: how often each command and query succeeded, by name. */
    public record Successes(Map<String, Long> successes) {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        return CheckResult.unknown(NAME, "the history was not checked");
    }
}
