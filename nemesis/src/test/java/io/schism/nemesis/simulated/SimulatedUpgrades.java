package io.schism.nemesis.simulated;

import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.UpgradeControl;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/** Simulates two builds, which are binaries unless they are given an image. */
public final class SimulatedUpgrades implements UpgradeControl, UpgradeControl.Steps {
    private final Map<Node, Build> installed = new ConcurrentHashMap<>();
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private volatile Optional<String> image = Optional.empty();
    private volatile Predicate<Node> servesOnTarget = node -> true;
    private volatile Runnable preparation = () -> {};
    private volatile Runnable conclusion = () -> {};
    private volatile Optional<String> noRollback = Optional.empty();

    public void useImage(String target) {
        image = Optional.of(target);
    }

    /** Decides at each probe whether a node that runs the target serves. */
    public void servesOnTarget(Predicate<Node> probe) {
        servesOnTarget = probe;
    }

    public void onPrepare(Runnable step) {
        preparation = step;
    }

    public void onConclude(Runnable step) {
        conclusion = step;
    }

    public void ruleOutRollback(String reason) {
        noRollback = Optional.of(reason);
    }

    /** Returns the steps so far, such as {@code install n1}. */
    public List<String> calls() {
        return List.copyOf(calls);
    }

    public Build installed(Node node) {
        return installed.getOrDefault(node, Build.INITIAL);
    }

    boolean serves(Node node) {
        return installed(node) == Build.INITIAL || servesOnTarget.test(node);
    }

    @Override
    public Optional<String> unsupportedReason() {
        return Optional.empty();
    }

    @Override
    public String name(Build build) {
        return build == Build.INITIAL ? "3.6.17" : "3.7.4";
    }

    @Override
    public Optional<String> targetImage() {
        return image;
    }

    @Override
    public Steps steps() {
        return this;
    }

    @Override
    public Optional<String> obstacle(Build build) {
        return noRollback.filter(any -> build == Build.INITIAL);
    }

    @Override
    public void prepare(Build build) {
        calls.add("prepare");
        preparation.run();
    }

    @Override
    public void install(Node node, Build build) {
        calls.add("install " + node);
        installed.put(node, build);
    }

    @Override
    public void conclude() {
        calls.add("conclude");
        conclusion.run();
    }
}
