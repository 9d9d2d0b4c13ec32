package io.schism.ratis.spi.cluster;

import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.system.Settings;
import io.schism.api.system.Database;
import io.schism.api.system.RaftDecoder;
import io.schism.ratis.spi.node.NodeOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** One build of Ratis with one combination of settings. Thread-safe. */
public interface RatisCluster {
    /** Returns the values of all {@link RatisSettings}. */
    Settings settings();

    /** See {@link Database#description}. */
    Map<String, String> description();

    /** Returns the jars that must precede the class path of a node, or none for the Ratis on that class path. */
    List<Path> jars();

    /** Returns the options of a node, without its peers and without the user's application. */
    NodeOptions options(NodeConfig node);

    /** Returns a decoder for the files of a new cluster, which names the members after their nodes. */
    RaftDecoder raftDecoder();
}
