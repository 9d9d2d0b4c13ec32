package io.schism.etcddriver.internal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.GZIPOutputStream;
import shaded.schism.com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import shaded.schism.com.google.protobuf.TextFormat;

/** A made-up API, and programs that embed its descriptors. */
final class SmallApi {
    private static final String TYPES = """
    name: "types.proto" package: "types" syntax: "proto3"
    message_type { name: "Event"
      field { name: "key" number: 1 type: TYPE_BYTES }
      field { name: "version" number: 2 type: TYPE_INT64 } }
    """;

    private static final String CORE = """
    name: "rpc.proto" package: "etcdserverpb" syntax: "proto3" dependency: "some/path/types.proto"
    enum_type { name: "Mode" value { name: "SLOW" number: 0 } value { name: "FAST" number: 1 } }
    message_type { name: "Note"
      field { name: "ID" number: 1 type: TYPE_UINT64 }
      field { name: "events" number: 2 type_name: ".types.Event" label: LABEL_REPEATED }
      field { name: "roles" number: 3 type: TYPE_STRING label: LABEL_REPEATED }
      field { name: "peerURLs" number: 4 type: TYPE_STRING label: LABEL_REPEATED }
      field { name: "mode" number: 5 type_name: ".etcdserverpb.Mode" }
      field { name: "raftIndex" number: 6 type: TYPE_UINT64 }
      field { name: "version" number: 7 type: TYPE_STRING }
      field { name: "header" number: 8 type_name: ".etcdserverpb.Note" } }
    service { name: "Notes"
      method { name: "Follow" input_type: ".etcdserverpb.Note" output_type: ".etcdserverpb.Note"
        server_streaming: true } }
    """;

    private static final String FOREIGN = """
    name: "trace.proto" package: "collector" syntax: "proto3"
    message_type { name: "Span" }
    service { name: "Traces" method { name: "Export" input_type: ".collector.Span" output_type: ".collector.Span" } }
    """;

    private SmallApi() {}

    static GrpcSchema read(boolean gzipped) throws IOException {
        ByteArrayOutputStream program = new ByteArrayOutputStream();
        program.writeBytes("\n\tfoo.proto is only a string".getBytes(StandardCharsets.US_ASCII));
        program.writeBytes(new byte[] {0x1f, (byte) 0x8b, 8, 0, 0, 0, 0, 0, 2, -1, -1, -1});
        // A linker may leave no gap between them.
        for (String text : new String[] {CORE, FOREIGN, TYPES}) {
            FileDescriptorProto file = TextFormat.parse(text, FileDescriptorProto.class);
            if (gzipped) {
                try (GZIPOutputStream member = new GZIPOutputStream(program)) {
                    file.writeTo(member);
                }
            } else {
                file.writeTo(program);
            }
        }
        return new GrpcSchema(EmbeddedDescriptors.in(program.toByteArray()));
    }
}
