package io.schism.etcd.internal.bugs;

import static io.schism.api.bugs.KnownBug.entry;

import io.schism.api.bugs.Ceiling;
import io.schism.api.bugs.KnownBug;
import io.schism.api.bugs.KnownBug.Requirement;
import io.schism.api.bugs.KnownBugs.Recognizable;
import io.schism.api.bugs.Signature;
import io.schism.api.bugs.Symptom;
import java.util.List;
import java.util.Map;

/** The known bugs of the gRPC proxy and of kine. Default runs show them, so none needs a plan. */
public final class ServerBugs {
    private static final String ETCD = "--system etcd --binary 3.7 --workload store --time-limit 60s";
    private static final Map<String, String> PROXIED = Map.of("proxy", "grpc");

    /** The release in which the bugs were found. Another one is not assumed to have them. */
    private static final String KINE_RELEASE = "0.17.8";

    /** The operations of the run in which the ceilings were measured. */
    private static final long KINE_OPERATIONS = 8_149;

    private static final String KINE = "--system kine --workload store --time-limit 60s";
    private static final String KINE_CONTROL =
            "--system etcd --binary 3.7 --nodes 1 --workload store --faults none --time-limit 30s";
    private static final String POWER =
            "--system kine --workload kubernetes --faults power --fault-interval 4s --time-limit 14s";
    private static final Requirement NEEDS_KINE =
            Requirement.described("kine 0.17.8 (schism fetch kine 0.17.8), and etcd 3.7 for the control run");

    public static final List<KnownBug> OF_PROXY = List.of(entry(
                    "grpc-proxy-lost-backlog", "etcd 3.7.5, grpc-proxy", "none")
            .breaks("a watch delivers every event", """
                            When two watches cover the same keys and one has over 1,000 revisions to catch up on, the proxy \
                            silently drops its backlog after the first batch. It mistakes the revision in that batch's \
                            header for the watch's position, and treats the watch as current""")
            .recognizedBy(Signature.of(ServerSymptom.SKIPPED_BACKLOG, PROXIED).seenIn("3.7"))
            .reproduction(ETCD + " --set proxy=grpc")
            .control(ETCD)
            .reproduced(4, 4, 130));

    /** The bugs of kine, in the order in which a violation is compared with them. */
    public static final List<KnownBug> OF_KINE = List.of(
            entry("kine-revision-reused", "kine 0.17.8 on SQLite, default synchronous=NORMAL", "power failure")
                    .requires(Requirement.described("kine 0.17.8 (schism fetch kine 0.17.8)"))
                    .breaks("durability", """
                            SQLite's log may still be unsynced when kine responds to a write. After a power failure the write \
                            is gone, and another change gets its revision""")
                    .recognizedBy(Signature.of(ServerSymptom.ROLLBACK, Map.of("synchronous", "normal"))
                            .seenIn(KINE_RELEASE)
                            .upTo(Ceiling.rate(767, 1_180)))
                    .reproduction(POWER)
                    .control(POWER + " --set synchronous=full")
                    .reproduced(1, 1, 77),
            kine(
                            "kine-lost-put",
                            ServerSymptom.DROPPED_PUT,
                            Ceiling.rate(11, KINE_OPERATIONS),
                            "an acknowledged put is written",
                            """
                    Of two writes that race on one key, a put can report success and leave no trace, because kine \
                    implements it as a conditional update and ignores whether the condition held""")
                    .reproduced(4, 5, 100),
            kine(
                            "kine-unguarded-delete",
                            ServerSymptom.UNGUARDED_DELETE,
                            Ceiling.rate(5, KINE_OPERATIONS),
                            "a transaction without comparisons succeeds",
                            "A transaction that reads and deletes a key returns one response for its two steps, and can fail without deleting the key")
                    .reproduced(2, 5, 117),
            kine(
                            "kine-txn-wrong-key",
                            ServerSymptom.TXN_ON_ONE_KEY,
                            Ceiling.rate(3, KINE_OPERATIONS),
                            "a transaction acts on the keys that it names",
                            """
                    Transactions are recognized by their outline and executed on a single key. If the comparison and a \
                    step name different keys, the wrong key is compared, written or read""")
                    .reproduced(3, 5, 94),
            kine(
                            "kine-stuck-progress",
                            ServerSymptom.OLD_CURRENT_REVISION,
                            Ceiling.rate(1, KINE_OPERATIONS),
                            "watch progress reaches the current revision",
                            "Progress notifications and some responses report an old revision until the next write")
                    .reproduced(5, 5, 106),
            kine(
                            "kine-watch-filters-ignored",
                            ServerSymptom.IGNORED_FILTER,
                            Ceiling.rate(44, KINE_OPERATIONS),
                            "a watch delivers only the requested events",
                            "A watch with the NOPUT or NODELETE filter is accepted, and delivers both types of events")
                    .reproduced(5, 5, 106),
            kine(
                            "kine-txn-prev-kv",
                            ServerSymptom.TXN_PREV_KV,
                            Ceiling.rate(2, KINE_OPERATIONS),
                            "a write returns prev_kv if asked to",
                            """
                    A guarded update ignores prev_kv, and a guarded delete that asks for it returns the revision of a \
                    later read instead of its own""")
                    .reproduced(3, 10, 96),
            kine(
                            "kine-delete-missing-key",
                            ServerSymptom.DELETE_OF_MISSING_KEY,
                            Ceiling.rate(1, KINE_OPERATIONS),
                            "a transaction succeeds exactly if its comparison holds",
                            """
                    A delete that is guarded by mod_revision = 0 fails for a deleted key. A \
                    guarded delete of a key that never existed succeeds and reports one deletion""")
                    .reproduced(1, 5, 94));

    /** A nil pointer dereference. It has no reproduction, because triggers of server crashes are not published. */
    public static final Recognizable KINE_PANIC = new Recognizable(
            "kine-panic",
            Signature.of(CrashSymptom.KINE_NIL_POINTER, Map.of()).seenIn(KINE_RELEASE),
            "keep kine under a supervisor that restarts it");

    private ServerBugs() {}

    private static KnownBug.Builder kine(
            String name, Symptom symptom, Ceiling ceiling, String guarantee, String mechanism) {
        return entry(name, "kine 0.17.8 on SQLite", "none")
                .requires(NEEDS_KINE)
                .breaks(guarantee, mechanism)
                .recognizedBy(
                        Signature.of(symptom, Map.of()).seenIn(KINE_RELEASE).upTo(ceiling))
                .reproduction(KINE)
                .control(KINE_CONTROL);
    }

    /** Replaces the workaround that is derived from the control run where that run tests etcd instead of kine. */
    public static Recognizable withKineWorkaround(Recognizable bug) {
        return switch (bug.id()) {
            case "kine-revision-reused" -> bug;
            case "kine-watch-filters-ignored" ->
                new Recognizable(bug.id(), bug.signature(), "filter events in the client");
            case "kine-stuck-progress" ->
                new Recognizable(bug.id(), bug.signature(), "write any key, which refreshes the revision");
            default ->
                new Recognizable(bug.id(), bug.signature(), "write only with the transactions that Kubernetes sends");
        };
    }
}
