package io.schism.statemachine;

import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.statemachine.internal.frame.Frames;
import io.schism.workloads.spi.RequestInterpreter;
import io.schism.workloads.spi.RequestInterpreter.Keyspace;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state: keys with their values, versions and revisions. A revision is the log index of the write.
 * Deterministic: the same requests at the same log indices produce the same state and digest on every node.
 * Thread-safe.
 */
final class KeyValueStore implements Keyspace {
    private static final int MAX_DIGESTS = 20_000;
    private static final int MAX_CHANGES = 200_000;
    /**
     * Maximum total length of the values in the change history. Bounds memory, because every append to a list stores a
     * full copy of that list.
     */
    private static final int MAX_HISTORY_CHARS = 16_000_000;

    private static final int MAX_CHANGES_PER_RESPONSE = 5_000;

    /** The approximate size of a change in a snapshot, without its value. */
    private static final int CHANGE_BYTES = 40;

    private final TreeMap<String, Entry> entries = new TreeMap<>();
    private final TreeMap<Long, Long> digests = new TreeMap<>();
    /** The change history, in revision order. Old changes are compacted. */
    private final List<Entry> changes = new ArrayList<>();

    /** Total length of the values in the change history. */
    private long historyChars;
    /** Changes up to and including this index have been compacted. */
    private long compactedIndex;

    private long chainDigest;
    private long contentDigest;

    /** Applies the request at this log index. */
    synchronized StoreResponse apply(long index, byte[] command, StoreRequest request) {
        StoreResponse response = RequestInterpreter.run(request, this, index);
        chainDigest = Digest.chained(chainDigest, index, command, contentDigest);
        digests.put(index, chainDigest);
        if (digests.size() > MAX_DIGESTS) {
            digests.pollFirstEntry();
        }
        if (changes.size() > MAX_CHANGES || historyChars > MAX_HISTORY_CHARS) {
            compactedIndex = changes.get(changes.size() / 2).modRevision();
            changes.removeIf(change -> change.modRevision() <= compactedIndex);
            historyChars = changes.stream().mapToLong(KeyValueStore::length).sum();
        }
        return response;
    }

    /** Executes a read-only request against the current state. */
    synchronized StoreResponse read(StoreRequest request) {
        if (!request.readOnly()) {
            throw new IllegalArgumentException("write requests must go through the Raft log");
        }
        return RequestInterpreter.run(request, this, lastAppliedIndex());
    }

    /**
     * Returns the changes since log index {@code from}, inclusive, up to the limit for one response.
     *
     * @return empty if that index has been compacted
     */
    synchronized Optional<WatchResponse> changes(long from) {
        if (from <= compactedIndex) {
            return Optional.empty();
        }
        int begin = changes.size();
        while (begin > 0 && changes.get(begin - 1).modRevision() >= from) {
            begin--;
        }
        int end = changes.size();
        long revision = lastAppliedIndex();
        if (end - begin > MAX_CHANGES_PER_RESPONSE) {
            end = begin + MAX_CHANGES_PER_RESPONSE;
            revision = changes.get(end).modRevision() - 1;
            while (changes.get(end - 1).modRevision() > revision) {
                end--;
            }
        }
        return Optional.of(new WatchResponse(revision, List.copyOf(changes.subList(begin, end))));
    }

    @Override
    public synchronized List<Entry> range(KeyRange keys) {
        if (keys.end() == null) {
            Entry entry = entries.get(keys.first());
            return entry == null ? List.of() : List.of(entry);
        }
        return keys.first().compareTo(keys.end()) < 0
                ? List.copyOf(entries.subMap(keys.first(), keys.end()).values())
                : List.of();
    }

    @Override
    public synchronized Optional<List<Entry>> rangeAt(KeyRange keys, long index) {
        long newest = changes.isEmpty() ? compactedIndex : changes.getLast().modRevision();
        if (index >= newest && index <= lastAppliedIndex()) {
            return Optional.of(range(keys));
        }
        if (compactedIndex > 0) {
            return Optional.empty();
        }
        TreeMap<String, Entry> found = new TreeMap<>();
        for (Entry change : changes) {
            if (change.modRevision() > index) {
                break;
            }
            if (keys.contains(change.key())) {
                found.put(change.key(), change);
            }
        }
        found.values().removeIf(Entry::deleted);
        return Optional.of(List.copyOf(found.values()));
    }

    /** Writes or deletes a key, and appends the change to the history. */
    @Override
    public synchronized void change(Entry change) {
        store(change.key(), change.deleted() ? null : change);
        changes.add(change);
        historyChars += length(change);
    }

    private static int length(Entry change) {
        return change.value() == null ? 0 : change.value().length();
    }

