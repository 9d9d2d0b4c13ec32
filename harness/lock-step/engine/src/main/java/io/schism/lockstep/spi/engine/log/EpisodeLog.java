package io.schism.lockstep.spi.engine.log;

import io.schism.api.spi.process.CrashReport;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.history.Effect;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.lockstep.LockStep.Message;
import io.schism.lockstep.spi.process.Preemption;
import io.schism.lockstep.spi.schedule.ScheduleFile.Line;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.DiskControl.Loss;
import io.schism.nemesis.control.Node;
import io.schism.results.RoleChange;
import io.schism.results.spi.run.Incident;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * What happens in an episode, step by step. The time of an event, in whole seconds, is the number of its step; the
 * cluster is set up in step 0. Not thread-safe.
 */
public final class EpisodeLog {
    public static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long EVENT_NANOS = 1_000;

    private final List<Line> lines = new ArrayList<>();
    private final Map<Integer, Integer> causes = new HashMap<>();
    private final List<Park> parks = new ArrayList<>();
    private final List<RaftEvent> trace = new ArrayList<>();
    private final List<RoleChange> roles = new ArrayList<>();
    private final List<Milestone> milestones = new ArrayList<>();
    private final List<NodeActivity> observations = new ArrayList<>();
    private final List<FaultPeriod> powerFailures = new ArrayList<>();
    private final List<Incident.Failed> failures = new ArrayList<>();
    private final ClientFacts facts = new ClientFacts();
    private final Map<Tolerance, Long> tolerated = new EnumMap<>(Tolerance.class);
    private Optional<Stuck> stuck = Optional.empty();
    private Optional<String> undecodable = Optional.empty();
    private int served;

    /**
     * Whether a leader may serve reads without confirming its leadership. Only the history can then show a wrong read.
     */
    private final boolean leaderLeases;

    private final List<String> reactions = new ArrayList<>();
    private final List<String> replies = new ArrayList<>();
    private final Set<Long> ledTerms = new HashSet<>();
    private int step;
    private long time;
    private int elections;

    /** An event in the given step, as a clause such as {@code n2 became the leader of term 3}. */
    public record Milestone(int step, String clause) {}

    /** A thread of a node that has parked in the given step. */
    public record Park(int step, Node node, Preemption.Stop stop) {}

    /**
     * A step that could not be completed. The cause may lie in the system, in the harness or in the machine.
     *
     * @param step its number, or 0 for the setup
     * @param reason one line
     * @param threads the states of all running nodes' threads, line by line
     */
    public record Stuck(int step, String reason, List<String> threads) {
        /** Returns the reason with the step, in one line. */
        public String describe() {
            return step == 0 ? reason : "stuck in step " + step + ": " + reason;
        }
    }

    public EpisodeLog(boolean leaderLeases) {
        this.leaderLeases = leaderLeases;
    }

    public List<Line> lines() {
        return Collections.unmodifiableList(lines);
    }

    public Map<Integer, Integer> causes() {
        return Collections.unmodifiableMap(causes);
    }

    public List<Park> parks() {
        return Collections.unmodifiableList(parks);
    }

    public List<RaftEvent> trace() {
        return Collections.unmodifiableList(trace);
    }

    public List<RoleChange> roles() {
        return Collections.unmodifiableList(roles);
    }

    public List<Milestone> milestones() {
        return Collections.unmodifiableList(milestones);
    }

    public List<NodeActivity> observations() {
        return Collections.unmodifiableList(observations);
    }

    public List<FaultPeriod> powerFailures() {
        return Collections.unmodifiableList(powerFailures);
    }

    public List<Incident.Failed> failures() {
        return Collections.unmodifiableList(failures);
    }

    public Map<Tolerance, Long> tolerated() {
        return Map.copyOf(tolerated);
    }

    public ClientFacts facts() {
        return facts;
    }

    public Optional<Stuck> stuck() {
        return stuck;
    }

    /** Returns why a node's writes could not be decoded. The episode is then unknown, unless it has a violation. */
    public Optional<String> undecodable() {
        return undecodable;
    }

    public int served() {
        return served;
    }

    /** Returns whether the system has crashed or stalled or the episode is stuck, after which no step applies. */
    public boolean ended() {
        return !failures.isEmpty() || stuck.isPresent();
    }

