import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.GetOption;
import io.schism.api.workload.ModelWorkload;
import io.schism.core.ClusterTest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class OwnWorkloadTest {
    static final GetOption READS = GetOption.builder().withSerializable(Boolean.getBoolean("serializable")).build();

    // The state of a key is what a read returns: no value, or one.
    static final ModelWorkload<Client, List<String>> MINE = ModelWorkload.of("mine", List.<String>of(),
                    node -> Client.builder().endpoints("http://" + node.hostAndPort()).retryMaxAttempts(0).build())
            .read("get",
                    (etcd, key) -> etcd.getKVClient().get(bytes(key), READS).get().getKvs().stream()
                            .map(entry -> entry.getValue().toString(UTF_8)).toList(),
                    state -> state)
            .write("put", any -> any.name(),
                    (etcd, key, name) -> etcd.getKVClient().put(bytes(key), bytes(name)).get(),
                    (state, name) -> List.of(name))
            .update("delete",
                    (etcd, key) -> etcd.getKVClient().delete(bytes(key)).get().getDeleted(),
                    state -> List.of(), state -> state.size())
            .independentKeys();

    @Test
    void isLinearizable() {
        ClusterTest.of("etcd").environment("docker").nodes(3).workload(MINE)
                .faults("partition:one", "clock")
                .callTimeout(Duration.ofSeconds(3)).timeLimit(Duration.ofSeconds(45)).verify();
    }

    static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
