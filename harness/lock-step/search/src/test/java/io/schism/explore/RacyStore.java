package io.schism.explore;

import io.schism.lockstep.EmbeddedNode;
import io.schism.lockstep.toy.ToyStore;
import io.schism.statemachine.KeyValueStateMachine;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** A store on one node that replaces its whole file with each write. Its flaws need a race or a crash point. */
public class RacyStore extends ToyStore {
    @Override
    public Class<? extends EmbeddedNode> nodeClass() {
        return Racer.class;
    }

    @Override
    public List<String> preemptedClasses() {
        return List.of(Racer.class.getName());
    }

    /** Keeps its commands in a volatile field, one per line. */
    public static final class Racer extends Server {
        private final ReadWriteLock lock = new ReentrantReadWriteLock();
        private volatile String commands = "";
        private String bug;
        private Path file;

        @Override
        public void start(Context context) throws IOException {
            bug = context.setting("flaw");
            file = context.data().resolve("state");
            commands = Files.exists(file) ? Files.readString(file) : "";
            save(commands, bug.equals("recovery"));
        }

        private void save(String text, boolean inPlace) throws IOException {
            if (bug.equals("bypass")) {
                try (FileOutputStream out =
                        FileOutputStream.class.getConstructor(File.class).newInstance(file.toFile())) {
                    out.write(text.getBytes(StandardCharsets.UTF_8));
                } catch (ReflectiveOperationException e) {
                    throw new IOException(e);
                }
                return;
            }
            if (bug.startsWith("unsynced-") || bug.startsWith("synced-")) {
                FileWriters.write(bug.substring(bug.indexOf('-') + 1), file, text);
                for (Path synced : bug.startsWith("synced-") ? List.of(file, file.getParent()) : List.<Path>of()) {
                    try (FileChannel channel = FileChannel.open(synced)) {
                        channel.force(true);
                    }
                }
                return;
            }
            Path next = inPlace ? file : file.resolveSibling("next");
            try (FileOutputStream out = new FileOutputStream(next.toFile())) {
                out.write(text.getBytes(StandardCharsets.UTF_8));
                out.getFD().sync();
            }
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            if (!bug.equals("rename")) {
                try (FileChannel directory = FileChannel.open(file.getParent())) {
                    directory.force(true);
                }
            }
        }

        @Override
        public CompletableFuture<byte[]> write(byte[] command) {
            String early = bug.equals("window") ? readEarly() : commands;
            Lock exclusive = lock.writeLock();
            exclusive.lock();
            try {
                synchronized (this) {
                    String next = (bug.matches("race|window") ? early : commands)
                            + Base64.getEncoder().encodeToString(command) + "\n";
                    save(next, bug.equals("overwrite"));
                    commands = next;
                    return CompletableFuture.completedFuture(new KeyValueStateMachine().apply(1, command));
                }
            } catch (IOException e) {
                Runtime.getRuntime().halt(1);
                throw new UncheckedIOException(e);
            } finally {
                exclusive.unlock();
            }
        }

        /** Has sites that no other flaw reaches. */
        private String readEarly() {
            String early = commands;
            var unused = lock.readLock();
            return early;
        }

        @Override
        public synchronized CompletableFuture<byte[]> read(byte[] query) {
            Lock shared = bug.equals("deadlock") ? lock.readLock() : new ReentrantLock();
            shared.lock();
            try {
                return CompletableFuture.completedFuture(store().read(query));
            } finally {
                shared.unlock();
            }
        }

        @Override
        public byte[] readLocal(byte[] request) {
            return store().read(request);
        }

        private KeyValueStateMachine store() {
            KeyValueStateMachine rebuilt = new KeyValueStateMachine();
            long applied = 0;
            for (String line : commands.lines().toList()) {
                rebuilt.apply(++applied, Base64.getDecoder().decode(line));
            }
            return rebuilt;
        }
    }
}
