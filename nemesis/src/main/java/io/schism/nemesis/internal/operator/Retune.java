package io.schism.nemesis.internal.operator;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.SettingsControl;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.Target;
import io.schism.nemesis.spi.family.Recovery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Changes settings by a rolling restart that pauses half-way, so that the members disagree for the hold time.
 *
 * <h2>Phases</h2>
 * The targets restart with the new settings, one at a time, each once the previous one is healthy. Healing continues
 * in the same way: it changes the other nodes too, or changes the targets back.
 *
 * <h2>Failure modes</h2>
 * If a node is not healthy within 10 s, the next one is restarted anyway. The fault is skipped if the system rejects
 * the settings, or while the nodes' settings differ already.
 */
record Retune(List<Node> targets, Map<String, String> changes, boolean completes, Controls controls) implements Fault {
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(10);

    private static final Parameter<String> SET = Parameter.text(
                    "set",
                    "",
                    "the new settings; by default, another value for each that the system declares as variable")
            .restrict("`NAME=VALUE`, separated by commas", text -> text.matches("|[^=,]+=[^=,]+(,[^=,]+=[^=,]+)*"));

    static FaultFamily family() {
        return new FaultFamily(
                "retune",
                "Changes settings by a rolling restart, and pauses while they differ between the nodes.",
                List.of(
                        variant("rolling", "Changes the settings of the targets, and later those of the rest.", true),
                        variant("revert", "Changes the settings of the targets, and later changes them back.", false)));
    }

    private static FaultVariant variant(String name, String summary, boolean completes) {
        return FaultVariant.of(summary)
                .causes(Effect.ROLLS_OUT, Effect.RESTARTS)
                .verifiedBy("the process IDs before and after")
                .onlyOnDemand("it can expose known bugs; targeted runs of over a minute include it")
                .minNodes(2)
                .needs(Control.SETTINGS, settings -> Optional.empty())
                .parameters(SET)
                .targets(Target.ONE, Target.FOLLOWER, Target.LEADER, Target.MINORITY, Target.MAJORITY)
                .named(name, (planned, nodes, controls, random) -> {
                    Map<String, String> changes = planned.get(SET).isEmpty()
                            ? draw(controls.get(Control.SETTINGS), nodes.get(0), random)
                            : parse(planned.get(SET));
                    return new Retune(nodes, changes, completes, controls);
                });
    }

    /**
     * Draws a value for each variable setting that differs from the node's, so that successive changes also go back.
     */
    private static Map<String, String> draw(SettingsControl settings, Node node, Random random) {
        Map<String, String> drawn = new TreeMap<>();
        new TreeMap<>(settings.variable()).forEach((name, values) -> {
            List<String> others = new ArrayList<>(values);
            others.remove(settings.installed(node).getOrDefault(name, values.get(0)));
            drawn.put(name, others.get(random.nextInt(others.size())));
        });
        return drawn;
    }

    private static Map<String, String> parse(String text) {
        Map<String, String> changes = new TreeMap<>();
        for (String change : text.split(",", -1)) {
            int equals = change.indexOf('=');
            changes.put(
                    change.substring(0, equals).strip(),
                    change.substring(equals + 1).strip());
        }
        return changes;
    }

    @Override
    public String name() {
        return "retune " + Node.names(targets) + (completes ? " first" : " and back");
    }

    @Override
    public Impact impact() {
        return Impact.on(completes ? controls.nodes() : targets);
    }

    @Override
    public Duration extraTimeout() {
        return RECOVERY_TIMEOUT.multipliedBy(targets.size());
    }

    @Override
    public ActiveFault inject() {
        SettingsControl settings = controls.get(Control.SETTINGS);
        Map<String, String> before = settings.installed(targets.get(0));
        if (!controls.nodes().stream().map(settings::installed).allMatch(before::equals)) {
            throw new FaultSkippedException("another change of settings is in progress");
        }
        Map<String, String> after = new TreeMap<>(before);
        after.putAll(changes);
        Map<Node, Optional<Long>> pids = new HashMap<>();
        targets.forEach(node -> pids.put(node, controls.processes().pid(node)));
        try {
            rollOut(targets, after);
        } catch (FaultException e) {
            FaultException.rollBackWithRetry(e, () -> rollOut(targets, before));
            throw FaultSkippedException.ifRolledBack(e);
        }
        return ActiveFault.of(() -> verify(pids), () -> rollOut(controls.nodes(), completes ? after : before));
    }

    /** Restarts those of the nodes that have other settings, so that another call continues where one has failed. */
    private void rollOut(List<Node> nodes, Map<String, String> wanted) {
        SettingsControl settings = controls.get(Control.SETTINGS);
        for (Node node : nodes) {
            if (settings.installed(node).equals(wanted)) {
                continue;
            }
            settings.install(node, wanted);
            controls.processes().restart(node);
            Recovery.awaitUnlessStopped(controls, node, RECOVERY_TIMEOUT);
            if (Thread.currentThread().isInterrupted()) {
                throw new FaultException("interrupted while " + node + " was restarting with other settings");
            }
        }
    }

    private Verification verify(Map<Node, Optional<Long>> pidsBefore) {
        boolean restarted = targets.stream()
                .noneMatch(node -> controls.processes().pid(node).equals(pidsBefore.get(node)));
        String text = changes.entrySet().stream().map(Object::toString).collect(Collectors.joining(", "));
        return new Verification(
                restarted,
                Node.names(targets) + (restarted ? " restarted with " : " did not all restart with ") + text,
                Map.copyOf(changes));
    }
}
