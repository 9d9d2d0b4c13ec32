package io.schism.distribution;

import io.schism.base.spi.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.ObjectMapper;

/**
 * Recomputes the summary numbers of a three-node {@code store} run from its raw files, by brute force and without using
 * any Schism class. It handles only the cases that occur in the recorded test run; for example, clients never pause for
 * a second. Times are in seconds.
 */
final class NaiveRun {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private final List<Op> ops = new ArrayList<>();
    private final List<JsonNode> nemesis = new ArrayList<>();
    private final List<JsonNode> faults;
    private final List<JsonNode> roles;
    private final int threads;

    private record Op(JsonNode request, JsonNode response, int thread) {
        double start() {
            return time(request);
        }

        double end() {
            return time(response);
        }

        String f() {
            return request.path("f").asString("");
        }

        String node() {
            return NODES.get(thread % 3);
        }

        String error() {
            return response.path("error").asString("");
        }

        boolean ok() {
            return response.path("type").asString("").equals("ok");
        }

        long revision() {
            return ok() ? response.path("value").path("at").asLong(0) : 0;
        }

        boolean readsLatest() {
            return f().equals("get") && ok() && !request.path("value").has("at");
        }

        long keysWritten() {
            long keys = response.path("value").path("deleted").asLong(0);
            String branch = response.path("value").path("succeeded").asBoolean(false) ? "then" : "else";
            for (JsonNode step : request.path("value").path(branch)) {
                keys += step.path(0).asString("").equals("put") ? 1 : 0;
            }
            return keys;
        }

        boolean wrote() {
            return ok()
                    && (!f().matches("txn|delete")
                            || keysWritten() > 0
                            || response.path("value").toString().matches(".*\"deleted\":[1-9].*"));
        }

        boolean serializable() {
            return request.path("value").path("serializable").asBoolean(false);
        }

        String kind() {
            if (f().matches("changes|renew|compact")) {
                return "bookkeeping";
            }
            boolean writes = request.path("value").toString().matches(".*\\[\"(put|delete|append)\",.*");
            return f().equals("get") || (f().equals("txn") && !writes) ? "read" : "write";
        }

        String outcome() {
            String type = response.path("type").asString("");
            if (!type.equals("fail")) {
                return type;
            }
            return error().matches("(compacted|not-found):.*") ? "precondition" : "unavailable";
        }

        boolean is(String kinds, String outcomes) {
            return kind().matches(kinds) && outcome().matches(outcomes);
        }

        boolean sent() {
            return !error().startsWith("not-sent");
        }
    }

    /** A node's time as leader, until it stepped down or its kill began. */
    private record Term(String node, double from, double to) {}

    NaiveRun(Path run) throws IOException {
        threads = Json.plainMapper()
                .readTree(run.resolve("run.json").toFile())
                .path("concurrency")
                .asInt();
        faults = lines(run.resolve("faults.jsonl"));
        roles = lines(run.resolve("roles.jsonl"));
        Map<Integer, JsonNode> open = new HashMap<>();
        for (JsonNode line : lines(run.resolve("history.jsonl"))) {
            int process = line.path("process").asInt(0);
            if (!line.path("process").isInt()) {
                nemesis.add(line);
            } else if (line.path("type").asString().equals("invoke")) {
                open.put(process, line);
            } else {
                ops.add(new Op(open.remove(process), line, process % threads));
            }
        }
    }

    long count(String kinds, String outcomes) {
        return count(op -> op.is(kinds, outcomes));
    }

    double seconds() {
        return ops.get(ops.size() - 1).end()
                - ops.stream().mapToDouble(Op::start).min().orElseThrow();
    }

    /** Returns a latency percentile (nearest rank) of the successful operations of the given kinds. */
    double latency(String kinds, int percentile) {
        double[] sorted = ops.stream()
                .filter(op -> op.is(kinds, "ok"))
                .mapToDouble(op -> op.end() - op.start())
                .sorted()
                .toArray();
        return sorted[(int) Math.ceil(sorted.length * percentile / 100.0) - 1];
    }

