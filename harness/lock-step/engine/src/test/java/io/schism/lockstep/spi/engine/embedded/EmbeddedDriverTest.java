package io.schism.lockstep.spi.engine.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.system.SystemOptions;
import io.schism.checkers.history.Operation;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.workspace.Workspace;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.toy.ToyStore;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class EmbeddedDriverTest {
    private static final String CALL = "add-voter n1 n2, deliver ping n1>n2, ";

    /** Calls a new member, and responds to such calls. */
    public static final class Caller extends ToyStore.Server {
        private final Map<String, String> state = new HashMap<>(Map.of("called", "no"));
        private Context context;

        private record Ping(Optional<Object> payload) {}

        @Override
        public void start(Context newContext) {
            context = newContext;
        }

        @Override
        public Map<String, String> state() {
            return state;
        }

        @Override
        public CompletableFuture<?> administer(Request request) {
            state.put("called", "yes");
            Ping ping = new Ping(Optional.of(((Request.Add) request).learner() ? new Object() : "hello"));
            return context.call("n2", "ping", ping, Optional.empty(), Duration.ofMillis(1_500))
                    .whenComplete((echo, error) -> System.out.print(
                            error == null ? ((Ping) echo).payload().orElseThrow() : "timeout"));
        }

        /** n2 asks n1 before it reads, in a message that it does not describe. */
        @Override
        public CompletableFuture<byte[]> read(byte[] query) {
            return context.name().equals("n1")
                    ? super.read(query)
                    : context.call("n1", "ping", new Ping(Optional.empty()), Optional.empty(), Duration.ofSeconds(1))
                            .thenCompose(echo -> super.read(query));
        }

        @Override
        public void receive(String from, Object message) {
            Call call = (Call) message;
            call.respond((Ping) call.request(), Optional.empty());
        }
    }

    private static final class Callers extends ToyStore {
        @Override
        public Class<Caller> nodeClass() {
            return Caller.class;
        }

        @Override
        public boolean supports(Request request) {
            return true;
        }
    }

    /** Returns what the nodes have printed. */
    private static String play(ClassLoading loading, String steps) throws IOException {
        return String.join("", run(loading, steps).output().values());
    }

    private static Episode run(ClassLoading loading, String steps) throws IOException {
        try (Workspace workspace = new Workspace(Optional.empty())) {
            return Stepper.run(
                    new Callers().lockStep(SystemOptions.local(Map.of(), Optional.empty())),
                    new ClusterShape(1, 0, false, Map.of()),
                    workspace,
                    Stepper.Script.of(Stream.of(steps.split(", "))
                            .map(ScheduleStep::parse)
                            .toList()),
                    loading,
                    () -> true);
        }
    }

    @ParameterizedTest
    @EnumSource(ClassLoading.class)
    void aCallReturnsItsResponse(ClassLoading loading) throws IOException {
        assertThat(play(loading, CALL + "tick n1, deliver ping-response n2>n1")).isEqualTo("hello");
    }

    @Test
    void recordsEachChangeOfAStateThatTheNodeKeepsInOneMap() throws IOException {
        assertThat(run(ClassLoading.WARM, CALL + "tick n1").observations())
                .filteredOn(observation -> observation.subject().equals("n1 has"))
                .extracting(observation -> observation.fields().get("called"))
                .containsExactly("no", "yes");
    }

    @Test
    void aCallTimesOutOnTheClockOfItsCaller() throws IOException {
        assertThat(play(ClassLoading.WARM, CALL + "tick n1, tick n1, deliver ping-response n2>n1"))
                .isEqualTo("timeout");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                CALL + "drop ping-response n2>n1",
                CALL + "cut n2 n1, heal-link n2 n1",
                "cut n1 n2, " + CALL + "heal-link n1 n2"
            })
    void aDiscardedMessageCannotBeDelivered(String steps) throws IOException {
        assertThat(play(ClassLoading.WARM, steps + ", deliver ping-response n2>n1"))
                .isEmpty();
    }

    @Test
    void aLinkIsCutInOneDirectionUntilItIsHealed() throws IOException {
        assertThat(play(
                        ClassLoading.WARM,
                        "cut n1 n2, heal-link n1 n2, " + CALL + "cut n1 n2, deliver ping-response n2>n1"))
                .isEqualTo("hello");
    }

    @Test
    void aRestartedCallerIgnoresTheResponse() throws IOException {
        assertThat(play(ClassLoading.WARM, CALL + "crash n1, deliver ping-response n2>n1"))
                .isEmpty();
    }

    @Test
    void aMessageThatCannotBeCopiedDoesNotCountAgainstTheLibrary() {
        assertThatThrownBy(() -> play(ClassLoading.FRESH, "add-learner n1 n2"))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("cannot be copied", "java.lang.Object");
    }

    @Test
    void theReadIndexRulesSeeAReadOnlyIfItsNodeServedItAlone() throws IOException {
        Episode episode =
                run(ClassLoading.WARM, CALL + "read n2, read n1, deliver ping n2>n1, deliver ping-response n1>n2");

        assertThat(episode.history().operations())
                .filteredOn(operation -> operation.type() == Operation.Type.OK)
                .hasSize(2);
        assertThat(episode.trace())
                .filteredOn(RaftEvent.Sent.class::isInstance)
                .map(event -> ((RaftEvent.Sent) event).message())
                .filteredOn(message -> message.type() == RaftMessage.MessageType.READ_INDEX_RESPONSE)
                .map(RaftMessage::from)
                .containsExactly("n1");
    }
}
