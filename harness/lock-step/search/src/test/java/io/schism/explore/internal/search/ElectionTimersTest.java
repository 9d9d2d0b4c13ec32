package io.schism.explore.internal.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.lockstep.EmbeddedNode;
import io.schism.lockstep.toy.PrimaryBackup;
import io.schism.lockstep.toy.ToyStore;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ElectionTimersTest {
    @ParameterizedTest
    @CsvSource({"passive, passive voter", "hasty, skipped pre-vote", "hasty-asking-n2, skipped pre-vote"})
    void detectsASeededBug(String flaw, String signature) throws IOException {
        assertThat(SettlingTest.failures(new TimedBackups(), flaw, "heal campaign"))
                .containsOnly("impossible-response (" + signature + ")");
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "slow", "hasty-asking-n3"})
    void acceptsASlowFollowerAndTheTargetOfATransfer(String flaw) throws IOException {
        assertThat(SettlingTest.failures(new TimedBackups(), flaw, "heal campaign"))
                .isEmpty();
    }

    private static final class TimedBackups extends ToyStore {
        @Override
        public Class<? extends EmbeddedNode> nodeClass() {
            return TimedReplica.class;
        }

        @Override
        public Set<Guarantee> guarantees() {
            return Set.of(Guarantee.FOLLOWERS_CAMPAIGN, Guarantee.PRE_VOTES);
        }
    }

    /** Each backup campaigns once. Only the timer of n3 has the flaw. */
    public static final class TimedReplica extends PrimaryBackup.Replica {
        @Override
        public void start(Context context) throws IOException {
            super.start(context);
            String flaw = context.setting("flaw");
            if (context.name().equals("n2")) {
                campaign(context, MessageType.PRE_VOTE, 4);
            } else if (context.name().equals("n3") && !flaw.equals("passive")) {
                MessageType type = flaw.startsWith("hasty") ? MessageType.VOTE : MessageType.PRE_VOTE;
                campaign(context, type, flaw.equals("slow") ? 30 : 4);
            } else if (flaw.startsWith("hasty-asking-")) {
                String target = flaw.substring("hasty-asking-".length());
                after(1, () -> context.send(target, "timeout-now", "", Optional.empty()));
            }
        }

        private static void campaign(Context context, MessageType type, int seconds) {
            RaftMessage request = RaftMessage.of(type, context.name(), "n1", 2);
            after(seconds, () -> context.send("n1", type.id(), "", Optional.of(request)));
        }

        private static void after(int seconds, Runnable action) {
            var unused = Executors.newSingleThreadScheduledExecutor().schedule(action, seconds, TimeUnit.SECONDS);
        }
    }
}
