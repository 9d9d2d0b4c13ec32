package io.schism.roles;

import io.schism.api.spi.jvm.InstanceJvm;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.Polling;
import io.schism.roles.RoleHistory.Kind;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/** Schism's side of an instance's JVM. It reports to {@link RoleInstance}. Thread-safe. */
final class InstanceAgent implements Etcd.Instance {
    static final Duration HEARTBEAT = Duration.ofMillis(100);

    private static final Duration SLOW_START = Duration.ofSeconds(15);

    private volatile boolean ready;
    private final InstanceJvm jvm;
    private final String id;
    private final List<String> urls;
    private final AtomicReference<String> lastFailure = new AtomicReference<>("");

    /** The program of every instance. Its first message is its ID, and its second one its endpoints. */
    record Main(Role role) implements InstanceJvm.Program {
        @Override
        public void run(InstanceJvm jvm) throws Exception {
            jvm.report(Kind.STARTED + " ");
            InstanceAgent self =
                    new InstanceAgent(jvm, jvm.receive(), List.of(jvm.receive().split(",")));
            var _ = DaemonThread.start("schism-heartbeat", () -> {
                while (Polling.sleep(HEARTBEAT)) {
                    self.report(Kind.HEARTBEAT, "");
                }
            });
            if (self.endpoints()[0].startsWith("https:")) {
                StandInTrust.install(Path.of(Objects.requireNonNull(System.getenv("ETCDCTL_CACERT"))));
            }
            Thread application = Thread.currentThread();
            var unusedWatch = DaemonThread.start("schism-start", () -> {
                while (Polling.sleep(SLOW_START) && !self.ready) {
                    self.logSlowStart(application);
                }
            });
            role.play(self);
        }
    }

    private void logSlowStart(Thread application) {
        OperatingSystemMXBean machine = ManagementFactory.getOperatingSystemMXBean();
        event(String.format(
                Locale.ROOT,
                "still starting, with a load of %.1f on %d processors, at %s",
                machine.getSystemLoadAverage(),
                machine.getAvailableProcessors(),
                List.of(application.getStackTrace())));
    }

    private InstanceAgent(InstanceJvm jvm, String id, List<String> urls) {
        this.jvm = jvm;
        this.id = id;
        this.urls = urls;
    }

    @Override
    public String name() {
        return jvm.name();
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public String[] endpoints() {
        List<String> addresses = new ArrayList<>(urls);
        Collections.rotate(addresses, 'a' - name().charAt(0));
        return addresses.toArray(String[]::new);
    }

    @Override
    public void event(String text) {
        jvm.event(text);
    }

    void report(Kind kind, String text) {
        if (kind == Kind.READY) {
            ready = true;
        }
        jvm.report(kind + " " + text);
    }

    /** Reports an exception of the library, unless it repeats the last one. */
    void failed(String call, Exception exception) {
        String text = call + " failed: " + exception;
        if (!text.equals(lastFailure.getAndSet(text))) {
            event(text);
        }
    }

    /** Waits for the next message from the test. */
    String receive() throws InterruptedException {
        return jvm.receive();
    }
}
