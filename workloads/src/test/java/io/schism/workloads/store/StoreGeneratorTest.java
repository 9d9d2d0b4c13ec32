package io.schism.workloads.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.StoreAnswer.Leased;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generator.Emit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StoreGeneratorTest {
    /** Of eight threads on one node, the fifth waits for locks. */
    private static final int LOCKS = 4;

    /** And the sixth keeps leases alive. */
    private static final int KEEPS = 5;

    @Test
    void revokesTheLeaseOfALockThatWasNotAnswered() {
        Context context = Context.of(8, 1);
        for (int thread = 0; thread < 8; thread++) {
            context = thread == LOCKS ? context : context.invoked(thread);
        }

        Emit grant = (Emit) new StoreGenerator(8, 1, true, Set.of(), Sizes.of(1)).next(context);
        Emit lock = next(grant, Operation.Type.OK, new Leased(1, 7, 10, 0).json(), context);
        Emit revoke = next(lock, Operation.Type.INFO, null, context);
        Emit again = next(revoke, Operation.Type.INFO, null, context);

        assertThat(grant.operation().f()).isEqualTo("grant");
        assertThat(lock.operation().f()).isIn("lock", "campaign");
        assertThat(revoke.operation().f()).isEqualTo("revoke");
        assertThat(again.operation().value()).isEqualTo(Map.of("lease", 7L));
    }

    @Test
    void keepsAsManyLeasesAliveAsTheRunHasDrawn() {
        Context context = Context.of(8, 1);
        for (int thread = 0; thread < 8; thread++) {
            context = thread == KEEPS ? context : context.invoked(thread);
        }
        Emit sent = (Emit) new StoreGenerator(8, 1, true, Set.of(), new Sizes(3, 2, 12, 4)).next(context);
        List<String> asked = new ArrayList<>();
        for (long lease = 1; lease <= 10; lease++) {
            asked.add(sent.operation().f() + " " + sent.operation().value());
            boolean gone = lease == 8; // the second one that was renewed
            context = context.at(context.time() + 1_000_000_000L);
            Object answer = sent.operation().f().equals("put")
                    ? Map.of("at", lease)
                    : new Leased(1, sent.operation().f().equals("grant") ? lease : 1, 2, 0).json();
            sent = next(sent, gone ? Operation.Type.FAIL : Operation.Type.OK, gone ? null : answer, context);
        }

        assertThat(asked)
                .containsExactly(
                        "grant {seconds=2}",
                        "put {key=held0.1, value=v0, lease=1}",
                        "grant {seconds=2}",
                        "put {key=held0.3, value=v1, lease=3}",
                        "grant {seconds=2}",
                        "put {key=held0.5, value=v2, lease=5}",
                        "renew {lease=1}",
                        "renew {lease=3}",
                        "grant {seconds=2}",
                        "put {key=held0.9, value=v3, lease=9}");
    }

    @Test
    void aNodeIsStillAskedWhileItsWritersWait() {
        Context follower = Context.of(16, 1);
        for (int thread = 0; thread < 16; thread++) {
            follower = thread == 0 ? follower : follower.invoked(thread);
        }
        Context others =
                Context.of(16, 1).invoked(0).invoked(1).invoked(2).invoked(3).at(1_000_000_000);
        Emit changes = (Emit) new StoreGenerator(16, 1, false, Set.of(), Sizes.of(1)).next(follower);

        Emit read = next(changes, Operation.Type.OK, Map.of("at", 7L), others);

        assertThat(read.operation().f()).isEqualTo("get");
        assertThat(read.rest().next(others.at(2_000_000_000)))
                .as("the store has not moved on")
                .isNotInstanceOf(Emit.class);
    }

    private static Emit next(Emit asked, Operation.Type type, @Nullable Object value, Context context) {
        Operation sent = asked.operation();
        Operation answer = new Operation(1, 1, sent.process(), type, sent.f(), null, value, null);
        Generator after = asked.rest().update(context, answer);
        return (Emit) after.next(context);
    }
}
