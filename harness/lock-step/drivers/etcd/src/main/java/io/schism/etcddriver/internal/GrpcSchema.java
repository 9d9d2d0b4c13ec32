package io.schism.etcddriver.internal;

import io.schism.base.spi.process.SearchPath;
import io.schism.lockstep.spi.api.ApiSchema;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import shaded.schism.com.google.protobuf.Descriptors.Descriptor;
import shaded.schism.com.google.protobuf.Descriptors.EnumValueDescriptor;
import shaded.schism.com.google.protobuf.Descriptors.FieldDescriptor;
import shaded.schism.com.google.protobuf.Descriptors.FileDescriptor;
import shaded.schism.com.google.protobuf.Descriptors.MethodDescriptor;
import shaded.schism.io.etcd.jetcd.api.AlarmRequest;

/** The gRPC methods that an etcd binary serves, and its {@linkplain HttpProbe probes}. Immutable. */
final class GrpcSchema {
    /** A binary also has the services that it is a client of, such as a collector of traces. */
    private static final String CORE_PACKAGE = "etcdserverpb";

    /** By the path and the modification time of the binary. */
    private static final Map<String, GrpcSchema> CACHE = new ConcurrentHashMap<>();

    private final Map<String, MethodDescriptor> methods = new TreeMap<>();
    private final ApiSchema description;
    private final SortedMap<String, MaintenanceCall> maintenance;

    GrpcSchema(List<FileDescriptor> files) {
        methodsOf(files).forEach(method -> methods.put(method.getService().getName() + "/" + method.getName(), method));
        Map<String, List<ApiSchema.Field>> messages = new HashMap<>();
        List<ApiSchema.Method> described = methods.entrySet().stream()
                .map(named -> new ApiSchema.Method(
                        named.getKey(),
                        describe(named.getValue().getInputType(), messages),
                        describe(named.getValue().getOutputType(), messages),
                        named.getValue().isClientStreaming(),
                        named.getValue().isServerStreaming()))
                .toList();
        Stream<ApiSchema.Method> probes =
                methods.isEmpty() ? Stream.empty() : new TreeMap<>(HttpProbe.METHODS).values().stream();
        description = new ApiSchema(Stream.concat(described.stream(), probes).toList(), messages);
        // A script that wraps etcd gets the calls that Schism's own client knows.
        maintenance = MaintenanceCall.among(
                methods.isEmpty()
                        ? methodsOf(List.of(AlarmRequest.getDescriptor().getFile()))
                        : methods.values());
    }

    /** Reads a binary once. A program without descriptors, such as a script, has no methods. */
    static GrpcSchema ofProgram(String program) {
        Path file = SearchPath.resolve(program).orElse(Path.of(program)).toAbsolutePath();
        return CACHE.computeIfAbsent(file + " " + file.toFile().lastModified(), first -> {
            try {
                return new GrpcSchema(EmbeddedDescriptors.in(Files.readAllBytes(file)));
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read the API of " + file, e);
            }
        });
    }

    ApiSchema description() {
        return description;
    }

    /** Returns a gRPC method of the {@link #description}. */
    MethodDescriptor method(String name) {
        return Objects.requireNonNull(methods.get(name), name);
    }

    /** Returns the operations of a {@code maintain} step. */
    SortedMap<String, MaintenanceCall> maintenance() {
        return maintenance;
    }

    static String path(MethodDescriptor method) {
        return method.getService().getFullName() + "/" + method.getName();
    }

    private static List<MethodDescriptor> methodsOf(List<FileDescriptor> files) {
        return files.stream()
                .filter(GrpcSchema::buildsOnCore)
                .flatMap(file -> file.getServices().stream())
                .flatMap(service -> service.getMethods().stream())
                .toList();
    }

    private static boolean buildsOnCore(FileDescriptor file) {
        return file.getPackage().equals(CORE_PACKAGE)
                || file.getDependencies().stream().anyMatch(GrpcSchema::buildsOnCore);
    }

    /** Adds a type and those within it, and returns its name. */
    private static String describe(Descriptor type, Map<String, List<ApiSchema.Field>> messages) {
        if (messages.putIfAbsent(type.getFullName(), List.of()) == null) {
            messages.put(
                    type.getFullName(),
                    type.getFields().stream()
                            .map(field -> describe(field, messages))
                            .toList());
        }
        return type.getFullName();
    }

    private static ApiSchema.Field describe(FieldDescriptor field, Map<String, List<ApiSchema.Field>> messages) {
        ApiSchema.Type type = switch (field.getJavaType()) {
            case BOOLEAN -> ApiSchema.Type.BOOLEAN;
            case INT, LONG, FLOAT, DOUBLE -> ApiSchema.Type.NUMBER;
            case STRING -> ApiSchema.Type.TEXT;
            case BYTE_STRING -> ApiSchema.Type.BYTES;
            case ENUM -> ApiSchema.Type.ENUM;
            case MESSAGE -> ApiSchema.Type.MESSAGE;
        };
        return new ApiSchema.Field(
                field.getName(),
                type,
                field.isRepeated(),
                type == ApiSchema.Type.MESSAGE ? describe(field.getMessageType(), messages) : "",
                type == ApiSchema.Type.ENUM
                        ? field.getEnumType().getValues().stream()
                                .map(EnumValueDescriptor::getName)
                                .toList()
                        : List.of(),
                field.getContainingOneof() == null
                        ? ""
                        : field.getContainingOneof().getName());
    }
}
