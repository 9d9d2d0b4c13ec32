#!/usr/bin/env bash
# jetcd: with default options, a lock can have two holders, and a resumed watch skips events or delivers an old one.
#
# jetcd 0.8.7, etcd 3.7.5. Each case runs on a new three-member cluster, followed by a control that lacks one condition.
# Observed:
#   two-holders: B holds the lock; its key exists: false; C holds it too: true
#   backlog: expected revisions [2, 3, 4, 5], delivered [4, 5]
#   early: expected revisions [], delivered [2]
# The reports are in docs/found/jetcd-*.md.
#
#   jetcd-breaks-locks-and-watches.sh [two-holders] [backlog] [early]
#
# Requires JDK 17 and Maven, and either ETCD=/path/to/etcd or Go 1.26.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
if [ -z "${ETCD:-}" ]; then
  go mod init example.com/finding 2>/dev/null # "go install" rejects etcd's replace directives
  export CGO_ENABLED=0 GOFLAGS=-mod=mod
  go get go.etcd.io/etcd/server/v3@v3.7.5 2>/dev/null
  go build -o . go.etcd.io/etcd/server/v3
  export ETCD=$work/server
fi
{
  echo '<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version><dependencies>'
  printf '<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency>' \
    io.etcd jetcd-core "${JETCD:-0.8.7}" org.slf4j slf4j-nop 2.0.17
  echo '</dependencies></project>'
} >pom.xml
mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory=lib

cat >Cases.java <<'END'
import static java.util.concurrent.TimeUnit.SECONDS;

import io.etcd.jetcd.*;
import io.etcd.jetcd.options.*;
import java.io.*;
import java.net.*;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;

class Cases {
    static final ByteSequence KEY = ByteSequence.from("key".getBytes());
    static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    static final List<Process> members = new CopyOnWriteArrayList<>();
    static final List<Relay> relays = new ArrayList<>();
    static int leader;
    /** Talks to the leader directly. */
    static Client direct;
    /** Has all members as endpoints, each behind a relay. Only the relays that a case opens let it connect. */
    static Client app;

