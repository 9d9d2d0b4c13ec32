package io.schism.workloads.client;

import io.schism.checkers.store.Entry;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import java.util.Objects;
import java.util.Optional;

/** Single-key operations. All methods throw {@link StoreException} on failure. */
public interface KeyValue {
    /** Returns the value of the key, or empty if the key does not exist. */
    Optional<Versioned> get(String key);

    /** Writes the value and returns the revision of the write, or 0 if the system does not report one. */
    long put(String key, String value);

    /** Writes {@code replacement} if the current value is {@code expected}. A result of false is a definite failure. */
    boolean compareAndSet(String key, String expected, String replacement);

    /**
     * A value with its metadata.
     *
     * @param version the number of writes to the key, starting at 1, or 0 if the system does not report it
     * @param revision the revision of the last write (mod_revision), or 0 if the system does not report it
     */
    record Versioned(String value, long version, long revision) {
        /** Converts the entry of an existing key. */
        public static Versioned of(Entry entry) {
            return new Versioned(Objects.requireNonNull(entry.value(), "value"), entry.version(), entry.modRevision());
        }

        /** Extracts the value from the response to a single-key {@link StoreRequest.Get}. */
        public static Optional<Versioned> read(StoreResponse response) {
            return ((GetResult) response).entries().stream().findFirst().map(Versioned::of);
        }
    }
}
