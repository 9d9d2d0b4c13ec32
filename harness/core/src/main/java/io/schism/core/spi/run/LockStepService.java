package io.schism.core.spi.run;

import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.spi.options.Jobs;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.plan.Parameter;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.viewer.ViewerRecording;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What the tools ask of lock-step, which is optional. The module {@code schism-explore} provides it as a {@link
 * ServiceLoader} service. Thread-safe.
 */
public interface LockStepService {
    /** Says that lock-step is missing, and how to get it. */
    String MISSING = "lock-step is not installed; add the module schism-explore";

    /** Returns the service, or empty if this Schism was built without lock-step. */
    static Optional<LockStepService> installed() {
        return ServiceLoader.load(LockStepService.class).findFirst();
    }

    /**
     * Returns the service.
     *
     * @throws UsageException if this Schism was built without lock-step
     */
    static LockStepService require() {
        return installed().orElseThrow(() -> new UsageException(MISSING));
    }

    /** Returns whether the servers of a system can run in lock-step. */
    boolean supports(DatabaseProvider system);

    /** Returns what {@code --set} accepts for a system only in lock-step; nothing if the system has no driver. */
    List<Parameter<?>> parameters(DatabaseProvider system);

    /** Returns the text of a schedule without steps, for a cluster of this many voters with the usual settings. */
    String emptySchedule(DatabaseProvider system, int voters);

    /**
     * Starts a cluster, applies the steps of a schedule and then those that the caller chooses, and stops the
     * cluster. A step that does not apply is skipped. Steps are lines of a schedule file, and going back means playing
     * a shorter schedule.
     *
     * @param schedule the text of a schedule file, which need not have a step
     * @param binary the value of {@code --binary}
     * @param settings the values of {@code --set}, which override those of the schedule
     * @param next returns the next step, or empty to end; it may block
     * @return the last state
     * @throws UsageException if the schedule, a step or an option is invalid, or rules out lock-step
     * @throws IOException if the harness or the machine fails; the message is one line
     */
    State play(
            Plugins plugins,
            String schedule,
            Optional<String> binary,
            Map<String, String> settings,
            Function<State, Optional<String>> next)
            throws IOException;

    /**
     * Stops the leader of a new cluster again and again, with all timers and messages on one virtual clock, and
     * checks the history and the rules of Raft.
     *
     * @throws UsageException if the system, a setting or this machine rules out lock-step
     * @throws IOException if the harness or the machine fails, or the thread is interrupted; the message is one
     *     line
     */
    Failovers measure(DatabaseProvider system, FailoverPlan plan) throws IOException;

    /**
     * Searches with the program and the settings of a run, which the user must trust.
     *
     * @param runs the directory for the run of the search
     * @param limit the time for searching; shrinking can take as long again
     * @param started receives a thread-safe action that stops the search
     * @return empty if no episode violated the same guarantee
     * @throws UsageException if the system or its settings rule out lock-step; the message is one line
     */
    Optional<Found> search(
            DatabaseProvider system, Clues clues, Path runs, Duration limit, Jobs jobs, Consumer<Runnable> started)
            throws IOException;

    /**
     * What to {@link #measure}.
     *
     * @param latencies the one-way latency from each node to each other
     * @param pause the length of a leader pause before every fifth failover; zero for none
     * @param unevenLogs whether the last write before every second failover reaches only a bare majority, as it does
     *     when a busy leader with one sender thread per follower fails
     * @param budget the real time after which no failover starts
     */
    record FailoverPlan(
            Optional<String> binary,
            Map<String, String> settings,
            List<List<Duration>> latencies,
            Duration pause,
            boolean unevenLogs,
            int failovers,
            Duration budget,
            long seed) {}

    /**
     * What was measured.
     *
     * @param outages the virtual time from each stop of a leader until a write succeeded
     * @param pauses for each pause, whether it caused an election
     * @param verdict unknown if the cluster did not recover
     */
    record Failovers(List<Duration> outages, List<Boolean> pauses, Verdict verdict, String reason) {}

    /**
     * An episode so far.
     *
     * @param software the name and version of the servers
     * @param header the lines of its schedule file that precede the steps
     * @param steps the steps that have applied, each with its recording
     * @param moments the cluster before the first step, and after each
     * @param calls the history, in the order of invocations
     * @param divergence how the first step of the schedule that differed from its recording did so; empty if none
     *     did
     */
    record State(
            String software,
            String header,
            List<String> steps,
            List<Moment> moments,
            List<Call> calls,
            ViewerRecording recording,
            Verdict verdict,
            String divergence) {}

    /**
     * The cluster between two steps.
     *
     * @param timers for each node, the time since it last restarted its election timer, as a fraction of the
     *     shortest election timeout
     * @param waiting the messages that can be delivered, oldest first
     * @param down the nodes that are stopped
     * @param cut the links that are cut, each as its sender and its receiver
     * @param clock the reading of the shared clock in nanoseconds, or 0 if there is none
     */
    record Moment(
            Map<String, Double> timers, List<Waiting> waiting, List<String> down, List<List<String>> cut, long clock) {}

    /**
     * A request and its outcome. Times are those of the recording.
     *
     * @param to the time of its completion, or -1
     * @param request the value of the invocation, in JSON
     * @param response the value of the completion, in JSON
     */
    record Call(
            String node, long from, long to, RecordedCall.Ending ending, String f, String request, String response) {}

    /** A message, and the step that delivers it. */
    record Waiting(String step, ViewerRecording.Message message) {}

    /**
     * What is known about the failure of a real-time run.
     *
     * @param binary the value of {@code --binary}
     * @param settings those of the run, including the ones that it drew for itself
     * @param guarantee the violated guarantee, as {@code Fingerprint.guarantee} names it
     * @param known whether a known bug explains it; otherwise a failure that the reference build has too does not match
     * @param functions the kinds of request in the counterexample
     * @param faults the faults that preceded it
     */
    record Clues(
            Optional<String> binary,
            Map<String, String> settings,
            long seed,
            String guarantee,
            boolean known,
            Set<String> functions,
            List<FaultPeriod> faults) {}

    /**
     * A shrunk schedule.
     *
     * @param violation what went wrong, in one sentence
     * @param replays for each of its replays, whether that was the same
     */
    record Found(Path file, int steps, String violation, List<Boolean> replays) {}
}
