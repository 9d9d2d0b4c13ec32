package io.schism.etcddriver.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import shaded.schism.com.google.protobuf.ByteString;
import shaded.schism.io.etcd.jetcd.api.Event;
import shaded.schism.io.etcd.jetcd.api.KeyValue;

class EventHashTest {
    @Test
    void matchesTheHashThatEtcdReturnsForTheseEvents() {
        EventHash hash = new EventHash();
        hash.add(List.of(put("a", "v1", 2), put("b", "v2", 2), delete("a", 3), delete("b", 3)));

        assertThat(hash.revision()).isEqualTo(3);
        assertThat(hash.value()).isEqualTo(0x9f3ba592L);
    }

    @Test
    void leavesOutARepetitionAndWhatFollowsAGap() {
        EventHash hash = new EventHash();
        hash.add(List.of(put("a", "v1", 2)));
        long before = hash.value();
        hash.add(List.of(put("a", "v1", 2)));
        hash.add(List.of(delete("a", 4)));

        assertThat(hash.revision()).isEqualTo(2);
        assertThat(hash.value()).isEqualTo(before);
    }

    private static Event put(String key, String value, long revision) {
        return Event.newBuilder()
                .setKv(keyValue(key, revision)
                        .setValue(ByteString.copyFromUtf8(value))
                        .setCreateRevision(revision)
                        .setVersion(1))
                .build();
    }

    private static Event delete(String key, long revision) {
        return Event.newBuilder()
                .setType(Event.EventType.DELETE)
                .setKv(keyValue(key, revision))
                .build();
    }

    private static KeyValue.Builder keyValue(String key, long revision) {
        return KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).setModRevision(revision);
    }
}
