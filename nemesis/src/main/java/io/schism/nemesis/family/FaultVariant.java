package io.schism.nemesis.family;

import io.schism.checkers.UsageException;
import io.schism.checkers.history.Effect;
import io.schism.nemesis.Fault;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.Target;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One variant of a fault family. This description is the single source for plan validation, the required controls,
 * {@code doctor} and the reference page. Immutable.
 *
 * <pre>{@code
 * FaultVariant.of("Sets the wall clock forward or back.")
 *         .causes(Effect.SKEWS_CLOCK)
 *         .verifiedBy("the clock offset, read from the node")
 *         .needs(Control.CLOCKS, ClockControl::unsupportedReason)
 *         .parameters(OFFSET)
 *         .targets(Target.values())
 *         .named("bump", (planned, nodes, controls, random) -> new BumpClock(…));
 * }</pre>
 */
public final class FaultVariant {
    private final String name;
    private final String summary;
    private final String evidence;
    private final Intensity intensity;
    private final boolean instantaneous;
    private final boolean forcesElection;
    private final boolean aimsAtRole;
    private final Optional<String> onlyOnDemand;
    private final int minNodes;
    private final Optional<Target> target;
    private final List<Target> targets;
    private final List<Parameter<?>> parameters;
    private final Map<Control<?>, Function<Controls, Optional<String>>> needs;
    private final List<Effect> effects;
    private final Factory factory;

    private FaultVariant(Builder description, String name, Optional<Target> target, Factory factory) {
        this.name = name;
        this.summary = target.map(selectedTarget -> String.format(description.summary, selectedTarget.description()))
                .orElse(description.summary);
        this.evidence = description.evidence;
        this.intensity = target.map(Target::intensity)
                .filter(targetIntensity -> !description.intensity.includes(targetIntensity))
                .orElse(description.intensity);
        this.instantaneous = description.instantaneous;
        this.forcesElection = description.forcesElection || target.equals(Optional.of(Target.LEADER));
        this.aimsAtRole =
                description.aimsAtRole || target.filter(Target::isRole).isPresent();
        this.onlyOnDemand = description.onlyOnDemand;
        this.minNodes =
                Math.max(description.minNodes, target.map(Target::minNodes).orElse(1));
        this.target = target;
        this.targets = description.targets;
        this.parameters = description.parameters;
        this.needs = new LinkedHashMap<>(description.needs);
        this.effects = description.effects;
        this.factory = factory;
    }

    /** Returns a builder for a variant with a one-sentence summary, in which {@code %s} stands for the target. */
    public static Builder of(String summary) {
        return new Builder(summary);
    }

    /** Returns the name, such as {@code halves}, which is unique within the family. */
    public String name() {
        return name;
    }

    /** Returns the one-sentence description. */
    public String summary() {
        return summary;
    }

    /** Returns what the fault does to its targets. */
    public List<Effect> effects() {
        return effects;
    }

    /** Returns a description of the measurement that verifies the fault. */
    public String evidence() {
        return evidence;
    }

    /** Returns the lowest intensity that includes this variant by default. */
    public Intensity intensity() {
        return intensity;
    }

    /** Returns whether the fault is instantaneous and so has no hold time. */
    public boolean instantaneous() {
        return instantaneous;
    }

    /** Returns whether the fault takes the leader out of service and forces an election. */
    public boolean forcesElection() {
        return forcesElection;
    }

    /** Returns whether the fault always chooses its nodes by their Raft roles. */
    public boolean aimsAtRole() {
        return aimsAtRole;
    }

    /** Returns why {@code --faults all} excludes this variant, or empty if it includes it. */
    public Optional<String> onlyOnDemand() {
        return onlyOnDemand;
    }

    /** Returns the fixed target of a variant such as {@code kill@leader}, or empty if the target is not fixed. */
    public Optional<Target> target() {
        return target;
    }

    /** Returns the targets that a plan may choose, as in {@code clock:bump@leader}. Empty if there is no choice. */
    public List<Target> targets() {
        return targets;
    }

    /** Returns whether the fault can break the quorum. */
    public boolean canBreakQuorum() {
        return !instantaneous && target.map(Target::canBreakQuorum).orElse(false);
    }

