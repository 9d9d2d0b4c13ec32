package io.schism.api.spi.system;

import io.schism.api.environment.Environment;
import io.schism.api.system.Database;
import io.schism.nemesis.control.Node;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A {@link Database} whose log has entries that no workload writes, such as changes of users or alarms. The fault
 * {@code idle:restart} sends them one kind at a time, restarts nodes after each, and checks that every acknowledged
 * request has had its effect on every node.
 */
public interface AdminRequests {

    /**
     * Starts a sequence of requests whose order depends only on {@code random}, without contacting a node. Empty if the
     * cluster is not the harness's to administer.
     */
    Optional<Sequence> adminRequests(Environment environment, RandomGenerator random);

    /** An endless sequence of requests that change none of the workload's data. Only calls of {@link #read} overlap. */
    interface Sequence extends AutoCloseable {

        /**
         * Sends the next requests to a node, and returns their names.
         *
         * @throws io.schism.nemesis.FaultException if one failed; the sequence can go on
         */
        String sendNext(Node node);

        /** Returns the state that the acknowledged requests have given each item, such as {@code user alice}. */
        Map<String, String> acknowledged();

        /** Reads the {@link #acknowledged} items from a node, linearizably. Empty if the node does not respond. */
        Optional<Map<String, String>> read(Node node);

        /**
         * Removes whatever the requests may have created. Idempotent.
         *
         * @throws io.schism.nemesis.FaultException if that failed; it is then called again
         */
        @Override
        void close();
    }
}
