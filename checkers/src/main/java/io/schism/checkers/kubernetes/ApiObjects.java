package io.schism.checkers.kubernetes;

import io.schism.checkers.Amounts;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Evidence;
import io.schism.checkers.Findings;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Literal;
import io.schism.checkers.history.Operation;
import io.schism.checkers.watch.KnownChanges;
import io.schism.checkers.watch.KnownChanges.Before;
import io.schism.checkers.watch.Watch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks the storage guarantees that the Kubernetes API server relies on: objects change only through conditional
 * writes, a list is a snapshot at its revision, and a list-and-watch cache matches that snapshot.
 *
 * <p>Operation values are maps:
 *
 * <ul>
 *   <li>{@code create}, {@code update} and {@code delete} complete {@code ok} with {@code key}, a unique {@code value}
 *       (except for a delete) and {@code revision}. Updates and deletes also have {@code expected}, the mod_revision of
 *       the object that they replaced. They {@code fail} if the precondition does not hold. A {@code create} with
 *       {@code life} attaches a lease with at least that TTL, in milliseconds; clients never delete such an object.
 *   <li>{@code list} completes {@code ok} with its revision in {@code at} and with {@code objects} by key.
 *   <li>{@code watch} and {@code cached-list} hold a segment of a watch in the format of {@link Watch}. A
 *       {@code cached-list} that has caught up also has {@code at} and the cached {@code objects}.
 * </ul>
 *
 * <p>The anomalies are {@code stale-list}, {@code incomplete-list}, {@code mixed-list} (an object from a later
 * revision), {@code stale-cache}, {@code missed-event}, {@code early-bookmark}, {@code repeated-event},
 * {@code wrong-event}, {@code lost-update}, {@code double-create}, {@code failed-write-applied} and {@code lease-expired-early}.
 * Ignores the budget.
 */
