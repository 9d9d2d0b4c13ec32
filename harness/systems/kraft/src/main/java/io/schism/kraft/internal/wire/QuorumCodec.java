package io.schism.kraft.internal.wire;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Reads Kafka's formats with the classes of one release. A frame is given without its length. Each method throws an
 * {@link IOException} for bytes that the release cannot read.
 */
public interface QuorumCodec {
    /** The implementation in the binding package. */
    String BINDING = "KafkaQuorumCodec";

    /** Returns a replica's request about the metadata log, or empty for any other request. */
    Optional<Request> request(ByteBuffer frame) throws IOException;

    /** Returns the response to a request, or empty if it has only an error, and so not even an epoch. */
    Optional<Response> response(ByteBuffer frame, Request request) throws IOException;

    /** Returns the complete record batches in a piece of the log. */
    List<Batch> batches(ByteBuffer log) throws IOException;

    /** What a request asks for. */
    enum Call {
        PRE_VOTE,
        VOTE,
        BEGIN_EPOCH,
        END_EPOCH,
        FETCH,
        FETCH_SNAPSHOT
    }

    /** The end of a log or snapshot: the offset after its last record, and the epoch of that record. */
    record LogEnd(long offset, int epoch) {
        /** That of an empty log, and of a message that describes none. */
        public static final LogEnd NONE = new LogEnd(0, 0);
    }

    /** What a response must be read with. */
    record Header(int correlationId, short apiKey, short version) {}

    /**
     * A request.
     *
     * @param sender its node ID
     * @param log the end of the sender's log
     * @param highWatermark that of the sender, or 0
     */
    record Request(Header header, Call call, int sender, int epoch, LogEnd log, long highWatermark) {}

    /** A response, which always has the epoch of its sender. */
    sealed interface Response {
        int epoch();
    }

    /** Accepts or refuses a request, and has no data. */
    record Reply(int epoch, boolean accepted) implements Response {}

    /** The records after the end of the fetcher's log. The high watermark is 0 until the leader knows it. */
    record Fetched(int epoch, List<Batch> batches, long highWatermark) implements Response {}

    /** Tells the fetcher to truncate its log to an end offset, or further. */
    record Diverged(int epoch, long endOffset, long highWatermark) implements Response {}

    /** Tells the fetcher to fetch a snapshot, or has a part of one that is not the last. */
    record SnapshotPending(int epoch) implements Response {}

    /** Has the last part of a snapshot. */
    record SnapshotComplete(int epoch, LogEnd snapshot) implements Response {}

    /**
     * A batch of records.
     *
     * @param checksum covers the records, but neither their offsets nor their epoch
     * @param voters the first of its control records that lists the voters, if it has one
     */
    record Batch(int epoch, long firstOffset, long lastOffset, long checksum, Optional<Voters> voters) {}

    /** The node IDs in the control record at an offset. */
    record Voters(long offset, List<Integer> ids) {}
}
