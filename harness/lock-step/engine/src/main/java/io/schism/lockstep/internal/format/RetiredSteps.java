package io.schism.lockstep.internal.format;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Migrates the steps of a schedule that only earlier builds could take. Stateless. */
public final class RetiredSteps {
    private static final String INVARIANTS = "check-invariants";

    /** These settled the cluster before they checked it. */
    private static final Pattern CHECK = Pattern.compile(INVARIANTS + "|runbook( [a-z-]+){1,2}");

    private static final Pattern HANDOVER = Pattern.compile("(restart n\\d) handover");

    private static final Pattern MAINTENANCE = Pattern.compile("(^maintain\\s+n\\d\\s+|\\bthe request )([a-z-]+)");
    private static final Map<String, String> OPERATIONS = Map.of(
            "add-role", "role-add",
            "delete-role", "role-delete",
            "list-roles", "role-list",
            "list-members", "member-list",
            "list-alarms", "alarm-get",
            "disarm", "alarm-deactivate");

    private RetiredSteps() {}

    /** Returns a line of an etcd schedule with today's names of {@code maintain}, in its step and its recording. */
    public static String renamed(String line) {
        return MAINTENANCE
                .matcher(line)
                .replaceAll(found -> "$1" + OPERATIONS.getOrDefault(found.group(2), found.group(2)));
    }

    /**
     * Returns the step that does what remains of a retired one; empty for any other. One step stands for one, so that
     * the numbers of the others stay the same.
     *
     * @param step its words, separated by single spaces
     */
    public static Optional<String> successor(String step) {
        Matcher restart = HANDOVER.matcher(step);
        if (restart.matches()) {
            return Optional.of(restart.group(1));
        }
        return CHECK.matcher(step).matches() ? Optional.of("settle") : Optional.empty();
    }

    /** Returns whether a retired step did something to the cluster that its successor does not. */
    public static boolean acts(String step) {
        return !step.equals(INVARIANTS);
    }
}
