package io.schism.lockstep.spi.engine.embedded;

import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.spi.process.InstrumentedClasses;
import io.schism.lockstep.spi.process.RewritingLoader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The class loaders of the embedded nodes in one {@code Workspace}. Episodes normally reuse a warm loader, whose
 * classes are initialized and compiled. It is renewed periodically, because its static fields can retain dead nodes.
 * Only {@link #renew} is thread-safe.
 */
public final class NodeLoaders implements AutoCloseable {
    /** Warming up a loader costs about as much as a hundred episodes. */
    private static final int EPISODES_PER_LOADER = 2_000;

    /** The loaders that episodes share, by node class and class path. */
    private final Map<List<Object>, RewritingLoader> warm = new HashMap<>();

    private final List<RewritingLoader> ofEpisode = new ArrayList<>();
    private int episodes;
    private volatile boolean renewalRequested;

    /** Returns the loader for one start of a node in the current episode. */
    RewritingLoader next(EmbeddedServers servers, ClassLoading loading) {
        if (loading == ClassLoading.WARM && !loading.isolates(servers)) {
            return warm.computeIfAbsent(List.of(servers.nodeClass(), servers.classPath()), first -> create(servers));
        }
        if (ofEpisode.isEmpty() || loading.isolates(servers)) {
            ofEpisode.add(create(servers));
        }
        return ofEpisode.getLast();
    }

    public static RewritingLoader create(EmbeddedServers servers) {
        if (servers instanceof ApplicationServers application) {
            InstrumentedClasses instrumented = new InstrumentedClasses(
                    application.preemptedClasses(), application.library().preemptedClasses());
            return new RewritingLoader(servers.nodeClass(), application.classes(), servers.classPath(), instrumented);
        }
        return new RewritingLoader(servers.nodeClass(), servers.classPath(), servers.preemptedClasses());
    }

    /** Discards the warm loaders at the end of the current episode. */
    public void renew() {
        renewalRequested = true;
    }

    /** Call this once the processes of an episode have been disposed. */
    void endEpisode() {
        ofEpisode.forEach(RewritingLoader::close);
        ofEpisode.clear();
        if (++episodes == EPISODES_PER_LOADER || renewalRequested) {
            close();
        }
    }

    @Override
    public void close() {
        renewalRequested = false;
        episodes = 0;
        warm.values().forEach(RewritingLoader::close);
        warm.clear();
    }
}
