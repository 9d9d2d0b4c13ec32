package io.schism.lockstep.spi.engine;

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
final class EpisodeLog {
    static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long EVENT_NANOS = 1_000;

    final List<Line> lines = new ArrayList<>();
    final Map<Integer, Integer> causes = new HashMap<>();
    final List<Episode.Park> parks = new ArrayList<>();
    final List<RaftEvent> trace = new ArrayList<>();
    final List<RoleChange> roles = new ArrayList<>();
    final List<Episode.Milestone> milestones = new ArrayList<>();
    final List<NodeActivity> observations = new ArrayList<>();
    final List<FaultPeriod> powerFailures = new ArrayList<>();
    final ClientFacts facts = new ClientFacts();

    /** See {@link EpisodeCounts#tolerated}. */
    final Map<Tolerance, Long> tolerated = new EnumMap<>(Tolerance.class);

    /** See {@link Episode#stuck}. */
    Optional<Episode.Stuck> stuck = Optional.empty();

    /** Why the writes of a node could not be decoded. The episode is then unknown, unless it has a violation. */
    Optional<String> undecodable = Optional.empty();

    /** See {@link EpisodeCounts#served}. */
    int served;

    /**
     * Whether a leader may serve reads without confirming its leadership. Only the history can then show a wrong read.
     */
    boolean leaderLeases;

    private final List<String> reactions = new ArrayList<>();
    private final List<String> replies = new ArrayList<>();
    private final Set<Long> ledTerms = new HashSet<>();
    private int step;
    private long time;
    private int elections;

    /** Counts one use of a tolerance. */
    void tolerate(Tolerance tolerance) {
        tolerated.merge(tolerance, 1L, Long::sum);
    }

    /** Returns how often a tolerance has been used so far. */
    long count(Tolerance tolerance) {
        return tolerated.getOrDefault(tolerance, 0L);
    }

    /** Returns the time of a new event. */
    long now() {
        time += EVENT_NANOS;
        return time;
    }

    void beginStep() {
        step = lines.size() + 1;
        time = step * STEP_NANOS;
        reactions.clear();
        replies.clear();
    }

    Line endStep(ScheduleStep applied) {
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

    /** Inserts a step without a reaction before the current one, whose events so far keep their times. */
    void insert(ScheduleStep earlier) {
        lines.add(new Line(earlier, Optional.of("nothing")));
        Integer cause = causes.remove(step);
        step++;
        time += STEP_NANOS;
        if (cause != null) {
            causes.put(step, cause);
        }
    }

    /** Returns the step of an event. If its time is that of a trap, that step was {@linkplain #insert inserted}. */
    static int stepOf(long time, List<Line> lines) {
        return stepAfterTraps(Episode.stepAt(time), lines);
    }

    /** Returns the number of the first step from a given one on that sets no trap. */
    static int stepAfterTraps(int first, List<Line> lines) {
        int number = first;
        while (number > 0
                && number <= lines.size()
                && lines.get(number - 1).step().kind().setsTrap()) {
            number++;
        }
        return number;
    }

    /** Adds to the recording of the current step. */
    void reacted(String reaction) {
        reacted(reaction, NodeActivity.Aspect.OUTPUT, Map.of());
    }

    /** Adds to the recording, with details that only the comparison with another build sees. */
    void reacted(String reaction, NodeActivity.Aspect aspect, Map<String, String> details) {
        reactions.add(reaction);
        observed(aspect, reaction, details);
    }

    /** Adds a reply to a {@code call} step to the recording. */
    void replied(String subject, Map<String, String> fields) {
        replies.add(subject + NodeActivity.describe(fields));
        observed(NodeActivity.Aspect.OUTPUT, subject, fields);
    }

    /** Records an observation, which is not a part of the recording. */
    void observed(NodeActivity.Aspect aspect, String subject, Map<String, String> fields) {
        observations.add(new NodeActivity(time, aspect, subject, fields));
    }

    /** Records a {@linkplain NodeActivity.Aspect#RESPONSE response} to the request of a given {@link #time}. */
    void received(long asked, String method, String status, String json) {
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
    long time() {
        return time;
    }

    /** Returns whether the rules of Raft apply to a type of message. */
    boolean traces(MessageType type) {
        return !leaderLeases || (type != MessageType.READ_INDEX && type != MessageType.READ_INDEX_RESPONSE);
    }

    /** Records that the current step cannot be completed. */
    void stuck(String reason, List<String> threads) {
        stuck = Optional.of(new Episode.Stuck(step, reason, threads));
    }

    /** Ends the check of the rules, which depend on the writes. */
    void cannotDecode(String reason) {
        undecodable = Optional.of(reason);
        trace.add(new RaftEvent.Gap(now(), reason));
    }

    /** Records that a thread has stopped at a site. */
    void parked(Node node, Preemption.Stop stop) {
        parks.add(new Episode.Park(step, node, stop));
    }

    /** Records the delivery of a message. */
    void delivered(HeldMessages.Held held) {
        held.message()
                .raft()
                .filter(raft -> traces(raft.type()))
                .ifPresent(raft -> trace.add(new RaftEvent.Delivered(now(), raft, held.sentTime())));
        // A heal delivers messages too, but only its own.
        if (stepOf(held.sentTime(), lines) < step) {
            causes.put(step, stepOf(held.sentTime(), lines));
        }
    }

    /** Adds a clause, such as {@code n1 crashed}, to the story of the episode. */
    void milestone(String clause) {
        if (step > 0) {
            milestones.add(new Episode.Milestone(step, clause));
        }
    }

    /** Returns the number of elections that produced a leader, after the first. */
    int elections() {
        return elections;
    }

    /** Records a message, and returns the time at which it was sent. */
    long sent(Message message) {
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

    /** Returns a failure of one node at the current time, with the log lines that show it. */
    Incident.Failed failure(SystemFailure kind, String signature, Node node, String message, List<String> output) {
        return new Incident.Failed(
                now(), kind, signature, List.of(node.name()), message, Incident.NodeFacts.NONE, output);
    }

    /** Records that a node has lost power, and what that discarded. */
    void powerLost(Node node, Loss loss) {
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
