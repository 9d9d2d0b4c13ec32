package io.schism.jetcd.internal;

import io.etcd.jetcd.Client;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.Transactions;
import java.time.Duration;
import java.util.Optional;

/** A session backed by one jetcd client. */
final class JetcdSession implements Session {
    private final Client client;
    private final Transactions transactions;

    JetcdSession(Client client, Duration timeout) {
        this.client = client;
        this.transactions = new JetcdTransactions(client.getKVClient(), timeout);
    }

    @Override
    public <T> Optional<T> capability(Class<T> type) {
        return type.isInstance(transactions) ? Optional.of(type.cast(transactions)) : Optional.empty();
    }

    @Override
    public void close() {
        client.close();
    }
}
