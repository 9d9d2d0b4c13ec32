package io.schism.kraft.internal.binding;

import io.schism.kraft.internal.wire.QuorumCodec.Batch;
import io.schism.kraft.internal.wire.QuorumCodec.Voters;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.LeaderChangeMessage;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/** Reads the batches of the metadata log. It opens only control batches, so it decompresses nothing. */
final class RecordBatches {
    // The types of control records, in the second half of their keys
    private static final short LEADER_CHANGE = 2;
    private static final short VOTERS = 6;

    private RecordBatches() {}

    /** Reads the bytes of a segment. */
    static List<Batch> read(ByteBuffer log) throws ReflectiveOperationException {
        return of(ByteBufferAccessor.class
                .getMethod("readRecords", int.class)
                .invoke(new ByteBufferAccessor(log), log.remaining()));
    }

    /** Converts Kafka's {@code MemoryRecords}. */
    static List<Batch> of(Object records) {
        List<Batch> batches = new ArrayList<>();
        for (Object batch : Accessors.get(records, Iterable.class, "batches")) {
            batches.add(new Batch(
                    Accessors.get(batch, Integer.class, "partitionLeaderEpoch"),
                    Accessors.get(batch, Long.class, "baseOffset"),
                    Accessors.get(batch, Long.class, "lastOffset"),
                    Accessors.get(batch, Long.class, "checksum"),
                    Accessors.get(batch, Boolean.class, "isControlBatch")
                            ? voters((Iterable<?>) batch)
                            : Optional.empty()));
        }
        return batches;
    }

    /** The batch that begins an epoch may list the same voters twice, which is no change. */
    private static Optional<Voters> voters(Iterable<?> batch) {
        for (Object record : batch) {
            ByteBuffer key = Accessors.get(record, ByteBuffer.class, "key");
            short type = key.getShort(key.position() + Short.BYTES);
            if (type == LEADER_CHANGE || type == VOTERS) {
                ByteBuffer value = Accessors.get(record, ByteBuffer.class, "value");
                return Optional.of(new Voters(Accessors.get(record, Long.class, "offset"), ids(type, value)));
            }
        }
        return Optional.empty();
    }

    private static List<Integer> ids(short type, ByteBuffer value) {
        short version = value.getShort(value.position());
        ByteBufferAccessor bytes = new ByteBufferAccessor(value);
        return type == LEADER_CHANGE
                ? new LeaderChangeMessage(bytes, version)
                        .voters().stream()
                                .map(LeaderChangeMessage.Voter::voterId)
                                .toList()
                : new VotersRecord(bytes, version)
                        .voters().stream().map(VotersRecord.Voter::voterId).toList();
    }
}
