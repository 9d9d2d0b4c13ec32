package io.schism.docker.internal.agent;

import io.schism.api.spi.tap.Tappable.Bypass;
import io.schism.api.spi.tap.Tappable.Relay;
import io.schism.api.system.DataFiles;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.linux.spi.disk.NodeDisks;
import io.schism.nemesis.control.Damage;
import io.schism.nemesis.control.DiskControl.Interest;
import io.schism.nemesis.control.DiskControl.Loss;
import io.schism.nemesis.control.DiskImpairment;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.Node;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The program that runs the proxy and the disks of one run in a container on the engine. It takes commands only from
 * standard input. When that ends, for example because the harness was killed, it exits.
 */
public final class Agent implements AgentControl {

    private static final long TRACE_BYTES = 64 << 20;
    private static final Duration MAX_HOLD = Duration.ofDays(365);

    private record Handle(LongSupplier affected, Runnable release) {}

    private static final Handle RELEASED = new Handle(() -> 0, () -> {});

    private final Optional<Relay> relay;
    private final TraceSender trace;
    private final Listeners listeners;
    private final Map<String, Relay.Sender> senders = new ConcurrentHashMap<>();

    /** The address that each tag stands for. */
    private final Map<Integer, String> addresses = new ConcurrentHashMap<>();

    private final Map<Long, Handle> handles = new ConcurrentHashMap<>();
    private final AtomicLong lastHandle = new AtomicLong();
    private final NodeDisks disks;

    private Agent(Optional<Relay> relay, NodeDisks disks, AgentChannel channel) {
        this.relay = relay;
        this.disks = disks;
        this.trace = new TraceSender(channel::post, TRACE_BYTES);
        this.listeners = channel.remote(Listeners.class, MAX_HOLD);
    }

    /** Serves the harness. The only argument, if there is one, is the class of the {@link Relay.Lender}. */
    public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
        // Without one of its threads, the agent would act like a fault. The harness notices an exit.
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            System.getLogger("agent").log(System.Logger.Level.ERROR, thread.getName() + " failed", error);
            Runtime.getRuntime().halt(1);
        });
        Files.createSymbolicLink(
                Files.createDirectories(Path.of(DIRECTORY, "nodes")).resolve("disks.log"), Path.of("/dev/stderr"));
        NodeDisks disks = Files.isDirectory(Path.of(SOCKETS))
                ? NodeDisks.handedOver(Path.of(DIRECTORY), Path.of(SOCKETS))
                : NodeDisks.unsupported("there are no disks in this run");
        Optional<Relay> relay = arguments.length == 0
                ? Optional.empty()
                : Optional.of(Class.forName(arguments[0])
                        .asSubclass(Relay.Lender.class)
                        .getConstructor()
                        .newInstance()
                        .relay());
        AgentChannel channel = new AgentChannel(System.in, new FileOutputStream(FileDescriptor.out), "the harness");
        Agent agent = new Agent(relay, disks, channel);
        channel.serve(AgentControl.class, agent, agent.trace);
    }

    @Override
    public int openPeerPort(Node node, String address, int tag) {
        senders.put(address, new Relay.Sender(node, tag));
        addresses.put(tag, address);
        return relay.orElseThrow()
                .openPeerPort(
                        node,
                        local -> new InetSocketAddress(addresses.get(tag), originalPort(local)),
                        remote -> Optional.ofNullable(senders.get(remote.getHostAddress())));
    }

    @Override
    public void movePeerPort(int tag, String address) {
        senders.put(address, Objects.requireNonNull(senders.remove(addresses.put(tag, address))));
    }

    private static int originalPort(InetAddress local) {
        return ByteBuffer.wrap(local.getAddress()).getChar(2);
    }

    @Override
    public long impairLinks(LinkImpairment impairment, List<Link> links) {
        var active = relay.orElseThrow().impair(impairment, links);
        return register(active::affected, active::close);
    }

    @Override
    public List<Traffic> bytesSent() {
        return relay.orElseThrow().bytesSent().entrySet().stream()
                .map(link -> new Traffic(link.getKey(), link.getValue()))
                .toList();
    }

    @Override
    public void tap() {
        relay.orElseThrow().tap(trace);
        var _ = DaemonThread.start("schism-trace", trace::run);
    }

    @Override
    public void terminateTls() {
        relay.orElseThrow().terminateTls(new KeyReceiver(listeners));
    }

    @Override
    public @Nullable Bypass tlsPassedThrough() {
        return relay.flatMap(Relay::tlsPassedThrough).orElse(null);
    }

    @Override
    public void intercept(boolean enabled) {
        trace.intercept(enabled);
    }

    @Override
    public void flush() {
        trace.flush();
    }

    @Override
    public void files(DataFiles files) {
        disks.files(files);
    }

    @Override
    public void addDisk(Node node) {
        disks.add(node);
        try {
            // The node may run as any user.
            Files.setPosixFilePermissions(backingDirectory(node), PosixFilePermissions.fromString("rwxrwxrwx"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path backingDirectory(Node node) {
        return Path.of(DATA, node.name());
    }

    @Override
    public void journal(String paths) {
        try {
            trace.merge(disks.journal(Pattern.compile(paths)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public long impairDisk(Node node, DiskImpairment impairment) {
        var active = disks.impair(node, impairment);
        return register(active::affected, active::close);
    }

    @Override
    public long listen(Node node, Interest interest, long listener) {
        return register(() -> 0, disks.listen(node, interest, operation -> listeners.on(listener, operation))::close);
    }

    @Override
    public @Nullable String damageUnsupportedReason(Damage damage) {
        return disks.unsupportedReason(damage).orElse(null);
    }

    @Override
    public Damage.Result damage(Node node, Damage damage, long seed) {
        return disks.damage(node, damage, seed);
    }

    @Override
    public Loss loseUnsynced(Node node, double undoneShare) {
        return disks.loseUnsynced(node, undoneShare);
    }

    @Override
    public int tear(Node node, double share) {
        return disks.tear(node, share);
    }

    @Override
    public void commit(Node node) {
        disks.commit(node);
    }

    @Override
    public boolean erase(Node node) {
        return disks.erase(node);
    }

    @Override
    public boolean isEmpty(Node node) {
        String[] files = backingDirectory(node).toFile().list();
        return files != null && files.length == 0;
    }

    private long register(LongSupplier affected, Runnable release) {
        long handle = lastHandle.incrementAndGet();
        handles.put(handle, new Handle(affected, release));
        return handle;
    }

    @Override
    public long affected(long handle) {
        return handles.getOrDefault(handle, RELEASED).affected.getAsLong();
    }

    @Override
    public long release(long handle) {
        long affected = affected(handle);
        handles.getOrDefault(handle, RELEASED).release.run();
        handles.remove(handle);
        return affected;
    }

    @Override
    public List<Defect> defects() {
        return Stream.concat(relay.flatMap(Relay::defect).stream(), disks.internalFailure().stream())
                .map(failure -> new Defect(failure.message(), System.nanoTime() - failure.nanoTime()))
                .toList();
    }
}
