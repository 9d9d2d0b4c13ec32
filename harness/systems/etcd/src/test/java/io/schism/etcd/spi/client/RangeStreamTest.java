package io.schism.etcd.spi.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.store.Entry;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.workloads.client.StoreException;
import java.util.List;
import org.junit.jupiter.api.Test;
import shaded.schism.io.etcd.jetcd.api.RangeResponse;
import shaded.schism.io.etcd.jetcd.api.ResponseHeader;

class RangeStreamTest {
    private static RangeResponse chunk(String... keys) {
        RangeResponse.Builder chunk = RangeResponse.newBuilder();
        for (String key : keys) {
            chunk.addKvsBuilder().setKey(Bytes.of(key));
        }
        return chunk.build();
    }

    @Test
    void mergesChunksAtRevisionOfLastChunk() {
        RangeResponse last = chunk("c").toBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(7))
                .build();

        GetResult view = RangeStream.merge(List.of(chunk("a", "b"), last));

        assertThat(view.revision()).isEqualTo(7);
        assertThat(view.entries()).extracting(Entry::key).containsExactly("a", "b", "c");
    }

    @Test
    void rejectsStreamWithoutFinalChunk() {
        assertThatThrownBy(() -> RangeStream.merge(List.of(chunk("a", "b")))).isInstanceOf(StoreException.class);
    }
}
