package io.schism.maelstrom.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

class ServicesTest {
    private static ObjectNode call(Services.Service service, String client, String request) throws Exception {
        return service.respond(client, (ObjectNode) Json.plainMapper().readTree(request.replace('\'', '"')))
                .orElseThrow();
    }

    private static int errorCode(Services.Service service, String request) throws Exception {
        return call(service, "n1", request).path("code").asInt();
    }

    @Test
    void linearizableStoreReturnsMaelstromErrorCodes() throws Exception {
        LinearizableStore store = new LinearizableStore();

        assertThat(errorCode(store, "{'type':'read','key':'x'}")).isEqualTo(20);
        assertThat(errorCode(store, "{'type':'cas','key':'x','from':1,'to':2}")).isEqualTo(20);
        assertThat(errorCode(store, "{'type':'cas','key':'x','from':1,'to':[2],'create_if_not_exists':true}"))
                .isZero();
        assertThat(errorCode(store, "{'type':'cas','key':'x','from':[3],'to':4}"))
                .isEqualTo(22);
        assertThat(errorCode(store, "{'type':'cas','key':'x','from':[2],'to':4}"))
                .isZero();
        assertThat(call(store, "n1", "{'type':'read','key':'x'}").path("value").asInt())
                .isEqualTo(4);
    }

    @Test
    void sequentialStoreServesStaleButMonotonicReads() throws Exception {
        SequentialStore store = new SequentialStore(new SplittableRandom(3));
        Set<Integer> lags = new HashSet<>();
        int last = 0;
        for (int value = 1; value <= 200; value++) {
            call(store, "writer", "{'type':'write','key':'x','value':" + value + "}");
            assertThat(call(store, "writer", "{'type':'read','key':'x'}")
                            .path("value")
                            .asInt())
                    .isEqualTo(value);

            int read = call(store, "reader", "{'type':'read','key':'x'}")
                    .path("value")
                    .asInt();

            assertThat(read).isBetween(Math.max(last, value - 32), value);
            lags.add(value - read);
            last = read;
        }
        assertThat(lags).hasSizeGreaterThan(1);
    }

    @Test
    void lastWriteWinsStoreCanLoseAnAcknowledgedWrite() throws Exception {
        LastWriteWinsStore store = new LastWriteWinsStore(new SplittableRandom(3));
        int lost = 0;
        for (int value = 1; value <= 200; value++) {
            call(store, "n1", "{'type':'write','key':'x','value':" + value + "}");
            lost += call(store, "n1", "{'type':'read','key':'x'}").path("value").asInt() == value ? 0 : 1;
        }
        assertThat(lost).isBetween(1, 199);
    }

    /** Many JSON libraries omit null fields, and Maelstrom's services treat missing fields as null. */
    @Test
    void treatsMissingFieldsAsNull() throws Exception {
        LinearizableStore store = new LinearizableStore();

        assertThat(errorCode(store, "{'type':'cas','key':'x','to':1,'create_if_not_exists':true}"))
                .isZero();
        assertThat(errorCode(store, "{'type':'cas','key':'x','to':2}")).isEqualTo(22);
        assertThat(errorCode(store, "{'type':'write','key':'x'}")).isZero();
        assertThat(call(store, "n1", "{'type':'read','key':'x'}").get("value").isNull())
                .isTrue();
        assertThat(errorCode(store, "{'type':'cas','key':'x','to':3}")).isZero();
        assertThat(errorCode(store, "{'type':'cas','key':'x','from':3}")).isZero();
        assertThat(errorCode(store, "{'type':'cas','key':'x','from':null,'to':4}"))
                .isZero();
        assertThat(errorCode(store, "{'type':'write','value':5}")).isZero();
        assertThat(call(store, "n1", "{'type':'read','key':null}").path("value").asInt())
                .isEqualTo(5);
    }

    @Test
    void lastWriteWinsStoreIgnoresCreateIfNotExists() throws Exception {
        LastWriteWinsStore store = new LastWriteWinsStore(new SplittableRandom(3));

        assertThat(errorCode(store, "{'type':'cas','key':'x','from':1,'to':2,'create_if_not_exists':true}"))
                .isEqualTo(20);
    }
}
