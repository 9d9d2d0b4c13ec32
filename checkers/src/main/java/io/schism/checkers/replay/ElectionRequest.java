package io.schism.checkers.replay;

import java.util.Map;

/** A request about an election that a client has entered with {@link StoreRequest.Acquire}. */
public sealed interface ElectionRequest extends StoreRequest {
    /** Reads the key of the current leader. The response is a {@link StoreResponse.GetResult} with one entry. */
    record Leader(String name) implements ElectionRequest {
        @Override
        public String f() {
            return "get-leader";
        }

        @Override
        public Map<String, Object> json() {
            return Map.of("name", name);
        }

        @Override
        public boolean readOnly() {
            return true;
        }

        @Override
        public String toString() {
            return "leader of " + name;
        }
    }

    /**
     * Changes the value of a leader's key. Fails unless the key exists with the given create_revision.
     *
     * @param value the new value, which must be unique among all requests
     */
    record Proclaim(String name, String key, long created, long lease, String value) implements ElectionRequest {
        static Proclaim of(Fields fields) {
            return new Proclaim(
                    fields.text("name"),
                    fields.text("key"),
                    fields.number("created"),
                    fields.number("lease"),
                    fields.text("value"));
        }

        @Override
        public String f() {
            return "proclaim";
        }

        @Override
        public Map<String, Object> json() {
            return new Fields.Builder()
                    .put("name", name)
                    .put("key", key)
                    .put("created", created)
                    .put("lease", lease)
                    .put("value", value)
                    .build();
        }

        @Override
        public String toString() {
            return "proclaim " + key + "=" + value + " (create_revision=" + created + ")";
        }
    }
}
