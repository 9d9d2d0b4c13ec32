package io.schism.etcddriver.internal;

import io.schism.base.spi.json.Json;
import io.schism.checkers.raft.RaftEvent;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import shaded.schism.tools.jackson.databind.JsonNode;

/** Decodes the member lists that etcd serves on its peer port in lock-step, where a peer URL names its node. */
final class MemberLists {
    private static final Pattern PEER_URL = Pattern.compile("unix://peer-([a-z0-9-]+):1");

    private MemberLists() {}

    static Optional<Node> nodeIn(String text) {
        Matcher url = PEER_URL.matcher(text);
        return url.find() ? Optional.of(new Node(url.group(1))) : Optional.empty();
    }

    static Set<Node> membersIn(String list) throws IOException {
        Set<Node> members = new TreeSet<>();
        for (JsonNode member : Json.tree(list)) {
            nodeIn(member.path("peerURLs").toString()).ifPresent(members::add);
        }
        return members;
    }

    /** Returns the {@code --initial-cluster} of a joining member, which must also list the members without a node. */
    static String initialCluster(String list) throws IOException {
        List<String> entries = new ArrayList<>();
        for (JsonNode member : Json.tree(list)) {
            JsonNode urls = member.path("peerURLs");
            String name = nodeIn(urls.toString()).map(Node::name).orElse("spare" + entries.size());
            urls.forEach(url -> entries.add(name + "=" + url.asString("")));
        }
        return entries.stream().sorted().collect(Collectors.joining(","));
    }

    /** Converts a member list, unless the node did not respond with both the list and its applied index. */
    static Optional<RaftEvent.Configured> configured(long time, Node node, long applied, String list)
            throws IOException {
        List<String> names = new ArrayList<>();
        for (JsonNode member : Json.tree(list)) {
            if (!member.path("isLearner").asBoolean(false)) {
                nodeIn(member.path("peerURLs").toString()).ifPresent(voter -> names.add(voter.name()));
            }
        }
        return applied == 0 || list.isEmpty()
                ? Optional.empty()
                : Optional.of(new RaftEvent.Configured(time, node.name(), applied, 0, names, List.of()));
    }
}
