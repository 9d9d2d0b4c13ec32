package io.schism.learn.internal.lessons;

import io.schism.checkers.Verdict;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.learn.internal.lessons.Experiment.ClusterRun;
import io.schism.learn.internal.lessons.Experiment.Outcome;
import io.schism.learn.internal.lessons.Phrases.Phrase;
import io.schism.learn.internal.lessons.SteeredCluster.DerailedException;
import io.schism.learn.internal.play.PlayOptions;
import io.schism.learn.internal.play.PlayRun;
import io.schism.nemesis.spi.thread.DaemonThread;
import io.schism.results.spi.replay.RaftReplay;
import io.schism.results.spi.replay.RaftReplay.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Steers a real cluster through the script of an experiment. It begins with n1 as the leader. Each step waits for its
 * effect in the nodes' messages, so the outcome does not depend on the speed of the machine. Single-use.
 *
 * <p>A step names nodes by their numbers, as in {@code cut 12 345}, and entries by a letter:
 *
 * <ul>
 *   <li>Faults: {@code cut SIDE SIDE}, {@code reconnect}, {@code crash NODES}, {@code start NODE}, {@code block LEADER
 *       [FOLLOWERS]} to drop its appends to those, and {@code only [NODES]} to drop the vote requests of all others.
 *   <li>Requests: {@code write LEADER ENTRY}, {@code serve} until a write succeeds, and {@code try NODES} once each.
 *   <li>Waiting: {@code wait} for two election timeouts, {@code leads NODES}, {@code loses NODE}, {@code appends LEADER
 *       ENTRY}, {@code stores NODES ENTRY}, {@code commits LEADER ENTRY}, and {@code agree} until all logs are equal.
 *   <li>{@code find ENTRY} makes the outcome whether the leader still has the entry.
 * </ul>
 */
public final class LessonScript {
    /** The election timeout of scripted clusters, unless an experiment sets a longer one. */
    static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(3);

    private static final String FAULTS = "partition,kill,message,leadership";

    private final ClusterRun experiment;
    private final PlayRun run;
    private final SteeredCluster cluster;
    private final List<Phrase> timeline = new ArrayList<>();
    private final Map<String, Entry> entries = new HashMap<>();
    private final List<Integer> cuts = new ArrayList<>();
    /** The faults that a later step replaces or heals, by their purpose. */
    private final Map<String, Integer> faults = new HashMap<>();

    private long term;
    private int elections;
    private Outcome outcome = Outcome.INCONCLUSIVE;

    private record Entry(long index, long term) {
        boolean isIn(Member member) {
            return member.termAt(index) == term;
        }
    }

    /** Prepares the run of an experiment that has a script. */
    public LessonScript(ClusterRun experiment, RunConfiguration configuration) {
        this.experiment = experiment;
        run = new PlayRun(PlayOptions.like(configuration, FAULTS), line -> {});
        cluster = new SteeredCluster(run);
    }

    /** Returns the run, to show or stop it. */
    public PlayRun run() {
        return run;
    }

    /** Executes the run. The outcome is inconclusive if the cluster did not follow the script. */
    public LessonResult execute() {
        CompletableFuture<RaftReplay> script =
                CompletableFuture.supplyAsync(this::follow, task -> DaemonThread.start("schism-lesson", task));
        RunOutcome finished;
        try {
            finished = run.test().execute();
        } finally {
            cluster.abandon();
        }
        RaftReplay replay =
                script.join().with(finished.record().faults(), finished.record().roles());
        if (finished.result().verdict() == Verdict.INVALID) {
            return Inspection.of(experiment, finished);
        }
        Map<String, String> names = new HashMap<>();
        entries.forEach((name, entry) -> names.put(entry.index() + "/" + entry.term(), name));
        return new LessonResult(
                outcome,
                timeline,
                Optional.of(finished.directory().resolve("report.html")),
                Optional.of(
                        Illustration.ofRun(finished.record(), timeline, false).with(replay, names)));
    }

    private RaftReplay follow() {
        try {
            cluster.prepare();
            term = cluster.member("n1").term();
            experiment.script().forEach(step -> perform(List.of(step.split(" "))));
        } catch (DerailedException | IllegalStateException derailedOrStopped) {
            outcome = Outcome.INCONCLUSIVE;
        } finally {
            run.finish();
        }
        return cluster.recorder().replay();
    }

    private void perform(List<String> words) {
        String first = words.size() > 1 ? words.get(1) : "";
        String second = words.size() > 2 ? words.get(2) : "";
        switch (words.get(0)) {
            case "cut" -> cut(nodes(first), nodes(second));
            case "reconnect" -> {
                cuts.forEach(cluster::heal);
                cuts.clear();
                say("step.reconnect");
            }
            case "crash" -> nodes(first).forEach(this::crash);
            case "start" -> {
                replace("crash " + node(first), Optional.empty());
                say("step.start", node(first));
            }
            case "block" -> block(node(first), nodes(second));
            case "only" -> allowCandidates(nodes(first));
            case "write" -> write(node(first), second);
            case "serve" -> serve();
            case "try" -> tryWrites(nodes(first));
            case "wait" -> cluster.pause(ELECTION_TIMEOUT.multipliedBy(2));
            case "leads" -> awaitLeader(nodes(first));
            case "loses" -> awaitDefeat(node(first));
            case "appends" -> awaitOwnEntry(node(first), second);
            case "stores" -> {
                nodes(first).forEach(node -> cluster.await(() -> entry(second).isIn(cluster.member(node))));
                say("step.stores", String.join(", ", nodes(first)), second);
            }
            case "commits" -> {
                cluster.await(() ->
                        cluster.member(node(first)).commit() >= entry(second).index());
                say("step.commits", node(first), second);
            }
            case "agree" -> agree();
            case "find" -> {
                boolean kept = cluster.leader().filter(entry(first)::isIn).isPresent();
                outcome = kept ? Outcome.KEPT : Outcome.OVERWRITTEN;
            }
            default -> throw new IllegalArgumentException("step (" + words + ") is not known");
        }
    }

