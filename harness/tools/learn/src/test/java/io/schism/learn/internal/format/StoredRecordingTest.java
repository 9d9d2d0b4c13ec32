package io.schism.learn.internal.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class StoredRecordingTest {
    @Test
    void readsAnEarlyRecordingWithSentences() throws IOException {
        String early = """
                {"software":"etcd 3.7.0","lines":[],"run":{},"verdict":"valid","moments":[],"calls":[]}""";

        assertThat(StoredRecording.FORMAT.read(early).software()).isEqualTo("etcd 3.7.0");
    }
}
