package io.schism.etcddriver.internal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32C;
import shaded.schism.io.etcd.jetcd.api.Event;
import shaded.schism.io.etcd.jetcd.api.KeyValue;

/**
 * Computes what HashKV returns before the first compaction, from the events of all keys: a checksum of the bucket
 * {@code key}, which has one record per event. A release cannot change it, because members of different versions
 * compare their hashes. See {@code server/storage/mvcc/hash.go}. Not thread-safe.
 */
final class EventHash {
    private final CRC32C checksum = new CRC32C();

    /** An empty store is at revision 1. */
    private long revision = 1;

    EventHash() {
        checksum.update("key".getBytes(StandardCharsets.US_ASCII));
    }

    /** Adds the events of a response, up to the first gap or repetition. The checker of watches reports those. */
    void add(List<Event> events) {
        long subRevision = 0;
        for (Event event : events) {
            KeyValue kv = event.getKv();
            if (kv.getModRevision() == revision + 1) {
                revision++;
                subRevision = 0;
            } else if (kv.getModRevision() != revision || subRevision == 0) {
                return;
            }
            checksum.update(ByteBuffer.allocate(2 * Long.BYTES + 1)
                    .putLong(revision)
                    .put((byte) '_')
                    .putLong(subRevision++)
                    .flip());
            if (event.getType() == Event.EventType.DELETE) {
                checksum.update('t');
                checksum.update(
                        KeyValue.newBuilder().setKey(kv.getKey()).build().toByteArray());
            } else {
                checksum.update(kv.toByteArray());
            }
        }
    }

    /** Returns the last revision that the hash covers. */
    long revision() {
        return revision;
    }

    long value() {
        return checksum.getValue();
    }
}
