import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import java.io.File;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;

/** A lock, an election, a registry and a watched value on jetcd. Each has one common bug if {@code buggy} is set. */
public class Recipes {
    private final Client etcd;
    private final boolean buggy;
    private final AtomicReference<Session> session = new AtomicReference<>();

    public Recipes(String[] endpoints, boolean buggy) throws SSLException {
        ClientBuilder builder = Client.builder().endpoints(endpoints).retryMaxAttempts(0);
        // A cluster with TLS or users is described by etcdctl's environment variables.
        if (endpoints[0].startsWith("https:")) {
            builder.sslContext(tls -> tls.trustManager(file("CACERT")).keyManager(file("CERT"), file("KEY")));
        }
        if (variable("PASSWORD") != null) {
            builder.user(Session.bytes(variable("USER"))).password(Session.bytes(variable("PASSWORD")));
        }
        this.etcd = builder.build();
        this.buggy = buggy;
    }

    private static String variable(String name) {
        return System.getenv("ETCDCTL_" + name);
    }

    private static File file(String name) {
        return variable(name) == null ? null : new File(variable(name));
    }

    public void lock() throws InterruptedException {
        session.set(Session.owning(etcd, "/lock"));
    }

    public void unlock() {
        session.getAndSet(null).close();
    }

    /** The bug: it waits for etcd to report the loss, which a partitioned holder never hears. */
    public void onLoss(Runnable listener) {
        Session.loop(() -> {
            Session held = session.get();
            if (held != null && !held.isAlive()) {
                if (buggy) {
                    Session.await(etcd.getKVClient().get(Session.bytes("/lock")));
                }
                listener.run();
            }
            return true;
        });
    }

    /** The bug: once elected, it works for good. */
    public void whileLeading(Runnable work) {
        Session.loop(() -> {
            try (Session term = Session.owning(etcd, "/leader")) {
                while (buggy || term.isAlive()) {
                    work.run();
                    Thread.sleep(100);
                }
            }
            return true;
        });
    }

    /** The bug: it does not register again after its lease has expired. */
    public Recipes register(String host) {
        Session.loop(() -> {
            Session current = session.get();
            if (current == null || (!buggy && !current.isAlive())) {
                session.set(Session.owning(etcd, "/services/" + host));
            }
            return true;
        });
        return this;
    }

    public List<String> services() throws Exception {
        GetOption prefix = GetOption.builder().isPrefix(true).build();
        return Session.await(etcd.getKVClient().get(Session.bytes("/services/"), prefix)).getKvs().stream()
                .map(service -> service.getKey().toString(UTF_8))
                .toList();
    }

    /** Reads a key, watches it from there, and starts over after an error. The bug: it ignores later reads. */
    public void follow(String key, Consumer<String> listener) {
        AtomicBoolean started = new AtomicBoolean();
        Session.loop(() -> {
            GetResponse current = Session.await(etcd.getKVClient().get(Session.bytes(key)));
            if (!started.getAndSet(true) || !buggy) {
                listener.accept(current.getKvs().get(0).getValue().toString(UTF_8));
            }
            CountDownLatch failed = new CountDownLatch(1);
            WatchOption next = WatchOption.builder()
                    .withRevision(current.getHeader().getRevision() + 1)
                    .build();
            Consumer<WatchResponse> deliver = response -> response.getEvents()
                    .forEach(event -> listener.accept(event.getKeyValue().getValue().toString(UTF_8)));
            try (var watch = etcd.getWatchClient().watch(Session.bytes(key), next, deliver, error -> failed.countDown())) {
                failed.await();
            }
            return true;
        });
    }
}
