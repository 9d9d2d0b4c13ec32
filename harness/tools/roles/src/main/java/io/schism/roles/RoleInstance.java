package io.schism.roles;

import io.schism.core.ApplicationInstance;
import io.schism.core.RunningCluster;
import io.schism.core.spi.instance.JvmProcess;
import io.schism.roles.RoleHistory.Kind;
import io.schism.roles.RoleHistory.Report;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The harness's side of one instance. It passes the reports of its {@link InstanceAgent} on. Thread-safe. */
final class RoleInstance implements JvmProcess.Listener {
    /** RFC 2544 reserves 198.18.0.0/15 for tests. All IDs have one length, so none contains another. */
    private static final Pattern ID = Pattern.compile("198\\.18\\.\\d{3}\\.\\d{3}");

    private static final int IDS_PER_BYTE = 100;

    /** How long an application may be turned away, as it would be if it tried one way to connect and then another. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private volatile Optional<String> refusal = Optional.empty();
    private volatile long firstRefused = Long.MAX_VALUE;
    private final String name;
    private final RoleRecorder recorder;
    private final AtomicInteger starts;
    private final JvmProcess process;
    private final AtomicReference<Optional<String>> exit = new AtomicReference<>(Optional.empty());
    private final CompletableFuture<ApplicationInstance> faults = new CompletableFuture<>();

    /**
     * Prepares an instance.
     *
     * @param starts counts the JVMs of all instances
     */
    RoleInstance(String name, Role role, ClassLoader loader, RoleRecorder recorder, AtomicInteger starts) {
        this.name = name;
        this.recorder = recorder;
        this.starts = starts;
        process = new JvmProcess(name, new InstanceAgent.Main(role), loader, this);
    }

    /** Returns the IDs that appear in the texts of some values, in ascending order. */
    static Set<String> idsIn(Collection<?> values) {
        return values.stream()
                .flatMap(value -> ID.matcher(String.valueOf(value)).results())
                .map(MatchResult::group)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    void start(RunningCluster cluster) {
        try {
            faults.complete(cluster.instance(name, process));
        } finally {
            faults.cancel(false);
        }
    }

    String name() {
        return name;
    }

    ApplicationInstance faults() {
        return faults.join();
    }

    /** Kills the JVM until the fault is closed. */
    RunningCluster.InjectedFault kill() {
        RunningCluster.InjectedFault killed = faults().kill();
        recorder.add(new Report(Kind.ENDED, name, recorder.now(), ""));
        return killed;
    }

    void send(String message) {
        process.send(message);
    }

    /** Returns why the JVM has exited by itself since the last call, if it has. */
    Optional<String> takeExit() {
        return exit.getAndSet(Optional.empty());
    }

    /** Returns why the instance was last turned away. */
    Optional<String> refusal() {
        var _ = isRefusedPersistently();
        return refusal;
    }

    /** Returns whether it has been turned away again some seconds after the first time. Only the test calls this. */
    boolean isRefusedPersistently() {
        Optional<String> again = faults().takeRefusal();
        if (again.isPresent()) {
            firstRefused = Math.min(firstRefused, recorder.now());
            refusal = again;
        }
        return again.isPresent() && recorder.now() - firstRefused > PATIENCE.toNanos();
    }

    void restart() {
        process.launch();
    }

    @Override
    public void reported(long nanoTime, String line) {
        Kind kind = Kind.valueOf(line.substring(0, line.indexOf(' ')));
        String text = line.substring(line.indexOf(' ') + 1);
        if (kind == Kind.STARTED) {
            int number = starts.getAndIncrement();
            text = "198.18." + (100 + number / IDS_PER_BYTE % IDS_PER_BYTE) + "." + (100 + number % IDS_PER_BYTE);
            process.send(text);
            process.send(faults().variables()
                    .getOrDefault("ETCDCTL_ENDPOINTS", "http://" + String.join(",http://", faults().addresses())));
        }
        recorder.add(new Report(kind, name, recorder.sinceStart(nanoTime), text));
    }

    @Override
    public void exited(String reason) {
        recorder.add(new Report(Kind.ENDED, name, recorder.now(), ""));
        exit.set(Optional.of(reason));
    }
}
