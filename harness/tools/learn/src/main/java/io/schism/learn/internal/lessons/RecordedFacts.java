package io.schism.learn.internal.lessons;

import io.schism.base.spi.json.Json;
import io.schism.checkers.UsageException;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.core.spi.run.LockStepService.Call;
import io.schism.core.spi.run.LockStepService.Moment;
import io.schism.learn.internal.lessons.Mark.Kind;
import io.schism.learn.internal.lessons.Recordings.Recorded;
import io.schism.results.spi.run.RecordedCall.Ending;
import io.schism.results.spi.store.StoredJson;
import io.schism.results.spi.viewer.ViewerRecording.Member;
import io.schism.results.spi.viewer.ViewerRecording.Trace;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Follows the recording of a schedule, and names what is true after each step, such as {@code n1.role=leader}. A lesson
 * draws these facts, and its claims are checked against them. Not thread-safe.
 */
final class RecordedFacts {
    /** The value of a missing key or an empty list. */
    static final String NONE = "none";

    private static final double NANOS_PER_SECOND = 1e9;

    private final Commentary commentary;
    private final Recorded recorded;
    private final Trace trace;
    private final List<ClientCall> calls = new ArrayList<>();
    private final Map<String, String> entryNames = new TreeMap<>();
    private final Map<String, Member> members = new TreeMap<>();
    private final Map<String, Entry> keys = new HashMap<>();
    private final Map<Long, Lease> leases = new HashMap<>();
    private final Map<String, Mark> paused = new HashMap<>();

    /** The client that last opened a watch, by node. */
    private final Map<String, String> watchers = new HashMap<>();

    private Optional<String> backup = Optional.empty();

    /** A lease, and the time of its grant or last renewal in seconds. */
    private record Lease(long ttl, double since) {}

    /** The part of a recording's JSON that has the members. */
    private record Traced(Trace trace) {}

    RecordedFacts(Commentary commentary, Recorded recorded) {
        this.commentary = commentary;
        this.recorded = recorded;
        trace = Json.read(StoredJson.line(recorded.run()), Traced.class)
                .orElseThrow()
                .trace();
    }

    /** Returns the calls that clients have sent so far. */
    List<ClientCall> calls() {
        return List.copyOf(calls);
    }

    /** Returns the names that marks have given to log entries so far, by {@code INDEX/TERM}. */
    Map<String, String> entryNames() {
        return new TreeMap<>(entryNames);
    }

    /**
     * Returns the facts before the first step, and after each. Must be called only once.
     *
     * @throws UsageException if a mark contradicts the recording
     */
    List<Map<String, String>> all() {
        List<Map<String, String>> facts = new ArrayList<>();
        for (int step = 0; step <= commentary.steps().size(); step++) {
            facts.add(after(step));
        }
        return facts;
    }

    private Map<String, String> after(int step) {
        Moment moment = recorded.moments().get(step);
        double now = moment.clock() / NANOS_PER_SECOND;
        String client = commentary.marks(Kind.CLIENT, step).stream()
                .map(Mark::subject)
                .findFirst()
                .orElse("");
        followPauses(step, client);
        followMembers(step);
        followCalls(step, client, now);

        Map<String, String> facts = new TreeMap<>();
        if (recorded.moments().stream().anyMatch(any -> any.clock() > 0)) {
            facts.put("time", number(now));
        }
        paused.keySet().forEach(name -> facts.put(name + ".paused", "yes"));
        members.values().forEach(member -> addMember(member, moment, facts));
        if (commentary.words(step).equals(List.of("backup"))) {
            Member newest = Collections.max(members.values(), Comparator.comparingLong(Member::commit));
            backup = Optional.of(namesUpTo(newest, newest.lastIndex()));
        }
        backup.ifPresent(log -> facts.put("backup.log", log));
        addKeys(now, facts);
        addClients(step, now, facts);
        return facts;
    }

    private void followPauses(int step, String client) {
        List<String> words = commentary.words(step);
        // A message may arrive while its sender is paused.
        String actor = words.size() < 2 ? "" : words.get(words.get(0).equals("deliver") ? 3 : 1);
        paused.forEach((name, mark) -> {
            if (name.equals(client) || name.equals(actor)) {
                throw mark.error(name + " acts in step " + step + "; add #: resume " + name + " above it");
            }
        });
        commentary.marks(Kind.PAUSE, step).forEach(mark -> paused.put(mark.subject(), mark));
        commentary.marks(Kind.RESUME, step).forEach(mark -> paused.remove(mark.subject()));
    }

    private void followMembers(int step) {
        trace.members().forEach(member -> members.putIfAbsent(member.name(), member));
        for (var event : trace.steps()) {
            if (event.state() != null && stepAt(event.time()) == step) {
                members.put(event.member(), event.state());
            }
        }
        for (Mark mark : commentary.marks(Kind.ENTRY, step)) {
            Member member = members.get(mark.arguments().get(1));
            if (member == null) {
                throw mark.error("there is no such node; use one of " + members.keySet());
            }
            List<String> names = List.of(mark.subject().split(","));
            for (int i = 0; i < names.size(); i++) {
                entryNames.put(entryId(member, member.lastIndex() - names.size() + 1 + i), names.get(i));
            }
        }
    }

