package io.schism.api.spi.application;

import io.schism.api.application.Application;
import io.schism.api.application.ApplicationRequest;
import io.schism.api.application.CommittedEntry;
import io.schism.statemachine.Route;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Runs an application's generators against an instance that follows the committed log. If that instance fails, no more
 * requests are generated, and {@link ApplicationChecker} reports the cause. Deterministic and thread-safe.
 *
 * @param <S> the class of the state machine
 */
public final class TrailingReplica<S> implements AutoCloseable {
    private static final int ATTEMPTS = 20;

    private final Application<S> application;
    private final ReferenceReplica<S> replica;
    private final CommittedLog log = new CommittedLog();
    private boolean stopped;

    /** Creates a follower of an empty log. It creates the state machine on first use. */
    public TrailingReplica(Application<S> application) {
        this.application = application;
        replica = new ReferenceReplica<>(application, ReferenceReplica.CALL_TIMEOUT);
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
        if (stopped || names.isEmpty()) {
            return Optional.empty();
        }
        List<CommittedEntry> entries;
        synchronized (log) {
            entries = log.take();
        }
        try {
            for (CommittedEntry entry : entries) {
                var unused = replica.apply(entry);
            }
            return replica.call(opened -> draw(names, seed, opened.stateMachine()))
                    .map(request -> new ApplicationCall(route, request));
        } catch (ReferenceReplica.Stopped e) {
            stopped = true;
            return Optional.empty();
        }
    }

    /** Returns the class of the state machine, or empty if it cannot be created. */
    public synchronized Optional<Class<?>> stateMachineClass() {
        try {
            return Optional.of(replica.call(opened -> opened.stateMachine().getClass()));
        } catch (ReferenceReplica.Stopped e) {
            return Optional.empty();
        }
    }

    private Optional<ApplicationRequest> draw(List<String> names, long seed, S state) {
        SplittableRandom random = new SplittableRandom(seed);
        Optional<ApplicationRequest> request = Optional.empty();
        for (int attempt = 0; attempt < ATTEMPTS && request.isEmpty(); attempt++) {
            request = application.generate(names.get(random.nextInt(names.size())), random.nextLong(), state);
        }
        return request;
    }

    @Override
    public synchronized void close() {
        stopped = true;
        replica.close();
    }
}