    /** Returns the log index of the last applied request, or 0 if there is none. */
    synchronized long lastAppliedIndex() {
        return digests.isEmpty() ? 0 : digests.lastKey();
    }

    /** Returns the state digest at this log index, or empty if it is no longer retained. */
    synchronized Optional<Long> digestAt(long index) {
        return Optional.ofNullable(digests.floorEntry(index)).map(Map.Entry::getValue);
    }

    /** Serializes the current state, and the most recent changes that fit into about {@code historyBytes}. */
    synchronized void save(DataOutputStream out, int historyBytes) throws IOException {
        int first = changes.size();
        for (long size = 0; first > 0; first--) {
            size += CHANGE_BYTES + length(changes.get(first - 1));
            if (size > historyBytes) {
                break;
            }
        }
        long compacted = first == 0 ? compactedIndex : changes.get(first - 1).modRevision();
        out.writeLong(chainDigest);
        out.writeLong(lastAppliedIndex());
        out.writeLong(compacted);
        write(out, List.copyOf(entries.values()));
        write(
                out,
                changes.stream()
                        .filter(change -> change.modRevision() > compacted)
                        .toList());
    }

    /**
     * Replaces the state with one written by {@link #save}. Recomputes the content digest to expose a corrupt snapshot.
     */
    synchronized void load(DataInputStream in) throws IOException {
        entries.clear();
        digests.clear();
        changes.clear();
        contentDigest = 0;
        chainDigest = in.readLong();
        digests.put(in.readLong(), chainDigest);
        compactedIndex = in.readLong();
        readEntries(in).forEach(entry -> store(entry.key(), entry));
        changes.addAll(readEntries(in));
        historyChars = changes.stream().mapToLong(KeyValueStore::length).sum();
    }

    private static void write(DataOutputStream out, List<Entry> list) throws IOException {
        out.writeInt(list.size());
        for (Entry entry : list) {
            write(out, entry.key());
            out.writeLong(entry.modRevision());
            out.writeBoolean(entry.deleted());
            if (!entry.deleted()) {
                write(out, value(entry));
                out.writeLong(entry.version());
                out.writeLong(entry.createRevision());
            }
        }
    }

    private static List<Entry> readEntries(DataInputStream in) throws IOException {
        List<Entry> list = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            String key = readString(in);
            long revision = in.readLong();
            list.add(
                    in.readBoolean()
                            ? Entry.deletion(key, revision)
                            : new Entry(key, revision, readString(in), in.readLong(), in.readLong(), 0));
        }
        return list;
    }

    /** Writes a length followed by UTF-8. {@code writeUTF} is limited to 64 KB, which appended lists exceed. */
    private static void write(DataOutputStream out, String string) throws IOException {
        Frames.write(out, string.getBytes(StandardCharsets.UTF_8));
    }

    private static String readString(DataInputStream in) throws IOException {
        return new String(Frames.read(in), StandardCharsets.UTF_8);
    }

    private void store(String key, @Nullable Entry after) {
        Entry before = after == null ? entries.remove(key) : entries.put(key, after);
        contentDigest -= before == null ? 0 : Digest.of(before);
        contentDigest += after == null ? 0 : Digest.of(after);
    }

    private static String value(Entry entry) {
        return Objects.requireNonNull(entry.value(), "value");
    }

    /** 64-bit digests: FNV-1a followed by the SplitMix64 finalizer. Detects divergence, but is not cryptographic. */
    private static final class Digest {
        private static final long OFFSET = 0xcbf29ce484222325L;
        private static final long PRIME = 0x100000001b3L;

        private Digest() {}

        /** Returns the digest of one entry. Entry digests are summed, so the total is independent of order. */
        static long of(Entry entry) {
            long hash = bytes(OFFSET, entry.key().getBytes(StandardCharsets.UTF_8));
            hash = bytes(number(hash, entry.key().length()), value(entry).getBytes(StandardCharsets.UTF_8));
            return mix(number(number(number(hash, entry.version()), entry.createRevision()), entry.modRevision()));
        }

        /** Extends the digest chain with a command and the content digest after applying it. */
        static long chained(long before, long index, byte[] command, long contentDigest) {
            return mix(number(bytes(number(number(OFFSET, before), index), command), contentDigest));
        }

        private static long bytes(long hash, byte[] bytes) {
            long result = hash;
            for (byte each : bytes) {
                result = (result ^ (each & 0xff)) * PRIME;
            }
            return result;
        }

        private static long number(long hash, long number) {
            return mix(hash ^ number) * PRIME;
        }

        private static long mix(long value) {
            long z = value;
            z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
            z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
            return z ^ (z >>> 31);
        }
    }
}
