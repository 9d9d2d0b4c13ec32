package io.schism.etcd.internal.bugs;

import io.schism.api.bugs.KnownBug;
import io.schism.api.bugs.KnownBugs.Recognizable;
import io.schism.api.bugs.Signature;
import java.util.List;
import java.util.Map;

/** The known bugs of the newest jetcd release. Each has a report in {@code docs/found}. */
public final class JetcdBugs {
    /** The release in which the bugs were found. A newer one is not assumed to have them. */
    private static final String RELEASE = "0.8.7";

    private static final String CONTROL = "--system etcd --binary 3.7 --workload application --time-limit 60s";

    public static final List<KnownBug> ALL = List.of(
            entry("jetcd-two-lock-holders", "pause of a follower, reset of its clients", JetcdSymptom.LOCK_KEY_DELETED)
                    .breaks("mutual exclusion", """
                            A client waits for a lock at a member that stalls, loses its connection, retries at \
                            another member and acquires the lock. The first member then cleans up after the abandoned \
                            call and deletes the key that both calls share, so the next client acquires the lock too""")
                    .reproduced(5, 5, 88),
            entry("jetcd-orphaned-lock-key", "kill -9 of the leader", JetcdSymptom.KEY_LEFT_BEHIND)
                    .breaks("a failed lock or campaign call leaves no key", """
                            The member at which a call waits dies, and the call fails, but nothing deletes its key. \
                            While the lease is kept alive, the caller comes to hold the lock without knowing it""")
                    .reproduced(5, 5, 88),
            entry("jetcd-watch-loses-backlog", "reset of client connections", JetcdSymptom.BACKLOG_SKIPPED)
                    .breaks("a resumed watch delivers every event", """
                            When a watch is confirmed, jetcd moves its resume revision to the member's current \
                            revision. If the connection breaks before the older events arrive, they are skipped""")
                    .reproduced(5, 5, 88),
            entry("jetcd-watch-early-event", "reset of client connections", JetcdSymptom.RESUMED_TOO_EARLY)
                    .breaks("a watch delivers no event from before its start", """
                            If a watch has no start revision and no event yet, jetcd resumes it at the revision of its \
                            confirmation instead of the next, so it can deliver a write from before the watch began""")
                    .reproduced(5, 5, 88));

    private JetcdBugs() {}

    /** Gives a bug of jetcd its own workaround, because the one derived from the control run is not to use jetcd. */
    public static Recognizable withWorkaround(Recognizable bug) {
        return bug.signature().symptom() instanceof JetcdSymptom symptom
                ? new Recognizable(bug.id(), bug.signature(), symptom.workaround)
                : bug;
    }

    private static KnownBug.Builder entry(String name, String fault, JetcdSymptom symptom) {
        return KnownBug.entry(name, "jetcd " + RELEASE + ", etcd 3.7", fault)
                .recognizedBy(Signature.of(symptom, Map.of("jetcd", RELEASE)))
                .reproduction(CONTROL + " --set client=jetcd")
                .control(CONTROL);
    }
}
