package io.schism.kraft.internal.client;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.NotAppliedException;
import io.schism.base.spi.thread.Deadline;
import io.schism.workloads.client.StoreException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The sets of one run of the {@code set} workload. Each element is a client metrics subscription (KIP-714), which a
 * controller changes and describes without a broker or an authorizer. A controller cannot list subscriptions, so a read
 * asks for every element that some client has sent. Thread-safe.
 */
public final class SubscriptionSets {
    private final ControllerApi api;

    /** For each set, its elements by the names of their subscriptions. */
    private final Map<Object, Map<String, Object>> sent = new ConcurrentHashMap<>();

    public SubscriptionSets(ControllerApi api) {
        this.api = api;
    }

    /** Returns a client of one controller. */
    public ClusterClient client(InetSocketAddress address, Duration timeout) {
        return new Client(new ControllerConnection(address), timeout);
    }

    private final class Client implements ClusterClient {
        private final ControllerConnection connection;
        private final Duration timeout;

        /** Whether the controller was the leader in the last call. */
        private boolean leads;

        Client(ControllerConnection connection, Duration timeout) {
            this.connection = connection;
            this.timeout = timeout;
        }

        @Override
        public @Nullable Object invoke(String operation, List<Object> arguments) throws NotAppliedException {
            Deadline deadline = Deadline.after(timeout);
            Object set = arguments.get(0);
            Map<String, Object> elements = sent.computeIfAbsent(set, none -> new ConcurrentHashMap<>());
            if (operation.equals("read")) {
                Set<String> found = withoutEffect(api.findSubscriptions(List.copyOf(elements.keySet())), deadline);
                return found.stream().map(elements::get).sorted().toList();
            }
            // A standby's NOT_CONTROLLER looks like that of a deposed leader, so it would leave the add indeterminate.
            if (!leads && withoutEffect(api.ledQuorum(), deadline).isEmpty()) {
                throw NotAppliedException.notLeader("not the active controller");
            }
            String name = set + "-" + arguments.get(1);
            elements.put(name, arguments.get(1));
            leads = false;
            try {
                leads = connection.call(api.createSubscription(name), deadline);
                return null;
            } catch (StoreException e) {
                if (e.definite()) {
                    throw notApplied(e);
                }
                throw e;
            }
        }

        private <T> T withoutEffect(ControllerApi.Call<T> call, Deadline deadline) throws NotAppliedException {
            try {
                return connection.call(call, deadline);
            } catch (StoreException e) {
                leads = false;
                throw notApplied(e);
            }
        }

        private NotAppliedException notApplied(StoreException e) {
            return new NotAppliedException(String.valueOf(e.getMessage()));
        }

        @Override
        public void close() {
            connection.close();
        }
    }
}