    /** Returns all parameters that a plan may set, including those common to all faults. */
    public List<Parameter<?>> parameters() {
        List<Parameter<?>> all = new ArrayList<>(parameters);
        if (!targets.isEmpty()) {
            all.add(targetParameter());
        }
        if (target.isPresent() || !targets.isEmpty()) {
            all.add(PlannedFault.NODES);
        }
        all.add(PlannedFault.KEEP_QUORUM);
        return List.copyOf(all);
    }

    private Parameter<Target> targetParameter() {
        return Parameter.choice(PlannedFault.TARGET, Target.ONE.id(), "the nodes to target", targets, Target::id);
    }

    /** Returns the controls that this variant needs. */
    public Set<Control<?>> needs() {
        return Collections.unmodifiableSet(needs.keySet());
    }

    /**
     * Returns why this variant cannot run with the given controls, with a hint for fixing that, or empty if it can.
     * Called before the run.
     */
    public Optional<String> unsupportedReason(Controls controls) {
        return tooFewNodes(minNodes, controls)
                .or(() -> needs.values().stream()
                        .flatMap(need -> need.apply(controls).stream())
                        .findFirst())
                .or(() -> unsupportedReason(controls.processes()))
                .or(() -> controls.cluster().rolesUnsupportedReason().filter(reason -> aimsAtRole));
    }

    /** Like {@link #unsupportedReason(Controls)}, for a planned fault, which may name a target or a role. */
    public Optional<String> unsupportedReason(PlannedFault planned, Controls controls) {
        return unsupportedReason(controls)
                .or(() -> Stream.of(Target.values())
                        .filter(named -> named.id().equals(planned.parameters().get(PlannedFault.TARGET)))
                        .findFirst()
                        .flatMap(named -> tooFewNodes(named.minNodes(), controls)))
                .or(() -> controls.cluster().rolesUnsupportedReason().filter(reason -> planned.namesRole()));
    }

    private static Optional<String> tooFewNodes(int needed, Controls controls) {
        int nodes = controls.nodes().size();
        return nodes >= needed
                ? Optional.empty()
                : Optional.of("requires at least " + needed + " nodes, but the cluster has " + nodes + "; use --nodes "
                        + Math.max(needed, 3));
    }

    private Optional<String> unsupportedReason(SharedProcesses processes) {
        boolean kills = effects.contains(Effect.KILLS) || effects.contains(Effect.RESTARTS);
        Optional<String> reason = kills ? processes.killUnsupportedReason() : Optional.empty();
        return reason.isEmpty() && effects.contains(Effect.SUSPENDS) ? processes.pauseUnsupportedReason() : reason;
    }

    /**
     * Validates the parameters of a planned fault.
     *
     * @throws UsageException for the first unknown parameter or invalid value, listing the valid ones
     */
    public void check(PlannedFault planned) {
        Map<String, Parameter<?>> known = new LinkedHashMap<>();
        parameters().forEach(parameter -> known.put(parameter.name(), parameter));
        String context = " of fault " + planned.id() + ", " + planned.label() + ", ";
        boolean namesNodes = known.containsKey(PlannedFault.NODES.name());
        (namesNodes ? planned.without(PlannedFault.LEADER) : planned)
                .parameters()
                .forEach((key, value) -> {
                    Parameter<?> parameter = known.get(key);
                    if (parameter == null) {
                        throw new UsageException("parameter (" + key + ")" + context + "is not known; use one of "
                                + String.join(", ", known.keySet()));
                    }
                    if (!parameter.accepts(value)) {
                        throw new UsageException(
                                "parameter " + key + " (" + value + ")" + context + "must be " + parameter.range());
                    }
                });
    }

    /**
     * Creates the fault at its scheduled time, resolving its target against the current leader.
     *
     * @param random seeded with {@link PlannedFault#seed()}; reused for another attempt if the chosen nodes
     *     conflict with the active faults
     * @throws io.schism.nemesis.FaultException if there is no node to target
     */
    public Fault create(PlannedFault planned, Controls controls, Random random) {
        Optional<Target> selectedTarget =
                target.or(() -> targets.isEmpty() ? Optional.empty() : Optional.of(planned.get(targetParameter())));
        List<Node> named = controls.namedNodes(planned);
        List<Node> nodes = selectedTarget.isPresent() && !named.isEmpty()
                ? named
                : selectedTarget
                        .map(drawn -> controls.draw(drawn, planned, random))
                        .orElseGet(controls::nodes);
        if (selectedTarget.isPresent()) {
            controls.recordChoice(planned, nodes);
        }
        return factory.create(planned, nodes, controls, random);
    }

