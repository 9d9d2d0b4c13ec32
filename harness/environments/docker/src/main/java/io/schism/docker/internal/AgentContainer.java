package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HostConfig;
import io.schism.api.environment.InternalFailure;
import io.schism.api.spi.tap.PeerTls;
import io.schism.api.spi.tap.Tappable;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.docker.internal.agent.AgentChannel;
import io.schism.docker.internal.agent.AgentControl;
import io.schism.docker.internal.agent.TraceReceiver;
import io.schism.docker.internal.sidecar.ExecStreams;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.DiskControl.FileListener;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The container in which the {@link io.schism.docker.internal.agent.Agent} runs, and the connection to it. That is a
 * {@code docker exec}, so only those who control the engine can command the agent. Thread-safe.
 */
final class AgentContainer implements AutoCloseable {
    /** The main process of the container. It ends with the agent, so that the engine unmounts the disks. */
    static final String IDLE = "trap exit TERM; sleep infinity & wait";

    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(1);

    /** Eight times the default weight, because all nodes wait for the agent in every message and every sync. */
    private static final int CPU_SHARES = 8 * 1024;

    final AgentControl control;

    private final ExecStreams streams;
    private final AgentChannel channel;
    private final TraceReceiver trace;
    private final Map<Long, FileListener> listeners = new ConcurrentHashMap<>();
    private final AtomicLong lastListener = new AtomicLong();
    private final CompletableFuture<InternalFailure> failure = new CompletableFuture<>();
    private volatile BiFunction<Node, Integer, Optional<PeerTls.Setup>> keys = (node, port) -> Optional.empty();

    /**
     * Starts the agent in a container that runs {@link #IDLE}, without waiting for it.
     *
     * @param errors receives the standard error of the agent and of its disk server
     * @param onExit called when the agent exits for any reason
     */
    AgentContainer(DockerClient client, String container, String command, Consumer<String> errors, Runnable onExit) {
        streams = new ExecStreams(client, container, "(" + command + "); kill 1", errors);
        channel = new AgentChannel(streams.stdout(), streams.stdin(), "Schism's agent on the container engine");
        control = channel.remote(AgentControl.class, CALL_TIMEOUT);
        trace = new TraceReceiver(channel::post, this::catchUp);
        var _ = DaemonThread.start("schism-agent", () -> {
            try {
                channel.serve(AgentControl.Listeners.class, new Callbacks(), trace);
            } finally {
                onExit.run();
            }
        });
    }

    /** Returns the settings of an agent that has no disks, and so needs no capability. */
    static HostConfig confined(String sidecarId) {
        return HostConfig.newHostConfig()
                .withNetworkMode("container:" + sidecarId)
                .withReadonlyRootfs(true)
                .withTmpFs(Map.of("/tmp", "", AgentControl.DIRECTORY, ""))
                .withSecurityOpts(List.of("no-new-privileges"))
                .withCapDrop(Capability.ALL);
    }

    /** Returns the settings of an agent that serves disks. Its capabilities let it store the files of any user. */
    static HostConfig serving(String sidecarId, List<Bind> volumes) {
        return confined(sidecarId)
                .withCpuShares(CPU_SHARES)
                .withCapAdd(Capability.CHOWN, Capability.DAC_OVERRIDE, Capability.FOWNER)
                .withBinds(volumes);
    }

    /** See {@link Tappable#tap}. */
    void tap(Tappable.Tap tap) {
        trace.tap(tap);
        control.tap();
        tap.watchInterception(enabled -> attempt(() -> control.intercept(enabled)));
    }

    /** See {@link Tappable#terminateTls}. {@code sender} acts like {@link KeyReader#send}. */
    void terminateTls(BiFunction<Node, Integer, Optional<PeerTls.Setup>> sender) {
        keys = sender;
        control.terminateTls();
    }

    /** See {@link Tappable#tlsPassedThrough}. */
    Optional<Tappable.Bypass> tlsPassedThrough() {
        try {
            return Optional.ofNullable(control.tlsPassedThrough());
        } catch (FaultException e) {
            return Optional.empty(); // the agent has ended, which internalFailure() reports
        }
    }

    /** See {@link Tappable#journal}. */
    Tappable.Journal journal(Pattern files) throws IOException {
        try {
            control.journal(files.pattern());
            return trace;
        } catch (FaultException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Waits until the tap and the journal have all that has happened so far. */
    void catchUp() {
        attempt(control::flush);
    }

    /** See {@link DiskControl#listen}. */
    DiskControl.Subscription listen(Node node, DiskControl.Interest interest, FileListener listener) {
        long number = lastListener.incrementAndGet();
        listeners.put(number, listener);
        long handle = control.listen(node, interest, number);
        return () -> {
            listeners.remove(number);
            attempt(() -> control.release(handle));
        };
    }

    private final class Callbacks implements AgentControl.Listeners {
        @Override
        public PeerTls.@Nullable Setup sendKeys(Node node, int port) {
            return keys.apply(node, port).orElse(null);
        }

        @Override
        public FileListener.Decision on(long listener, DiskControl.FileOperation operation)
                throws InterruptedException {
            return listeners
                    .getOrDefault(listener, any -> FileListener.Decision.PROCEED)
                    .on(operation);
        }
    }

    /** Returns the first internal error of the proxy or the disks, or the failure of the agent itself. */
    Optional<InternalFailure> internalFailure() {
        long asked = System.nanoTime();
        attempt(() -> control.defects().stream()
                .max(Comparator.comparingLong(AgentControl.Defect::ageNanos))
                .ifPresent(first -> failure.complete(new InternalFailure(first.message(), asked - first.ageNanos()))));
        return failure.isDone() ? Optional.of(failure.join()) : Optional.empty();
    }

    /** Makes calls whose failure the caller cannot handle. It then becomes the {@link #internalFailure}. */
    void attempt(Runnable calls) {
        try {
            calls.run();
        } catch (FaultException e) {
            failure.complete(new InternalFailure(String.valueOf(e.getMessage()), channel.lastReceived()));
        }
    }

    /** Returns the impairment that a handle stands for. */
    Impaired impaired(long handle) {
        return new Impaired(handle);
    }

    /** An impairment of links or of a disk. */
    final class Impaired implements NetworkControl.ActiveLinkImpairment, DiskControl.ActiveDiskImpairment {
        private final long handle;
        private OptionalLong affectedUntilHealed = OptionalLong.empty();

        private Impaired(long handle) {
            this.handle = handle;
        }

        @Override
        public synchronized long affected() {
            return affectedUntilHealed.orElseGet(() -> control.affected(handle));
        }

        @Override
        public String unit() {
            return "bytes";
        }

        @Override
        public synchronized void close() {
            if (affectedUntilHealed.isEmpty()) {
                affectedUntilHealed = OptionalLong.of(control.release(handle));
            }
        }
    }

    /** Ends the agent. Its container is removed with the run's others. */
    @Override
    public void close() {
        streams.close();
    }
}
