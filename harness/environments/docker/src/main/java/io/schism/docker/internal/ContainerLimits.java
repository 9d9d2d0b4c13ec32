package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Statistics;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.linux.spi.limits.CpuLimits;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.MemoryControl;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sets the memory and CPU limits of containers through the engine.
 *
 * <p>With cgroup v2, a memory limit below current usage triggers an immediate OOM kill. With cgroup v1 the kernel
 * rejects such a limit, so this class sets the lowest accepted limit, and the node's next allocation kills it. In both
 * cases the engine reports the container as OOM-killed.
 */
final class ContainerLimits implements MemoryControl {
    /** The lowest memory limit that the engine accepts, in bytes. */
    private static final long MIN_MEMORY_BYTES = 6L << 20;
    /** A limit high enough to have no effect. The engine accepts {@code -1} (unlimited) only for running containers. */
    private static final long UNLIMITED_MEMORY_BYTES = 1L << 40;

    private static final long NO_QUOTA = -1;
    private static final long DEFAULT_PERIOD_MICROS = 100_000;
    private static final int STATS_TIMEOUT_SECONDS = 10;

    private final DockerEngine engine;
    private final DockerClient client;
    private final Function<Node, Sidecar> sidecars;
    private final Optional<String> unsupportedReason;
    private final Map<Node, HostConfig> originals = new ConcurrentHashMap<>();

    /** Creates the control. {@code unsupportedReason} is why the engine cannot limit containers, or empty if it can. */
    ContainerLimits(DockerEngine engine, Function<Node, Sidecar> sidecars, Optional<String> unsupportedReason) {
        this.engine = engine;
        this.client = engine.client();
        this.sidecars = sidecars;
        this.unsupportedReason = unsupportedReason;
    }

    @Override
    public Optional<String> unsupportedReason() {
        return unsupportedReason.or(
                () -> Boolean.FALSE.equals(client.infoCmd().exec().getMemoryLimit())
                        ? Optional.of("the container engine cannot limit memory; enable the memory cgroup"
                                + " (cgroup_enable=memory on the kernel command line)")
                        : Optional.empty());
    }

    @Override
    public MemoryLimit limitBelowUsage(Node node) {
        return MemorySqueeze.start(node, new NodeMemoryLimit(node));
    }

    /**
     * Returns a throttle based on scheduler quotas. A quota survives a container restart, but the throttle counter
     * resets.
     */
    CpuLimits.Throttle quotas() {
        return new Quotas();
    }

    private String container(Node node) {
        return sidecars.apply(node).container();
    }

    /** Returns the limits that a container had before the first fault, which healing restores. */
    private HostConfig original(Node node) {
        return originals.computeIfAbsent(
                node, key -> client.inspectContainerCmd(container(node)).exec().getHostConfig());
    }

    /** Returns the options with which {@code docker update} restores the given limits. */
    static String restoringOptions(HostConfig original) {
        long bytes = orDefault(original.getMemory(), UNLIMITED_MEMORY_BYTES);
        long nanoCpus = orDefault(original.getNanoCPUs(), 0);
        String cpu = nanoCpus > 0
                ? "--cpus=" + nanoCpus / 1e9
                : "--cpu-period=" + orDefault(original.getCpuPeriod(), DEFAULT_PERIOD_MICROS) + " --cpu-quota="
                        + orDefault(original.getCpuQuota(), NO_QUOTA);
        return cpu + " --memory=" + bytes + " --memory-swap=" + orDefault(original.getMemorySwap(), bytes);
    }

    /** Returns the settings that limit a container to {@code cores}, or restore its original limit if that is empty. */
    private static Map<String, Long> cpuSettings(HostConfig original, OptionalDouble cores) {
        long nanoCpus = orDefault(original.getNanoCPUs(), 0);
        if (nanoCpus > 0) { // the engine refuses a quota beside --cpus
            return Map.of(
                    "NanoCpus", cores.isPresent() ? Math.round(Math.max(0.01, cores.getAsDouble()) * 1e9) : nanoCpus);
        }
        if (cores.isPresent()) {
            return Map.of("CpuPeriod", CpuLimits.PERIOD_MICROS, "CpuQuota", CpuLimits.quota(cores.getAsDouble()));
        }
        return Map.of(
                "CpuPeriod", orDefault(original.getCpuPeriod(), DEFAULT_PERIOD_MICROS),
                "CpuQuota", orDefault(original.getCpuQuota(), NO_QUOTA));
    }

    private static long orDefault(@Nullable Long limit, long fallback) {
        return limit == null || limit == 0 ? fallback : limit;
    }

    private static FaultException failed(String description, DockerException e) {
        return new FaultException(
                "could not " + description + ": "
                        + String.valueOf(e.getMessage()).strip(),
                e);
    }