    /**
     * Returns the longest time between two responses to reads, or two writes that took effect. {@code withMajority}
     * excludes the time in which the run's power failure had all nodes down.
     */
    double unavailability(String kind, boolean withMajority) {
        List<Double> times = new ArrayList<>();
        ops.stream()
                .filter(op -> op.is(kind, "ok|precondition") && !op.serializable())
                .filter(op -> kind.equals("read") || op.wrote())
                .forEach(op -> times.add(op.end())); // sorted
        List<JsonNode> power = nemesis.stream()
                .filter(line -> line.path("f").asString().equals("power"))
                .toList();
        double off = power.get(0).path("value").path("since").asLong() / 1e9;
        double on = time(power.get(1));
        double longest = 0;
        for (int i = 1; i < times.size(); i++) {
            double from = times.get(i - 1);
            double to = times.get(i);
            boolean cut = withMajority && from < on && to > off;
            longest = Math.max(longest, cut ? Math.max(off - from, to - on) : to - from);
        }
        return longest;
    }

    List<Double> times(String error) {
        return ops.stream().filter(op -> op.error().matches(error)).map(Op::end).toList();
    }

    List<JsonNode> events(String event) {
        return faults.stream()
                .filter(line -> line.path("event").asString().equals(event))
                .toList();
    }

    long verified() {
        Map<Long, Boolean> latest = new HashMap<>();
        events("evidence")
                .forEach(line -> latest.put(
                        line.path("id").asLong(), line.path("verified").asBoolean()));
        return latest.values().stream().filter(happened -> happened).count();
    }

    Map<String, Long> families() {
        Map<String, Long> families = new LinkedHashMap<>();
        events("begun").forEach(line -> families.merge(line.path("fault").asString(), 1L, Long::sum));
        return families;
    }

    Map<String, Long> coverage() {
        List<Term> terms = terms();
        List<Term> stale = new ArrayList<>();
        List<Term> changes = new ArrayList<>();
        for (int i = 1; i < terms.size(); i++) {
            Term old = terms.get(i - 1);
            Term next = terms.get(i);
            if (old.to() > next.from()) {
                stale.add(new Term(old.node(), next.from(), old.to()));
            }
            if (!old.node().equals(next.node())) {
                changes.add(new Term(next.node(), Math.min(old.to(), next.from()), next.from()));
            }
        }
        JsonNode power = begun("power").get(0);
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put("racing-write", count(this::racesWrite));
        counts.put(
                "stale-leader-read",
                count(op -> quorumRead(op)
                        && stale.stream()
                                .anyMatch(term -> term.node().equals(op.node())
                                        && op.start() < term.to()
                                        && op.end() > term.from()
                                        && (op.end() > term.to() || !nodeStopped(op)))));
        counts.put(
                "write-in-flight",
                count(op -> op.is("write", ".*")
                        && op.sent()
                        && changes.stream()
                                .anyMatch(change -> op.start() < change.from() && op.end() > change.from())));
        counts.put("isolated-node-read", count(op -> quorumRead(op) && !nodeStopped(op) && missedWrite(op)));
        counts.put(
                "write-before-power-failure",
                count(op -> op.is("write", "ok") && op.end() > injected(power) - 1 && op.end() < time(power)));
        counts.put(
                "snapshot-installed",
                roles.stream()
                        .mapToLong(line -> line.path("snapshots").asLong())
                        .sum());
        counts.put(
                "lease-across-leaders",
                count(grant -> grant.f().equals("grant")
                        && grant.is(".*", "ok")
                        && count(renew -> renew.f().equals("renew")
                                        && renew.is(".*", "ok")
                                        && renew.request()
                                                .at("/value/lease")
                                                .equals(grant.response().at("/value/lease"))
                                        && changes.stream()
                                                .anyMatch(change ->
                                                        grant.end() < change.from() && renew.start() > change.to()))
                                > 0));
        counts.put("watch-resumed", count(this::resumesWatch));
        counts.put(
                "close-election",
                IntStream.range(2, terms.size())
                        .filter(i -> terms.get(i).from() - terms.get(i - 1).from() <= 3)
                        .count());
        counts.put("contended-lock", count(this::queuesBehindTwo));
        counts.put("range-during-write", count(this::racesMultiKeyWrite));
        counts.put("successive-read", count(this::followsOutdatedRead));
        counts.put("membership-change", (long) begun("membership").size());
        counts.put("leader-change", (long) changes.size());
        counts.put("stale-leader", (long) stale.size());
        counts.put("response-after-restart", responsesAfter("kill|power"));
        counts.put("response-after-pause", responsesAfter("pause"));
        counts.put(
                "full-cluster-stop",
                begun("kill|power").stream()
                        .filter(fault -> fault.path("down").size() == 3)
                        .count());
        counts.put(
                "write-without-quorum",
                count(op -> op.is("write", ".*") && op.start() >= time(power) && op.start() <= healed(power)));
        counts.put("indeterminate-write", count("write", "info"));
        counts.put("lagging-watch", 0L); // the run has fewer than 1,000 revisions
        counts.put("compaction", count(op -> op.f().equals("compact") && op.is(".*", "ok")));
        for (String family : List.of("clock", "disk", "packet")) {
            counts.put(family + "-fault", (long) begun(family).size());
        }
        counts.put("node-wiped", (long) begun("wipe").size());
        counts.put("version-change", (long) begun("upgrade").size());
        counts.put("snapshot-restore", (long) begun("restore").size());
        return counts;
    }

