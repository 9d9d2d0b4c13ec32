package io.schism.roles;

import java.io.Serializable;
import java.util.Collection;
import java.util.function.Consumer;

/**
 * Tests code that builds on etcd. Name its role and its calls; Schism starts etcd and several instances of that code,
 * injects faults into the instances, and checks the role's rules against their reports and etcd's keys and leases.
 *
 * <pre>{@code
 * Etcd.lock(self -> new MyLock(self.endpoints()), MyLock::acquire, MyLock::release).verify();
 * }</pre>
 *
 * <p>Every lambda runs in the JVM of an instance, so it may capture only serializable values.
 */
public final class Etcd {
    private Etcd() {}

    /** What the code of one instance knows about itself. Thread-safe. */
    public interface Instance {
        /** Returns the instance's name in reports: {@code a}, {@code b}, and so on. */
        String name();

        /**
         * Returns an identifier that changes with every start of every instance. It is an IPv4 address that is
         * reserved for tests, so it can serve as a name or as a host.
         */
        String id();

        /**
         * Returns the URL of each member of etcd. Faults apply only to these, so turn off endpoint discovery. Each
         * instance has another member first. If the cluster has TLS or users, the JVM's environment has the
         * {@linkplain io.schism.core.ApplicationInstance#variables certificates and the user}.
         */
        String[] endpoints();

        /** Adds an event to the timeline and the merged log. */
        void event(String text);
    }

    /** Creates the library's client or object for one instance. */
    @FunctionalInterface
    public interface Connector<C> extends Serializable {
        /** Returns the client. If this throws, the JVM exits. */
        C connect(Instance self) throws Exception;
    }

    /** A blocking call of the library. */
    @FunctionalInterface
    public interface Call<C> extends Serializable {
        /** Returns once the call has succeeded, and throws if it has not. */
        void call(C client) throws Exception;
    }

    /** Passes a callback of Schism's to the library. */
    @FunctionalInterface
    public interface Subscriber<C, L> extends Serializable {
        /** Returns without waiting for the first call. The library may call back on any thread. */
        void subscribe(C client, L callback) throws Exception;
    }

    /** Lists the registered instances. */
    @FunctionalInterface
    public interface Lookup<C> extends Serializable {
        /** Returns one element per instance, whose {@code toString()} contains that instance's {@link Instance#id}. */
        Collection<?> lookUp(C client) throws Exception;
    }

    /**
     * Tests a lock that does not notify its holder of a loss. There must be one holder at a time, unless a fault has
     * outlasted the holder's lease, and the lock must be available after every fault.
     *
     * @param acquire blocks until this instance holds the lock. If it throws, Schism calls it again.
     * @param release is called on the thread that acquired the lock
     */
    public static <C> RoleTest lock(Connector<C> connect, Call<C> acquire, Call<C> release) {
        return new RoleTest(new LockRole<>(connect, acquire, release, null), connect);
    }

    /**
     * Like {@link #lock(Connector, Call, Call)}, but a holder that loses the lock must also be notified within the
     * {@linkplain RoleTest#grace grace period}. Schism then calls {@code release}.
     *
     * @param onLoss registers a callback that means "stop relying on the lock"; called once per instance
     */
    public static <C> RoleTest lock(
            Connector<C> connect, Call<C> acquire, Call<C> release, Subscriber<C, Runnable> onLoss) {
        return new RoleTest(new LockRole<>(connect, acquire, release, onLoss), connect);
    }

    /**
     * Tests a leader election. One instance must work at a time, apart from the {@linkplain RoleTest#grace grace
     * period}; a leader whose lease has ended must stop; and some instance must work after every fault.
     *
     * @param campaign starts the application, which runs the callback for each unit of work that only a leader may do,
     *     preferably several times per second
     */
    public static RoleTest election(Subscriber<Instance, Runnable> campaign) {
        return new RoleTest(new ElectionRole(campaign), campaign);
    }

    /**
     * Tests a service registry. After every fault, etcd must list the live instances and no others, and each
     * instance's lookup must return them.
     *
     * @param register registers an instance under its {@link Instance#id}, which must appear in a key that has a lease,
     *     or in its value
     */
    public static <C> RoleTest registry(Connector<C> register, Lookup<C> lookUp) {
        return new RoleTest(new RegistryRole<>(register, lookUp), register);
    }

    /** Calls {@link #watchedValue(String, String, Subscriber)} with plain numbers as values. */
    public static RoleTest watchedValue(String key, Subscriber<Instance, Consumer<String>> watch) {
        return watchedValue(key, "%d", watch);
    }

    /**
     * Tests code that follows a key, such as a configuration client. Schism writes increasing numbers. Each instance
     * must never go back to an older one, and must reach the newest after every fault.
     *
     * @param format the value to write, with {@code %d} for the number, such as {@code timeout=%d}
     * @param watch starts following the key, and passes on each value, or any text whose last number is that value's
     * @throws io.schism.checkers.UsageException if the format has no {@code %d}, or a digit after it
     */
    public static RoleTest watchedValue(String key, String format, Subscriber<Instance, Consumer<String>> watch) {
        return new RoleTest(new ValueRole(key, format, false, watch), watch);
    }

    /**
     * Like {@link #watchedValue(String, Subscriber)}, for a watch that guarantees every event. It must skip no value,
     * unless etcd has compacted it, and deliver none that was written before the instance started.
     */
    public static RoleTest watchedEvents(String key, Subscriber<Instance, Consumer<String>> watch) {
        return new RoleTest(new ValueRole(key, "%d", true, watch), watch);
    }
}
