import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.schism.api.workload.ModelWorkload;
import io.schism.core.ClusterTest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Uses the project's jetcd for the workload, while Schism administers the cluster with its own. */
class EtcdTest {
    static final ModelWorkload<Client, List<String>> REGISTER = ModelWorkload.of("mine", List.<String>of(),
                    node -> Client.builder().endpoints("http://" + node.hostAndPort()).build())
            .read("get",
                    (etcd, key) -> etcd.getKVClient().get(bytes(key)).get().getKvs().stream()
                            .map(entry -> entry.getValue().toString(UTF_8)).toList(),
                    state -> state)
            .write("put", any -> any.name(),
                    (etcd, key, name) -> etcd.getKVClient().put(bytes(key), bytes(name)).get(),
                    (state, name) -> List.of(name))
            .independentKeys();

    @Test
    void withTheProjectsClient() {
        etcd().workload(REGISTER).faults("none").callTimeout(Duration.ofSeconds(5)).verify();
    }

    @Test
    void withSchismsClient() {
        etcd().faults("kill@leader").verify();
    }

    static ClusterTest etcd() {
        return ClusterTest.of("etcd").nodes(3).timeLimit(Duration.ofSeconds(10));
    }

    static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