    private boolean racesWrite(Op op) {
        return op.is("write", "ok|precondition")
                && ops.stream()
                        .anyMatch(other -> other.end() > op.start()
                                && other.end() < op.end()
                                && other.is("write", op.ok() ? "ok|precondition" : "ok")
                                && targets(other.f(), other.request().path("value")).stream()
                                        .anyMatch(targets(op.f(), op.request().path("value"))::contains));
    }

    private static List<String> targets(String f, JsonNode request) {
        List<String> targets = new ArrayList<>();
        if (f.equals("txn")) {
            for (String branch : List.of("then", "else")) {
                request.path(branch)
                        .forEach(step -> targets.addAll(targets(step.path(0).asString(""), step.path(1))));
            }
        } else if (!f.matches("get|grant")) {
            targets.add(request.path(request.has("key") ? "key" : request.has("name") ? "name" : "lease")
                    .asString(""));
        }
        return targets;
    }

    private boolean queuesBehindTwo(Op op) {
        return op.f().matches("lock|campaign")
                && op.ok()
                && count(other -> other.f().equals(op.f()) && other.start() < op.start() && other.end() > op.start())
                        >= 2;
    }

    private boolean racesMultiKeyWrite(Op op) {
        return op.readsLatest()
                && op.request().path("value").has("to")
                && count(write -> write.revision() == op.revision() + 1
                                && write.start() < op.end()
                                && write.keysWritten() > 1)
                        > 0;
    }

    private boolean followsOutdatedRead(Op op) {
        if (!op.readsLatest() || op.serializable()) {
            return false;
        }
        return ops.stream()
                .filter(read -> read.end() < op.start() && op.start() - read.end() <= 0.005)
                .filter(read -> read.readsLatest()
                        && !read.serializable()
                        && read.node().equals(op.node()))
                .max(Comparator.comparingDouble(Op::end))
                .filter(last -> count(other -> other.end() < op.start()
                                && other.revision() > last.revision()
                                && !other.kind().equals("bookkeeping"))
                        > 0)
                .isPresent();
    }

