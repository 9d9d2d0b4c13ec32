package io.schism.etcd.internal.operator;

import io.schism.grpc.spi.PinnedChannel;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import shaded.schism.io.etcd.jetcd.api.AlarmRequest;
import shaded.schism.io.etcd.jetcd.api.MaintenanceGrpc;
import shaded.schism.io.etcd.jetcd.api.StatusResponse;

/**
 * An alarm of the cluster.
 *
 * @param member the ID of the member that it is about, or 0 for the whole cluster
 */
record EtcdAlarm(long member, Type type) {
    /** The values of {@code AlarmType} in {@code rpc.proto}. jetcd's classes lack the last. */
    enum Type {
        NOSPACE(1),
        CORRUPT(2);

        private final int number;

        Type(int number) {
            this.number = number;
        }
    }

    private static final Pattern TEXT = Pattern.compile("(?:memberID:\\s*(\\d+)\\s+)?alarm:\\s*(CORRUPT|NOSPACE)");

    /** Returns the alarms that a member has applied. Unlike the Alarm RPC, Status adds no entry to the log. */
    static List<EtcdAlarm> of(StatusResponse status) {
        return status.getErrorsList().stream()
                .map(TEXT::matcher)
                .filter(Matcher::find)
                .map(text -> new EtcdAlarm(
                        text.group(1) == null ? 0 : Long.parseUnsignedLong(text.group(1)), Type.valueOf(text.group(2))))
                .toList();
    }

    void disarm(PinnedChannel channel) {
        var _ = channel.call(MaintenanceGrpc.getAlarmMethod(), request(AlarmRequest.AlarmAction.DEACTIVATE));
    }

    AlarmRequest request(AlarmRequest.AlarmAction action) {
        return AlarmRequest.newBuilder()
                .setAction(action)
                .setMemberID(member)
                .setAlarmValue(type.number)
                .build();
    }

    @Override
    public String toString() {
        return "alarm " + type + " for member " + Long.toHexString(member);
    }
}
