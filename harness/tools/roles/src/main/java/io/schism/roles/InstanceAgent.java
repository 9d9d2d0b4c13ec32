package io.schism.roles;

import io.schism.base.spi.thread.DaemonThread;
import io.schism.core.spi.instance.InstanceJvm;
import io.schism.nemesis.Polling;
import io.schism.roles.RoleHistory.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** Schism's side of an instance's JVM. It reports to {@link RoleInstance}. Thread-safe. */
final class InstanceAgent implements Etcd.Instance {
    static final Duration HEARTBEAT = Duration.ofMillis(100);

    private final InstanceJvm jvm;
    private final String id;
    private final AtomicReference<String> lastFailure = new AtomicReference<>("");

    /** The program of every instance. Its first message is its ID. */
    record Main(Role role) implements InstanceJvm.Program {
        @Override
        public void run(InstanceJvm jvm) throws Exception {
            jvm.report(Kind.STARTED + " ");
            InstanceAgent self = new InstanceAgent(jvm, jvm.receive());
            var unused = DaemonThread.start("schism-heartbeat", () -> {
                while (Polling.sleep(HEARTBEAT)) {
                    self.report(Kind.HEARTBEAT, "");
                }
            });
            role.play(self);
        }
    }

    private InstanceAgent(InstanceJvm jvm, String id) {
        this.jvm = jvm;
        this.id = id;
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
        List<String> addresses = new ArrayList<>(jvm.addresses());
        Collections.rotate(addresses, 'a' - name().charAt(0));
        return addresses.stream().map(address -> "http://" + address).toArray(String[]::new);
    }

    @Override
    public void event(String text) {
        jvm.event(text);
    }

    void report(Kind kind, String text) {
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
