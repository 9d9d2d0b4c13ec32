package io.schism.nemesis.family;

import io.schism.nemesis.Fault;
import io.schism.nemesis.schedule.Parameter;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nemesis.schedule.Profile;
import io.schism.nemesis.schedule.Target;
import io.schism.nemesis.target.Control;
import io.schism.nemesis.target.Node;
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

/**
 * One variant of a fault family. This single description drives plan validation, the required controls,
 * {@code doctor} and the reference page. Immutable.
 *
 * <pre>{@code
 * FaultVariant.of("Sets the wall clock forward or back.")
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
    private final Profile profile;
    private final boolean momentary;
    private final boolean deposing;
    private final Optional<String> onlyOnDemand;
    private final int fewestNodes;
    private final Optional<Target> target;
    private final List<Target> targets;
    private final List<Parameter<?>> parameters;
    private final Map<Control<?>, Function<Controls, Optional<String>>> needs;
    private final Factory factory;

    private FaultVariant(Builder description, String name, Optional<Target> target, Factory factory) {
        this.name = name;
        this.summary = target.map(whom -> String.format(description.summary, whom.meaning()))
                .orElse(description.summary);
        this.evidence = description.evidence;
        this.profile = target.map(Target::profile)
                .filter(rougher -> !description.profile.takes(rougher))
                .orElse(description.profile);
        this.momentary = description.momentary;
        this.deposing = description.deposing || target.equals(Optional.of(Target.LEADER));
        this.onlyOnDemand = description.onlyOnDemand;
        this.fewestNodes = Math.max(
                description.fewestNodes, target.map(Target::fewestNodes).orElse(1));
        this.target = target;
        this.targets = description.targets;
        this.parameters = description.parameters;
        this.needs = new LinkedHashMap<>(description.needs);
        this.factory = factory;
    }

    /** Starts a description with a one-sentence summary, in which {@code %s} stands for the target. */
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

    /** Returns a description of the measurement that verifies the fault. */
    public String evidence() {
        return evidence;
    }

    /** Returns the lowest intensity that includes this variant by default. */
    public Profile profile() {
        return profile;
    }

    /** Returns whether the fault is instantaneous and so has no hold time. */
    public boolean momentary() {
        return momentary;
    }

    /** Returns whether the fault takes the leader out of service and forces an election. */
    public boolean deposing() {
        return deposing;
    }

    /** Returns why this variant must be requested by name and is excluded from {@code all}, or empty if it is not. */
    public Optional<String> onlyOnDemand() {
        return onlyOnDemand;
    }

    /** Returns the fixed target of a variant that is named after one, such as {@code kill@leader}. */
    public Optional<Target> target() {
        return target;
    }

    /** Returns the targets that a plan may choose, as in {@code clock:bump@leader}. Empty if there is no choice. */
    public List<Target> targets() {
        return targets;
    }

    /** Returns whether the fault can break the quorum. */
    public boolean againstQuorum() {
        return !momentary && target.map(Target::againstQuorum).orElse(false);
    }

    /** Returns all parameters that a plan may set, including those common to all faults. */
    public List<Parameter<?>> parameters() {
        List<Parameter<?>> all = new ArrayList<>(parameters);
        if (!targets.isEmpty()) {
            all.add(choiceOfTarget());
        }
        if (target.isPresent() || !targets.isEmpty()) {
            all.add(PlannedFault.NODES);
        }
        all.add(PlannedFault.KEEP_QUORUM);
        return List.copyOf(all);
    }

    private Parameter<Target> choiceOfTarget() {
        return Parameter.choice(PlannedFault.TARGET, Target.ONE.word(), "the nodes to target", targets, Target::word);
    }

    /** Returns the controls that this variant needs. */
    public Set<Control<?>> needs() {
        return Collections.unmodifiableSet(needs.keySet());
    }

    /**
     * Returns why the controls do not support this variant, with a hint, or empty if they do. Called before the run.
     */
    public Optional<String> refusal(Controls controls) {
        int nodes = controls.nodes().size();
        if (nodes < fewestNodes) {
            return Optional.of("requires at least " + fewestNodes + " nodes, but the cluster has " + nodes
                    + "; use --nodes " + Math.max(fewestNodes, 3));
        }
        return needs.values().stream()
                .flatMap(need -> need.apply(controls).stream())
                .findFirst();
    }

    /**
     * Validates the parameters of a planned fault.
     *
     * @throws IllegalArgumentException for the first unknown parameter or invalid value, listing the valid ones
     */
    public void check(PlannedFault planned) {
        Map<String, Parameter<?>> known = new LinkedHashMap<>();
        parameters().forEach(parameter -> known.put(parameter.name(), parameter));
        String whose = " of fault " + planned.id() + ", " + planned.label() + ", ";
        planned.parameters().forEach((key, value) -> {
            Parameter<?> parameter = known.get(key);
            if (parameter == null) {
                throw new IllegalArgumentException("parameter (" + key + ")" + whose + "is not known; use one of "
                        + String.join(", ", known.keySet()));
            }
            if (!parameter.accepts(value)) {
                throw new IllegalArgumentException(
                        "parameter " + key + " (" + value + ")" + whose + "must be " + parameter.range());
            }
        });
    }

    /**
     * Creates the fault at its scheduled time, resolving its target against the current leader.
     *
     * @param random seeded with {@link PlannedFault#seed()}; reused for another attempt if the chosen nodes are
     *     rejected
     * @throws io.schism.nemesis.FaultException if there is no node to target
     */
    public Fault create(PlannedFault planned, Controls controls, Random random) {
        Optional<Target> whom =
                target.or(() -> targets.isEmpty() ? Optional.empty() : Optional.of(planned.get(choiceOfTarget())));
        List<Node> named = controls.named(planned);
        List<Node> nodes = whom.isPresent() && !named.isEmpty()
                ? named
                : whom.map(drawn -> controls.draw(drawn, random)).orElseGet(controls::nodes);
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
        private String evidence = "";
        private Profile profile = Profile.CALM;
        private boolean momentary;
        private boolean deposing;
        private Optional<String> onlyOnDemand = Optional.empty();
        private int fewestNodes = 1;
        private List<Target> targets = List.of();
        private List<Parameter<?>> parameters = List.of();

        private Builder(String summary) {
            this.summary = summary;
        }

        /** Describes the measurement that verifies the fault. */
        public Builder provedBy(String measurement) {
            evidence = measurement;
            return this;
        }

        /** Sets the lowest intensity that includes the variant by default. Defaults to {@link Profile#CALM}. */
        public Builder from(Profile calmest) {
            profile = calmest;
            return this;
        }

        /** Marks the fault as instantaneous, so that it has no hold time. */
        public Builder momentary() {
            momentary = true;
            return this;
        }

        /** Sets whether the fault forces an election. Always true for variants that target {@link Target#LEADER}. */
        public Builder deposing(boolean always) {
            deposing = always;
            return this;
        }

        /** Excludes the variant from {@code all} for the given reason, so that it must be requested by name. */
        public Builder onlyOnDemand(String why) {
            onlyOnDemand = Optional.of(why);
            return this;
        }

        /** Sets the minimum cluster size. */
        public Builder fewestNodes(int nodes) {
            fewestNodes = nodes;
            return this;
        }

        /**
         * Declares a required control. {@code refusal} returns why the control does not support the fault, or empty.
         */
        public <P> Builder needs(Control<P> control, Function<P, Optional<String>> refusal) {
            needs.put(
                    control,
                    controls -> controls.find(control)
                            .map(refusal)
                            .orElseGet(
                                    () -> Optional.of(
                                            "requires " + control.words()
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

        /** Builds one variant per target, named after the target and included by the intensities that allow it. */
        public List<FaultVariant> forEach(List<Target> hit, Factory factory) {
            return hit.stream()
                    .map(target -> new FaultVariant(this, target.word(), Optional.of(target), factory))
                    .toList();
        }

        /** Builds one variant for every {@link Target}. */
        public List<FaultVariant> forEachTarget(Factory factory) {
            return forEach(Arrays.asList(Target.values()), factory);
        }
    }
}
