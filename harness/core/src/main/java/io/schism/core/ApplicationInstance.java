package io.schism.core;

import io.schism.api.cluster.ApplicationProcess;
import io.schism.api.spi.system.ClientAccess;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.Deadline;
import io.schism.core.RunningCluster.InjectedFault;
import io.schism.core.internal.request.ApplicationLog;
import io.schism.core.internal.request.InstanceLinks;
import io.schism.core.spi.run.LiveCluster;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Verification;
import io.schism.results.spi.ApplicationEvents;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One instance of your own application, as a fault target and as a row on the report's timeline. {@link
 * RunningCluster#instance} creates one.
 *
 * <pre>{@code
 * ApplicationInstance a = cluster.instance("a");
 * myElection.join(a.addresses(), () -> a.event("elected"));
 * a.awaitEvent("elected");
 * try (var partition = a.isolate()) {
 *     b.awaitEvent("elected");
 * }
 * }</pre>
 *
 * <p>A method that injects a fault throws an {@link IllegalStateException} if the same fault is active, or if it cannot
 * verify the effect. These faults never exempt a node from a check. Thread-safe.
 */
public final class ApplicationInstance {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The number of events that can wait for {@link #awaitEvent}. Older ones are dropped. */
    private static final int MAX_UNREAD = 10_000;

    private final String name;
    private final LiveCluster cluster;
    private final ApplicationLog log;
    private final InstanceLinks links = new InstanceLinks();
    private final BlockingQueue<String> unread = new LinkedBlockingQueue<>(MAX_UNREAD);
    private final Map<String, InjectedFault> active = new HashMap<>();
    private @Nullable ApplicationProcess process;
    private ClientAccess.@Nullable Grant grant;
    private Map<String, String> variables = Map.of();
    private final Set<String> loggedRefusals = ConcurrentHashMap.newKeySet();
    private final AtomicReference<Optional<String>> lastRefusal = new AtomicReference<>(Optional.empty());
    private volatile boolean closed;

    ApplicationInstance(String name, LiveCluster cluster, ApplicationLog log) {
        this.name = name;
        this.cluster = cluster;
        this.log = log;
    }

    synchronized void start(ApplicationProcess own) {
        process = own;
        List<InetSocketAddress> addresses = cluster.environment().nodes().stream()
                .filter(node -> !cluster.environment().clientAddress(node).isUnresolved())
                .map(node -> links.to(node.name(), cluster.environment().clientAddress(node)))
                .toList();
        Map<String, String> credentials = variables();
        own.start(new ApplicationProcess.Context(
                cluster.directory().path(),
                addresses,
                line -> log.output(name, line),
                this::event,
                credentials,
                grant == null ? List.of() : grant.files()));
    }

    /**
     * Returns the instance's endpoints, certificates and user, or nothing if the cluster has neither TLS nor users. For
     * etcd, these are {@code ETCDCTL_ENDPOINTS}, {@code ETCDCTL_CACERT}, {@code ETCDCTL_CERT}, {@code ETCDCTL_KEY} (PKCS
     * #8), {@code ETCDCTL_USER} and {@code ETCDCTL_PASSWORD}. A JVM or a container that Schism starts has them in its
     * environment.
     *
     * <p>The certificates are temporary, and valid only at these endpoints, where Schism ends TLS and goes on with the
     * cluster's credentials. The {@link #addresses} pass TLS through instead. Faults apply to both.
     */
    public synchronized Map<String, String> variables() {
        if (grant == null && !closed && cluster.system() instanceof ClientAccess access) {
            access.grantAccess(cluster.environment(), this::refused).ifPresent(granted -> {
                grant = granted;
                variables = Map.copyOf(granted.variables(cluster.environment().nodes().stream()
                        .map(node -> links.through(granted, node.name(), cluster.clientAddress(node.name())))
                        .map(address -> address.getHostString() + ":" + address.getPort())
                        .toList()));
            });
        }
        return variables;
    }

    private void refused(String reason) {
        lastRefusal.set(Optional.of(reason));
        if (!closed && loggedRefusals.add(reason)) {
            log.event(name, reason);
        }
    }

    /**
     * Returns why the instance was last turned away at the endpoints of its {@link #variables}, if that has happened
     * since the previous call: a failed handshake, a failed login or a missing permission.
     */
    public Optional<String> takeRefusal() {
        return lastRefusal.getAndSet(Optional.empty());
    }

    /** Like {@link RunningCluster#address}, but for this instance alone, so that {@link #isolate} applies to it too. */
    public String address(String node) {
        InetSocketAddress address = links.to(node, cluster.clientAddress(node));
        return address.getHostString() + ":" + address.getPort();
    }

    /** Returns the {@link #address} of each node. */
    public List<String> addresses() {
        return cluster.environment().nodes().stream()
                .map(node -> address(node.name()))
                .toList();
    }

    /** Adds an event, such as {@code acquired the lock}, to the timeline and the merged log. Ignored after the test. */
    public void event(String text) {
        event(text, Duration.ofNanos(cluster.nanos()));
    }

    /** Like {@link #event(String)}, for an event that happened at an earlier {@link RunningCluster#elapsed} time. */
    public void event(String text, Duration elapsed) {
        if (!closed) {
            log.event(name, text, elapsed.toNanos());
            while (!unread.offer(text)) {
                unread.poll();
            }
        }
    }