    /** Creates faults of one variant. */
    @FunctionalInterface
    public interface Factory {
        /** Creates a fault. {@code nodes} are the targets, or all nodes if the variant has no target. */
        Fault create(PlannedFault planned, List<Node> nodes, Controls controls, Random random);
    }

    /** Builds a variant. All properties are optional. Not thread-safe. */
    public static final class Builder {
        private final String summary;
        private final Map<Control<?>, Function<Controls, Optional<String>>> needs = new LinkedHashMap<>();
        private List<Effect> effects = List.of();
        private String evidence = "";
        private Intensity intensity = Intensity.LOW;
        private boolean instantaneous;
        private boolean forcesElection;
        private boolean aimsAtRole;
        private Optional<String> onlyOnDemand = Optional.empty();
        private int minNodes = 1;
        private List<Target> targets = List.of();
        private List<Parameter<?>> parameters = List.of();

        private Builder(String summary) {
            this.summary = summary;
        }

        /** Describes the measurement that verifies the fault. */
        public Builder verifiedBy(String measurement) {
            evidence = measurement;
            return this;
        }

        /** Sets the lowest intensity that includes the variant by default. Defaults to {@link Intensity#LOW}. */
        public Builder minIntensity(Intensity lowest) {
            intensity = lowest;
            return this;
        }

        /** Marks the fault as instantaneous, so that it has no hold time. */
        public Builder instantaneous() {
            instantaneous = true;
            return this;
        }

        /** Sets whether the fault forces an election. Always true for variants that target {@link Target#LEADER}. */
        public Builder forcesElection(boolean always) {
            forcesElection = always;
            return this;
        }

        /** Sets whether the fault chooses nodes by their Raft roles. Always true if its target is a role. */
        public Builder aimsAtRole(boolean always) {
            aimsAtRole = always;
            return this;
        }

        /**
         * Excludes the variant from {@code --faults all} for the given reason, so that it must be requested by name.
         */
        public Builder onlyOnDemand(String reason) {
            onlyOnDemand = Optional.of(reason);
            return this;
        }

        /** Sets the minimum cluster size. */
        public Builder minNodes(int nodes) {
            minNodes = nodes;
            return this;
        }

        /** Declares what the fault does to its targets, so that checkers, coverage and diagnoses understand it. */
        public Builder causes(Effect... all) {
            effects = List.of(all);
            return this;
        }

        /**
         * Declares a control that the variant requires. Given the control's implementation, {@code unsupportedReason}
         * returns why it cannot inject this variant, or empty if it can.
         */
        public <P> Builder needs(Control<P> control, Function<P, Optional<String>> unsupportedReason) {
            needs.put(
                    control,
                    controls -> controls.find(control)
                            .map(unsupportedReason)
                            .orElseGet(
                                    () -> Optional.of(
                                            "requires " + control.description()
                                                    + ", which neither this environment nor this system provides; remove the fault or use another --env")));
            return this;
        }

        /** Sets the parameters that a plan may set. */
        public Builder parameters(Parameter<?>... all) {
            parameters = List.of(all);
            return this;
        }

        /** Sets the targets that a plan may choose. */
        public Builder targets(Target... all) {
            targets = List.of(all);
            return this;
        }

        /** Builds a single variant with the given name. */
        public FaultVariant named(String name, Factory factory) {
            return new FaultVariant(this, name, Optional.empty(), factory);
        }

        /**
         * Builds one variant per target, named after the target. Each variant's minimum intensity is at least that of
         * its target.
         */
        public List<FaultVariant> forEach(List<Target> variantTargets, Factory factory) {
            return variantTargets.stream()
                    .map(target -> new FaultVariant(this, target.id(), Optional.of(target), factory))
                    .toList();
        }

        /** Builds one variant for every {@link Target}. */
        public List<FaultVariant> forEachTarget(Factory factory) {
            return forEach(Arrays.asList(Target.values()), factory);
        }
    }
}
