package io.schism.nightly.internal.shrink;

import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.replay.InjectedFault;
import io.schism.nightly.internal.replay.RecordedIncident;
import io.schism.nightly.internal.replay.RecordedIncident.Selection;
import io.schism.nightly.internal.replay.RunReproducer;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Proposes the parts of a failing run, and the lighter options, that a {@link RunShrinker} tries. Immutable. */
final class ShrinkCandidates {
    /** The length beyond which faults are repeated less often. */
    private static final Duration MAX_REPEATED_TIME = Duration.ofMinutes(1);

    /** The request timeout under a lighter load. A longer one can block all of its few clients until a fault ends. */
    private static final Duration LIGHT_CALL_TIMEOUT = Duration.ofMillis(500);

    /** For a slower system, that timeout is this multiple of its recorded latency. */
    private static final int LATENCY_MARGIN = 3;

    private static final int RECENT_FAULTS = 4;
    private static final int MIN_NODES = 3;
    /** A workload with more clients per node than this still works with half of them. */
    private static final int FEW_CLIENTS_PER_NODE = 10;

    /** Fewer clients per node than this hardly overlap. */
    private static final int MIN_CLIENTS_PER_NODE = 4;

    private static final int CLIENT_DIVISOR = 4;

    private final Plugins plugins;
    private final RecordedIncident incident;

    ShrinkCandidates(Plugins plugins, RecordedIncident incident) {
        this.plugins = plugins;
        this.incident = incident;
    }

    /** Returns the parts of the run that the evidence suggests, in the order in which to try them. */
    List<Selection> guesses() {
        List<InjectedFault> all = incident.faultsBeforeViolation();
        boolean onlyBackground = all.stream().allMatch(InjectedFault::background);
        List<InjectedFault> main = all.stream()
                .filter(fault -> onlyBackground || !fault.background())
                .toList();
        List<String> nodes = incident.failingNodes();
        // An instantaneous fault, such as a reset, rarely matters without one that lasts.
        Optional<InjectedFault> last = main.stream()
                .max(Comparator.comparing(
                                (InjectedFault fault) -> nodes.stream().anyMatch(fault.period()::affects))
                        .thenComparing(fault -> !fault.planned().hold().isZero())
                        .thenComparingLong(fault -> fault.period().from()));
        List<InjectedFault> suspects = last.stream()
                .flatMap(one -> main.stream().filter(other -> other.equals(one) || mayContribute(other, one, nodes)))
                .toList();
        List<InjectedFault> recent = main.subList(Math.max(0, main.size() - RECENT_FAULTS), main.size());
        Selection whole = Selection.of(all);
        Selection narrow = whole.withOptions(lighterLoad(whole));
        List<Selection> guesses = new ArrayList<>(List.of(
                // A lighter load needs longer to do as much during a fault, such as outrunning a follower's log.
                narrow.withFaults(suspects).withStretchedHolds(),
                // A violation without faults took its time, and no fault marks the part that it needs.
                all.isEmpty()
                        ? repeated(whole)
                        : whole.withFaults(main.stream()
                                .filter(fault -> suspects.contains(fault) || recent.contains(fault))
                                .toList())));
        // The damage of a crash shows only after the restart, when other faults may have followed it.
        incident.recentCrash().ifPresent(crash -> guesses.add(1, narrow.withFaults(List.of(crash))));
        return Stream.concat(guesses.stream(), guesses.stream().map(this::repeated))
                .distinct()
                .toList();
    }

    /**
     * Returns whether a fault overlapped the main suspect, and either hit a failing node or deposed the leader. A
     * failing node may only have observed what a change of leader did elsewhere.
     */
    private static boolean mayContribute(InjectedFault fault, InjectedFault suspect, List<String> failingNodes) {
        return fault.period().overlaps(suspect.period().from(), suspect.period().to())
                && (fault.deposesLeader() || failingNodes.stream().anyMatch(fault.period()::affects));
    }

    /** Returns the selection with as many rounds as fit into a short run. */
    Selection repeated(Selection selection) {
        Duration once = incident.part(selection.withRounds(1)).timeLimit();
        return selection.withRounds(
                (int) Math.max(1, Math.min(RunReproducer.ROUNDS, MAX_REPEATED_TIME.dividedBy(once))));
    }

    /** Returns the options for the requests of the counterexample alone or, failing that, for fewer clients. */
    TestSpec lighterLoad(Selection selection) {
        TestSpec current = incident.part(selection).test();
        Duration light =
                Collections.max(List.of(LIGHT_CALL_TIMEOUT, incident.latency().multipliedBy(LATENCY_MARGIN)));
        Optional<Duration> shorter = incident.options()
                .find(TestKey.CALL_TIMEOUT)
                .filter(recorded -> recorded.compareTo(light) > 0)
                .map(recorded -> light);
        return narrowerWorkload(current)
                .or(() -> fewClients(current))
                .map(lighter -> lighter.withOptional(TestKey.CALL_TIMEOUT, shorter))
                .orElse(TestSpec.EMPTY);
    }

    private Optional<TestSpec> narrowerWorkload(TestSpec current) {
        return workload(incident.options().get(TestKey.WORKLOAD))
                .flatMap(original -> original.narrowedTo(incident.functions()))
                .flatMap(this::workload)
                .map(narrower -> withClients(narrower.defaultProcessesPerNode() * nodes(current))
                        .with(TestKey.WORKLOAD, narrower.name()));
    }

    private Optional<TestSpec> fewClients(TestSpec current) {
        return workload(current.get(TestKey.WORKLOAD))
                .map(Workload::defaultProcessesPerNode)
                .map(usual -> (usual > FEW_CLIENTS_PER_NODE ? usual / 2 : usual) * nodes(current))
                .filter(few -> few < clients(current))
                .map(ShrinkCandidates::withClients);
    }

    /** Returns the options for a fraction of the clients; empty if they are few already. */
    Optional<TestSpec> fewerClients(Selection selection) {
        TestSpec current = incident.part(selection).test();
        int fewer = nodes(current) * Math.max(MIN_CLIENTS_PER_NODE, clients(current) / nodes(current) / CLIENT_DIVISOR);
        return fewer < clients(current) ? Optional.of(withClients(fewer)) : Optional.empty();
    }

    /** Keeps the clients per node, because workloads need a multiple of the node count. */
    TestSpec fewerNodes(Selection selection) {
        TestSpec current = incident.part(selection).test();
        return nodes(current) <= MIN_NODES
                ? TestSpec.EMPTY
                : withClients(Math.max(1, clients(current) / nodes(current)) * MIN_NODES)
                        .with(TestKey.NODES, MIN_NODES);
    }

    private Optional<SessionWorkload> workload(String name) {
        return plugins.workloads(plugins.system(incident.system())).stream()
                .filter(workload -> workload.name().equals(name))
                .findFirst();
    }

    private static int nodes(TestSpec test) {
        return test.find(TestKey.NODES).orElse(1);
    }

    private static int clients(TestSpec test) {
        return test.find(TestKey.CONCURRENCY).map(Integer::valueOf).orElse(1);
    }

    private static TestSpec withClients(int count) {
        return TestSpec.EMPTY.with(TestKey.CONCURRENCY, Integer.toString(count));
    }
}