    /** Calls {@link #awaitEvent(String, Duration)} with a timeout of 30 s. */
    public String awaitEvent(String regex) throws InterruptedException {
        return awaitEvent(regex, TIMEOUT);
    }

    /**
     * Returns the next event that contains a match of a regular expression. It may have happened before this call.
     * Later calls see only the events after it.
     *
     * @throws AssertionError if there is none in time
     */
    public String awaitEvent(String regex, Duration timeout) throws InterruptedException {
        Pattern pattern = Pattern.compile(regex);
        Deadline deadline = Deadline.after(timeout);
        while (true) {
            String event = unread.poll(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
            if (event == null) {
                throw new AssertionError(name + " had no event that matches \"" + regex + "\" within "
                        + Formats.duration(timeout.toNanos())
                        + takeRefusal().map(reason -> ". It " + reason).orElse(""));
            }
            if (pattern.matcher(event).find()) {
                return event;
            }
        }
    }

    /**
     * Partitions this instance from all nodes. What either side sends meanwhile arrives after the heal. The instance
     * must have connected through its {@link #addresses}, and must not discover others.
     */
    public InjectedFault isolate() {
        return inject("partition", "partition", links::cut);
    }

    /** Resets the instance's connections, and refuses new ones, as if the nodes were down. */
    public InjectedFault refuse() {
        return inject("refusal", "connections refused", () -> links.refuse(node -> true));
    }

    /** Like {@link #refuse()}, for one node. */
    public InjectedFault refuse(String node) {
        String refused = cluster.member(node).name();
        return inject("refusal", "connections to " + refused + " refused", () -> links.refuse(refused::equals));
    }

    /** Like {@link #refuse()}, for all nodes but one. Combine it with {@link RunningCluster#isolate}. */
    public InjectedFault pinTo(String node) {
        String kept = cluster.member(node).name();
        return inject("refusal", "pinned to " + kept, () -> links.refuse(other -> !other.equals(kept)));
    }

    /** Resets the open connections once, which interrupts watches and calls. Returns false if there was none. */
    public boolean reset() {
        long time = cluster.nanos();
        int connections = links.reset();
        boolean connected = connections > 0;
        if (connected) {
            record("reset", Formats.count(connections, "connection") + " reset", "connections reset", time, time);
            log.output(name, "schism: connections reset");
        }
        return connected;
    }

    /** Returns the nodes to which the instance has a connection, beginning with the one that had traffic last. */
    public List<String> connectedNodes() {
        return links.connectedNodes();
    }

    /**
     * Returns the {@link System#nanoTime} at which the instance first sent some bytes, such as an ID, to a node. Only
     * its last 64 KiB are searched.
     */
    public OptionalLong firstSent(byte[] bytes) {
        return links.firstSent(bytes);
    }

    /** Returns a number that grows whenever a node sends data to the instance. */
    public long responses() {
        return links.responses();
    }

    /** Suspends the process, as a long garbage collection would. Its connections stay open. */
    public InjectedFault pause() {
        return inject("pause", "pause", () -> process().pause());
    }

    /** Kills the process with SIGKILL. Healing starts it again, without waiting until it is ready. */
    public InjectedFault kill() {
        return inject("kill", "kill", () -> process().kill());
    }

    private ApplicationProcess process() {
        if (process == null) {
            throw new IllegalStateException(
                    name + " has no process of its own; create it with an InstanceProgram or an ApplicationContainer");
        }
        return process;
    }

    private synchronized InjectedFault inject(String family, String label, Supplier<ActiveFault> injection) {
        if (closed) {
            throw new IllegalStateException("the test of " + name + " has ended; create a new instance");
        }
        if (active.containsKey(family)) {
            throw new IllegalStateException("a " + family + " of " + name + " is active; close that first");
        }
        long begun = cluster.nanos();
        ActiveFault fault = injection.get();
        Verification verification;
        try {
            verification = fault.verify();
            if (!verification.verified()) {
                throw new IllegalStateException(
                        "the " + family + " of " + name + " was not verified: " + verification.message());
            }
            log.output(name, "schism: " + family + " injected; " + verification.message());
        } catch (RuntimeException e) {
            try (fault) {
                throw e;
            }
        }
        InjectedFault injected = new InjectedFault() {
            @Override
            public void close() {
                synchronized (ApplicationInstance.this) {
                    if (active.containsValue(this)) {
                        heal(family, label, fault, verification.message(), begun);
                    }
                }
            }
        };
        active.put(family, injected);
        return injected;
    }

    private void heal(String family, String label, ActiveFault fault, String evidence, long begun) {
        long healed = cluster.nanos(); // taken first, so that it precedes what the instance does next
        fault.close();
        active.remove(family);
        record(family, evidence, label, begun, healed);
        log.output(name, "schism: " + family + " healed");
    }

    private void record(String family, String evidence, String label, long begun, long healed) {
        ApplicationEvents.Event fault = new ApplicationEvents.Event(name, label, begun, Optional.of(healed));
        log.add(fault);
        cluster.recordOnInstance(family, evidence, fault);
    }

    /** Heals the faults and releases the process. */
    synchronized void close() {
        try (links;
                ClientAccess.Grant granted = grant;
                ApplicationProcess own = process) {
            List.copyOf(active.values()).forEach(InjectedFault::close);
        } finally {
            closed = true;
        }
    }
}