    public void traced(RaftEvent event) {
        trace.add(event);
    }

    public void changedRole(Node node, RoleChange.Role role, long term) {
        long at = now();
        roles.add(new RoleChange(node.name(), at, at, role, term));
    }

    /** Counts a request that a check has required, and that has succeeded. */
    public void servedRequest() {
        served++;
    }

    /** Counts one use of a tolerance. */
    public void tolerate(Tolerance tolerance) {
        tolerated.merge(tolerance, 1L, Long::sum);
    }

    /** Returns how often a tolerance has been used so far. */
    public long count(Tolerance tolerance) {
        return tolerated.getOrDefault(tolerance, 0L);
    }

    /** Returns the time of a new event. */
    public long now() {
        time += EVENT_NANOS;
        return time;
    }

    public void beginStep() {
        step = lines.size() + 1;
        time = step * STEP_NANOS;
        reactions.clear();
        replies.clear();
    }

    public Line endStep(ScheduleStep applied) {
        List<String> parts = new ArrayList<>(replies);
        if (!applied.kind().deliversAll()) {
            parts.addAll(reactions.stream().distinct().sorted().toList());
        }
        String reaction = parts.isEmpty() ? "nothing" : String.join("; ", parts);
        // Healing adapts to the cluster, so its course is not a part of the recording.
        Line line = new Line(applied, applied.kind().adapts() ? Optional.empty() : Optional.of(reaction));
        lines.add(line);
        return line;
    }

    /** Ends a step that could not be completed, and so has no recording. */
    public void abortStep(ScheduleStep incomplete) {
        lines.add(new Line(incomplete, Optional.empty()));
    }

    /** Inserts a step without a reaction before the current one, whose events so far keep their times. */
    public void insert(ScheduleStep earlier) {
        lines.add(new Line(earlier, Optional.of("nothing")));
        Integer cause = causes.remove(step);
        step++;
        time += STEP_NANOS;
        if (cause != null) {
            causes.put(step, cause);
        }
    }

    /** Returns the number of the step at a time in the history or the trace, in nanoseconds. */
    public static int stepAt(long time) {
        return (int) (time / STEP_NANOS);
    }

    /** Returns the step of an event. If its time is that of a trap, that step was {@linkplain #insert inserted}. */
    public static int stepOf(long time, List<Line> lines) {
        return stepAfterTraps(stepAt(time), lines);
    }

    /** Returns the number of the first step from a given one on that sets no trap. */
    public static int stepAfterTraps(int first, List<Line> lines) {
        int number = first;
        while (number > 0
                && number <= lines.size()
                && lines.get(number - 1).step().kind().setsTrap()) {
            number++;
        }
        return number;
    }

    /** Adds to the recording of the current step. */
    public void reacted(String reaction) {
        reacted(reaction, NodeActivity.Aspect.OUTPUT, Map.of());
    }

    /** Adds to the recording, with details that only the comparison with another build sees. */
    public void reacted(String reaction, NodeActivity.Aspect aspect, Map<String, String> details) {
        reactions.add(reaction);
        observed(aspect, reaction, details);
    }

    /** Adds a reply to a {@code call} step to the recording. */
    public void replied(String subject, Map<String, String> fields) {
        replies.add(subject + NodeActivity.describe(fields));
        observed(NodeActivity.Aspect.OUTPUT, subject, fields);
    }

    /** Records an observation, which is not a part of the recording. */
    public void observed(NodeActivity.Aspect aspect, String subject, Map<String, String> fields) {
        observations.add(new NodeActivity(time, aspect, subject, fields));
    }

    /** Records a {@linkplain NodeActivity.Aspect#RESPONSE response} to the request of a given {@link #time}. */
    public void received(long asked, String method, String status, String json) {
        observed(
                NodeActivity.Aspect.RESPONSE,
                method,
                Map.of(
                        NodeActivity.ASKED,
                        Long.toString(asked),
                        NodeActivity.STATUS,
                        status,
                        NodeActivity.VALUE,
                        json));
    }

    /** Returns the time of the latest event. */
    public long time() {
        return time;
    }

    /** Returns whether the rules of Raft apply to a type of message. */
    public boolean traces(MessageType type) {
        return !leaderLeases || (type != MessageType.READ_INDEX && type != MessageType.READ_INDEX_RESPONSE);
    }

