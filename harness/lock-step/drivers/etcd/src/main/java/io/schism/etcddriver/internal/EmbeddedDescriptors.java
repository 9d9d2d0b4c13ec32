package io.schism.etcddriver.internal;

import io.schism.base.spi.text.InputLimit;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import shaded.schism.com.google.protobuf.CodedInputStream;
import shaded.schism.com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import shaded.schism.com.google.protobuf.Descriptors.DescriptorValidationException;
import shaded.schism.com.google.protobuf.Descriptors.FileDescriptor;
import shaded.schism.com.google.protobuf.WireFormat;

/**
 * Finds the descriptors that protobuf's generators embed in a Go program: gzipped by the older ones, and raw by the
 * newer. It needs no symbols. Not thread-safe.
 */
final class EmbeddedDescriptors {
    /** A deflated member without a name or a time. */
    private static final byte[] GZIP = {0x1f, (byte) 0x8b, 8, 0, 0, 0, 0, 0};

    private static final int GZIP_HEADER_BYTES = 10;

    private static final byte[] SUFFIX = {'.', 'p', 'r', 'o', 't', 'o'};

    /** The tag of a file's name, which is its first field. */
    private static final int NAME = 0x0a;

    private final Map<String, FileDescriptorProto> found = new LinkedHashMap<>();
    private final Map<String, Optional<FileDescriptor>> linked = new HashMap<>();

    private EmbeddedDescriptors() {}

    /** Returns the files that are valid, and whose types are all defined. */
    static List<FileDescriptor> in(byte[] program) {
        EmbeddedDescriptors files = new EmbeddedDescriptors();
        for (int at = 0; at < program.length - GZIP_HEADER_BYTES; at++) {
            if (program[at] == GZIP[0] && has(program, at, GZIP)) {
                files.inflate(program, at);
            } else if (program[at] == NAME
                    && program[at + 1] > SUFFIX.length
                    && has(program, at + 2 + program[at + 1] - SUFFIX.length, SUFFIX)) {
                files.read(program, at);
            }
        }
        return files.found.keySet().stream()
                .flatMap(name -> files.link(name).stream())
                .toList();
    }

    private static boolean has(byte[] bytes, int at, byte[] expected) {
        return at + expected.length <= bytes.length
                && Arrays.equals(bytes, at, at + expected.length, expected, 0, expected.length);
    }

    /** A {@code GZIPInputStream} would go on with a member that the linker has put right behind this one. */
    private void inflate(byte[] program, int at) {
        var deflated =
                new ByteArrayInputStream(program, at + GZIP_HEADER_BYTES, program.length - at - GZIP_HEADER_BYTES);
        try (var inflater = new Inflater(true);
                var member = new InflaterInputStream(deflated, inflater)) {
            add(FileDescriptorProto.parseFrom(member.readNBytes(InputLimit.FRAME_SIZE.value())));
        } catch (IOException otherData) {
            // Programs embed other compressed files too.
        }
    }

    /** Nothing marks the end of a raw descriptor, but its syntax is its last field. */
    private void read(byte[] program, int at) {
        CodedInputStream fields = CodedInputStream.newInstance(program, at, program.length - at);
        try {
            int number = 0;
            while (number < FileDescriptorProto.SYNTAX_FIELD_NUMBER) {
                int tag = fields.readTag();
                if (WireFormat.getTagFieldNumber(tag) < Math.max(1, number) || !fields.skipField(tag)) {
                    return;
                }
                number = WireFormat.getTagFieldNumber(tag);
            }
            add(FileDescriptorProto.parser().parseFrom(program, at, fields.getTotalBytesRead()));
        } catch (IOException otherData) {
            // The name of a file also occurs in ordinary strings.
        }
    }

    private void add(FileDescriptorProto file) {
        if (file.hasPackage()) {
            found.putIfAbsent(file.getName(), file);
        }
    }

    /** Older generators register a file under a shorter path than the one by which others import it. */
    private Optional<FileDescriptor> link(String name) {
        if (linked.putIfAbsent(name, Optional.empty()) == null) {
            FileDescriptorProto file = found.getOrDefault(name, FileDescriptorProto.getDefaultInstance());
            List<FileDescriptor> imports = new ArrayList<>();
            for (String path : file.getDependencyList()) {
                found.keySet().stream()
                        .filter(other -> ("/" + path).endsWith("/" + other))
                        .forEach(other -> link(other).ifPresent(imports::add));
            }
            FileDescriptorProto.Builder renamed = file.toBuilder()
                    .clearExtension()
                    .clearPublicDependency()
                    .clearDependency()
                    .addAllDependency(
                            imports.stream().map(FileDescriptor::getName).toList());
            try {
                linked.put(
                        name,
                        Optional.of(FileDescriptor.buildFrom(renamed.build(), imports.toArray(FileDescriptor[]::new))));
            } catch (DescriptorValidationException invalid) {
                return Optional.empty();
            }
        }
        return linked.getOrDefault(name, Optional.empty());
    }
}