    public static void main(String[] names) throws Exception {
        java.util.logging.LogManager.getLogManager().reset();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> members.forEach(Process::destroyForcibly)));
        boolean asDocumented = true;
        for (String name : names.length > 0 ? names
                : new String[] {"two-holders", "backlog", "early"}) {
            // Some cases depend on a race in the server, so try up to three times.
            asDocumented &= (run(name, false) || run(name, false) || run(name, false)) & !run(name, true);
        }
        System.exit(asDocumented ? 0 : 1);
    }

    static boolean run(String name, boolean control) throws Exception {
        startCluster();
        System.out.print(name + (control ? ", control: " : ": "));
        boolean seen = switch (name) {
            case "two-holders" -> twoHolders(control);
            case "backlog" -> backlog(control);
            case "early" -> early(control);
            default -> throw new IllegalArgumentException("there is no case " + name);
        };
        app.close();
        direct.close();
        for (Process member : members) member.destroyForcibly().waitFor();
        return seen;
    }

    /** The control does not pause the member. */
    static boolean twoHolders(boolean control) throws Exception {
        int follower = (leader + 1) % 3;
        ByteSequence first = direct.getLockClient().lock(KEY, lease()).get().getKey();
        var b = lockAt(follower);
        if (!control) signal("STOP", follower);
        relays.get(follower).reset();
        Thread.sleep(1500); // jetcd retries after 500 ms
        direct.getLockClient().unlock(first).get();
        ByteSequence key = b.get(10, SECONDS).getKey();
        var c = direct.getLockClient().lock(KEY, lease());
        signal("CONT", follower);
        Thread.sleep(3000);
        System.out.println("B holds the lock; its key exists: " + exists(key) + "; C holds it too: " + c.isDone());
        return c.isDone() && !c.isCompletedExceptionally();
    }

    /** The control resets the connection once the backlog has arrived. */
    static boolean backlog(boolean control) throws Exception {
        List<Long> written = new ArrayList<>(List.of(put(), put(), put()));
        Listening watch = new Listening(written.get(0), control ? () -> {} : relays.get(leader)::reset);
        Thread.sleep(500);
        if (control) relays.get(leader).reset();
        Thread.sleep(2000);
        written.add(put());
        return watch.differsFrom(written);
    }

    /** The control does not reset the connection. */
    static boolean early(boolean control) throws Exception {
        put();
        Listening watch = new Listening(0, () -> {});
        Thread.sleep(500);
        if (!control) relays.get(leader).reset();
        return watch.differsFrom(List.of());
    }

    /** Calls lock() so that it waits at the given member, and then lets the client reach all members. */
    static CompletableFuture<io.etcd.jetcd.lock.LockResponse> lockAt(int member) throws Exception {
        relays.get(member).open = true;
        var call = app.getLockClient().lock(KEY, lease());
        while (direct.getKVClient().get(KEY, GetOption.builder().isPrefix(true).build()).get().getCount() < 2) {
            Thread.sleep(50);
        }
        relays.forEach(relay -> relay.open = true);
        Thread.sleep(1000);
        return call;
    }

    static long lease() throws Exception {
        return direct.getLeaseClient().grant(120).get().getID();
    }

    static long put() throws Exception {
        return direct.getKVClient().put(KEY, KEY).get().getHeader().getRevision();
    }

    static boolean exists(ByteSequence key) throws Exception {
        return direct.getKVClient().get(key).get().getCount() > 0;
    }

    static void signal(String name, int member) throws Exception {
        new ProcessBuilder("sh", "-c", "kill -" + name + " " + members.get(member).pid()).start().waitFor();
    }

    /** A watch at the leader that has been confirmed. */
    static class Listening {
        final List<Long> delivered = new CopyOnWriteArrayList<>();

        Listening(long from, Runnable onFirstConfirmation) throws Exception {
            relays.get(leader).open = true;
            CountDownLatch confirmed = new CountDownLatch(1);
            WatchOption options = WatchOption.builder().withRevision(from).withCreateNotify(true).build();
            app.getWatchClient().watch(KEY, options, response -> {
                if (response.isCreatedNotify() && confirmed.getCount() > 0) {
                    onFirstConfirmation.run();
                    confirmed.countDown();
                }
                response.getEvents().forEach(event -> delivered.add(event.getKeyValue().getModRevision()));
            });
            confirmed.await();
        }

        boolean differsFrom(List<Long> expected) throws Exception {
            Thread.sleep(3000);
            System.out.println("expected revisions " + expected + ", delivered " + delivered);
            return !delivered.equals(expected);
        }
    }

    /** A TCP relay that holds all data back while it is not open. */
    static class Relay {
        final ServerSocket server = new ServerSocket(0, 50, LOOPBACK);
        final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
        volatile boolean open;

        Relay(int port) throws IOException {
            spawn(() -> {
                while (true) {
                    Socket near = server.accept();
                    try {
                        Socket far = new Socket(LOOPBACK, port);
                        sockets.addAll(List.of(near, far));
                        spawn(() -> copy(near, far));
                        spawn(() -> copy(far, near));
                    } catch (IOException e) {
                        near.close();
                    }
                }
            });
        }

        Void copy(Socket from, Socket to) throws Exception {
            try (from; to) {
                byte[] buffer = new byte[8192];
                for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
                    while (!open) Thread.sleep(10);
                    to.getOutputStream().write(buffer, 0, count);
                }
            }
            return null;
        }

        void reset() {
            for (Socket socket : sockets.toArray(new Socket[0])) {
                try {
                    socket.close();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }

        static void spawn(Callable<Void> work) {
            new Thread(new FutureTask<>(work)).start();
        }
    }

    static void startCluster() throws Exception {
        members.clear();
        relays.clear();
        int base = 20_000 + new Random().nextInt(10_000);
        Path data = Files.createTempDirectory(Path.of("."), "data");
        String url = "http://127.0.0.1:";
        String cluster = "m0=" + url + (base + 3) + ",m1=" + url + (base + 4) + ",m2=" + url + (base + 5);
        for (int i = 0; i < 3; i++) {
            members.add(new ProcessBuilder(System.getenv("ETCD"), "--name", "m" + i, "--data-dir", data + "/m" + i,
                            "--listen-client-urls", url + (base + i), "--advertise-client-urls", url + (base + i),
                            "--listen-peer-urls", url + (base + 3 + i),
                            "--initial-advertise-peer-urls", url + (base + 3 + i), "--initial-cluster", cluster)
                    .redirectErrorStream(true).redirectOutput(data.resolve(i + ".log").toFile()).start());
            relays.add(new Relay(base + i));
        }
        for (int i = 0; i < 3; i++) {
            try (Client one = Client.builder().endpoints(url + (base + i)).build()) {
                one.getKVClient().get(KEY).get(60, SECONDS);
                var status = one.getMaintenanceClient().statusMember(url + (base + i)).get();
                if (status.getLeader() == status.getHeader().getMemberId()) leader = i;
            }
        }
        direct = Client.builder().endpoints(url + (base + leader)).build();
        app = Client.builder()
                .endpoints(relays.stream().map(relay -> url + relay.server.getLocalPort()).toArray(String[]::new))
                .build();
    }
}
END
java -Dvertx.disableFileCPResolving=true -cp 'lib/*' Cases.java "$@"
