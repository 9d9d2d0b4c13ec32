package io.schism.harness.system.raft.store;

import io.schism.checkers.history.OperationJson;
import io.schism.checkers.replay.StoreAnswer;
import io.schism.checkers.replay.StoreRequest;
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

/**
 * The binary encoding of requests and replies, for the network and the Raft log. It is unversioned because all nodes
 * run the same build, and hand-written because loading Jackson's mapper would slow down node startup.
 */
public final class Wire {
    private Wire() {}

    public static byte[] encode(Request request) {
        return written(out -> {
            if (request instanceof Request.Inspect inspect) {
                out.writeByte(1);
                out.writeLong(inspect.index());
            }
            if (request instanceof Request.Ask ask) {
                out.writeByte(0);
                out.writeBoolean(ask.forwarded());
                write(out, ask.request().f());
                write(out, OperationJson.text(ask.request().json()));
            }
            if (request instanceof Request.State) {
                out.writeByte(2);
            }
            if (request instanceof Request.TakeSnapshot) {
                out.writeByte(3);
            }
            if (request instanceof Request.MoveLeader move) {
                out.writeByte(4);
                write(out, move.node());
            }
            if (request instanceof Request.Members) {
                out.writeByte(5);
            }
            if (request instanceof Request.ChangeMembers change) {
                out.writeByte(6);
                write(out, change.joins());
                write(out, change.address());
                write(out, change.leaves());
            }
        });
    }

    public static Request request(byte[] bytes) {
        return read(bytes, in -> {
            int tag = in.readByte();
            return switch (tag) {
                case 0 -> ask(in);
                case 1 -> new Request.Inspect(in.readLong());
                case 2 -> new Request.State();
                case 3 -> new Request.TakeSnapshot();
                case 4 -> new Request.MoveLeader(text(in));
                case 5 -> new Request.Members();
                case 6 -> new Request.ChangeMembers(text(in), text(in), text(in));
                default -> throw new IOException("unknown request tag " + tag);
            };
        });
    }

    public static byte[] encode(Reply reply) {
        return written(out -> {
            if (reply instanceof Reply.Standing standing) {
                out.writeByte(1);
                write(out, standing.report());
            }
            if (reply instanceof Reply.Refused refused) {
                out.writeByte(2);
                out.writeByte(refused.kind().ordinal());
                write(out, refused.message());
            }
            if (reply instanceof Reply.Answered answered) {
                out.writeByte(0);
                write(out, answered.json());
            }
            if (reply instanceof Reply.Saved saved) {
                out.writeByte(5);
                out.write(saved.state());
            }
            if (reply instanceof Reply.Done done) {
                out.writeByte(3);
                out.writeLong(done.index());
            }
            if (reply instanceof Reply.Listed listed) {
                out.writeByte(4);
                out.writeInt(listed.members().size());
                for (String member : listed.members()) {
                    write(out, member);
                }
            }
        });
    }

    public static Reply reply(byte[] bytes) {
        return read(bytes, in -> {
            int tag = in.readByte();
            return switch (tag) {
                case 0 -> new Reply.Answered(text(in));
                case 1 -> new Reply.Standing(report(in));
                case 2 -> new Reply.Refused(Kind.values()[in.readByte()], text(in));
                case 3 -> new Reply.Done(in.readLong());
                case 4 -> listed(in);
                case 5 -> new Reply.Saved(in.readAllBytes());
                default -> throw new IOException("unknown reply tag " + tag);
            };
        });
    }

    /** Wraps a store response in a reply, as JSON text. */
    public static Reply answered(StoreAnswer answer) {
        return new Reply.Answered(OperationJson.text(answer.json()));
    }

    private static Request ask(DataInputStream in) throws IOException {
        boolean forwarded = in.readBoolean();
        return new Request.Ask(StoreRequest.of(text(in), OperationJson.readValue(text(in))), forwarded);
    }

    private static Reply listed(DataInputStream in) throws IOException {
        int count = in.readInt();
        List<String> members = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            members.add(text(in));
        }
        return new Reply.Listed(members);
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
        out.writeBoolean(report.known());
        out.writeLong(report.digest());
    }

    private static NodeReport report(DataInputStream in) throws IOException {
        return new NodeReport(
                text(in),
                text(in),
                in.readBoolean(),
                in.readLong(),
                text(in),
                text(in),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readBoolean(),
                in.readLong());
    }

    /**
     * Writes a four-byte length followed by UTF-8. {@code writeUTF} is limited to 64 KB, which appended lists exceed.
     */
    static void write(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    static String text(DataInputStream in) throws IOException {
        return new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
    }

    private static byte[] written(Writing writing) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(64);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            writing.to(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static <T> T read(byte[] bytes, Reading<T> reading) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            return reading.from(in);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot parse a " + bytes.length + "-byte message", e);
        }
    }

    private interface Writing {
        void to(DataOutputStream out) throws IOException;
    }

    private interface Reading<T> {
        T from(DataInputStream in) throws IOException;
    }
}
