package io.schism.nemesis.spi.upgrade;

import io.schism.checkers.spi.history.FaultPeriod;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * One change of all nodes to another build, as the measurements of its fault store it. Immutable.
 *
 * @param rollback whether it returns to the build with which the run has started
 * @param from the version, or else the image, that the nodes ran before
 * @param members those that were stopped, in that order
 */
public record Rollout(boolean rollback, String from, String to, Outcome outcome, List<Member> members) {
    public Rollout {
        members = List.copyOf(members);
    }

    /** How a rollout has ended. */
    public enum Outcome {
        /** Every member serves on the new build. */
        COMPLETED,
        /** A member has not served, which is a failure of the system. */
        FAILED,
        /** It was given up for a reason that shows nothing about the build. */
        INCOMPLETE;

        String id() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * When a member was down, in nanoseconds since the start of the run.
     *
     * @param stoppedAt when it was asked to stop
     * @param servingAt when it first served on the new build; empty if it never did
     */
    public record Member(String node, long stoppedAt, OptionalLong servingAt) {
        private Map<String, Object> measurements() {
            Map<String, Object> values = new LinkedHashMap<>();
            values.put("node", node);
            values.put("stoppedAt", stoppedAt);
            servingAt.ifPresent(time -> values.put("servingAt", time));
            return values;
        }

        private static Optional<Member> of(Object stored) {
            return stored instanceof Map<?, ?> values
                            && values.get("node") instanceof String node
                            && values.get("stoppedAt") instanceof Number stopped
                    ? Optional.of(new Member(
                            node,
                            stopped.longValue(),
                            values.get("servingAt") instanceof Number serving
                                    ? OptionalLong.of(serving.longValue())
                                    : OptionalLong.empty()))
                    : Optional.empty();
        }
    }

    /** Returns the rollout of a fault; empty if it is none, was skipped, or was recorded before Schism 0.2.0. */
    public static Optional<Rollout> of(FaultPeriod fault) {
        return of(fault.effect().measures());
    }

    /** Reads what {@link #measurements} has returned. */
    public static Optional<Rollout> of(Map<String, Object> values) {
        if (!(values.get("rollback") instanceof Boolean rollback
                && values.get("from") instanceof String from
                && values.get("to") instanceof String to
                && values.get("members") instanceof List<?> stored)) {
            return Optional.empty();
        }
        List<Member> members =
                stored.stream().flatMap(member -> Member.of(member).stream()).toList();
        return Arrays.stream(Outcome.values())
                .filter(outcome -> outcome.id().equals(values.get("outcome")))
                .findFirst()
                .map(outcome -> new Rollout(rollback, from, to, outcome, members));
    }

    /** Returns this as JSON-compatible values. */
    public Map<String, Object> measurements() {
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("rollback", rollback);
        values.put("from", from);
        values.put("to", to);
        values.put("outcome", outcome.id());
        values.put("members", members.stream().map(Member::measurements).toList());
        return values;
    }
}
