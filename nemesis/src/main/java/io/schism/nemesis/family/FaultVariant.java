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
 * One way to do a fault of a family, described once: plans are checked, the controls it needs found, and {@code doctor} and the reference
 * page written from this. Immutable.
 *
 * <pre>{@code
 * FaultVariant.of("Sets the wall clock forward or back.")
 *         .provedBy("the clock, read back from the node")
 *         .needs(Control.CLOCKS, ClockControl::refusal)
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

    /** Begins the description with what it does, a sentence; {@code %s} in it stands for which nodes are hit. */
    public static Builder of(String summary) {
        return new Builder(summary);
    }

    /** {@code halves}; unique in its family. */
    public String name() {
        return name;
    }

    /** What it does, a sentence. */
    public String summary() {
        return summary;
    }

    /** What proves that it happened. */
    public String evidence() {
        return evidence;
    }

    /** The calmest profile that draws it by itself. */
    public Profile profile() {
        return profile;
    }

    /** Whether it is done in a moment, so that there is nothing to hold. */
    public boolean momentary() {
        return momentary;
    }

    /** Whether it takes the leader out of service, so that the cluster needs another one. */
    public boolean deposing() {
        return deposing;
    }

    /** Why it is only done when asked for by name and never part of {@code all}; empty for others. */
    public Optional<String> onlyOnDemand() {
        return onlyOnDemand;
    }

    /** Whom it hits, when that is what the variant is about: {@code kill@leader}. */
    public Optional<Target> target() {
        return target;
    }

    /** Whom a plan may let it hit: {@code clock:bump@leader}; empty when there is no choice. */
    public List<Target> targets() {
        return targets;
    }

    /** Whether it takes the quorum away, always or by chance. */
    public boolean againstQuorum() {
        return !momentary && target.map(Target::againstQuorum).orElse(false);
    }

    /** All that a plan may set, with what every fault takes. */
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
        return Parameter.choice(PlannedFault.TARGET, Target.ONE.word(), "which nodes are hit", targets, Target::word);
    }

    /** The controls it uses. */
    public Set<Control<?>> needs() {
        return Collections.unmodifiableSet(needs.keySet());
    }

    /** Why it cannot be done with these controls and how to fix that, or empty. Asked before the run begins. */
    public Optional<String> refusal(Controls controls) {
        int nodes = controls.nodes().size();
        if (nodes < fewestNodes) {
            return Optional.of("it needs at least " + fewestNodes + " nodes and the cluster has " + nodes
                    + "; take --nodes " + Math.max(fewestNodes, 3));
        }
        return needs.values().stream()
                .flatMap(need -> need.apply(controls).stream())
                .findFirst();
    }

    /**
     * Checks what a plan sets.
     *
     * @throws IllegalArgumentException for the first parameter that it does not take, or not with this value; in one line that lists the
     *     right ones
     */
    public void check(PlannedFault planned) {
        Map<String, Parameter<?>> known = new LinkedHashMap<>();
        parameters().forEach(parameter -> known.put(parameter.name(), parameter));
        String whose = " of fault " + planned.id() + ", " + planned.label() + ", ";
        planned.parameters().forEach((key, value) -> {
            Parameter<?> parameter = known.get(key);
            if (parameter == null) {
                throw new IllegalArgumentException("parameter (" + key + ")" + whose + "is not known; it takes "
                        + String.join(", ", known.keySet()));
            }
            if (!parameter.accepts(value)) {
                throw new IllegalArgumentException(
                        "parameter " + key + " (" + value + ")" + whose + "must be " + parameter.range());
            }
        });
    }

    /**
     * Makes the fault when its time has come; asks the cluster who leads, draws whom to hit.
     *
     * @param random seeded with {@link PlannedFault#seed()}; drawn on again when the choice did not suit
     * @throws io.schism.nemesis.FaultException when there is nobody to hit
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

    /** Makes one fault. */
    @FunctionalInterface
    public interface Factory {
        /** {@code nodes} are those to hit; all nodes when the variant leaves no choice. */
        Fault create(PlannedFault planned, List<Node> nodes, Controls controls, Random random);
    }

    /** Collects the description; every part may be left out. Not safe for several threads. */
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

        /** What proves that it happened: the measurement, in words. */
        public Builder provedBy(String measurement) {
            evidence = measurement;
            return this;
        }

        /** The calmest profile that draws it by itself; {@link Profile#CALM} by default. */
        public Builder from(Profile calmest) {
            profile = calmest;
            return this;
        }

        /** It is done in a moment; there is nothing to hold. */
        public Builder momentary() {
            momentary = true;
            return this;
        }

        /** Whether the cluster needs another leader then; true without this for variants that hit {@link Target#LEADER}. */
        public Builder deposing(boolean always) {
            deposing = always;
            return this;
        }

        /** It is only done when asked for by name, because … */
        public Builder onlyOnDemand(String why) {
            onlyOnDemand = Optional.of(why);
            return this;
        }

        /** It makes no sense in a smaller cluster. */
        public Builder fewestNodes(int nodes) {
            fewestNodes = nodes;
            return this;
        }

        /** It uses this control; {@code refusal} asks the control why it cannot do what the fault wants. */
        public <P> Builder needs(Control<P> control, Function<P, Optional<String>> refusal) {
            needs.put(
                    control,
                    controls -> controls.find(control)
                            .map(refusal)
                            .orElseGet(() -> Optional.of("it needs " + control.words()
                                    + ", which neither this environment nor this system provides; leave it out or take another"
                                    + " --env")));
            return this;
        }

        /** A plan may set these. */
        public Builder parameters(Parameter<?>... all) {
            parameters = List.of(all);
            return this;
        }

        /** A plan may let it hit these. */
        public Builder targets(Target... all) {
            targets = List.of(all);
            return this;
        }

        /** The only variant of this description. */
        public FaultVariant named(String name, Factory factory) {
            return new FaultVariant(this, name, Optional.empty(), factory);
        }

        /** A variant for each of these targets, named after it and drawn by the profiles that hit such a target. */
        public List<FaultVariant> forEach(List<Target> hit, Factory factory) {
            return hit.stream()
                    .map(target -> new FaultVariant(this, target.word(), Optional.of(target), factory))
                    .toList();
        }

        /** A variant for each target there is. */
        public List<FaultVariant> forEachTarget(Factory factory) {
            return forEach(Arrays.asList(Target.values()), factory);
        }
    }
}
