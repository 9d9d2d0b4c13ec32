package io.schism.ratis.spi.store;

import io.schism.workloads.client.StoreException.Kind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The binary encoding of requests and replies. It is unversioned because all nodes
 * run the same build, and hand-written because loading Jackson's mapper would slow down node startup.
 */
public final class Wire {
    private Wire() {}

    public static byte[] encode(Request request) {
        return toBytes(out -> {
            switch (request) {
                case Request.Inspect inspect -> {
                    out.writeByte(1);
                    out.writeLong(inspect.index());
                }
                case Request.Execute execute -> {
                    out.writeByte(0);
                    out.writeBoolean(execute.forwarded());
                    out.write(execute.command());
                }
                case Request.Attempt attempt -> {
                    out.writeByte(7);
                    out.writeLong(attempt.client().getMostSignificantBits());
                    out.writeLong(attempt.client().getLeastSignificantBits());
                    out.writeLong(attempt.call());
                    out.writeLong(attempt.after());
                    out.write(attempt.command());
                }
                case Request.Reconfigure _ -> out.writeByte(8);
                case Request.State _ -> out.writeByte(2);
                case Request.TakeSnapshot _ -> out.writeByte(3);
                case Request.TransferLeadership move -> {
                    out.writeByte(4);
                    write(out, move.node());
                }
                case Request.Members _ -> out.writeByte(5);
                case Request.ChangeMembers change -> {
                    out.writeByte(6);
                    write(out, change.added());
                    write(out, change.address());
                    write(out, change.removed());
                }
            }
        });
    }

    public static Request request(byte[] bytes) {
        return read(bytes, in -> {
            int tag = in.readByte();
            return switch (tag) {
                case 0 -> execute(in);
                case 1 -> new Request.Inspect(in.readLong());
                case 2 -> new Request.State();
                case 3 -> new Request.TakeSnapshot();
                case 4 -> new Request.TransferLeadership(string(in));
                case 5 -> new Request.Members();
                case 6 -> new Request.ChangeMembers(string(in), string(in), string(in));
                case 7 -> attempt(in);
                case 8 -> new Request.Reconfigure();
                default -> throw new IOException("unknown request tag " + tag);
            };
        });
    }

    public static byte[] encode(Reply reply) {
        return toBytes(out -> {
            switch (reply) {
                case Reply.Status status -> {
                    out.writeByte(1);
                    write(out, status.report());
                }
                case Reply.Failure failure -> {
                    out.writeByte(2);
                    out.writeByte(failure.kind().ordinal());
                    write(out, failure.message());
                }
                case Reply.Result result -> {
                    out.writeByte(0);
                    out.write(result.response());
                }
                case Reply.StateDump saved -> {
                    out.writeByte(5);
                    out.write(saved.state());
                }
                case Reply.Done done -> {
                    out.writeByte(3);
                    out.writeLong(done.index());
                }
                case Reply.MemberList memberList -> {
                    out.writeByte(4);
                    write(out, memberList.members());
                    write(out, memberList.oldMembers());
                    out.writeLong(memberList.index());
                    out.writeLong(memberList.applied());
                }
            }
        });
    }

    public static Reply reply(byte[] bytes) {
        return read(bytes, in -> {
            int tag = in.readByte();
            return switch (tag) {
                case 0 -> new Reply.Result(in.readAllBytes());
                case 1 -> new Reply.Status(report(in));
                case 2 -> new Reply.Failure(Kind.values()[in.readByte()], string(in));
                case 3 -> new Reply.Done(in.readLong());
                case 4 -> new Reply.MemberList(strings(in), strings(in), in.readLong(), in.readLong());
                case 5 -> new Reply.StateDump(in.readAllBytes());
                default -> throw new IOException("unknown reply tag " + tag);
            };
        });
    }

    private static Request execute(DataInputStream in) throws IOException {
        boolean forwarded = in.readBoolean();
        return new Request.Execute(in.readAllBytes(), forwarded);
    }

    private static Request attempt(DataInputStream in) throws IOException {
        UUID client = new UUID(in.readLong(), in.readLong());
        long call = in.readLong();
        long after = in.readLong();
        return new Request.Attempt(in.readAllBytes(), client, call, after);
    }

    private static void write(DataOutputStream out, List<String> strings) throws IOException {
        out.writeInt(strings.size());
        for (String string : strings) {
            write(out, string);
        }
    }

    private static List<String> strings(DataInputStream in) throws IOException {
        int count = in.readInt();
        List<String> members = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            members.add(string(in));
        }
        return members;
    }

    private static void write(DataOutputStream out, NodeReport report) throws IOException {
        write(out, report.node());
        write(out, report.role());
        out.writeBoolean(report.ready());
        out.writeLong(report.term());
        write(out, report.leader());
        write(out, report.vote());
        out.writeLong(report.commitIndex());
        out.writeLong(report.appliedIndex());
        out.writeLong(report.snapshotIndex());
        out.writeLong(report.digestIndex());
        out.writeBoolean(report.hasDigest());
        out.writeLong(report.digest());
    }

    private static NodeReport report(DataInputStream in) throws IOException {
        return new NodeReport(
                string(in),
                string(in),
                in.readBoolean(),
                in.readLong(),
                string(in),
                string(in),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readBoolean(),
                in.readLong());
    }

    /** Writes a four-byte length followed by UTF-8. */
    private static void write(DataOutputStream out, String string) throws IOException {
        byte[] bytes = string.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static String string(DataInputStream in) throws IOException {
        return new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
    }

    private static byte[] toBytes(Encoder encoder) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(64);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            encoder.to(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static <T> T read(byte[] bytes, Decoder<T> decoder) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            return decoder.from(in);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot parse a " + bytes.length + "-byte message", e);
        }
    }

    private interface Encoder {
        void to(DataOutputStream out) throws IOException;
    }

    private interface Decoder<T> {
        T from(DataInputStream in) throws IOException;
    }
}