    private List<Term> terms() {
        List<Term> terms = new ArrayList<>();
        for (int i = 0; i < roles.size(); i++) {
            String node = roles.get(i).path("node").asString();
            double from = time(roles.get(i));
            if (roles.get(i).path("role").asString().equals("leader")) {
                Stream<Double> steppedDown = roles.stream()
                        .skip(i + 1L)
                        .filter(line -> line.path("node").asString().equals(node))
                        .map(NaiveRun::time);
                Stream<Double> killed = begun("kill|power").stream()
                        .filter(fault -> down(fault, node) && time(fault) > from)
                        .map(NaiveRun::injected);
                terms.add(new Term(
                        node,
                        from,
                        Stream.concat(steppedDown, killed).min(Double::compare).orElseThrow()));
            }
        }
        terms.sort(Comparator.comparingDouble(Term::from));
        return terms;
    }

    private static boolean quorumRead(Op op) {
        return op.is("read", ".*") && op.sent() && !op.serializable();
    }

    private boolean nodeStopped(Op op) {
        return begun(".*").stream()
                .anyMatch(fault -> down(fault, op.node()) && injected(fault) < op.end() && healed(fault) > op.start());
    }

    private boolean missedWrite(Op read) {
        return begun("partition").stream()
                .filter(fault -> NODES.stream()
                        .allMatch(other -> other.equals(read.node())
                                || fault.path("cut")
                                        .toString()
                                        .contains("[\"" + other + "\",\"" + read.node() + "\"]")))
                .anyMatch(fault -> read.start() < healed(fault)
                        && count(write -> write.start() > time(fault)
                                        && write.end() < read.start()
                                        && write.is("write", "ok"))
                                > 0);
    }

    /** Returns whether a poll delivers the first events since an established watch lost its node. */
    private boolean resumesWatch(Op poll) {
        if (!poll.f().equals("changes") || !letter(poll).equals("E")) {
            return false;
        }
        StringBuilder earlier = new StringBuilder();
        ops.stream()
                .filter(op -> op.f().equals("changes") && op.thread() == poll.thread() && op.end() < poll.end())
                .forEach(op -> earlier.append(letter(op)));
        return earlier.toString().matches(".*[Eo]u[uo]*");
    }

    /**
     * Encodes a watch poll as a letter: E if it delivered events, o if it was ok without events, u if the node was
     * unavailable, and p if it failed a precondition (the revision was compacted).
     */
    private static String letter(Op poll) {
        return poll.is(".*", "ok") && !poll.response().at("/value/changes").isEmpty()
                ? "E"
                : poll.outcome().substring(0, 1);
    }

    private long responsesAfter(String families) {
        return count(op -> op.is("read|write", "ok|precondition")
                && begun(families).stream()
                        .anyMatch(fault ->
                                down(fault, op.node()) && op.end() > healed(fault) && op.end() < healed(fault) + 1));
    }

    private long count(Predicate<Op> wanted) {
        return ops.stream().filter(wanted).count();
    }

    private List<JsonNode> begun(String families) {
        return events("begun").stream()
                .filter(line -> line.path("fault").asString().matches(families))
                .toList();
    }

    private double healed(JsonNode fault) {
        return time(events("healed").stream()
                .filter(line -> line.path("id").equals(fault.path("id")))
                .findFirst()
                .orElseThrow());
    }

    private static boolean down(JsonNode fault, String node) {
        return fault.path("down").toString().contains(node);
    }

    private static double injected(JsonNode fault) {
        return time(fault) - fault.path("millis").asDouble() / 1e3;
    }

    private static double time(JsonNode line) {
        return line.path("time").asLong() / 1e9;
    }

    private static List<JsonNode> lines(Path file) throws IOException {
        ObjectMapper json = Json.plainMapper();
        List<JsonNode> lines = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            lines.add(json.readTree(line));
        }
        return lines;
    }
}
