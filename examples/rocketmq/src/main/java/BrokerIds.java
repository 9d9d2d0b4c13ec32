import io.schism.api.cluster.ClusterClient;
import io.schism.api.workload.ModelWorkload;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that the assignment of broker IDs is linearizable. The state of a broker set is the IDs that are taken. */
class BrokerIds {
    static final ModelWorkload<ClusterClient, Set<Long>> WORKLOAD = ModelWorkload.of(
                    "broker-ids", Set.<Long>of(), ClusterClient.class)
            .read("next", (client, brokerSet) -> client.invoke("next", List.of(brokerSet)), taken -> taken.size() + 1L)
            .update(
                    "apply",
                    any -> (long) any.between(1, 20),
                    (client, brokerSet, id) -> client.invoke("apply", List.of(brokerSet, id)),
                    (taken, id) -> isGranted(taken, id) ? with(taken, id) : taken,
                    BrokerIds::isGranted)
            .independentKeys();

    /** The first broker must ask for ID 1. Later ones get any ID that is free. */
    private static boolean isGranted(Set<Long> taken, long id) {
        return taken.isEmpty() ? id == 1 : !taken.contains(id);
    }

    private static Set<Long> with(Set<Long> taken, long id) {
        return Stream.concat(taken.stream(), Stream.of(id)).collect(Collectors.toUnmodifiableSet());
    }
}
