package io.schism.api.spi.application;

import io.schism.api.application.Application;
import io.schism.api.application.ApplicationRequest;
import io.schism.api.application.CommittedEntry;
import io.schism.api.application.ReferenceReplica;
import io.schism.statemachine.Route;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Runs an application's generators against an instance that follows the committed log. If that instance fails, no more
 * requests are generated, and the caller must report the {@link #failure}. Deterministic and thread-safe.
 */
public final class TrailingReplica implements AutoCloseable {
    private static final int ATTEMPTS = 20;

    private final Application<?> application;
    private final ReferenceReplica replica;
    private final CommittedLog log = new CommittedLog();
    private volatile Optional<String> failure = Optional.empty();
    private boolean closed;

    /** Creates a follower of an empty log. It creates the state machine on first use. */
    public TrailingReplica(Application<?> application) {
        this.application = application;
        replica = new ReferenceReplica(application, ReferenceReplica.CALL_TIMEOUT);
    }

    /** Adds an event of any node. Never calls the state machine, or waits for it. */
    public void accept(ReplicaEvent event) {
        synchronized (log) {
            log.add(event);
        }
    }

    /**
     * Generates a command for {@link Route#WRITE}, and otherwise a query.
     *
     * @return empty if no generator has a request in the current state
     * @throws UsageException if a generator throws
     */
    public synchronized Optional<ApplicationCall> generate(Route route, long seed) {
        List<String> names = route == Route.WRITE ? application.commandNames() : application.queryNames();
        if (closed || failure.isPresent() || names.isEmpty()) {
            return Optional.empty();
        }
        List<CommittedEntry> entries;
        synchronized (log) {
            entries = log.take();
        }
        try {
            for (CommittedEntry entry : entries) {
                var _ = replica.apply(entry);
            }
            return draw(names, seed).map(request -> new ApplicationCall(route, request));
        } catch (ReferenceReplica.Stopped e) {
            failure = Optional.of(
                    "no more requests were generated, because the generators' instance failed: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Returns why no more requests are generated, in which case the verdict cannot be valid. Never blocks. */
    public Optional<String> failure() {
        return failure;
    }

    /** Returns the class of the state machine, or empty if it cannot be created. */
    public synchronized Optional<Class<?>> stateMachineClass() {
        try {
            return Optional.of(replica.start());
        } catch (ReferenceReplica.Stopped e) {
            return Optional.empty();
        }
    }

    private Optional<ApplicationRequest> draw(List<String> names, long seed) throws ReferenceReplica.Stopped {
        SplittableRandom random = new SplittableRandom(seed);
        Optional<ApplicationRequest> request = Optional.empty();
        for (int attempt = 0; attempt < ATTEMPTS && request.isEmpty(); attempt++) {
            request = replica.generate(names.get(random.nextInt(names.size())), random.nextLong());
        }
        return request;
    }

    @Override
    public synchronized void close() {
        closed = true;
        replica.close();
    }
}
