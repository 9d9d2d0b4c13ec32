package io.schism.core.spi.run;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Guarantee;
import io.schism.checkers.history.Effect;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.core.internal.faults.Capabilities;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.verdict.WorkDone;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.Coverage;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.run.FaultSource.Missing;
import io.schism.nemesis.spi.run.NemesisSummary;
import io.schism.results.spi.ApplicationEvents;
import io.schism.results.spi.result.CheckKind;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeItem.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Collects the scope of a run in real time, as the run proceeds. Not thread-safe. */
final class RealTimeScope {
    /** The guarantee that faults which restart nodes exist to test. */
    private static final String AFTER_RESTART = "same-state-after-restart";

    private final RunConfiguration configuration;
    private final List<ScopeItem> items = new ArrayList<>();
    private boolean restartsRequested;
    private boolean complete;

    RealTimeScope(RunConfiguration configuration) {
        this.configuration = configuration;
    }

    /** Records what the started cluster rules out. */
    void started(Capabilities capabilities) {
        // A running cluster gets no faults although the user has not turned them off.
        boolean turnedOff = configuration.faults().equals("none")
                && configuration.plan().isEmpty()
                && configuration.endpoints().isEmpty();
        for (CheckKind kind : CheckKind.values()) {
            kind.typicalFault().ifPresent(typical -> {
                Optional<Omission> omission =
                        turnedOff || (kind == CheckKind.MESSAGE_FAULTS && configuration.protocol() == ProtocolMode.OFF)
                                ? Optional.empty()
                                : capabilities.ruledOut(typical);
                items.add(omission.map(why -> ScopeItem.leftOut(kind, why.cause(), why.detail()))
                        .orElseGet(() -> ScopeItem.checked(Kind.CHECK, kind.id(), 0)));
            });
        }
        for (Coverage condition : Coverage.values()) {
            condition
                    .provokedBy()
                    .flatMap(capabilities::ruledOut)
                    .ifPresent(why -> items.add(ScopeItem.leftOut(Kind.CONDITION, condition.id(), why.cause(), "")));
        }
    }

    /**
     * Records the faults after they have been healed.
     *
     * @param asPlanned whether the workload ran for its planned time, so that the run has to show enough work
     */
    void healed(NemesisSummary summary, boolean asPlanned) {
        complete = asPlanned;
        FaultCatalog catalog = configuration.plugins().faults();
        for (PlannedFault fault : summary.exercised()) {
            items.add(ScopeItem.checked(Kind.FAULT, fault.fault(), 1));
            boolean onInstance = fault.fault().equals(ApplicationEvents.FAULT_FAMILY);
            List<Effect> effects =
                    onInstance ? catalog.effects(fault.variant(), "") : catalog.effects(fault.fault(), fault.variant());
            CheckKind.of(effects).ifPresent(kind -> items.add(ScopeItem.checked(Kind.CHECK, kind.id(), 1)));
            restartsRequested |= !configuration.optionalFaults() && !onInstance && restartsWithState(effects);
        }
        summary.missed()
                .forEach(missed -> items.add(
                        ScopeItem.leftOut(Kind.FAULT, missed.fault().fault(), Cause.NOT_REACHED, missed.reason())));
    }

    private static boolean restartsWithState(List<Effect> effects) {
        return (effects.contains(Effect.KILLS) || effects.contains(Effect.RESTARTS))
                && effects.stream().noneMatch(Effect::erasesState);
    }

    void add(ScopeItem item) {
        items.add(item);
    }

    /** Records what the faults were to exercise, and have not. Call this after {@link #healed}. */
    void missed(Missing missing) {
        switch (missing) {
            case Missing.Named named -> {
                // Faults of the same family that the user did not ask for, such as background lag, are no substitute.
                items.removeIf(item -> item.kind() == Kind.FAULT && item.id().equals(named.name()));
                items.add(ScopeItem.leftOut(Kind.FAULT, named.name(), Cause.NOT_REACHED, named.reason())
                        .requested());
            }
            case Missing.Any any ->
                items.add(ScopeItem.leftOut(Kind.WORK, any.noun(), Cause.NOT_REACHED, any.reason())
                        .requested());
        }
    }

    /**
     * Returns what the run has observed, with its scope.
     *
     * @param checkers those of the history
     */
    Observed addTo(Observed run, List<Checker> checkers) {
        CheckResult result = run.checks();
        List<ScopeItem> all = new ArrayList<>(items);
        all.addAll(configuration.droppedSettings());
        Optional<ProtocolReport> protocol =
                result.find(ProtocolReport.NAME).flatMap(part -> part.details(ProtocolReport.class));
        if (configuration.protocol() == ProtocolMode.OFF) {
            all.add(ScopeItem.leftOut(CheckKind.RAFT_RULES, Cause.NOT_REACHED, "--protocol off"));
        } else if (protocol.isPresent()) {
            all.add(ScopeItem.raftRules(protocol.get()));
        } else if (!configuration.endpoints().isEmpty()) {
            all.add(ScopeItem.leftOut(CheckKind.RAFT_RULES, Cause.TARGET, "--endpoints cannot see peer traffic"));
        } else {
            // The nodes are not expected to speak Raft.
            all.removeIf(item -> item.id().equals(CheckKind.MESSAGE_FAULTS.id()));
        }
        if (complete) {
            all.addAll(WorkDone.of(result, configuration.workload(), configuration.isOfCommand())
                    .items());
            all.addAll(WorkDone.ofGuarantees(result, configuration.workload(), checkers)
                    .items());
            all.addAll(configuration.limits().scope(result).items());
            result.allGuarantees().stream()
                    .filter(guarantee -> restartsRequested && guarantee.id().equals(AFTER_RESTART))
                    .filter(guarantee -> guarantee.excusedCases() > 0)
                    .map(Guarantee::id)
                    .forEach(id ->
                            all.add(ScopeItem.checked(Kind.GUARANTEE, id, 0).requested()));
        }
        return run.withScope(new Scope(all));
    }
}
