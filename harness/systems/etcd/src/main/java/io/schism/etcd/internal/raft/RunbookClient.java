package io.schism.etcd.internal.raft;

import io.netty.handler.codec.http.HttpMethod;
import io.schism.api.spi.process.CrashReport;
import io.schism.api.system.LockStep.Response;
import io.schism.etcd.internal.raft.EtcdRunbooks.Check;
import io.schism.etcd.internal.raft.EtcdRunbooks.Target;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.file.DirectoryTree;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Encodes and verifies the requests of one cluster's {@link EtcdRunbooks}, and keeps their variables. Not thread-safe.
 */
final class RunbookClient {
    private static final Pattern VARIABLE = Pattern.compile("\\$([A-Z]+)");
    private static final Pattern PROPOSAL = Pattern.compile("\"(proposal|batch|publication|downgrade) (.+)\"");
    private static final Pattern TAKEOVER = Pattern.compile("\"takeover (\\d+)\"");

    /** Exceeds an empty database, even with pages of 64 KiB. */
    private static final int LARGE_BYTES = 1_200_000;

    /** etcd limits the sum of the widths of nested transactions to 128. */
    private static final int WIDTH = 60;

    private final Path scratch;
    private final Map<String, String> variables = new HashMap<>();

    /** The member whose hashes reach its peers altered. */
    private Optional<Node> seemsCorrupt = Optional.empty();

    private WrongHash altered = WrongHash.NONE;

    private final Map<Node, AlteredStart> latestStarts = new HashMap<>();
    private final Map<Check, String> wronglyAccepted = new HashMap<>();
    private final Map<String, String> deferredResponses = new HashMap<>();
    private final List<UnixSockets.Connection> deferredCalls = new ArrayList<>();
    private AlteredStart nextStart = AlteredStart.NONE;

    /** Takes the result of a request, and may send another. */
    interface Continuation {
        void accept(Response response) throws IOException;
    }

    /** Creates a client whose {@linkplain AlteredStart altered starts} use a directory that does not exist yet. */
    RunbookClient(Path scratch) {
        this.scratch = scratch;
    }

    Path scratch() {
        return scratch;
    }

    void alterNextStart(AlteredStart start) {
        nextStart = start;
    }

    /** Returns how a member is about to start. Later starts are usual ones again. */
    AlteredStart takeStart(Node member) {
        AlteredStart start = nextStart;
        nextStart = AlteredStart.NONE;
        latestStarts.put(member, start);
        return start;
    }

    /** Returns how the peers appear to a member until its next start. */
    AlteredStart.Peers peersOf(Node member) {
        return latestStarts.getOrDefault(member, AlteredStart.NONE).peers();
    }

    /** Performs a {@linkplain Target#isLocal local} task. */
    Response inspect(Check check, Bystander bystander) throws IOException {
        return switch (check.target()) {
            case HEARD -> verify(check, heardBy(bystander, check.path()));
            case COLLECT -> verify(check, deferredResponses.getOrDefault(check.path(), "nothing yet"));
            case ABANDON -> abandonDeferred(check.path().equals("output"));
            case REMOVE -> {
                DirectoryTree.remove(scratch.resolve(check.path()));
                yield new Response(Optional.empty(), List.of());
            }
            case FILE -> verify(check, textOfLastMatch(scratch.resolve(check.path())));
            case WAL -> verify(check, WalLayout.describe(scratch.resolve(check.path())));
            case LIST -> verify(check, namesIn(scratch.resolve(check.path())));
            default -> throw new IllegalArgumentException(check.target() + " needs a request");
        };
    }

    private static String heardBy(Bystander bystander, String subject) {
        return switch (subject) {
            case "snapshots" -> Integer.toString(bystander.snapshots());
            case "lease-proposals" -> Integer.toString(bystander.leaseProposals());
            case "streams" -> bystander.dialers();
            default -> bystander.addressees();
        };
    }

    /** Returns the printable parts of the last file that a glob matches, separated by spaces. */
    private static String textOfLastMatch(Path glob) throws IOException {
        PathMatcher names = glob.getFileSystem().getPathMatcher("glob:" + glob.getFileName());
        Optional<Path> last = DirectoryTree.entries(Objects.requireNonNull(glob.getParent())).stream()
                .filter(file -> names.matches(file.getFileName()))
                .max(Comparator.naturalOrder());
        return last.isEmpty()
                ? "no file"
                : Files.readString(last.get(), StandardCharsets.ISO_8859_1).replaceAll("\\P{Print}+", " ");
    }

