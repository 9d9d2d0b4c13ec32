package io.schism.explore.internal.search;

import io.schism.api.spi.application.ReplicaEvent;
import io.schism.api.spi.request.RequestOutcomes;
import io.schism.checkers.Guarantee;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.lockstep.spi.engine.cluster.MemberTransitions.FirstRequest;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.EpisodeCounts;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.schedule.EpisodeWorkload;
import io.schism.lockstep.spi.schedule.StepKind;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** What the episodes of a search did and checked. Thread-safe. */
public final class SearchTotals {
    private final Map<StepKind, Long> steps = new EnumMap<>(StepKind.class);
    private final Map<String, Long> cases = new LinkedHashMap<>();

    private final Map<String, Long> workloadCases = new TreeMap<>();
    private final Map<FirstRequest, Long> firstRequests = new HashMap<>();
    private final Map<Tolerance, Long> tolerated = new EnumMap<>(Tolerance.class);
    private final ProgramTotals programs = new ProgramTotals();
    private long served;
    private long parked;
    private long fileFaults;
    private RequestOutcomes requestOutcomes = RequestOutcomes.NONE;
    private long installs;
    private long episodes;
    private long elections;
    private long operations;
    private long storeEpisodes;
    private long sharedClockEpisodes;
    private long partlyChecked;
    private Optional<String> firstGap = Optional.empty();

    /** Adds an episode. */
    public synchronized void add(Episode episode) {
        episodes++;
        sharedClockEpisodes += episode.shape().kind().sharedClock() ? 1 : 0;
        storeEpisodes += episode.shape().kind().store() ? 1 : 0;
        if (episode.shape().kind().workload() != EpisodeWorkload.APPEND) {
            episode.result().parts().stream()
                    .filter(part -> !part.checker().equals(ProtocolReport.NAME))
                    .flatMap(part -> part.allGuarantees().stream())
                    .filter(Guarantee::tested)
                    .forEach(guarantee -> workloadCases.merge(guarantee.id(), guarantee.checked(), Long::sum));
        }
        EpisodeCounts counts = episode.counts();
        elections += counts.elections();
        served += counts.served();
        counts.tolerated().forEach((tolerance, count) -> tolerated.merge(tolerance, count, Long::sum));
        parked += episode.parks().size();
        fileFaults += episode.steps().stream()
                .filter(step -> step.kind() == StepKind.CRASH_AT || step.kind() == StepKind.FAIL_AT)
                .count();
        counts.firstRequests().forEach((kind, count) -> firstRequests.merge(kind, count, Long::sum));
        operations += episode.history().invocations();
        if (episode.shape().kind().application()) {
            addApplication(episode);
        }
        counts.steps().forEach((kind, count) -> steps.merge(kind, count, Long::sum));
        ProtocolReport protocol = episode.protocol();
        protocol.cases().forEach((rule, count) -> cases.merge(rule, count, Long::sum));

        if (!protocol.notChecked().isEmpty()) {
            partlyChecked++;
            firstGap = firstGap.or(() -> protocol.notChecked().stream().findFirst());
        }
    }

    private void addApplication(Episode episode) {
        requestOutcomes = requestOutcomes.plus(episode.requestOutcomes());
        for (Operation operation : episode.history().operations()) {
            if (operation.f().equals(ReplicaEvent.OBSERVE) && operation.type() == Operation.Type.OK) {
                // An observation is no request of a client.
                operations--;
                installs += ReplicaEvent.fromJson(operation.value()).stream()
                        .filter(event -> event instanceof ReplicaEvent.Restored restored && restored.installed())
                        .count();
            }
        }
    }

    /** Returns how often each command and query of an application succeeded, by name. */
    public synchronized Map<String, Long> successes() {
        return requestOutcomes.successes();
    }

    /** Returns how the commands and queries of an application ended. */
    public synchronized RequestOutcomes requestOutcomes() {
        return requestOutcomes;
    }

    /** Returns how often a running state machine of an application installed a snapshot. */
    public synchronized long installs() {
        return installs;
    }

    /** Returns what the API programs among the episodes have exercised. */
    public ProgramTotals programs() {
        return programs;
    }

    /** Returns the number of episodes. */
    public synchronized long episodes() {
        return episodes;
    }

    /** Returns the number of episodes of the {@code store} workload. */
    public synchronized long storeEpisodes() {
        return storeEpisodes;
    }

    /** Returns the number of episodes whose nodes followed one clock. */
    public synchronized long sharedClockEpisodes() {
        return sharedClockEpisodes;
    }

    /** Returns how often each guarantee of the store or the application was checked, by id, if it ever was. */
    public synchronized Map<String, Long> workloadCases() {
        return new TreeMap<>(workloadCases);
    }

    /** Returns the number of steps, including those within {@code heal}. */
    public synchronized long steps() {
        return steps.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the number of steps of the given kinds. */
    public synchronized long steps(StepKind... kinds) {
        return List.of(kinds).stream()
                .mapToLong(kind -> steps.getOrDefault(kind, 0L))
                .sum();
    }

    /** Returns the number of elections that produced a leader, without the first of each episode. */
    public synchronized long elections() {
        return elections;
    }

    /** Returns the sums of {@link EpisodeCounts#tolerated}. */
    public synchronized Map<Tolerance, Long> tolerated() {
        return Map.copyOf(tolerated);
    }

    /** Returns the sums of {@link EpisodeCounts#firstRequests}, by a name of their kinds. */
    public synchronized Map<String, Long> firstRequests(Function<FirstRequest, String> name) {
        Map<String, Long> sums = new TreeMap<>();
        firstRequests.forEach((kind, count) -> sums.merge(name.apply(kind), count, Long::sum));
        return sums;
    }

    /** Returns the crashes and errors at file operations. Most are chosen within a step, so {@link #steps} lacks them. */
    public synchronized long fileFaults() {
        return fileFaults;
    }

    /** Returns how often a thread was parked. */
    public synchronized long parked() {
        return parked;
    }

    /** Returns the sum of {@link EpisodeCounts#served}. */
    public synchronized long served() {
        return served;
    }

    /** Returns the number of reads and writes in the histories. */
    public synchronized long operations() {
        return operations;
    }

    /** Returns how often each rule of Raft was applied, by id. */
    public synchronized Map<String, Long> cases() {
        return new LinkedHashMap<>(cases);
    }

    /** Returns the number of episodes in which the rules were not checked to the end. */
    public synchronized long partlyChecked() {
        return partlyChecked;
    }

    /** Returns the reason of the first such episode. */
    public synchronized Optional<String> firstGap() {
        return firstGap;
    }
}
