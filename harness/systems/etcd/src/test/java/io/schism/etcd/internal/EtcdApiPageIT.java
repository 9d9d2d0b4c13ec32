package io.schism.etcd.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.etcd.internal.release.EtcdReleases;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import shaded.schism.com.google.protobuf.DescriptorProtos.DescriptorProto;
import shaded.schism.com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import shaded.schism.com.google.protobuf.DescriptorProtos.MethodDescriptorProto;

/**
 * Compares {@code etcd-api.md} with the protobuf descriptors in the binary of etcd 3.7, which are newer than jetcd's.
 * Each RPC needs a row that names every field of its request, as checked or as left out.
 */
class EtcdApiPageIT {
    private static final Path PAGE = Path.of("../../../docs/reference/etcd-api.md");

    @ParameterizedTest
    @ValueSource(strings = {"rpc.proto", "v3lock.proto", "v3election.proto"})
    void namesEveryRequestField(String file) throws IOException {
        NeedsEtcd.version("3.7");
        FileDescriptorProto descriptor = descriptor(file);
        List<String> rows = Files.readAllLines(PAGE).stream()
                .filter(line -> line.startsWith("| `"))
                .toList();
        List<MethodDescriptorProto> methods = descriptor.getServiceList().stream()
                .flatMap(service -> service.getMethodList().stream())
                .toList();
        Map<String, DescriptorProto> messages = new HashMap<>();
        descriptor
                .getMessageTypeList()
                .forEach(type -> messages.put("." + descriptor.getPackage() + "." + type.getName(), type));
        // A request that a transaction contains has its own row.
        Map<String, DescriptorProto> parts = new HashMap<>(messages);
        methods.forEach(method -> parts.remove(method.getInputType()));

        List<String> missing = new ArrayList<>();
        for (MethodDescriptorProto method : methods) {
            String row = rows.stream()
                    .filter(line -> line.substring(0, line.indexOf('|', 1)).contains("`" + method.getName() + "`"))
                    .collect(Collectors.joining());
            Stream.concat(Stream.of(method.getName()), fields(messages.get(method.getInputType()), parts))
                    .filter(name -> !row.contains("`" + name + "`"))
                    .forEach(name -> missing.add(method.getName() + "." + name));
        }

        assertThat(methods).isNotEmpty();
        assertThat(missing).isEmpty();
    }

    private static Stream<String> fields(DescriptorProto message, Map<String, DescriptorProto> parts) {
        return message.getFieldList().stream()
                .flatMap(field -> parts.containsKey(field.getTypeName())
                        ? Stream.concat(Stream.of(field.getName()), fields(parts.get(field.getTypeName()), parts))
                        : Stream.of(field.getName()));
    }

    /** A serialized descriptor begins with the file's name and package, and ends with its syntax. */
    private static FileDescriptorProto descriptor(String file) throws IOException {
        Path etcd = Path.of(EtcdReleases.ofThisMachine().program("3.7"));
        String binary = Files.readString(etcd, StandardCharsets.ISO_8859_1);
        String syntax = "b" + (char) 6 + "proto3";
        int start = binary.indexOf("\n" + (char) file.length() + file + (char) 0x12);
        int end = binary.indexOf(syntax, start) + syntax.length();
        return FileDescriptorProto.parseFrom(binary.substring(start, end).getBytes(StandardCharsets.ISO_8859_1));
    }
}
