package io.schism.nightly.internal.assess;

import io.schism.api.spi.system.UpgradePaths.RejectedFlag;
import io.schism.base.spi.text.Formats;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The upgrade between the two builds of a target, as it was found before any run. Immutable.
 *
 * @param from the older version; its image, if the versions are unknown or equal
 * @param to the same for the newer one
 * @param start the value of {@code --binary} or {@code --image} that selects the older build
 * @param settings what a rehearsal sets, so that the {@code upgrade} fault installs the newer build
 * @param noUpgrade why the versions do not support the upgrade; empty if they do
 * @param noRollback the same for the way back
 * @param flags the number of the user's flags about which both builds were asked
 * @param unchecked what could not be checked before the runs, each with the reason
 */
public record Upgrade(
        String from,
        String to,
        String start,
        Map<String, String> settings,
        String noUpgrade,
        String noRollback,
        int flags,
        List<RejectedFlag> rejected,
        List<String> unchecked) {
    public Upgrade {
        // Sorted, because the plan's digest depends on the order.
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
        rejected = List.copyOf(rejected);
        unchecked = List.copyOf(unchecked);
    }

    /** Creates an upgrade of which no check has failed. */
    public Upgrade(
            String from,
            String to,
            String start,
            Map<String, String> settings,
            String noUpgrade,
            String noRollback,
            int flags,
            List<RejectedFlag> rejected) {
        this(from, to, start, settings, noUpgrade, noRollback, flags, rejected, List.of());
    }

    /** Names both builds, as in {@code from 3.5.37 to 3.6.18}. */
    public String describe() {
        return "from " + from + " to " + to;
    }

    /**
     * Returns what rules the upgrade out before any run, each with its remedy.
     *
     * @param deployed whether the flags are those of the user's servers. Otherwise they are mere settings, which Schism
     *     spells as each version requires.
     */
    public List<String> obstacles(boolean deployed) {
        List<String> blocking = rejectedByNewer().stream()
                .filter(flag -> flag.replacement().isEmpty() || deployed)
                .map(flag -> flag.flag() + (flag.replacement().isEmpty() ? "" : " (now " + flag.replacement() + ")"))
                .toList();
        List<String> obstacles = new ArrayList<>();
        if (!noUpgrade.isEmpty()) {
            obstacles.add(noUpgrade);
        }
        if (!blocking.isEmpty()) {
            obstacles.add(
                    to + " rejects " + String.join(", ", blocking) + "; change your configuration before you upgrade");
        }
        return obstacles;
    }

    /**
     * Returns this upgrade for a deployment whose flags no run can rename or drop, so that a rejected one rules it out.
     * The older version runs with the file, so what it seems to reject as well was misread.
     */
    public Upgrade withFixedFlags() {
        List<RejectedFlag> removed = rejectedByNewer().stream()
                .filter(flag -> rejected.stream()
                        .noneMatch(other ->
                                other.version().equals(from) && other.flag().equals(flag.flag())))
                .toList();
        List<String> obstacles =
                new Upgrade(from, to, start, settings, noUpgrade, noRollback, flags, removed).obstacles(true);
        return new Upgrade(
                from,
                to,
                start,
                settings,
                String.join("; also, ", obstacles),
                noRollback,
                rejected.isEmpty() ? flags : 0,
                List.of(),
                unchecked);
    }

    private List<RejectedFlag> rejectedByNewer() {
        return rejected.stream().filter(flag -> flag.version().equals(to)).toList();
    }

    /** Says, in one clause for each, which flags are rejected and what the runs do about them. */
    public List<String> describeFlags() {
        List<String> clauses = new ArrayList<>();
        if (flags > 0 && rejectedByNewer().isEmpty()) {
            clauses.add(to + " accepts your " + Formats.count(flags, "flag"));
        }
        for (RejectedFlag flag : rejected) {
            clauses.add(flag.version() + " rejects " + flag.flag()
                    + (flag.replacement().isEmpty()
                            ? "; the runs go without it"
                            : "; the runs give it " + flag.replacement() + " instead"));
        }
        return clauses;
    }
}