    /** Records that the current step cannot be completed. */
    public void gotStuck(String reason, List<String> threads) {
        stuck = Optional.of(new Stuck(step, reason, threads));
    }

    /** Ends the check of the rules, which depend on the writes. */
    public void cannotDecode(String reason) {
        undecodable = Optional.of(reason);
        trace.add(new RaftEvent.Gap(now(), reason));
    }

    /** Records that a thread has stopped at a site. */
    public void parked(Node node, Preemption.Stop stop) {
        parks.add(new Park(step, node, stop));
    }

    /** Records the delivery of a message. */
    public void delivered(Message message, long sentTime) {
        message.raft()
                .filter(raft -> traces(raft.type()))
                .ifPresent(raft -> trace.add(new RaftEvent.Delivered(now(), raft, sentTime)));
        // A heal delivers messages too, but only its own.
        if (stepOf(sentTime, lines) < step) {
            causes.put(step, stepOf(sentTime, lines));
        }
    }

    /** Adds a clause, such as {@code n1 crashed}, to the story of the episode. */
    public void milestone(String clause) {
        if (step > 0) {
            milestones.add(new Milestone(step, clause));
        }
    }

    /** Returns the number of elections that produced a leader, after the first. */
    public int elections() {
        return elections;
    }

    /** Records a message, and returns the time at which it was sent. */
    public long sent(Message message) {
        long sentTime = now();
        String subject = message.kind() + " to " + message.to();
        Map<String, String> fields = message.raft().map(EpisodeLog::fieldsOf).orElse(Map.of());
        reactions.add(subject + NodeActivity.describe(fields));
        observed(NodeActivity.Aspect.OUTPUT, message.from() + " sends " + subject, fields);
        message.raft().filter(raft -> traces(raft.type())).ifPresent(raft -> {
            trace.add(new RaftEvent.Sent(sentTime, raft, 0));
            boolean leads = raft.type() == MessageType.APPEND || raft.type() == MessageType.HEARTBEAT;
            if (leads && ledTerms.add(raft.term())) {
                elections += step > 0 ? 1 : 0;
                milestone(message.from() + " became the leader of term " + raft.term());
            }
        });
        return sentTime;
    }

    private static Map<String, String> fieldsOf(RaftMessage message) {
        Map<String, String> fields = new LinkedHashMap<>();
        addField(fields, "term", message.term());
        addField(fields, "index", message.index());
        addField(fields, "log-term", message.logTerm());
        addField(fields, "entries", message.entries().size());
        addField(fields, "commit", message.commit());
        if (message.rejected()) {
            fields.put("rejected", "");
        }
        return fields;
    }

    private static void addField(Map<String, String> fields, String name, long value) {
        if (value != 0) {
            fields.put(name, Long.toString(value));
        }
    }

    /** Records a failure of one node at the current time, with the log lines that show it. */
    public void fail(SystemFailure kind, String signature, Node node, String message, List<String> output) {
        fail(new Incident.Failed(
                now(), kind, signature, List.of(node.name()), message, Incident.NodeFacts.NONE, output));
    }

    public void fail(Incident.Failed failure) {
        failures.add(failure);
    }

    /** Withdraws the failures so far, because the system is not to blame for them. */
    public void withdrawFailures() {
        failures.clear();
    }

    /** Records that a node has lost power, and what that discarded. */
    public void powerLost(Node node, Loss loss) {
        loss.undone().forEach(change -> milestone(node + " lost the " + CrashReport.printable(change)));
        long time = now();
        trace.add(new RaftEvent.PowerLost(time, node.name()));
        List<String> nodes = List.of(node.name());
        Map<String, Object> measures =
                Map.of(Verification.LOST_FILES, List.copyOf(loss.files().keySet()), Verification.UNDONE, loss.undone());
        powerFailures.add(new FaultPeriod(
                step,
                "power",
                "",
                List.of(Effect.LOSES_UNSYNCED, Effect.KILLS),
                "power " + node,
                new FaultPeriod.Reach(nodes, nodes, List.of()),
                new FaultPeriod.Timing(null, time, time, null, time),
                new FaultPeriod.MeasuredEffect(true, "", measures),
                ""));
    }
}