    /**
     * Reads a value from the first sample of the engine's stats stream, which arrives immediately. A non-streaming
     * request would take two seconds.
     */
    private long statistic(Node node, String description, ToLongFunction<Statistics> extractor) {
        try (FirstSample first = client.statsCmd(container(node)).exec(new FirstSample(extractor))) {
            return first.value.get(STATS_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FaultException("interrupted while reading the " + description + " of " + node, e);
        } catch (ExecutionException | TimeoutException | DockerException | IOException e) {
            throw new FaultException(
                    "cannot read the " + description + " of " + node + " from the container engine", e);
        }
    }

    private static final class FirstSample extends ResultCallback.Adapter<Statistics> {
        private final ToLongFunction<Statistics> extractor;
        private final CompletableFuture<Long> value = new CompletableFuture<>();

        FirstSample(ToLongFunction<Statistics> extractor) {
            this.extractor = extractor;
        }

        @Override
        public void onNext(Statistics sample) {
            value.complete(extractor.applyAsLong(sample));
        }

        @Override
        public void onError(Throwable error) {
            value.completeExceptionally(error);
            super.onError(error);
        }

        /** Reports 0 if the stream ends without a sample, which means that the container is not running. */
        @Override
        public void onComplete() {
            value.complete(0L);
            super.onComplete();
        }
    }

    private final class Quotas implements CpuLimits.Throttle {
        @Override
        public Optional<String> unsupportedReason() {
            return unsupportedReason;
        }

        @Override
        public void applyLimit(Node node, OptionalDouble cores) {
            try {
                ContainerUpdate.apply(engine, container(node), cpuSettings(original(node), cores));
            } catch (DockerException e) {
                throw failed("set the CPU quota of " + node, e);
            }
        }

        @Override
        public long throttled(Node node) {
            return statistic(node, "CPU statistics", sample -> {
                var cpu = sample.getCpuStats();
                var throttling = cpu == null ? null : cpu.getThrottlingData();
                Long periods = throttling == null ? null : throttling.getThrottledPeriods();
                return periods == null ? 0 : periods;
            });
        }

        /**
         * Returns empty, because reading the throttle count from the engine would delay the fault by up to a second.
         */
        @Override
        public OptionalLong baselineThrottleCount(Node node) {
            return OptionalLong.empty();
        }
    }

    private final class NodeMemoryLimit implements MemorySqueeze.Limits {
        private final Node node;
        private final HostConfig original;

        NodeMemoryLimit(Node node) {
            this.node = node;
            this.original = original(node);
        }

        @Override
        public void tighten() {
            if (!trySetLimit(MIN_MEMORY_BYTES)) {
                MemorySqueeze.lower(MIN_MEMORY_BYTES, Math.max(MIN_MEMORY_BYTES, usedBytes()), this::trySetLimit);
            }
        }

        private long usedBytes() {
            return statistic(node, "memory usage", sample -> {
                var memory = sample.getMemoryStats();
                Long bytes = memory == null ? null : memory.getUsage();
                return bytes == null ? 0 : bytes;
            });
        }

        /** Tries to set the limit, and returns whether the kernel accepted it. */
        private boolean trySetLimit(long bytes) {
            return trySetLimit(bytes, bytes);
        }

        private boolean trySetLimit(long bytes, long withSwap) {
            try {
                ContainerUpdate.apply(engine, container(node), Map.of("Memory", bytes, "MemorySwap", withSwap));
                return true;
            } catch (DockerException e) {
                String message = String.valueOf(e.getMessage());
                if (message.contains("unable to set memory limit") || message.contains("resource busy")) {
                    return false; // current usage exceeds the limit
                }
                if (message.contains("container not running")) {
                    return true; // OOM-killed, but the engine has not noticed yet
                }
                throw failed("limit the memory of " + node, e);
            }
        }

        @Override
        public boolean alive() {
            return Boolean.TRUE.equals(client.inspectContainerCmd(container(node))
                    .exec()
                    .getState()
                    .getRunning());
        }

        /**
         * Returns 1 if the container's last exit was an OOM kill, otherwise 0. The engine does not record earlier
         * exits.
         */
        @Override
        public long kills() {
            try {
                var state = client.inspectContainerCmd(container(node)).exec().getState();
                return Boolean.TRUE.equals(state.getOOMKilled()) ? 1 : 0;
            } catch (DockerException e) {
                throw new FaultException("cannot read the exit state of " + node + " from the container engine", e);
            }
        }

        @Override
        public void removeLimit() {
            long bytes = orDefault(original.getMemory(), UNLIMITED_MEMORY_BYTES);
            if (!trySetLimit(bytes, orDefault(original.getMemorySwap(), bytes))) {
                throw new FaultException("could not remove the memory limit of " + node);
            }
        }
    }
}