    private void cut(List<String> side, List<String> other) {
        for (String one : side) {
            other.forEach(two -> cuts.add(cluster.inject("partition", "one-link", Map.of("nodes", one + "," + two))));
        }
        say("step.cut", String.join(", ", side), String.join(", ", other));
    }

    private void crash(String node) {
        replace("crash " + node, Optional.of(cluster.inject("kill", "one", Map.of("nodes", node))));
        say("step.crash", node);
    }

    private void block(String leader, List<String> followers) {
        List<String> ends = Stream.concat(Stream.of(leader), followers.stream()).toList();
        replace("block " + leader, followers.isEmpty() ? Optional.empty() : drop("append,snapshot", ends, "one-way"));
    }

    private void allowCandidates(List<String> candidates) {
        List<String> others = cluster.members().stream()
                .map(Member::name)
                .filter(name -> !candidates.contains(name))
                .toList();
        replace("only", drop("pre-vote,vote", others, "peers-out"));
    }

    private Optional<Integer> drop(String types, List<String> nodes, String links) {
        return Optional.of(cluster.inject(
                "message", "drop", Map.of("type", types, "nodes", String.join(",", nodes), "links", links)));
    }

    /** Heals a fault only once its successor is active, so that no message slips through in between. */
    private void replace(String purpose, Optional<Integer> successor) {
        Optional.ofNullable(faults.remove(purpose)).ifPresent(cluster::heal);
        successor.ifPresent(id -> faults.put(purpose, id));
    }

    private void write(String leader, String name) {
        Member before = cluster.member(leader);
        Entry entry = new Entry(before.lastIndex() + 1, before.term());
        entries.put(name, entry);
        run.write(leader);
        cluster.await(() -> entry.isIn(cluster.member(leader)));
        say("step.appends", leader, name, entry.term());
    }

    private void awaitOwnEntry(String leader, String name) {
        cluster.await(() -> new Entry(cluster.member(leader).lastIndex(), term).isIn(cluster.member(leader)));
        entries.put(name, new Entry(cluster.member(leader).lastIndex(), term));
        say("step.appends", leader, name, term);
    }

    private void serve() {
        cluster.await(() ->
                cluster.leader().filter(leader -> cluster.write(leader.name())).isPresent());
        noteLeader();
        say("step.served", cluster.leader().map(Member::name).orElse(""));
        outcome = elections == 0 ? Outcome.SAME_LEADER : elections == 1 ? Outcome.NEW_LEADER : Outcome.MANY_LEADERS;
    }

    private void tryWrites(List<String> nodes) {
        if (nodes.stream().anyMatch(cluster::write)) {
            throw new DerailedException();
        }
        say("step.not-served", String.join(", ", nodes));
        outcome = Outcome.UNAVAILABLE;
    }

    private void awaitLeader(List<String> candidates) {
        cluster.await(() -> cluster.leader()
                .filter(leader -> leader.term() > term && candidates.contains(leader.name()))
                .isPresent());
        noteLeader();
    }

    private void noteLeader() {
        cluster.leader().filter(leader -> leader.term() > term).ifPresent(leader -> {
            term = leader.term();
            elections++;
            say("step.leads", leader.name(), term, String.join(", ", leader.votes()));
        });
    }

    /** Waits for a refusal that comes too late to be out of loyalty to the previous leader. */
    private void awaitDefeat(String candidate) {
        cluster.pause(ELECTION_TIMEOUT);
        long before = cluster.refusals(candidate);
        cluster.await(() -> cluster.refusals(candidate) > before);
        if (cluster.leader().filter(leader -> leader.term() > term).isPresent()) {
            throw new DerailedException();
        }
        say("step.loses", candidate);
    }

    /** Waits until a write that was made after the call has reached every node. */
    private void agree() {
        serve();
        long index = cluster.leader().map(leader -> leader.lastIndex()).orElse(0L);
        cluster.await(() -> cluster.members().stream().allMatch(member -> member.commit() >= index));
        noteLeader();
    }

    private Entry entry(String name) {
        return Objects.requireNonNull(entries.get(name), name);
    }

    private void say(String key, Object... arguments) {
        List<Object> all = new ArrayList<>(List.of(Counterexample.at(cluster.nanos())));
        all.addAll(List.of(arguments));
        timeline.add(new Phrase(key, all));
    }

    private static String node(String number) {
        return "n" + number;
    }

    private static List<String> nodes(String numbers) {
        return numbers.chars().mapToObj(digit -> "n" + (char) digit).toList();
    }
}
