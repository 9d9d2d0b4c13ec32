package io.schism.etcd.internal;

import io.schism.api.spi.system.Warmup;
import io.schism.etcd.internal.release.EtcdRelease;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.etcd.spi.settings.EtcdSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import shaded.schism.com.google.protobuf.MessageLite;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.MaintenanceGrpc;
import shaded.schism.io.grpc.MethodDescriptor;
import shaded.schism.io.grpc.ServiceDescriptor;

/** Loads the classes of the system and of its commonest messages. Needs no etcd. */
public final class EtcdWarmup implements Warmup {
    @Override
    public void run(Path directory) throws IOException {
        EtcdRelease any = new EtcdRelease(EtcdRelease.PROGRAM, new EtcdVersion(3, 7, "3.7"), Optional.empty());
        var _ = new EtcdSystem(any, EtcdSettings.of(Map.of()), false).description();
        for (ServiceDescriptor service :
                List.of(KVGrpc.getServiceDescriptor(), MaintenanceGrpc.getServiceDescriptor())) {
            for (MethodDescriptor<?, ?> method : service.getMethods()) {
                encodeAndDecode(method.getRequestMarshaller());
                encodeAndDecode(method.getResponseMarshaller());
            }
        }
    }

    private static void encodeAndDecode(MethodDescriptor.Marshaller<?> marshaller) throws IOException {
        if (marshaller instanceof MethodDescriptor.PrototypeMarshaller<?> typed
                && typed.getMessagePrototype() instanceof MessageLite empty) {
            var _ = empty.getParserForType().parseFrom(empty.toBuilder().build().toByteArray());
        }
    }
}
