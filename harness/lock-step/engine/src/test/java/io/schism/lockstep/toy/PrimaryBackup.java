package io.schism.lockstep.toy;

import io.schism.checkers.raft.RaftMessage;
import io.schism.lockstep.EmbeddedNode;
import io.schism.lockstep.LockStep.Request;
import io.schism.statemachine.KeyValueStateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A store on several nodes that n1 leads without an election. The setting {@code flaw} seeds a bug or a quirk. */
public class PrimaryBackup extends ToyStore {
    @Override
    public Class<? extends EmbeddedNode> nodeClass() {
        return Replica.class;
    }

    @Override
    public boolean supports(Request request) {
        return true;
    }

    @Override
    public Set<Guarantee> guarantees() {
        return EnumSet.complementOf(EnumSet.of(Guarantee.FOLLOWERS_CAMPAIGN));
    }

    /** n1 sends its whole log with each write and heartbeat. */
    public static class Replica implements EmbeddedNode {
        private final KeyValueStateMachine store = new KeyValueStateMachine();
        private final List<byte[]> log = new ArrayList<>();
        private Set<String> members;
        private Context context;
        private String flaw;
        private long term = 1;
        private int ticks;

        private record State(List<byte[]> log, Set<String> members) {}

        @Override
        public void start(Context newContext) throws IOException {
            context = newContext;
            flaw = context.setting("flaw");
            members = new TreeSet<>(context.voters());
            Path marker = context.data().resolve("started");
            boolean abdicates = flaw.endsWith("silent") || (flaw.equals("abdicating") && Files.exists(marker));
            Files.writeString(marker, "");
            if (flaw.endsWith("campaign") && context.name().equals("n4")) {
                RaftMessage vote = RaftMessage.of(RaftMessage.MessageType.PRE_VOTE, "n4", "n1", 2);
                var unused = Executors.newSingleThreadScheduledExecutor()
                        .schedule(() -> context.send("n1", "pre-vote", "", Optional.of(vote)), 3, TimeUnit.SECONDS);
            }
            if (context.name().equals("n1") && !abdicates) {
                var unused = Executors.newSingleThreadScheduledExecutor()
                        .scheduleAtFixedRate(this::heartbeat, 1, 1, TimeUnit.SECONDS);
            }
        }

        private void heartbeat() {
            if (flaw.startsWith("ignoring-with-errors")) {
                complain();
            }
            if (++ticks == 1 && flaw.startsWith("resending") && !log.isEmpty()) {
                context.send("n3", "again", "again", Optional.empty());
            }
            if (flaw.startsWith("lagging-until")) {
                term += flaw.endsWith("-at-" + ticks) ? 1 : 0;
                send(term == 1 ? List.of() : log);
            } else if (flaw.matches("resending(-[A-Z]+)?") || (flaw.endsWith("briefly") && ticks < 20)) {
                send(List.of());
            } else if (!flaw.endsWith("late") || ticks % 5 != 0) {
                send(flaw.endsWith("lazy") ? List.of() : log);
            }
        }

        /** Logs exceptions about both followers, and may then campaign once. */
        private void complain() {
            if (ticks == 0) {
                System.err.println("java.io.IOException: n3 is unreachable");
                System.err.println("java.io.IOException: n2 is slow");
            } else if (ticks == 1 && flaw.endsWith("before-election")) {
                RaftMessage vote = RaftMessage.of(RaftMessage.MessageType.VOTE, "n1", "n2", ++term);
                context.send("n2", "vote", "", Optional.of(vote));
            }
        }

        private void send(List<byte[]> entries) {
            for (String member : members) {
                if (!member.equals("n1") && !(flaw.startsWith("ignoring") && member.equals("n3"))) {
                    context.send(
                            member,
                            "heartbeat",
                            new State(List.copyOf(entries), Set.copyOf(members)),
                            Optional.of(RaftMessage.of(RaftMessage.MessageType.HEARTBEAT, "n1", member, term)));
                }
            }
        }

        @Override
        public void receive(String from, Object message) {
            if (message.equals("again")) {
                // Only n1 has a clock, which ends a brief loop.
                if (!flaw.endsWith("briefly") || ticks < 20) {
                    context.send(from, "again", message, describeRepeat(from));
                }
            } else if (message.equals("ok") && flaw.startsWith("echoing")) {
                context.send(from, "heartbeat", new State(List.of(), Set.copyOf(members)), Optional.empty());
            } else if (message instanceof State state && !flaw.equals("refusing")) {
                state.log().stream().skip(log.size()).forEach(this::apply);
                members = state.members();
                context.send(
                        from,
                        "heartbeat-response",
                        "ok",
                        Optional.of(
                                RaftMessage.of(RaftMessage.MessageType.HEARTBEAT_RESPONSE, context.name(), from, 1)));
            }
        }

        private Optional<RaftMessage> describeRepeat(String to) {
            return Stream.of(RaftMessage.MessageType.values())
                    .filter(type -> flaw.equals("resending-" + type.name()))
                    .findFirst()
                    .map(type -> context.name().equals("n1") ? type : RaftMessage.MessageType.APPEND_RESPONSE)
                    .map(type -> RaftMessage.of(type, context.name(), to, 1));
        }

        private byte[] apply(byte[] command) {
            log.add(command);
            return store.apply(log.size(), command);
        }

        @Override
        public CompletableFuture<byte[]> write(byte[] command) {
            byte[] response = apply(command);
            ticks = flaw.startsWith("resending") ? 0 : ticks;
            send(log);
            if (flaw.equals("null-write")) {
                return CompletableFuture.completedFuture(null);
            }
            return flaw.startsWith("mute-write")
                    ? new CompletableFuture<>()
                    : CompletableFuture.completedFuture(response);
        }

        @Override
        public CompletableFuture<byte[]> read(byte[] query) {
            if (context.name().equals("n1") && !flaw.equals("unready")) {
                context.configured(
                        log.size(),
                        0,
                        flaw.startsWith("all-vote") ? List.copyOf(members) : context.voters(),
                        List.of());
                return CompletableFuture.completedFuture(store.read(query));
            }
            return flaw.equals("mute-follower")
                    ? new CompletableFuture<>()
                    : CompletableFuture.failedFuture(new IOException("not ready"));
        }

        @Override
        public CompletableFuture<?> administer(Request request) {
            if (flaw.equals("idle-admin")) {
                return CompletableFuture.completedFuture(true);
            } else if (flaw.equals("reelected")) {
                term++;
                throw new IllegalStateException("the leader stepped down");
            } else if (flaw.equals("half-removing")) {
                flaw = "ignoring";
                throw new IllegalStateException("the removal failed");
            } else if (flaw.equals("lonely") && members.size() == 1) {
                throw new IllegalStateException("there is no quorum");
            } else if (request instanceof Request.Add add) {
                members.add(add.member().name());
            } else if (request instanceof Request.Remove remove) {
                members.remove(remove.member().name());
            } else if (flaw.equals("greedy")) {
                members.remove("n3");
            } else if (request instanceof Request.Transfer || flaw.equals("failing-admin")) {
                throw new UnsupportedOperationException();
            }
            return flaw.equals("mute-admin") ? new CompletableFuture<>() : CompletableFuture.completedFuture(true);
        }

        @Override
        public byte[] readLocal(byte[] request) {
            return store.read(request);
        }

        @Override
        public Collection<String> members() {
            return members;
        }
    }
}