    private static String namesIn(Path directory) throws IOException {
        return DirectoryTree.entries(directory).stream()
                .map(file -> file.getFileName().toString())
                .collect(Collectors.joining(" "));
    }

    /** Returns the receiver that keeps the response of a deferred request for a later task. */
    UnixSockets.Receiver deferredReceiver(Check check) {
        deferredResponses.remove(check.deferredAs());
        return HttpCodecs.responseReceiver((ok, body) -> deferredResponses.put(check.deferredAs(), body));
    }

    /** Keeps the connection of a deferred request, which a later task may close. */
    void addDeferredCall(UnixSockets.Connection call) {
        deferredCalls.add(call);
    }

    private Response abandonDeferred(boolean onlyOutput) throws IOException {
        for (UnixSockets.Connection call : deferredCalls) {
            if (onlyOutput) {
                call.shutdownOutput();
            } else {
                call.close();
            }
        }
        deferredCalls.clear();
        return new Response(Optional.empty(), List.of());
    }

    /** Returns the HTTP request of a task for the member with the given name and ID, in the cluster with that ID. */
    byte[] request(Check check, Node receiver, long id, String clusterId) {
        variables.put("ID", Long.toUnsignedString(id));
        variables.put("URL", EtcdDriver.peerUrl(receiver));
        if (check.body().contains("$LARGE")) {
            variables.computeIfAbsent("LARGE", name -> GatewayCall.base64("x".repeat(LARGE_BYTES)));
        }
        altered = check.wrongHash();
        seemsCorrupt = altered == WrongHash.NONE ? Optional.empty() : seemsCorrupt.or(() -> Optional.of(receiver));
        seemsCorrupt.filter(receiver::equals).ifPresent(same -> variables.put("CORRUPT", Long.toUnsignedString(id)));
        Map<String, String> headers = headersOf(check);
        String body = check.body().equals("\"bulk\"") ? bulkTransaction() : expand(check.body());
        if (check.target() == Target.GET) {
            return HttpCodecs.request(HttpMethod.GET, check.path(), headers, new byte[0]);
        } else if (check.target() != Target.PEER) {
            return new GatewayCall(check.path(), body).encode(headers);
        }
        headers.putIfAbsent("X-Etcd-Cluster-ID", clusterId);
        String[] methodAndPath = expand(check.path()).split(" ", 2);
        return HttpCodecs.request(
                HttpMethod.valueOf(methodAndPath[0]), methodAndPath[1], headers, peerBody(body, headers));
    }

    private static byte[] peerBody(String body, Map<String, String> headers) {
        Matcher proposal = PROPOSAL.matcher(body);
        Matcher takeover = TAKEOVER.matcher(body);
        if (proposal.matches()) {
            return Bystander.proposal(proposal.group(1), proposal.group(2), headers);
        } else if (takeover.matches()) {
            return Bystander.takeover(Long.parseLong(takeover.group(1)), headers);
        } else if (body.equals("\"none\"")) {
            return new byte[0];
        }
        return body.equals("\"heartbeat\"") ? Bystander.staleHeartbeat(headers) : body.getBytes(StandardCharsets.UTF_8);
    }

    /** Sets the variables that tell the requests of a task with {@code times} apart. */
    void number(int request) {
        variables.put("N", Integer.toString(request));
        variables.put("KEY", GatewayCall.base64(String.format(Locale.ROOT, "key%04d", request)));
    }

    /** Sends a streamed range, and verifies its result unless the task is deferred. */
    void stream(Check check, UnixGrpcClient client, Consumer<Response> result) throws IOException {
        Consumer<String> receiver = whole -> result.accept(verify(check, whole));
        if (!check.deferredAs().isEmpty()) {
            deferredResponses.remove(check.deferredAs());
            receiver = whole -> deferredResponses.put(check.deferredAs(), whole);
            result.accept(new Response(Optional.empty(), List.of()));
        }
        new StreamedRange(receiver).send(client, headersOf(check), expand(check.body()));
    }

    /** Sends {@link CancelledReads}. Only later tasks can show their effect. */
    Response cancel(Check check, UnixGrpcClient client) throws IOException {
        new CancelledReads(client).send(StreamedRange.parse(expand(check.body())));
        return new Response(Optional.empty(), List.of());
    }

    private Map<String, String> headersOf(Check check) {
        Map<String, String> headers = new HashMap<>();
        check.headers().forEach((name, value) -> headers.put(name, expand(value)));
        return headers;
    }

