package io.schism.explore.internal.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RelevanceTest {
    private static final List<String> TOPICS = List.of(
            "raft wal log", "raft snapshot log", "raft list-leases", "raft REPLIED_INDEX", "raft configuration");

    @ParameterizedTest
    @CsvSource({
        "openWALFiles, raft wal log",
        "snap/db, raft snapshot log",
        "*lessor.revokeLease, raft list-leases",
        "impl/ReplyQueue, raft REPLIED_INDEX",
        "lambda$getConf$2, raft configuration"
    })
    void matchesInflectedAndAbbreviatedWords(String name, String expected) {
        assertThat(rank(name)).containsExactly(expected);
    }

    @Test
    void prefersARareWord() {
        assertThat(rank("logLease")).containsExactly("raft list-leases", "raft wal log", "raft snapshot log");
    }

    @Test
    void ignoresAWordThatAllOrNoneHave() {
        assertThat(rank("RaftWallClock")).isEmpty();
    }

    private static List<String> rank(String name) {
        return new Relevance(Set.of(name)).rank(TOPICS, topic -> topic);
    }
}
