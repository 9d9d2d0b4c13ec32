package io.schism.etcd.spi.client;

import shaded.schism.com.google.protobuf.Message;
import shaded.schism.com.google.protobuf.UnknownFieldSet;

/** Reads and writes the integer fields of etcd's {@code rpc.proto} that jetcd's protocol classes lack, by number. */
final class UnknownFields {
    private UnknownFields() {}

    static UnknownFieldSet of(int field, long value) {
        return UnknownFieldSet.newBuilder()
                .addField(
                        field,
                        UnknownFieldSet.Field.newBuilder().addVarint(value).build())
                .build();
    }

    static boolean isTrue(Message message, int field) {
        return message.getUnknownFields().getField(field).getVarintList().contains(1L);
    }
}