public final class ApiObjects implements Checker {
    private static final String NAME = "kubernetes";
    /** Maps watch guarantees to the anomaly names that Kubernetes users know. */
    private static final Map<String, String> NAMES = Map.of(
            "bookmarkable", "early-bookmark",
            "reliable", "missed-event",
            "resumable", "missed-event",
            "unique", "repeated-event");

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        History watches = History.of(
                history.operations().stream().map(ApiObjects::asWatched).toList());
        CheckResult watch = renamed(history, new Watch().check(watches, budget));
        CheckResult objects = new Pass(history, watches).run();
        // A missed event explains a stale cache, so it comes first.
        boolean lists = watch.verdict() == Verdict.VALID;
        return CheckResult.compose(NAME, lists ? List.of(objects, watch) : List.of(watch, objects));
    }

    /** Converts an operation to the format of {@link Watch}. */
    private static Operation asWatched(Operation operation) {
        String f =
                switch (operation.f()) {
                    case "create", "update" -> "put";
                    case "cached-list" -> "watch";
                    default -> operation.f();
                };
        return new Operation(
                operation.index(),
                operation.time(),
                operation.process(),
                operation.type(),
                f,
                operation.key(),
                operation.value(),
                operation.error(),
                operation.node(),
                operation.declaredErrorKind());
    }

    private static CheckResult renamed(History history, CheckResult watch) {
        List<Evidence> evidence = new ArrayList<>();
        for (Evidence each : watch.evidence()) {
            boolean late = each.title().equals("reliable") && cameLater(history, each);
            String title = late ? "early-bookmark" : NAMES.getOrDefault(each.title(), "wrong-event");
            String description =
                    each.contradiction().substring(each.contradiction().indexOf(": ") + 2);
            String sentence = label(title) + description + (late ? ", which it delivered later" : "");
            evidence.add(new Evidence(title, sentence, sentence, each.operations(), each.details(), each.drawing()));
        }
        String reason = evidence.isEmpty()
                ? watch.reason()
                : watch.reason()
                        .replace(
                                watch.evidence().get(0).contradiction(),
                                evidence.get(0).contradiction());
        return new CheckResult("watches", watch.verdict(), reason, watch.details(), evidence, List.of());
    }

    /** Returns the prefix of a violation message, such as {@code "Stale list: "}. */
    private static String label(String title) {
        return Character.toUpperCase(title.charAt(0)) + title.substring(1).replace('-', ' ') + ": ";
    }

    /** Returns whether the same client received the missing event later. */
    private static boolean cameLater(History history, Evidence missing) {
        Operation watched = missing.operations().get(missing.operations().size() - 1);
        return missing.details().get("revisions") instanceof List<?> revisions
                && history.operations().stream()
                        .filter(later -> later.process() == watched.process() && later.index() > watched.index())
                        .flatMap(later -> events(later).stream())
                        .anyMatch(event -> revisions.contains(event.get("revision")));
    }

    /** Returns the events of a watch completion, in order. */
    private static List<Map<?, ?>> events(Operation operation) {
        List<Map<?, ?>> all = new ArrayList<>();
        if (operation.value() instanceof Map<?, ?> value && value.get("responses") instanceof List<?> responses) {
            for (Object response : responses) {
                if (response instanceof Map<?, ?> map && map.get("events") instanceof List<?> events) {
                    events.forEach(event -> all.add((Map<?, ?>) event));
                }
            }
        }
        return all;
    }

    /** Checks lists, writes and leases. Watches are checked by {@link Watch}. */
    private static final class Pass {
        /** Stands for a revision that no client observed. */
        private static final long UNSEEN = Long.MAX_VALUE;

        private final History history;
        private final Findings findings = new Findings("objects");
        private final KnownChanges known;
        private final Map<Object, Long> written;
        /** Maps each history index to the highest revision that any client had observed before that operation. */
        private final long[] told;

        private long lists;
        private long cachedLists;
        private long writes;

        Pass(History history, History watches) {
            this.history = history;
            this.known = KnownChanges.of(watches);
            this.written = known.written();
            this.told = new long[history.size()];
        }

        CheckResult run() {
            long highest = 0;
            for (int i = 0; i < history.size(); i++) {
                Operation operation = history.get(i);
                told[i] = highest;
                if (!operation.ofClient() || !(operation.value() instanceof Map<?, ?> value)) {
                    continue;
                }
                if (operation.type() == Operation.Type.OK) {
                    judge(i, operation, value);
                    highest = Math.max(highest, Math.max(number(value, "revision"), number(value, "at")));
                } else if (operation.type() == Operation.Type.FAIL) {
                    refused(i, operation, value);
                }
            }
            vanished();
            Map<String, @Nullable Object> details = new LinkedHashMap<>();
            details.put("lists", lists);
            details.put("cachedLists", cachedLists);
            details.put("writes", writes);
            return findings.result(
                    details,
                    lists + cachedLists == 0 ? "no list succeeded" : null,
                    "no violation in " + Amounts.count(lists, "list") + ", " + Amounts.count(cachedLists, "cached list")
                            + " and " + Amounts.count(writes, "conditional write"));
        }

        private void judge(int place, Operation operation, Map<?, ?> value) {
            switch (operation.f()) {
                case "create", "update", "delete" -> written(place, operation, value);
                case "list", "cached-list" -> {
                    if (value.get("objects") instanceof Map<?, ?> objects) {
                        listed(place, operation, value, objects);
                    }
                }
                default -> {
                    // Watches are checked separately.
                }
            }
        }

        private void listed(int place, Operation operation, Map<?, ?> value, Map<?, ?> objects) {
            boolean cached = operation.f().equals("cached-list");
            cachedLists += cached ? 1 : 0;
            lists += cached ? 0 : 1;
            long at = number(value, "at");
            String who = (cached ? "cached list " : "list ") + operation.origin();
            long due = told[history.pairOf(place)];
            if (at < due) {
                findings.add(
                        cached ? "stale-cache" : "stale-list",
                        label(cached ? "stale-cache" : "stale-list") + who + " returned revision " + at
                                + Amounts.at(operation.time()) + ", but revision " + due
                                + " had been returned before the request was sent",
                        shown(place, value, Set.of()),
                        Map.of("revision", at));
            }
            Set<String> keys = new TreeSet<>(known.keys());
            objects.keySet().forEach(key -> keys.add(String.valueOf(key)));
            for (String key : keys) {
                Object found = objects.get(key);
                Before before = known.before(key, at + 1, found == null ? UNSEEN : written.getOrDefault(found, UNSEEN));
                if (!before.known() || Objects.equals(before.value(), found)) {
                    continue;
                }
                boolean newer = found != null && written.getOrDefault(found, 0L) > at;
                String title = cached
                        ? "stale-cache"
                        : found == null ? "incomplete-list" : newer ? "mixed-list" : "stale-list";
                findings.add(
                        title,
                        label(title) + who + " returned " + object(key, found) + " for revision " + at
                                + Amounts.at(operation.time()) + "; expected " + object(key, before.value())
                                + (before.value() == null ? "" : " (mod_revision=" + before.revision() + ")"),
                        shown(place, value, Set.of(key)),
                        Map.of("revision", at, "key", key));
                return;
            }
        }

        private static String object(String key, @Nullable Object value) {
            return value == null ? "no " + key : key + "=" + Literal.of(value);
        }

        private void written(int place, Operation operation, Map<?, ?> value) {
            writes++;
            long revision = number(value, "revision");
            String key = String.valueOf(value.get("key"));
            long due = told[history.pairOf(place)];
            String request = operation.f() + " " + key + " " + operation.origin();
            String acknowledged = " returned revision " + revision + Amounts.at(operation.time());
            if (revision <= due) {
                add(
                        "lost-update",
                        place,
                        request + acknowledged + ", but revision " + due
                                + " had been returned before the request was sent",
                        revision);
            }
            boolean create = operation.f().equals("create");
            Before before = known.before(key, revision, create ? UNSEEN : number(value, "expected"));
            if (!before.known()) {
                return;
            }
            if (create) {
                if (before.value() != null) {
                    add(
                            "double-create",
                            place,
                            request + acknowledged + ", but the key already existed (mod_revision=" + before.revision()
                                    + ")",
                            revision);
                }
            } else if (before.value() == null || before.revision() != number(value, "expected")) {
                add(
                        "lost-update",
                        place,
                        request + " required mod_revision=" + number(value, "expected") + " and" + acknowledged
                                + ", but "
                                + (before.value() == null
                                        ? "the key had been deleted"
                                        : "the store held " + object(key, before.value()) + " (mod_revision="
                                                + before.revision() + ")"),
                        revision);
            }
        }

        /** Checks that a failed write, whether rejected or never sent, changed nothing. */
        private void refused(int place, Operation operation, Map<?, ?> value) {
            Object wanted = value.get("value");
            Long revision = wanted == null ? null : written.get(wanted);
            if (revision != null) {
                add(
                        "failed-write-applied",
                        place,
                        operation.f() + " " + object(String.valueOf(value.get("key")), wanted) + " "
                                + operation.origin() + " failed"
                                + (operation.error() == null ? "" : " (" + operation.error() + ")")
                                + Amounts.at(operation.time()) + ", but appears at revision " + revision,
                        revision);
            }
        }

        private void add(String title, int place, String sentence, long revision) {
            findings.add(
                    title,
                    label(title) + sentence,
                    List.of(history.get(history.pairOf(place)), history.get(place)),
                    Map.of("revision", revision));
        }

        /** Checks that leased objects live for their whole TTL. Skipped if the history has a clock fault. */
        private void vanished() {
            if (history.operations().stream()
                    .anyMatch(
                            operation -> !operation.ofClient() && operation.f().equals("clock"))) {
                return;
            }
            Map<String, TreeSet<Long>> ends = new HashMap<>();
            Map<String, Long> toldOf = new HashMap<>();
            for (Operation operation : history.operations()) {
                events(operation).stream()
                        .filter(event -> "delete".equals(event.get("type")))
                        .forEach(event -> {
                            String key = String.valueOf(event.get("key"));
                            long revision = number(event, "revision");
                            ends.computeIfAbsent(key, each -> new TreeSet<>()).add(revision);
                            toldOf.merge(key + "@" + revision, operation.time(), Math::min);
                        });
            }
            for (int i = 0; i < history.size(); i++) {
                Operation operation = history.get(i);
                if (operation.type() != Operation.Type.OK
                        || !(operation.value() instanceof Map<?, ?> value)
                        || number(value, "life") == 0) {
                    continue;
                }
                String key = String.valueOf(value.get("key"));
                Long end = ends.getOrDefault(key, new TreeSet<>()).higher(number(value, "revision"));
                long until = history.get(history.pairOf(i)).time() + number(value, "life") * 1_000_000;
                if (end != null && toldOf.getOrDefault(key + "@" + end, until) < until) {
                    add(
                            "lease-expired-early",
                            i,
                            key + " was deleted at revision " + end + ", when its lease had at least "
                                    + Amounts.duration(until - toldOf.getOrDefault(key + "@" + end, until))
                                    + " of its TTL left",
                            end);
                }
            }
        }

        /** Returns the invocation and completion of a list, reduced to these keys. */
        private List<Operation> shown(int place, Map<?, ?> value, Set<String> keys) {
            Operation whole = history.get(place);
            Map<String, @Nullable Object> part = new LinkedHashMap<>();
            part.put("at", value.get("at"));
            Map<String, @Nullable Object> objects = new LinkedHashMap<>();
            if (value.get("objects") instanceof Map<?, ?> all) {
                keys.forEach(key -> objects.put(key, all.get(key)));
            }
            part.put("objects", objects);
            return List.of(history.get(history.pairOf(place)), whole.withKeyAndValue(whole.key(), part));
        }

        private static long number(Map<?, ?> value, String field) {
            return value.get(field) instanceof Long number ? number : 0;
        }
    }
}
