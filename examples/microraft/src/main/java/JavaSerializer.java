import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStoreSerializer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;

/** Stores MicroRaft's objects with Java serialization. */
class JavaSerializer implements RaftStoreSerializer {
    private static final ObjectInputFilter ALLOWED =
            ObjectInputFilter.Config.createFilter("io.microraft.**;PeerNetwork$Peer;java.lang.*;java.util.*;!*");

    /** Returns a stream that reads only the classes that MicroRaft's messages consist of. */
    static ObjectInputStream input(InputStream bytes) throws IOException {
        ObjectInputStream in = new ObjectInputStream(bytes);
        in.setObjectInputFilter(ALLOWED);
        return in;
    }

    private record Of<T>(Class<T> type) implements Serializer<T> {
        @Override
        public byte[] serialize(T value) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
                out.writeObject(value);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return bytes.toByteArray();
        }

        @Override
        public T deserialize(byte[] bytes) {
            try {
                return type.cast(input(new ByteArrayInputStream(bytes)).readObject());
            } catch (IOException | ClassNotFoundException e) {
                throw new IllegalStateException("cannot read a stored " + type.getSimpleName(), e);
            }
        }
    }

    @Override
    public Serializer<RaftGroupMembersView> raftGroupMembersViewSerializer() {
        return new Of<>(RaftGroupMembersView.class);
    }

    @Override
    public Serializer<RaftEndpoint> raftEndpointSerializer() {
        return new Of<>(RaftEndpoint.class);
    }

    @Override
    public Serializer<LogEntry> logEntrySerializer() {
        return new Of<>(LogEntry.class);
    }

    @Override
    public Serializer<SnapshotChunk> snapshotChunkSerializer() {
        return new Of<>(SnapshotChunk.class);
    }

    @Override
    public Serializer<RaftEndpointPersistentState> raftEndpointPersistentStateSerializer() {
        return new Of<>(RaftEndpointPersistentState.class);
    }

    @Override
    public Serializer<RaftTermPersistentState> raftTermPersistentState() {
        return new Of<>(RaftTermPersistentState.class);
    }
}
