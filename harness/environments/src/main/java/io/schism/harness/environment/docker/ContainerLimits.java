package io.schism.harness.environment.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Statistics;
import io.schism.harness.environment.CpuLimits;
import io.schism.harness.environment.MemorySqueeze;
import io.schism.harness.environment.docker.pod.Pod;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.MemoryControl;
import io.schism.nemesis.target.Node;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Sets the memory and CPU limits of containers through the engine.
 *
 * <p>With cgroup v2, a memory limit below current usage triggers an immediate OOM kill. With cgroup v1 the kernel
 * rejects such a limit, so this class sets the lowest accepted limit, and the node's next allocation kills it. In both
 * cases the engine reports the container as OOM-killed.
 */
final class ContainerLimits implements MemoryControl {
    /** The lowest memory limit that the engine accepts, in bytes. */
    private static final long LEAST_MEMORY = 6L << 20;
    /** A limit high enough to have no effect. The engine accepts {@code -1} (unlimited) only for running containers. */
    private static final long ALL_MEMORY = 1L << 40;

    private static final long NO_QUOTA = -1;
    private static final int ANSWER_SECONDS = 10;

    private final DockerClient client;
    private final Function<Node, Pod> pods;
    private final Optional<String> refusal;

    /** Takes the reason why this engine cannot limit containers, or empty if it can. */
    ContainerLimits(DockerClient client, Function<Node, Pod> pods, Optional<String> refusal) {
        this.client = client;
        this.pods = pods;
        this.refusal = refusal;
    }

    @Override
    public Optional<String> refusal() {
        return refusal.or(() -> Boolean.FALSE.equals(client.infoCmd().exec().getMemoryLimit())
                ? Optional.of("the container engine cannot limit memory; enable the memory cgroup"
                        + " (cgroup_enable=memory on the kernel command line)")
                : Optional.empty());
    }

    @Override
    public Squeezed squeeze(Node node) {
        return MemorySqueeze.begin(node, new MemoryOf(node));
    }

    /**
     * Returns a throttle based on scheduler quotas. A quota survives a container restart, but the throttle counter
     * resets.
     */
    CpuLimits.Throttle quotas() {
        return new Quotas();
    }

    private String container(Node node) {
        return pods.apply(node).container();
    }

    private static FaultException failed(String what, DockerException e) {
        return new FaultException(
                "could not " + what + ": " + String.valueOf(e.getMessage()).strip(), e);
    }

    /**
     * Reads a value from the first sample of the engine's stats stream, which arrives immediately. A non-streaming
     * request would take two seconds.
     */
    private long statistic(Node node, String what, ToLongFunction<Statistics> number) {
        try (First first = client.statsCmd(container(node)).exec(new First(number))) {
            return first.value.get(ANSWER_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FaultException("interrupted while reading the " + what + " of " + node, e);
        } catch (ExecutionException | TimeoutException | DockerException | IOException e) {
            throw new FaultException("cannot read the " + what + " of " + node + " from the container engine", e);
        }
    }

    private static final class First extends ResultCallback.Adapter<Statistics> {
        private final ToLongFunction<Statistics> number;
        private final CompletableFuture<Long> value = new CompletableFuture<>();

        First(ToLongFunction<Statistics> number) {
            this.number = number;
        }

        @Override
        public void onNext(Statistics reading) {
            value.complete(number.applyAsLong(reading));
        }

        @Override
        public void onError(Throwable trouble) {
            value.completeExceptionally(trouble);
            super.onError(trouble);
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
        public Optional<String> refusal() {
            return refusal;
        }

        @Override
        public void hold(Node node, OptionalDouble cores) {
            try {
                client.updateContainerCmd(container(node))
                        .withCpuPeriod(CpuLimits.PERIOD)
                        .withCpuQuota(cores.isPresent() ? CpuLimits.quota(cores.getAsDouble()) : NO_QUOTA)
                        .exec();
            } catch (DockerException e) {
                throw failed("set the CPU quota of " + node, e);
            }
        }

        @Override
        public long throttled(Node node) {
            return statistic(node, "CPU statistics", reading -> {
                var cpu = reading.getCpuStats();
                var throttling = cpu == null ? null : cpu.getThrottlingData();
                Long periods = throttling == null ? null : throttling.getThrottledPeriods();
                return periods == null ? 0 : periods;
            });
        }

        /** Returns empty, because reading the counter would delay the fault by up to a second. */
        @Override
        public OptionalLong throttledBefore(Node node) {
            return OptionalLong.empty();
        }
    }

    private final class MemoryOf implements MemorySqueeze.Limits {
        private final Node node;

        MemoryOf(Node node) {
            this.node = node;
        }

        @Override
        public void tighten() {
            if (!limit(LEAST_MEMORY)) {
                MemorySqueeze.lower(LEAST_MEMORY, Math.max(LEAST_MEMORY, used()), this::limit);
            }
        }

        private long used() {
            return statistic(node, "memory usage", reading -> {
                var memory = reading.getMemoryStats();
                Long bytes = memory == null ? null : memory.getUsage();
                return bytes == null ? 0 : bytes;
            });
        }

        /** Tries to set the limit, and returns whether the kernel accepted it. */
        private boolean limit(long bytes) {
            try {
                client.updateContainerCmd(container(node))
                        .withMemory(bytes)
                        .withMemorySwap(bytes)
                        .exec();
                return true;
            } catch (DockerException e) {
                String words = String.valueOf(e.getMessage());
                if (words.contains("unable to set memory limit") || words.contains("resource busy")) {
                    return false; // current usage exceeds the limit
                }
                if (words.contains("container not running")) {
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

        /** Returns 0 or 1, because the engine records only the container's last exit. */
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
        public void free() {
            if (!limit(ALL_MEMORY)) {
                throw new FaultException("could not remove the memory limit of " + node);
            }
        }
    }
}
