package io.schism.lockstep.spi.engine.embedded;

import io.schism.api.application.Application;
import io.schism.api.system.RaftDecoder;
import io.schism.lockstep.EmbeddedNode;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.NodeIsolation;
import io.schism.lockstep.SteppedStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The servers of a library, with the application that they run. Thread-safe.
 *
 * @param classes finds the class files of both
 * @param preemptedClasses those of the application and its control, since the library's races are not under test
 */
public record ApplicationServers(
        EmbeddedServers library, Application<?> application, ClassLoader classes, List<String> preemptedClasses)
        implements EmbeddedServers {
    @Override
    public Optional<SteppedStore.Support> storeSupport() {
        return Optional.empty();
    }

    @Override
    public boolean supports(LockStep.Request request) {
        return library.supports(request);
    }

    @Override
    public Class<? extends EmbeddedNode> nodeClass() {
        return library.nodeClass();
    }

    @Override
    public List<Path> classPath() {
        return library.classPath();
    }

    @Override
    public Map<String, String> nodeSettings() {
        return library.nodeSettings();
    }

    /** Even if the library's static fields can be shared, those of the application may hold its state. */
    @Override
    public NodeIsolation isolation() {
        return library.isolation() == NodeIsolation.NEVER ? NodeIsolation.ON_FAILURE : library.isolation();
    }

    @Override
    public boolean pureJavaStorage() {
        return library.pureJavaStorage();
    }

    @Override
    public Map<String, String> description() {
        Map<String, String> description = new LinkedHashMap<>(library.description());
        description.computeIfPresent(
                "software",
                (key, software) ->
                        software.equals(application.name()) ? software : application.name() + " with " + software);
        return description;
    }

    @Override
    public Duration tick() {
        return library.tick();
    }

    @Override
    public Duration electionTimeout() {
        return library.electionTimeout();
    }

    @Override
    public boolean skipsMissedTicks() {
        return library.skipsMissedTicks();
    }

    @Override
    public Set<LockStep.Guarantee> guarantees() {
        return library.guarantees();
    }

    @Override
    public boolean needsSharedClock() {
        return library.needsSharedClock();
    }

    @Override
    public RaftDecoder raftDecoder() {
        return library.raftDecoder();
    }

    @Override
    public Optional<Duration> retryWindow() {
        return library.retryWindow();
    }
}
