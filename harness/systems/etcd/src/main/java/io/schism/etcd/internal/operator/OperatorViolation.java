package io.schism.etcd.internal.operator;

import io.schism.checkers.Anomaly;
import java.util.List;
import java.util.Map;

/**
 * A violation that the {@link OperatorCheck} reports.
 *
 * @param subject the request or the item of a {@link MemberView} that it is about; each is reported once per anomaly
 * @param states what each node reported, by its name
 */
public record OperatorViolation(Anomaly anomaly, String message, String subject, Map<String, String> states) {
    public static final Anomaly VIEWS_DIVERGED = Anomaly.of("views-diverged");
    public static final Anomaly REJECTED_REQUEST_APPLIED = Anomaly.of("rejected-request-applied");
    static final Anomaly QUORUM_LOST = Anomaly.of("quorum-lost");

    /** Returns whether the {@link #states} are those of one item in the members' views. */
    boolean isOfViews() {
        return anomaly.equals(VIEWS_DIVERGED) || anomaly.equals(REJECTED_REQUEST_APPLIED);
    }

    /** Returns whether the data of these nodes can be the cause. Alarms are replicated, so any node reports them. */
    boolean mayStemFrom(List<String> nodes) {
        return states.isEmpty()
                || anomaly.equals(Anomaly.CORRUPTION_ALARM)
                || nodes.stream().anyMatch(states::containsKey);
    }
}
