package io.schism.nemesis.family;

import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.UpgradeControl.Build;
import io.schism.nemesis.family.EventSource.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Which build the nodes run, shared by the faults that change it and by those that wait for a change. Thread-safe. */
public final class SharedBuilds {
    private static final Duration DEFAULT_LIMIT = Duration.ofMinutes(1);

    private final Map<Node, String> initialImages = new ConcurrentHashMap<>();
    private final Map<Node, String> installed = new ConcurrentHashMap<>();
    private final List<Function<Progress, CompletableFuture<?>>> listeners = new CopyOnWriteArrayList<>();
    private volatile Referee referee = new Referee() {};
    private Build current = Build.INITIAL;
    private @Nullable String busy;

    SharedBuilds() {}

    /** A point in a change of builds. */
    public enum Step {
        /** A member is about to stop. */
        STOPPING,
        /** Its new process runs, but may not serve yet. */
        STARTED,
        /** It serves, and the cluster is healthy. */
        SERVING,
        /** The change has ended, whatever its outcome. */
        DONE
    }

    /** A step of a change to a build. The node of {@link Step#DONE} is the last one that has changed. */
    public record Progress(Step step, Build to, Node node, String description) {}

    /** Decides what it means for a run if a cluster does not become healthy during a change. */
    public interface Referee {
        /** Returns how long an undisturbed cluster may take to become healthy. */
        default Duration limit() {
            return DEFAULT_LIMIT;
        }

        /** Returns whether the run is ending early, so that a change need not be completed. */
        default boolean cancelled() {
            return false;
        }

        /**
         * Records that nodes have not served, so that the run is not valid.
         *
         * @param nodes empty if each has served at some time, but the cluster was never healthy
         * @param waited for how long no other fault was active
         * @return whether that is a failure of the system, rather than perhaps of the machine
         */
        default boolean stalled(List<Node> nodes, Duration waited) {
            return !nodes.isEmpty();
        }
    }

    public Referee referee() {
        return referee;
    }

    public void referee(Referee ofRun) {
        referee = ofRun;
    }

    /**
     * Returns the build to which the next change leads.
     *
     * @throws FaultSkippedException if none can begin now
     */
    public synchronized Build next() {
        if (busy != null) {
            throw new FaultSkippedException(busy);
        }
        return current.other();
    }

    /**
     * Begins a change, which lasts until {@link #end} or {@link #abandon}.
     *
     * @throws FaultSkippedException if another change is in progress, or has come first
     */
    public synchronized void begin(Build to) {
        if (next() != to) {
            throw new FaultSkippedException("another version change has come first");
        }
        busy = "another version change is in progress";
    }

    /** Ends a change, after which all nodes run this build. */
    public synchronized void end(Build build) {
        current = build;
        busy = null;
    }

    /** Ends a change that has left the nodes on different builds, so that no other begins. */
    public synchronized void abandon() {
        busy = "an earlier version change did not complete";
    }

    /** Returns the image with which a node has started the run, given the one that it has now. */
    public String initialImage(Node node, String now) {
        return initialImages.computeIfAbsent(node, first -> now);
    }

    /** Records the name of the build that a change has given a node. */
    public void installed(Node node, String build) {
        installed.put(node, build);
    }

    /** Returns the name of the build that a node runs, or empty if no change has reached it. */
    public Optional<String> installed(Node node) {
        return Optional.ofNullable(installed.get(node));
    }

    /** Reports each step. The change waits for the listener's future, except when it is done. */
    public Subscription onProgress(Function<Progress, CompletableFuture<?>> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Reports a step to all listeners, and waits until the faults that it starts have landed. */
    public void announce(Progress progress) {
        CompletableFuture<?> landed = CompletableFuture.allOf(
                listeners.stream().map(listener -> listener.apply(progress)).toArray(CompletableFuture[]::new));
        if (progress.step() != Step.DONE) {
            var _ = landed.join();
        }
    }
}
