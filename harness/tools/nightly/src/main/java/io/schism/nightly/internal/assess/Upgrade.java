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
 * @param from the older version
 * @param to the newer version
 * @param start the value of {@code --binary} or {@code --image} that selects the older build
 * @param settings what a rehearsal sets, so that the {@code upgrade} fault installs the newer build
 * @param noUpgrade why the versions do not support the upgrade; empty if they do
 * @param noRollback the same for the way back
 * @param flags the number of the user's flags
 */
public record Upgrade(
        String from,
        String to,
        String start,
        Map<String, String> settings,
        String noUpgrade,
        String noRollback,
        int flags,
        List<RejectedFlag> rejected) {
    public Upgrade {
        // Sorted, because the plan's digest depends on the order.
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
        rejected = List.copyOf(rejected);
    }

    /** Returns the flags with which the newer version does not start. */
    public List<RejectedFlag> rejectedByNewer() {
        return rejected.stream().filter(flag -> flag.version().equals(to)).toList();
    }

    /** Says, in one clause for each, which flags are rejected and what the runs do about them. */
    public List<String> describeFlags() {
        List<String> clauses = new ArrayList<>();
        if (rejectedByNewer().isEmpty()) {
            clauses.add(
                    flags == 0
                            ? "you set no flag that " + to + " could reject"
                            : to + " accepts your " + Formats.count(flags, "flag"));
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
