package io.schism.etcd.internal.operator;

import io.schism.etcd.spi.client.EtcdLeases;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.grpc.spi.PinnedChannel;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import shaded.schism.io.etcd.jetcd.api.AuthGrpc;
import shaded.schism.io.etcd.jetcd.api.AuthRoleGetRequest;
import shaded.schism.io.etcd.jetcd.api.AuthRoleListRequest;
import shaded.schism.io.etcd.jetcd.api.AuthUserGetRequest;
import shaded.schism.io.etcd.jetcd.api.AuthUserListRequest;
import shaded.schism.io.etcd.jetcd.api.Member;
import shaded.schism.io.etcd.jetcd.api.Permission;

/**
 * What one member reports of the replicated state that its hash of the keys leaves out. Immutable.
 *
 * @param items the state of each member, lease, user, role and alarm, by a name such as {@code user root}
 */
public record MemberView(NavigableMap<String, String> items) {
    public static final String ABSENT = "absent";

    public MemberView {
        items = Collections.unmodifiableNavigableMap(new TreeMap<>(items));
    }

    /** Reads a view that includes every change that was committed before the call. */
    static MemberView read(PinnedChannel channel) {
        EtcdMembers.servesLinearizableReads(channel);
        NavigableMap<String, String> items = new TreeMap<>();
        for (Member member : EtcdMembers.list(channel)) {
            items.put(name(member), state(member.getIsLearner(), member.getPeerURLsList()));
        }
        new EtcdLeases(channel).ids().forEach(lease -> items.put(lease(lease), "granted"));
        EtcdAlarm.of(EtcdMembers.status(channel)).forEach(alarm -> items.put(alarm.toString(), "raised"));
        for (String user : channel.call(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance())
                .getUsersList()) {
            var request = AuthUserGetRequest.newBuilder().setName(user).build();
            items.put(
                    "user " + user,
                    "in the roles "
                            + channel.call(AuthGrpc.getUserGetMethod(), request).getRolesList());
        }
        for (String role : channel.call(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance())
                .getRolesList()) {
            var request = AuthRoleGetRequest.newBuilder().setRole(role).build();
            List<String> permissions = channel.call(AuthGrpc.getRoleGetMethod(), request).getPermList().stream()
                    .map(MemberView::describe)
                    .toList();
            items.put("role " + role, "permitted " + permissions);
        }
        return new MemberView(items);
    }

    static String name(Member member) {
        return "member " + Long.toHexString(member.getID());
    }

    /** Returns the state of a member's item. */
    public static String state(boolean learner, List<String> peerUrls) {
        return (learner ? "a learner at " : "a voter at ") + String.join(" and ", new TreeSet<>(peerUrls));
    }

    static String lease(long id) {
        return "lease " + Long.toHexString(id);
    }

    static String describe(Permission permission) {
        HexFormat hex = HexFormat.of();
        return permission.getPermType() + " "
                + hex.formatHex(permission.getKey().toByteArray()) + ".."
                + hex.formatHex(permission.getRangeEnd().toByteArray());
    }

    /** Returns the state of an item, or {@link #ABSENT}. */
    String get(String item) {
        return items.getOrDefault(item, ABSENT);
    }

    /** Returns the items of some kinds, such as {@code user}. */
    NavigableMap<String, String> only(String... kinds) {
        NavigableMap<String, String> selected = new TreeMap<>(items);
        selected.keySet().removeIf(item -> Stream.of(kinds).noneMatch(kind -> item.startsWith(kind + " ")));
        return selected;
    }
}
