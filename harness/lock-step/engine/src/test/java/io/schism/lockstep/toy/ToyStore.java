package io.schism.lockstep.toy;

import io.schism.api.process.ProcessNode;
import io.schism.api.process.StateMachineCluster;
import io.schism.lockstep.EmbeddedLibrary;
import io.schism.lockstep.EmbeddedNode;
import io.schism.lockstep.NodeIsolation;
import io.schism.statemachine.KeyValueStateMachine;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** A durable store on one node, for fast tests of lock-step. The setting {@code flaw} seeds a bug or a quirk. */
public class ToyStore extends StateMachineCluster implements EmbeddedLibrary {
    /** With the flaw {@code unlucky_N}, a write gets stuck if it draws N from this many numbers. */
    public static final int UNLUCKY_NUMBERS = 16;

    private final NodeIsolation isolation;

    public ToyStore() {
        this(NodeIsolation.ON_FAILURE);
    }

    public ToyStore(NodeIsolation isolation) {
        this.isolation = isolation;
    }

    @Override
    protected List<String> command(ProcessNode node, List<ProcessNode> all) {
        throw new UnsupportedOperationException("runs only in lock-step");
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("flaw", "none");
    }

    @Override
    public Class<? extends EmbeddedNode> nodeClass() {
        return Server.class;
    }

    @Override
    public NodeIsolation isolation() {
        return isolation;
    }

    @Override
    public boolean pureJavaStorage() {
        return true;
    }

    @Override
    public Duration heartbeatInterval() {
        return Duration.ofSeconds(1);
    }

    @Override
    public Duration electionTimeout() {
        return heartbeatInterval();
    }

    /** Legal in a process of its own. If nodes share it, its thread ends with the node that used it first. */
    private static final class StaticExecutor {
        static final BlockingQueue<Runnable> TASKS = new LinkedBlockingQueue<>();

        static {
            new Thread(() -> {
                        try {
                            while (true) {
                                TASKS.take().run();
                            }
                        } catch (InterruptedException e) {
                            Thread.currentThread().interrupt();
                        }
                    })
                    .start();
        }
    }

    /** Appends each command to a file before it applies it. */
    public static class Server implements EmbeddedNode {
        private static final AtomicInteger STARTS = new AtomicInteger();

        private static final AtomicInteger RACES = new AtomicInteger();
        private final KeyValueStateMachine store = new KeyValueStateMachine();
        private String flaw = "";
        private Context context;
        private FileChannel log;
        private long index;
        private int reads;
        private int writes;
        private boolean firstStart;

        @Override
        public void start(Context context) throws IOException {
            this.context = context;
            flaw = context.setting("flaw");
            firstStart = STARTS.incrementAndGet() == 1;
            if (flaw.equals("uninitialized")) {
                throw new NullPointerException("log");
            } else if (flaw.equals("misconfigured")) {
                throw new IllegalArgumentException("unknown option");
            } else if (flaw.startsWith("wrapped_")) {
                System.err.println("WARN java.lang.IllegalStateException: survived\n\tat toy.Index.add(Index.java:1)"
                        + "\nINFO starting".repeat(5));
                throw wrapped(
                        flaw.endsWith("assertion")
                                ? new IllegalStateException("no log")
                                : new IllegalArgumentException("unknown option"));
            }
            Path file = context.data().resolve("log");
            if (flaw.startsWith("unreadable_") && Files.exists(file)) {
                throw new IllegalStateException("cannot open the log", new IOException(flaw + " at offset 12"));
            }
            log = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            log.force(true);
            try (FileChannel directory = FileChannel.open(context.data())) {
                directory.force(true);
            }
            // Two builds with the same bug, whose random numbers trigger it with different seeds.
            boolean coin = new Random().nextBoolean();
            if (!flaw.contains("amnesia") && !flaw.contains(coin ? "heads" : "tails")) {
                Files.readAllLines(file)
                        .forEach(
                                line -> store.apply(++index, Base64.getDecoder().decode(line)));
            }
        }

