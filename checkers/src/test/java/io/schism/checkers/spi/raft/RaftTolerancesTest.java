package io.schism.checkers.spi.raft;

import static io.schism.checkers.spi.raft.RaftScript.ack;
import static io.schism.checkers.spi.raft.RaftScript.append;
import static io.schism.checkers.spi.raft.RaftScript.entry;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** What the rules tolerate, each beside a bug that the tolerance must not hide. */
final class RaftTolerancesTest {

    private static RaftScript acknowledgesUnsyncedInLaterTerm(boolean overwritten) {
        return new RaftScript()
                .firstTerm()
                .replicate("a", "c", 1, entry(1, 1))
                .pass(append("a", "b", 1, entry(1, 2)))
                .elect("c", "a", 2, 1, 1)
                .passUnless(!overwritten, append("c", "b", 2, entry(2, 2)))
                .write("b", 2, "", 0)
                .sync("b")
                .send(ack("b", "a", 1, 2));
    }

    @Test
    void laterTermExcusesAnUnsyncedAckOnlyIfItsLeaderReachedTheMember() {
        assertThat(acknowledgesUnsyncedInLaterTerm(false).broken()).containsExactly("ack-synced");
        acknowledgesUnsyncedInLaterTerm(true).assertClean();
        assertThat(acknowledgesUnsyncedInLaterTerm(true).report().excused()).isOne();
    }
}
