package io.schism.it.bench;

import io.schism.api.cluster.Cluster;
import io.schism.api.cluster.ClusterClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A correct system for the workload {@code append} inside the harness' JVM, so that a run times only the harness. */
public final class Memory implements Cluster {
    private final Map<Object, List<Object>> lists = new HashMap<>();

    @Override
    public void start() {}

    @Override
    public int nodes() {
        return 5;
    }

    @Override
    public ClusterClient client() {
        return (operation, arguments) -> transact((List<?>) arguments.get(0));
    }

    private synchronized List<@Nullable Object> transact(List<?> steps) {
        List<@Nullable Object> results = new ArrayList<>();
        for (Object each : steps) {
            List<?> step = (List<?>) each;
            List<Object> list = lists.computeIfAbsent(step.get(1), key -> new ArrayList<>());
            if ("append".equals(step.get(0))) {
                list.add(step.get(2));
                results.add(null);
            } else {
                results.add(List.copyOf(list));
            }
        }
        return results;
    }
}