        @Override
        public CompletableFuture<byte[]> write(byte[] command) {
            if (flaw.contains("verbose")) {
                System.err.println("INFO writing after " + lastIndex());
            }
            writes++;
            if (flaw.startsWith("assert_")) {
                String type = flaw.endsWith("null") ? "NullPointerException" : "IllegalStateException";
                System.err.println("WARN java.lang." + type + ": gap\n\tat toy." + flaw + ".append(Log.java:1)");
            }
            if (flaw.startsWith("misuse")) {
                System.err.println("WARN java.lang.IllegalStateException: gap\n\tat io.schism.Index.add(Index.java:1)");
            }
            if (flaw.endsWith("flood")) {
                System.err.print("WARN retrying\n".repeat(10_000));
            }
            if (flaw.startsWith("late_") && index == 3) {
                System.err.println("WARN java.lang.IllegalStateException: gap\n\tat toy.assert_log."
                        + flaw.substring("late_".length()) + "(Log.java:1)");
            }
            if (flaw.endsWith("_twice")) {
                System.err.println("WARN java.lang.IllegalStateException: gap\n\tat toy.Index.add(Index.java:1)");
            }
            if (flaw.contains("restless") && index == 2) {
                respawnFor(Duration.ofMinutes(1), flaw.contains("noisy"));
            } else if (flaw.equals("livelocked")) {
                respawnFor(Duration.ofDays(1), false);
            }
            if (flaw.startsWith("unlucky_") && flaw.equals("unlucky_" + new Random().nextInt(UNLUCKY_NUMBERS))) {
                respawnFor(Duration.ofMinutes(1), false);
            }

            if (flaw.equals("incompatible")) {
                throw new NoSuchMethodError("toy.Log.append()");
            }
            if (flaw.contains("memory")) {
                try {
                    throw new OutOfMemoryError("Java heap space");
                } catch (Throwable swallowed) {
                    return new CompletableFuture<>();
                }
            }
            return flaw.contains("static")
                    ? CompletableFuture.supplyAsync(() -> append(command), StaticExecutor.TASKS::add)
                    : CompletableFuture.completedFuture(append(command));
        }

        /** Returns the error of an asynchronous task, whose cause follows a long stack trace. */
        private static RuntimeException wrapped(RuntimeException cause) {
            StackTraceElement frame = new StackTraceElement("toy.Executor", "run", "Executor.java", 1);
            RuntimeException wrapper = new CompletionException(cause);
            wrapper.setStackTrace(Collections.nCopies(50, frame).toArray(StackTraceElement[]::new));
            cause.setStackTrace(new StackTraceElement[] {new StackTraceElement("toy.Log", "open", "Log.java", 1)});
            return wrapper;
        }

        /** An even race, which no replay repeats, although a test does. */
        private boolean losesRace() {
            return new SplittableRandom(flaw.hashCode() * 1_000L + RACES.incrementAndGet()).nextBoolean();
        }

        private synchronized long lastIndex() {
            return index;
        }

        /** Starts an endless chain of threads. */
        private static void respawnFor(Duration duration, boolean noisy) {
            respawnUntil(System.nanoTime() + duration.toNanos(), noisy);
        }

        private static void respawnUntil(long deadline, boolean noisy) {
            if (noisy) {
                System.err.println(
                        "java.lang.NullPointerException" + "\n\tat toy.Worker.run(Worker.java:1)".repeat(40));
            }
            if (System.nanoTime() < deadline) {
                new Thread(() -> respawnUntil(deadline, noisy), "worker").start();
            }
        }

        private synchronized byte[] append(byte[] command) {
            if (flaw.contains("sluggish") && index == 0) {
                LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
            }
            try {
                log.write(StandardCharsets.UTF_8.encode(Base64.getEncoder().encodeToString(command) + "\n"));
                if (!flaw.contains("nosync")) {
                    log.force(true);
                }
            } catch (IOException e) {
                if (flaw.endsWith("_panic")) {
                    System.err.println(
                            flaw.equals("nil_panic")
                                    ? "panic: runtime error: nil pointer dereference"
                                    : "panic: cannot save");
                }
                Runtime.getRuntime().halt(1);
            }
            return store.apply(++index, command);
        }

        @Override
        public synchronized CompletableFuture<byte[]> read(byte[] query) {
            if (reads++ == 0 && (flaw.contains("hesitant") || (flaw.equals("dice") && new Random().nextBoolean()))) {
                context.injected("a failed read");
                return CompletableFuture.failedFuture(new IllegalStateException("try again"));
            }
            // Legal responses that only another build shows to be wrong. Threads race for the second.
            if (index >= 2 && reads == 1 && (flaw.contains("picky") || (flaw.contains("racy") && losesRace()))) {
                return CompletableFuture.failedFuture(new IllegalStateException("not now"));
            }
            if (flaw.contains("fragile") && index == 0) {
                Runtime.getRuntime().halt(2);
            }
            if (flaw.contains("wedged") && reads > 1) {
                return new CompletableFuture<>();
            }
            boolean stale = (flaw.contains("stale") && index == 3) || (flaw.contains("second") && reads == 2);
            return CompletableFuture.completedFuture((stale ? new KeyValueStateMachine() : store).read(query));
        }

        @Override
        public void receive(String from, Object message) {}

        @Override
        public byte[] readLocal(byte[] request) {
            if (flaw.contains("rigid") && index == 2) {
                throw new IllegalStateException("not now");
            }
            return store.read(request);
        }

        @Override
        public Map<String, String> state() {
            // A quirk that no client sees, and one that differs even between two runs of one build.
            long counted = flaw.contains("miscount") && index > 1 ? index + 1 : index;
            boolean glitch = flaw.contains("glitch") && index == 1 && firstStart;
            return Map.of("applied", glitch ? "?" : Long.toString(counted), "writes", Integer.toString(writes));
        }

        @Override
        public Collection<String> members() {
            return List.of("n1");
        }

        @Override
        public CompletableFuture<?> administer(Request request) {
            throw new UnsupportedOperationException();
        }
    }
}
