package io.schism.sofajraft.spi;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import io.schism.api.application.Application;
import io.schism.checkers.UsageException;
import io.schism.statemachine.KeyValueStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Schism's key-value state machine as an application of SOFAJRaft. */
public final class JraftKeyValue extends BuiltInMachine {
    /**
     * {@code index} (ReadIndex, the default of SOFAJRaft), {@code lease} or {@code copy} (local reads, a seeded bug).
     */
    static final String READ = "read";

    static final String ELECTION_MS = "election-ms";

    private final KeyValueStateMachine store = new KeyValueStateMachine();

    private JraftKeyValue() {}

    /** Returns the application for the values of {@link #READ} and {@link #ELECTION_MS}. */
    static Application<?> configured(UnaryOperator<String> settings) {
        String timeout = settings.apply(ELECTION_MS);
        int timeoutMs = JraftOptions.of(Map.of("electionTimeoutMs", timeout)).getElectionTimeoutMs();
        ReadOnlyOption reads = switch (settings.apply(READ)) {
            case "index", "copy" -> ReadOnlyOption.ReadOnlySafe;
            case "lease" -> ReadOnlyOption.ReadOnlyLeaseBased;
            default ->
                throw new UsageException("read (" + settings.apply(READ) + ") is invalid; use index, lease or copy");
        };
        return application(directory -> new JraftKeyValue())
                .set("electionTimeoutMs", timeout)
                .set("maxElectionDelayMs", Integer.toString(timeoutMs / 3))
                .set("readOnlyOptions", reads.name());
    }

    /** Creates a server of the store. */
    public static JraftServer<?> server(UnaryOperator<String> settings, PeerId id, Path data) throws Exception {
        JraftServer<?> server = JraftServer.create(configured(settings), id, data, Optional.empty());
        if (settings.apply(READ).equals("copy")) {
            server.skipReadIndex();
        }
        return server;
    }

    @Override
    byte[] apply(long index, byte[] command) {
        return store.apply(index, command);
    }

    @Override
    byte[] read(byte[] query) {
        return store.read(query);
    }

    @Override
    void save(OutputStream out) throws IOException {
        store.save(out);
    }

    @Override
    void load(InputStream in) throws IOException {
        store.load(in);
    }
}
