package io.schism.api.spi.application;

import io.schism.api.application.Application;
import io.schism.api.application.ApplicationResponse;
import io.schism.api.application.CommittedEntry;
import io.schism.api.application.Payload;
import io.schism.api.application.RaftLibrary;
import io.schism.api.application.StandaloneReplica;
import io.schism.api.system.DatabaseProvider;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A library without replication, for a state machine that adds numbers. */
final class AdderLibrary implements RaftLibrary<AdderLibrary.Adder> {
    private static final long serialVersionUID = 1L;

    static final class Adder {
        long sum;
        long requests;

        ApplicationResponse add(Payload number) {
            sum += Long.parseLong(number.toString());
            return get();
        }

        ApplicationResponse get() {
            return new ApplicationResponse(false, Payload.utf8(Long.toString(sum)));
        }
    }

    static Application<Adder> application(Application.StateMachineFactory<Adder> factory) {
        return new Application<>(new AdderLibrary(), factory)
                .command("add", (any, adder) -> Long.toString(adder.sum + 1))
                .query("get", (any, adder) -> "");
    }

    @Override
    public String name() {
        return "adder";
    }

    @Override
    public boolean owns(Class<?> type) {
        return false;
    }

    @Override
    public StandaloneReplica<Adder> open(Application<Adder> application, int node, Path directory) throws Exception {
        return new AdderReplica(application.create(directory));
    }

    @Override
    public DatabaseProvider system(Application<Adder> application) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Application<?> control() {
        throw new UnsupportedOperationException();
    }

    private record AdderReplica(Adder stateMachine) implements StandaloneReplica<Adder> {
        @Override
        public Map<Long, ApplicationResponse> apply(List<CommittedEntry> batch, boolean withClients) {
            Map<Long, ApplicationResponse> responses = new HashMap<>();
            batch.forEach(
                    entry -> entry.data().ifPresent(data -> responses.put(entry.index(), stateMachine.add(data))));
            return responses;
        }

        @Override
        public ApplicationResponse query(Payload query) {
            return stateMachine.get();
        }

        @Override
        public void append(CommittedEntry entry) {}

        @Override
        public void close() {}

        @Override
        public long recoveredIndex() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void enterTerm(long term, String leader) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CommittedEntry propose(long term, long index, Payload command) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void beginSnapshot() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<SnapshotCopy> finishSnapshot() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void install(SnapshotCopy snapshot) {
            throw new UnsupportedOperationException();
        }
    }
}
