package io.schism.lockstep;

import io.schism.api.spi.process.LibraryBuild;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.RaftDecoder;
import io.schism.api.system.SystemOptions;
import io.schism.checkers.UsageException;
import io.schism.checkers.raft.Quorums;
import io.schism.lockstep.LockStep.Request;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * An {@link EmbeddedLibrary} with one combination of settings. Its nodes describe their messages, so it decodes
 * nothing.
 */
final class LibraryServers implements EmbeddedServers, RaftDecoder {

    private final EmbeddedLibrary library;
    private final Map<String, String> description;
    private final Optional<LibraryBuild> build;
    private final Duration tick;
    private final Duration electionTimeout;
    private final Quorums quorums;

    LibraryServers(EmbeddedLibrary library, SystemOptions options) {
        this.library = library;
        DatabaseProvider system = library.provider();
        // A system may hold the settings of its latest creation, and episodes with other settings run in parallel.
        synchronized (system) {
            description = new LinkedHashMap<>(system.create(options).description());
            tick = library.heartbeatInterval();
            electionTimeout = library.electionTimeout();
            quorums = library.quorums();
        }
        build = options.program().map(path -> LibraryBuild.of(Path.of(path), library.nodeClass()));
        build.ifPresent(other -> description.computeIfAbsent("sha256", key -> other.sha256()));
        if (tick.isNegative() || tick.isZero() || electionTimeout.compareTo(tick) < 0) {
            throw new UsageException("the heartbeat interval (" + tick.toMillis() + " ms) of "
                    + system.name() + " must be positive, and at most its election timeout ("
                    + electionTimeout.toMillis() + " ms)");
        }
    }

    @Override
    public Class<? extends EmbeddedNode> nodeClass() {
        return library.nodeClass();
    }

    @Override
    public List<Path> classPath() {
        return build.map(LibraryBuild::classPath).orElse(List.of());
    }

    @Override
    public boolean supports(Request request) {
        return library.supports(request);
    }

    @Override
    public Map<String, String> description() {
        return description;
    }

    @Override
    public Duration tick() {
        return tick;
    }

    @Override
    public Duration electionTimeout() {
        return electionTimeout;
    }

    @Override
    public Set<LockStep.Guarantee> guarantees() {
        return library.guarantees();
    }

    @Override
    public NodeIsolation isolation() {
        return library.isolation();
    }

    @Override
    public boolean pureJavaStorage() {
        return library.pureJavaStorage();
    }

    @Override
    public List<String> preemptedClasses() {
        return library.preemptedClasses();
    }

    @Override
    public RaftDecoder raftDecoder() {
        return this;
    }

    @Override
    public Quorums quorums() {
        return quorums;
    }

    @Override
    public Optional<Duration> retryWindow() {
        return library.retryWindow();
    }

    @Override
    public boolean needsSharedClock() {
        return library.needsSharedClock(nodeSettings());
    }
}
