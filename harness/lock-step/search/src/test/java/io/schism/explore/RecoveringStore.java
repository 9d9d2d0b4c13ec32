package io.schism.explore;

import io.schism.lockstep.EmbeddedNode;
import io.schism.lockstep.toy.ToyStore;
import io.schism.statemachine.KeyValueStateMachine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32;

/** A store on one node that repairs its log. Each flaw needs a particular state of the disk, or a particular error. */
public final class RecoveringStore extends ToyStore {
    @Override
    public Class<? extends EmbeddedNode> nodeClass() {
        return Repairer.class;
    }

    @Override
    public Set<Guarantee> guarantees() {
        return Set.of(Guarantee.SURVIVES_READ_ERRORS);
    }

    /** Logs the length, content and checksum of each command. An empty file marks a log that is in use. */
    public static final class Repairer extends Server {
        private final KeyValueStateMachine state = new KeyValueStateMachine();
        private Context node;
        private String bug;
        private FileChannel records;
        private Path marker;
        private long applied;
        private boolean readOnly;

        @Override
        public void start(Context context) throws IOException {
            node = context;
            bug = context.setting("flaw");
            marker = context.data().resolve("used");
            Path file = context.data().resolve("log-1");
            records = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            records.truncate(Files.exists(marker) ? replay(load(file)) : 0);
            records.force(true);
        }

        private ByteBuffer load(Path file) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (InputStream in = Files.newInputStream(file)) {
                bytes.write(in.readNBytes(Integer.BYTES));
                in.transferTo(bytes);
            } catch (IOException e) {
                if (!bug.equals("eof") || bytes.size() == 0) {
                    throw e;
                }
            }
            return ByteBuffer.wrap(bytes.toByteArray());
        }

        /** Applies the intact records, and returns their size. */
        private int replay(ByteBuffer bytes) {
            int end = 0;
            while (bytes.remaining() >= Integer.BYTES) {
                int length = bytes.getInt();
                boolean incomplete = length + Integer.BYTES > bytes.remaining();
                if ((length == 0 && !bug.equals("zeros")) || (incomplete && !bug.equals("length"))) {
                    break;
                }
                byte[] command = new byte[length];
                int stored = bytes.get(command).getInt();
                if (bug.equals("trailer") ? stored == 0 : stored != checksum(command)) {
                    break;
                }
                if (length == 0 || stored != checksum(command)) {
                    throw new IllegalStateException("cannot parse a command");
                }
                state.apply(++applied, command);
                end = bytes.position();
            }
            return end;
        }

        private static int checksum(byte[] command) {
            CRC32 checksum = new CRC32();
            checksum.update(command);
            return (int) checksum.getValue();
        }

        @Override
        public synchronized CompletableFuture<byte[]> write(byte[] command) {
            try {
                if (!readOnly) {
                    persist(command);
                }
            } catch (IOException e) {
                System.err.println("WARN java.lang.IllegalStateException: disk\n\tat toy.Log.append(Log.java:1)");
                readOnly = !bug.equals("careless");
            }
            node.send(node.name(), "chunk", "copy", Optional.empty());
            return readOnly
                    ? new CompletableFuture<>()
                    : CompletableFuture.completedFuture(state.apply(++applied, command));
        }

        private void persist(byte[] command) throws IOException {
            records.write(ByteBuffer.allocate(command.length + 2 * Integer.BYTES)
                    .putInt(command.length)
                    .put(command)
                    .putInt(checksum(command))
                    .flip());
            records.force(true);
            if (marker.toFile().createNewFile() && !bug.equals("marker")) {
                try (FileChannel directory = FileChannel.open(node.data())) {
                    directory.force(true);
                }
            }
        }

        @Override
        public void disconnected(String peer) {
            readOnly |= bug.equals("stream");
        }

        @Override
        public CompletableFuture<byte[]> read(byte[] query) {
            return CompletableFuture.completedFuture(readLocal(query));
        }

        @Override
        public byte[] readLocal(byte[] request) {
            return state.read(request);
        }
    }
}