    /** Returns the receiver that {@linkplain #verify verifies} the response, with its HTTP head on the peer port. */
    UnixSockets.Receiver receiver(Check check, Continuation result) {
        if (check.target() == Target.WATCH) {
            return watchReceiver(check, result);
        }
        return check.target() == Target.PEER
                ? HttpCodecs.rawResponseReceiver(whole -> result.accept(
                        verify(check, StandardCharsets.UTF_8.decode(whole).toString())))
                : HttpCodecs.responseReceiver((ok, body) -> result.accept(verify(check, body)));
    }

    /** A watch never ends, so one that lacks the expected responses gets no result. */
    private UnixSockets.Receiver watchReceiver(Check check, Continuation result) {
        StringBuilder responses = new StringBuilder();
        UnixSockets.Receiver decoder =
                HttpCodecs.streamReceiver(piece -> responses.append(StandardCharsets.UTF_8.decode(piece)));
        return new UnixSockets.Receiver() {
            @Override
            public void received(UnixSockets.Connection connection, ByteBuffer bytes) throws IOException {
                decoder.received(connection, bytes);
                if (verify(check, responses.toString()).error().isEmpty()) {
                    connection.close();
                    ended();
                }
            }

            @Override
            public void ended() throws IOException {
                result.accept(verify(check, responses.toString()));
            }
        };
    }

    private String bulkTransaction() {
        return transaction(outer -> "{\"request_txn\":" + transaction(inner -> put(outer * WIDTH + inner)) + "}");
    }

    private static String transaction(IntFunction<String> operations) {
        return IntStream.range(0, WIDTH).mapToObj(operations).collect(Collectors.joining(",", "{\"success\":[", "]}"));
    }

    private String put(int number) {
        return "{\"request_put\":{\"key\":\"" + GatewayCall.base64(expand("bulk$N-") + number) + "\"}}";
    }

    /** Returns success if a response or an error is as expected. */
    Response verify(Check check, String response) {
        // The gateway varies its white space on purpose.
        String compact = response.replaceAll("(?<=,)\\s+|(?<=\":)\\s+", "").strip();
        if (check.mustFail() && compact.contains(EtcdRunbooks.SUCCESS)) {
            wronglyAccepted.putIfAbsent(check, compact);
        }
        // The effect of an accepted request can be the reason why its repetition is rejected.
        compact = wronglyAccepted.getOrDefault(check, compact);
        String expected = expand(check.expected());
        Matcher found = Pattern.compile(expected).matcher(compact);
        if (!found.find() || wronglyAccepted.containsKey(check)) {
            String error =
                    "expected " + expected + ", but " + check.path() + " returned " + CrashReport.printable(compact);
            return new Response(Optional.of(error), List.of());
        }
        if (!check.save().isEmpty()) {
            variables.put(check.save(), found.group(1));
            if (found.group(1).matches("\\d+")) {
                variables.put("HEX" + check.save(), new BigInteger(found.group(1)).toString(16));
            }
        }
        return new Response(Optional.empty(), List.of());
    }

    /** Avoids {@link Matcher#replaceAll}, which scans each replacement and so is slow for a large value. */
    private String expand(String text) {
        StringBuilder expanded = new StringBuilder();
        int copied = 0;
        for (Matcher name = VARIABLE.matcher(text); name.find(); copied = name.end()) {
            expanded.append(text.substring(copied, name.start()))
                    .append(variables.getOrDefault(name.group(1), name.group()));
        }
        return expanded.append(text.substring(copied)).toString();
    }

    /** Returns a member's HTTP response as its peer gets it: with a wrong hash or revision, if a task asks for that. */
    ByteBuffer relayed(Node sender, Node receiver, ByteBuffer response) {
        String text = StandardCharsets.ISO_8859_1.decode(response).toString();
        if (peersOf(receiver) == AlteredStart.Peers.DIVERGED || peersOf(receiver) == AlteredStart.Peers.FOREIGN) {
            text = WrongHash.LATEST.alter(sender, WrongHash.COMPACTED.alter(sender, text));
        } else if (peersOf(receiver) == AlteredStart.Peers.UNCOMPACTED) {
            text = WrongHash.UNCOMPACTED.alter(sender, WrongHash.LATEST.alter(sender, text));
        } else if (altered == WrongHash.SCATTERED || seemsCorrupt.equals(Optional.of(sender))) {
            text = altered.alter(sender, text);
        }
        return StandardCharsets.ISO_8859_1.encode(text);
    }
}
