package io.schism.etcddriver.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GatewayCallTest {
    @ParameterizedTest
    @CsvSource({"element/7, 7", "other, -1", "element/, -1", "elements7, -1", "element/99999999999999999999, -1"})
    void decodesAForeignKeyAsAnElementThatWasNeverAppended(String key, long element) throws IOException {
        String body = "{\"kvs\":[{\"key\":\"" + GatewayCall.base64(key) + "\"}]}";

        assertThat(GatewayCall.response(true, body).elements()).containsExactly(element);
    }
}
