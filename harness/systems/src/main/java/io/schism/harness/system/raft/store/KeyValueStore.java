package io.schism.harness.system.raft.store;

import io.schism.checkers.replay.Entry;
import io.schism.checkers.replay.Keys;
import io.schism.checkers.replay.StoreAnswer;
import io.schism.checkers.replay.StoreAnswer.Told;
import io.schism.checkers.replay.StoreRequest;
import io.schism.workloads.client.RequestInterpreter;
import io.schism.workloads.client.RequestInterpreter.Keyspace;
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
public final class KeyValueStore implements Keyspace {
    private static final int DIGESTS_REMEMBERED = 20_000;
    private static final int CHANGES_REMEMBERED = 200_000;
    /** Bounds the memory of the change history, which stores a full copy of a growing list for every append. */
    private static final int CHARACTERS_REMEMBERED = 16_000_000;

    private static final int CHANGES_AT_ONCE = 5_000;

    private final TreeMap<String, Entry> entries = new TreeMap<>();
    private final TreeMap<Long, Long> digests = new TreeMap<>();
    /** The change history, in revision order. Old changes are compacted, and snapshots do not include it. */
    private final List<Entry> changes = new ArrayList<>();

    /** Total length of the values in the change history. */
    private long characters;
    /** Changes up to and including this index have been compacted. */
    private long forgotten;

    private long chain;
    private long content;

    /** Applies the request at this log index. */
    public synchronized StoreAnswer apply(long index, byte[] command, StoreRequest request) {
        StoreAnswer answer = RequestInterpreter.run(request, this, index);
        chain = Digest.chained(chain, index, command, content);
        digests.put(index, chain);
        if (digests.size() > DIGESTS_REMEMBERED) {
            digests.pollFirstEntry();
        }
        if (changes.size() > CHANGES_REMEMBERED || characters > CHARACTERS_REMEMBERED) {
            forgotten = changes.get(changes.size() / 2).modified();
            changes.removeIf(change -> change.modified() <= forgotten);
            characters = changes.stream().mapToLong(KeyValueStore::length).sum();
        }
        return answer;
    }

    /** Executes a read-only request against the current state. */
    public synchronized StoreAnswer read(StoreRequest request) {
        if (!request.readOnly()) {
            throw new IllegalArgumentException("write requests must go through the Raft log");
        }
        return RequestInterpreter.run(request, this, last());
    }

    /**
     * Returns the changes since log index {@code from}, inclusive, up to the limit for one response.
     *
     * @return empty if that index has been compacted
     */
    public synchronized Optional<Told> changes(long from) {
        if (from <= forgotten) {
            return Optional.empty();
        }
        int begin = changes.size();
        while (begin > 0 && changes.get(begin - 1).modified() >= from) {
            begin--;
        }
        int end = changes.size();
        long position = last();
        if (end - begin > CHANGES_AT_ONCE) {
            end = begin + CHANGES_AT_ONCE;
            position = changes.get(end).modified() - 1;
            while (changes.get(end - 1).modified() > position) {
                end--;
            }
        }
        return Optional.of(new Told(position, List.copyOf(changes.subList(begin, end))));
    }

    @Override
    public synchronized List<Entry> range(Keys keys) {
        if (keys.end() == null) {
            Entry one = entries.get(keys.first());
            return one == null ? List.of() : List.of(one);
        }
        return keys.first().compareTo(keys.end()) < 0
                ? List.copyOf(entries.subMap(keys.first(), keys.end()).values())
                : List.of();
    }

    @Override
    public synchronized Optional<List<Entry>> rangeAt(Keys keys, long index) {
        long newest =
                changes.isEmpty() ? forgotten : changes.get(changes.size() - 1).modified();
        if (index >= newest && index <= last()) {
            return Optional.of(range(keys));
        }
        if (forgotten > 0) {
            return Optional.empty();
        }
        TreeMap<String, Entry> found = new TreeMap<>();
        for (Entry change : changes) {
            if (change.modified() > index) {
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
        characters += length(change);
    }

    private static int length(Entry change) {
        return change.value() == null ? 0 : change.value().length();
    }

    /** Returns the log index of the last applied request, or 0 if there is none. */
    public synchronized long last() {
        return digests.isEmpty() ? 0 : digests.lastKey();
    }

    /** Returns the state digest at this log index, or empty if it is no longer retained. */
    public synchronized Optional<Long> digestAt(long index) {
        return Optional.ofNullable(digests.floorEntry(index)).map(Map.Entry::getValue);
    }

    /** Serializes the current state, without the change history. */
    public synchronized void save(DataOutputStream out) throws IOException {
        out.writeLong(chain);
        out.writeLong(last());
        out.writeInt(entries.size());
        for (Map.Entry<String, Entry> each : entries.entrySet()) {
            Wire.write(out, each.getKey());
            Wire.write(out, value(each.getValue()));
            out.writeLong(each.getValue().version());
            out.writeLong(each.getValue().created());
            out.writeLong(each.getValue().modified());
        }
    }

    /**
     * Replaces the state with one written by {@link #save}. Recomputes the content digest to expose a corrupt snapshot.
     */
    public synchronized void load(DataInputStream in) throws IOException {
        entries.clear();
        digests.clear();
        changes.clear();
        characters = 0;
        content = 0;
        chain = in.readLong();
        forgotten = in.readLong();
        digests.put(forgotten, chain);
        int count = in.readInt();
        for (int i = 0; i < count; i++) {
            String key = Wire.text(in);
            String value = Wire.text(in);
            long version = in.readLong();
            long created = in.readLong();
            store(key, new Entry(key, in.readLong(), value, version, created, 0));
        }
    }

    private void store(String key, @Nullable Entry after) {
        Entry before = after == null ? entries.remove(key) : entries.put(key, after);
        content -= before == null ? 0 : Digest.of(before);
        content += after == null ? 0 : Digest.of(after);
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
            return mixed(number(number(number(hash, entry.version()), entry.created()), entry.modified()));
        }

        /** Extends the digest chain with a command and the content digest after applying it. */
        static long chained(long before, long index, byte[] command, long content) {
            return mixed(number(bytes(number(number(OFFSET, before), index), command), content));
        }

        private static long bytes(long hash, byte[] bytes) {
            long result = hash;
            for (byte each : bytes) {
                result = (result ^ (each & 0xff)) * PRIME;
            }
            return result;
        }

        private static long number(long hash, long number) {
            return mixed(hash ^ number) * PRIME;
        }

        private static long mixed(long value) {
            long z = value;
            z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
            z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
            return z ^ (z >>> 31);
        }
    }
}
