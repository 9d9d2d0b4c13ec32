package io.schism.etcddriver.internal;

import io.schism.etcddriver.internal.SteppedEtcdStore.Receiver;
import io.schism.lockstep.LockStep.Response;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import shaded.schism.com.google.protobuf.Descriptors.EnumValueDescriptor;
import shaded.schism.com.google.protobuf.Descriptors.FieldDescriptor;
import shaded.schism.com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import shaded.schism.com.google.protobuf.Descriptors.MethodDescriptor;
import shaded.schism.com.google.protobuf.DynamicMessage;
import shaded.schism.io.grpc.Status;

/** A request that names no key and no member, and so can be sent amid a workload that is checked. */
record MaintenanceCall(MethodDescriptor method, DynamicMessage request) {
    /**
     * Returns the calls that the methods offer, by names such as {@code role-add}. A method qualifies if it takes only
     * options, adds or deletes a mere name, or has an action that reads or undoes.
     */
    static SortedMap<String, MaintenanceCall> among(Collection<MethodDescriptor> methods) {
        SortedMap<String, MaintenanceCall> calls = new TreeMap<>();
        for (MethodDescriptor method : methods) {
            if (method.isClientStreaming()
                    || method.isServerStreaming()
                    || method.getName().matches(".*(En|Dis)able")) {
                continue;
            }
            String name = method.getName().replaceAll("(?<=[a-z])(?=[A-Z])", " ");
            List<FieldDescriptor> fields = method.getInputType().getFields();
            if (takesOnly(method, JavaType.BOOLEAN) || managesName(method)) {
                calls.put(id(name), new MaintenanceCall(method, filled(method).build()));
            } else if (takesOnly(method, JavaType.ENUM, JavaType.LONG)
                    && fields.getFirst().getJavaType() == JavaType.ENUM) {
                for (EnumValueDescriptor action :
                        fields.getFirst().getEnumType().getValues()) {
                    if (action.getName().matches("GET|LIST|DEACTIVATE")) {
                        DynamicMessage request = filled(method)
                                .setField(fields.getFirst(), action)
                                .build();
                        calls.put(id(name + " " + action.getName()), new MaintenanceCall(method, request));
                    }
                }
            }
        }
        return Collections.unmodifiableSortedMap(calls);
    }

    void send(UnixGrpcClient client, String token, Consumer<Response> response) throws IOException {
        Receiver receiver = new Receiver() {
            @Override
            public void received(byte[] message) {}

            @Override
            public void ended(Status status) {
                String error = status.getCode() + ": " + status.getDescription();
                response.accept(new Response(status.isOk() ? Optional.empty() : Optional.of(error), List.of()));
            }
        };
        client.call(GrpcSchema.path(method), token, receiver).send(request.toByteArray(), true);
    }

    /** Returns whether the call adds or deletes something, such as a role. */
    boolean managesName() {
        return managesName(method);
    }

    private static boolean managesName(MethodDescriptor method) {
        MethodDescriptor adds =
                method.getService().findMethodByName(method.getName().replaceFirst("Delete$", "Add"));
        return adds != null
                && adds.getName().endsWith("Add")
                && adds.getInputType().getFields().size() == 1
                && takesOnly(adds, JavaType.STRING)
                && takesOnly(method, JavaType.STRING);
    }

    private static boolean takesOnly(MethodDescriptor method, JavaType... types) {
        return method.getInputType().getFields().stream()
                .allMatch(field -> !field.isRepeated() && List.of(types).contains(field.getJavaType()));
    }

    /** Leaves numbers unset, because they may be IDs. */
    private static DynamicMessage.Builder filled(MethodDescriptor method) {
        DynamicMessage.Builder request = DynamicMessage.newBuilder(method.getInputType());
        for (FieldDescriptor field : method.getInputType().getFields()) {
            switch (field.getJavaType()) {
                case BOOLEAN -> request.setField(field, true);
                case STRING -> request.setField(field, "spare");
                case ENUM -> {
                    // The first constant stands for none.
                    List<EnumValueDescriptor> constants = field.getEnumType().getValues();
                    request.setField(field, constants.get(Math.min(1, constants.size() - 1)));
                }
                default -> {}
            }
        }
        return request;
    }

    private static String id(String words) {
        return words.toLowerCase(Locale.ROOT).replaceAll("[^a-z]+", "-");
    }
}