    private void followCalls(int step, String client, double now) {
        List<String> words = commentary.words(step);
        if (words.contains("changes")) {
            watchers.put(words.get(1), client);
        }
        for (Call call : recorded.calls()) {
            if (stepAt(call.from()) == step) {
                if (!ClientCall.isOfStore(call)) {
                    calls.add(ClientCall.ofList(client, call));
                } else if (!(ClientCall.requestOf(call) instanceof Changes watch)) {
                    calls.add(ClientCall.ofStore(client, call));
                } else if (watch.watched() != null) { // a watch of all keys is the checker's
                    calls.add(ClientCall.ofStore(watchers.getOrDefault(call.node(), ""), call));
                }
            }
            if (call.ending() == Ending.OK && stepAt(call.to()) == step && ClientCall.isOfStore(call)) {
                followStore(ClientCall.responseOf(call), now);
            }
        }
    }

    /** The keys are those that the servers' watches deliver, so they show an expiry when it really happens. */
    private void followStore(StoreResponse response, double now) {
        if (response instanceof WatchResponse events) {
            events.changes()
                    .forEach(entry -> keys.merge(
                            entry.key(), entry, BinaryOperator.maxBy(Comparator.comparingLong(Entry::modRevision))));
        } else if (response instanceof LeaseResponse lease) {
            leases.put(lease.lease(), new Lease(lease.seconds(), now));
        }
    }

    private void addMember(Member member, Moment moment, Map<String, String> facts) {
        String name = member.name();
        List<String> reached = members.keySet().stream()
                .filter(other -> !other.equals(name) && !moment.down().contains(other))
                .filter(other -> !moment.cut().contains(List.of(name, other)))
                .toList();
        facts.put(name + ".role", moment.down().contains(name) ? "down" : member.role());
        facts.put(name + ".term", Long.toString(member.term()));
        facts.put(name + ".votes", join(member.votes()));
        facts.put(name + ".reaches", join(reached));
        facts.put(name + ".log", namesUpTo(member, member.lastIndex()));
        facts.put(name + ".committed", namesUpTo(member, member.commit()));
        if (member.synced() != null) {
            facts.put(name + ".synced", namesUpTo(member, member.synced()));
        }
    }

    private void addKeys(double now, Map<String, String> facts) {
        keys.values().stream()
                .mapToLong(Entry::modRevision)
                .max()
                .ifPresent(last -> facts.put("revision", Long.toString(last)));
        keys.forEach((key, entry) -> {
            facts.put(key, ClientCall.valueOf(entry));
            facts.put(key + ".revision", Long.toString(entry.modRevision()));
            Lease lease = entry.deleted() ? null : leases.get(entry.lease());
            if (lease != null) {
                facts.put(key + ".ttl", Long.toString(lease.ttl()));
                facts.put(key + ".remaining", number(Math.max(0, lease.since() + lease.ttl() - now)));
            }
        });
        long total = 0;
        for (Mark mark : commentary.marks(Kind.DRAW)) {
            for (String key : mark.arguments().subList(1, mark.arguments().size())) {
                String value = facts.computeIfAbsent(key, missing -> NONE);
                if (mark.subject().equals("account")) {
                    if (!value.matches(NONE + "|-?\\d{1,15}")) {
                        throw mark.error("the account " + key + " holds " + value + "; write whole numbers to it");
                    }
                    total += value.equals(NONE) ? 0 : Long.parseLong(value);
                    facts.put("total", Long.toString(total));
                }
            }
        }
    }

    private void addClients(int step, double now, Map<String, String> facts) {
        for (ClientCall call : calls) {
            String client = call.client().isEmpty() ? "client" : call.client();
            boolean completed = call.to() >= 0 && stepAt(call.to()) <= step;
            facts.put(client + ".outcome", completed ? call.outcome() : "pending");
            if (completed) {
                call.learned().forEach((key, value) -> facts.put(client + "." + key, value));
            }
        }
        for (Mark clock : commentary.marks(Kind.CLOCK)) {
            double start = Double.parseDouble(clock.arguments().get(1));
            double speed = Double.parseDouble(clock.arguments().get(2));
            facts.put(clock.subject() + ".clock", number(start + speed * now));
        }
    }

    private String namesUpTo(Member member, long last) {
        return join(LongStream.rangeClosed(1, last)
                .boxed()
                .flatMap(index -> Stream.ofNullable(entryNames.get(entryId(member, index))))
                .toList());
    }

    private static String entryId(Member member, long index) {
        return index + "/" + member.termAt(index);
    }

    private static long stepAt(long time) {
        return TimeUnit.NANOSECONDS.toSeconds(time);
    }

    private static String number(double value) {
        return BigDecimal.valueOf(value)
                .setScale(2, RoundingMode.HALF_UP)
                .stripTrailingZeros()
                .toPlainString();
    }

    /** Returns a list as the value of a fact. */
    static String join(List<?> values) {
        return values.isEmpty() ? NONE : values.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
