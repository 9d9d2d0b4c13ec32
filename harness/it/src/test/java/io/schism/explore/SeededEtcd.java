package io.schism.explore;

import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreResponse;
import io.schism.etcd.internal.EtcdProvider;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.LockStep.Driver;
import io.schism.lockstep.LockStep.Host;
import io.schism.lockstep.LockStep.Message;
import io.schism.lockstep.LockStep.Servers;
import io.schism.lockstep.SteppedStore;
import io.schism.lockstep.SteppedStore.Listener;
import io.schism.lockstep.SteppedStore.Watches;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.StoreException;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Stands between a release of etcd and its clients, and shows them a bug that no setting can seed. Single-use. */
abstract class SeededEtcd implements SteppedStore {
    final SteppedStore release;

    private SeededEtcd(SteppedStore release) {
        this.release = release;
    }

    /** Returns an etcd whose former leader revokes its lease when it fails to check that it still leads. */
    static LockStep revokingAfterAFailedLeadershipCheck() {
        return etcdWith(UnfencedLeases::new);
    }

    /** Returns an etcd that does not cancel a watch whose next events are missing from an installed snapshot. */
    static LockStep keepingOvertakenWatches() {
        return etcdWith((release, host) -> new OvertakenWatches(release));
    }

    /** Returns an etcd that serves every read from the state of the member that gets it. */
    static LockStep readingLocally() {
        return etcdWith((release, host) -> new LocalReads(release));
    }

    /** Returns an etcd whose members send a malformed response to a snapshot. */
    static LockStep garblingAfterASnapshot() {
        return withDriver((arguments, call) -> {
            AtomicBoolean garbled = new AtomicBoolean();
            Driver receiving = intercept(Driver.class, (Driver) call.call(), "deliver", (message, original) -> {
                garbled.set(((Message) message[0]).kind().equals("snapshot"));
                return original.call();
            });
            return intercept(Driver.class, receiving, "poll", (none, original) -> {
                if (garbled.getAndSet(false)) {
                    throw new ProtocolException("invalid protobuf");
                }
                return original.call();
            });
        });
    }

    /** Reacts to a message that has just been handed to its receiver. */
    abstract void delivered(Message message) throws IOException;

    @Override
    public void execute(Node node, long id, StoreRequest request, Listener listener) throws IOException {
        release.execute(node, id, request, listener);
    }

    @Override
    public Watches watches(Node node) {
        return release.watches(node);
    }

    private static final class UnfencedLeases extends SeededEtcd {
        private final Host host;
        private final Map<Node, Long> latestGrants = new HashMap<>();
        private boolean revoked;

        UnfencedLeases(SteppedStore release, Host host) {
            super(release);
            this.host = host;
        }

        @Override
        public void execute(Node node, long id, StoreRequest request, Listener listener) throws IOException {
            if (request instanceof Grant grant) {
                latestGrants.put(node, grant.lease());
            }
            super.execute(node, id, request, listener);
        }

        @Override
        void delivered(Message message) throws IOException {
            Node node = message.to();
            Long lease = latestGrants.get(node);
            if (!revoked && lease != null && hasFailedToCheckLeadership(node)) {
                revoked = true;
                release.execute(node, Long.MAX_VALUE, new Revoke(lease), new Callbacks(response -> {}, error -> {}));
            }
        }

        private boolean hasFailedToCheckLeadership(Node node) throws IOException {
            return Files.readString(host.directory().resolve(node + ".log"), StandardCharsets.ISO_8859_1)
                    .contains("Failed to check current member's leadership");
        }
    }

    private static final class LocalReads extends SeededEtcd {
        LocalReads(SteppedStore release) {
            super(release);
        }

        @Override
        public void execute(Node node, long id, StoreRequest request, Listener listener) throws IOException {
            StoreRequest sent = request instanceof Get get
                    ? new Get(get.keys(), get.at(), get.limit(), get.order(), get.part(), true)
                    : request;
            super.execute(node, id, sent, listener);
        }

        @Override
        void delivered(Message message) {}
    }

    private static final class OvertakenWatches extends SeededEtcd {
        /** The watches that were created after the latest snapshot, and are therefore unaffected. */
        private final Set<Long> recent = new HashSet<>();

        OvertakenWatches(SteppedStore release) {
            super(release);
        }

        @Override
        void delivered(Message message) {
            if (message.kind().equals("snapshot")) {
                recent.clear();
            }
        }

        @Override
        public Watches watches(Node node) {
            return intercept(Watches.class, release.watches(node), "create", (arguments, call) -> {
                long id = (Long) arguments[0];
                Listener client = (Listener) arguments[2];
                recent.add(id);
                arguments[2] = new Callbacks(client::received, error -> {
                    if (error.kind() != StoreException.Kind.COMPACTED || recent.contains(id)) {
                        client.failed(error);
                    }
                });
                return call.call();
            });
        }
    }

    private record Callbacks(Consumer<StoreResponse> onResponse, Consumer<StoreException> onError) implements Listener {
        @Override
        public void received(StoreResponse response) {
            onResponse.accept(response);
        }

        @Override
        public void failed(StoreException error) {
            onError.accept(error);
        }
    }

    /** Replaces a method. It may alter the arguments before it calls the original. */
    private interface Interceptor {
        Object invoke(Object[] arguments, Callable<Object> original) throws Exception;
    }

    private static LockStep etcdWith(BiFunction<SteppedStore, Host, SeededEtcd> bug) {
        Interceptor drive = (arguments, call) -> {
            Driver driver = (Driver) call.call();
            Optional<SeededEtcd> store = driver.store().map(release -> bug.apply(release, (Host) arguments[1]));
            Driver seeded = intercept(Driver.class, driver, "store", (none, original) -> store);
            return intercept(Driver.class, seeded, "deliver", (message, original) -> {
                Object result = original.call();
                store.orElseThrow().delivered((Message) message[0]);
                return result;
            });
        };
        return withDriver(drive);
    }

    private static LockStep withDriver(Interceptor drive) {
        return intercept(
                LockStep.class,
                LockStep.require(new EtcdProvider()),
                "lockStep",
                (options, call) -> intercept(Servers.class, (Servers) call.call(), "drive", drive));
    }

    private static <T> T intercept(Class<T> type, T target, String name, Interceptor interceptor) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            Callable<Object> original = () -> method.invoke(target, arguments);
            try {
                return method.getName().equals(name) ? interceptor.invoke(arguments, original) : original.call();
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
