package io.schism.maelstrom.spi.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.raft.RaftMessage;
import io.schism.maelstrom.spi.raft.RaftTranslator.NotUnderstoodException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import shaded.schism.tools.jackson.core.json.JsonReadFeature;
import shaded.schism.tools.jackson.databind.json.JsonMapper;

/** In the transcripts, {@code >} is a message from n0 to n1, and {@code <} one from n1 to n0. */
class RaftTranslatorTest {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_UNQUOTED_PROPERTY_NAMES, JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .build();

    private static final String ELECTION = """
            > {type:'request_vote', term:1, last_log_index:0, last_log_term:0}
            < {type:'request_vote_res', term:1, vote_granted:true}
            """;

    /** An election, one entry that is replicated and committed, and the follower's campaign. */
    private static final List<String> MEANING = List.of(
            "vote 1 at 0/0",
            "vote-response 1 at 0/0",
            "append 1 at 0/0 +1",
            "append-response 1 at 1/0",
            "append 1 at 1/1 commit 1",
            "vote 2 at 1/1");

    static Stream<String> dialects() {
        String tutorial = """
                > {type:'request_vote', msg_id:1, term:1, candidate_id:'n0', last_log_index:1, last_log_term:0}
                < {type:'request_vote_res', in_reply_to:1, term:1, vote_granted:true}
                < {type:'write', msg_id:2, key:1, value:2}
                > {type:'append_entries', msg_id:2, term:1, prev_log_index:1, prev_log_term:0, entries:[{term:1}], leader_commit:0}
                < {type:'append_entries_res', in_reply_to:2, term:1, success:true}
                > {type:'append_entries', msg_id:3, term:1, prev_log_index:2, prev_log_term:1, entries:[], leader_commit:2}
                < {type:'request_vote', msg_id:1, term:2, last_log_index:2, last_log_term:1}
                """;
        String fromZeroWithZeroForEmpty = """
                > {type:'RequestVote', term:1, lastLogIndex:0, lastLogTerm:0}
                < {type:'RequestVoteReply', term:1, voteGranted:true}
                > {type:'AppendEntries', term:1, prevLogIndex:-1, prevLogTerm:-1, entries:[[1,'x']], leaderCommit:-1}
                < {type:'AppendEntriesReply', term:1, success:true}
                > {type:'AppendEntries', term:1, prevLogIndex:0, prevLogTerm:1, entries:null, leaderCommit:0}
                < {type:'RequestVote', term:2, lastLogIndex:0, lastLogTerm:1}
                """;
        String nestedWithoutZeroesAndWithTheOldTerm = """
                > {type:'request_vote', msg_id:1, args:{Term:1, CandidateId:7}}
                < {type:'request_vote_ok', in_reply_to:1, reply:{VoteGranted:true}}
                > {type:'append_entries', msg_id:2, args:{Term:1, Entries:[{Term:1}]}}
                < {type:'append_entries_ok', in_reply_to:2, reply:{Term:1, Success:true}}
                > {type:'append_entries', msg_id:3, args:{Term:1, PrevLogIndex:1, PrevLogTerm:1, LeaderCommit:1}}
                < {type:'request_vote', msg_id:1, args:{Term:2, LastLogIndex:1, LastLogTerm:1}}
                """;
        String lengths = """
                > {type:'VoteRequest', term:1, logLength:0, lastTerm:0}
                < {type:'VoteResponse', term:1, granted:true}
                > {type:'LogRequest', term:1, prefixLen:0, prefixTerm:0, suffix:[{term:1}], commitLength:0}
                < {type:'LogResponse', term:1, ack:1, success:true}
                > {type:'LogRequest', term:1, prefixLen:1, prefixTerm:1, suffix:[], commitLength:1}
                < {type:'VoteRequest', term:2, logLength:1, lastTerm:1}
                """;
        String lectureNotes = """
                > {type:'VoteRequest', cId:'n0', cTerm:1, cLogLength:0, cLogTerm:0}
                < {type:'VoteResponse', voterId:'n1', term:1, granted:true}
                > {type:'LogRequest', leaderId:'n0', term:1, %1$s:0, %2$s:0, leaderCommit:0, suffix:[{term:1}]}
                < {type:'LogResponse', follower:'n1', term:1, ack:1, success:true}
                > {type:'LogRequest', leaderId:'n0', term:1, %1$s:1, %2$s:1, leaderCommit:1, suffix:[]}
                < {type:'VoteRequest', cId:'n1', cTerm:2, cLogLength:1, cLogTerm:1}
                """;
        String oneStructForAll = """
                > {type:'request_vote', term:1, last_log_index:0, last_log_term:0, prev_log_index:0, success:false}
                < {type:'request_vote_ok', term:1, last_log_term:0, prev_log_index:0, vote_granted:true, success:false}
                > {type:'append_entries', term:1, prev_log_index:0, prev_log_term:0, entries:[{term:1}], success:false}
                < {type:'append_entries_ok', term:1, prev_log_index:0, vote_granted:false, success:true}
                > {type:'append_entries', term:1, prev_log_index:1, prev_log_term:1, leader_commit:1, success:false}
                < {type:'request_vote', term:2, last_log_index:1, last_log_term:1, prev_log_index:0, success:false}
                """;
        String nulls = """
                > {type:'request_vote', term:1, lastLogIndex:%1$s, lastLogTerm:null}
                < {type:'request_vote_res', term:1, voteGranted:true}
                > {type:'append_entries', round:7, term:1, prevLogIndex:%1$s, prevLogTerm:null, entries:[{term:1}], leaderCommit:%1$s}
                < {type:'append_entries_res', term:1, success:true}
                > {type:'append_entries', round:8, term:1, prevLogIndex:%2$s, prevLogTerm:1, entries:[], leaderCommit:%2$s}
                < {type:'request_vote', term:2, lastLogIndex:%2$s, lastLogTerm:1}
                """;
        return Stream.of(
                nulls.formatted(0, 1),
                nulls.formatted("null", 0),
                nulls.formatted("null", 1),
                tutorial,
                fromZeroWithZeroForEmpty,
                nestedWithoutZeroesAndWithTheOldTerm,
                lengths,
                lengths.replace("logLength", "candidate_log_len").replace("commitLength", "committed_len"),
                lectureNotes.formatted("prefixLen", "prefixTerm"),
                lectureNotes.formatted("prev_log_length", "previous_log_term"),
                lectureNotes.formatted("logLength", "logTerm"),
                oneStructForAll);
    }

    @ParameterizedTest
    @MethodSource("dialects")
    void dialectsHaveTheSameMeaning(String transcript) throws IOException {
        assertThat(translate(transcript)).isEqualTo(MEANING);
    }

    @Test
    void pairsResponsesWithAppendsInOrder() throws IOException {
        assertThat(translate(ELECTION + """
                        > {type:'append_entries', term:1, prev_log_index:0, prev_log_term:0, entries:[{term:1}]}
                        > {type:'append_entries', term:1, prev_log_index:0, prev_log_term:0, entries:[{term:1},{term:1}]}
                        < {type:'append_entries_res', term:1, success:true}
                        < {type:'append_entries_res', term:1, success:true}
                        """)).endsWith("append-response 1 at 1/0", "append-response 1 at 2/0");
    }

    @Test
    void pairsARefusalWithTheOldestAppendWhateverItsTerm() throws IOException {
        assertThat(translate(ELECTION + """
                        > {type:'append_entries', term:1, prev_log_index:0, prev_log_term:0, entries:[{term:1}]}
                        > {type:'append_entries', term:2, prev_log_index:0, prev_log_term:0, entries:[{term:1},{term:2}]}
                        < {type:'append_entries_res', term:2, success:false}
                        < {type:'append_entries_res', term:2, success:true}
                        """)).endsWith("append-response 2 at 0/0 rejected", "append-response 2 at 2/0");
    }

    @Test
    void allowsForANodeThatIgnoresAppendsOfEarlierTerms() throws IOException {
        assertThat(translate(ELECTION + """
                        > {type:'append_entries', term:1, prev_log_index:0, prev_log_term:0, entries:[{term:1}]}
                        > {type:'append_entries', term:2, prev_log_index:1, prev_log_term:1, entries:[{term:2}]}
                        < {type:'append_entries_res', term:2, success:false}
                        > {type:'append_entries', term:2, prev_log_index:0, prev_log_term:0, entries:[{term:1}]}
                        < {type:'append_entries_res', term:2, success:true}
                        """)).endsWith("append-response 2 at 1/0");
    }

    @Test
    void pairsResponsesThatOvertakeEachOtherByTheirIndex() throws IOException {
        assertThat(translate(ELECTION + """
                        > {type:'append_entries', term:1, prev_log_index:0, prev_log_term:0, entries:[{term:1}]}
                        > {type:'append_entries', term:1, prev_log_index:2, prev_log_term:1, entries:[{term:1}]}
                        < {type:'append_entries_res', term:1, success:false}
                        < {type:'append_entries_res', term:1, success:true, match_index:1}
                        """)).endsWith("append-response 1 at 1/0");
    }

    @Test
    void pairsVotesThatOvertakeEachOtherByTheirTerm() throws IOException {
        assertThat(translate(ELECTION + """
                        > {type:'request_vote', term:2, last_log_index:0, last_log_term:0}
                        > {type:'request_vote', term:3, last_log_index:0, last_log_term:0}
                        < {type:'request_vote_res', term:3, vote_granted:false}
                        < {type:'request_vote_res', term:2, vote_granted:true}
                        """)).endsWith("vote-response 3 at 0/0 rejected", "vote-response 2 at 0/0");
    }

    @Test
    void learnsWhichFieldIdentifiesTheAppend() throws IOException {
        assertThat(translate(ELECTION + """
                        > {type:'append_entries', term:1, prev_log_index:0, prev_log_term:0, entries:[{term:1}]}
                        < {type:'append_entries_res', term:1, success:true, wanted:2}
                        > {type:'append_entries', term:1, prev_log_index:1, prev_log_term:1, entries:[{term:1}]}
                        > {type:'append_entries', term:1, prev_log_index:2, prev_log_term:1, entries:[{term:1}]}
                        < {type:'append_entries_res', term:1, success:true, wanted:4}
                        < {type:'append_entries_res', term:1, success:true, wanted:3}
                        """)).endsWith("append-response 1 at 3/0", "append-response 1 at 2/0");
    }

    @Test
    void saysWhichIndexesItHasChanged() throws IOException {
        RaftTranslator translator = new RaftTranslator(RaftVocabulary.COMMON);
        for (String body : List.of(
                "{type:'request_vote', term:1, last_log_index:1, last_log_term:0}",
                "{type:'append_entries', term:1, prev_log_index:1, prev_log_term:0, entries:[{term:1}]}",
                "{type:'append_entries', term:1, entries:[1,2,3,4], prev_log_index:-2, prev_log_term:1}")) {
            var unused = translator.sent("n0", "n1", new PeerBody(JSON.readTree(body), RaftVocabulary.COMMON));
        }

        assertThat(String.join("\n", translator.notes()))
                .contains("n0 sent prevLogIndex -2", "3 more\"],\"prev_log_index\":-2", "entry 1 has the index 2");
    }

    @Test
    void acceptsAPreVoteThatCarriesTheCurrentTerm() throws IOException {
        assertThat(translate("""
                        > {type:'pre_vote', term:0, last_log_index:0, last_log_term:0}
                        < {type:'pre_vote_res', term:0, vote_granted:true}
                        """ + ELECTION))
                .containsExactly("pre-vote 0 at 0/0", "pre-vote-response 0 at 0/0", MEANING.get(0), MEANING.get(1));
    }

    @Test
    void allowsForHeartbeatsWithoutAResponse() throws IOException {
        assertThat(translate(ELECTION + """
                        > {type:'append_entries', term:1, prev_log_index:0, prev_log_term:0, entries:[]}
                        > {type:'append_entries', term:1, prev_log_index:0, prev_log_term:0, entries:[{term:1}]}
                        < {type:'append_entries_res', term:1, success:true}
                        """)).endsWith("append-response 1 at 1/0");
    }

    @Test
    void namesTheFieldsToMap() throws IOException {
        String transcript = "> {type:'ask_vote', term:1, tip:0, tipEra:0}";

        assertThatThrownBy(() -> translate(transcript))
                .isInstanceOf(NotUnderstoodException.class)
                .hasMessageContainingAll("n0 sent", "ask_vote", "lastLogIndex = FIELD; lastLogTerm = FIELD")
                .hasMessageEndingWith("voteGranted = FIELD; prevLogIndex = FIELD; prevLogTerm = FIELD; entries = FIELD;"
                        + " leaderCommit = FIELD; success = FIELD");
        assertThat(translate(transcript, "lastLogIndex = tip # a comment", "last_log_term: tip_era"))
                .containsExactly("vote 1 at 0/0");
    }

    @Test
    void doesNotTakeAMisspelledMappingForAnOmittedZero() {
        String transcript = ELECTION + """
                > {type:'append_entries', term:1, prev_log_index:1, prev_log_term:1, decided:1}
                """;

        assertThatThrownBy(() -> translate(transcript, "leaderCommit = decidde"))
                .hasMessageEndingWith(": leaderCommit = FIELD");
    }

    @ParameterizedTest
    @ValueSource(strings = {"last_log_index", "prev_log_id"})
    void doesNotOverlookAnIndexWhoseNameSuggestsAnotherMeaning(String name) throws IOException {
        String transcript =
                ELECTION + "> {type:'append_entries', term:1, %s:1, prev_log_term:1, leader_commit:0}".formatted(name);

        assertThatThrownBy(() -> translate(transcript)).hasMessageContaining("line: prevLogIndex = FIELD; and,");
        assertThat(translate(transcript, "prevLogIndex = " + name)).endsWith("append 1 at 1/1");
        assertThat(translate(transcript, "Ignore = " + name)).endsWith("append 1 at 0/0");
    }

    @Test
    void doesNotBlameALeaderWhoseAcknowledgementsWereNotRecognized() throws IOException {
        String transcript = ELECTION + """
                > {type:'append_entries', term:1, prev_log_index:0, prev_log_term:0, entries:[{term:1}]}
                < {type:'append_entries_ok', term:1}
                > {type:'append_entries', term:1, prev_log_index:1, prev_log_term:1, leader_commit:1}
                """;

        assertThatThrownBy(() -> translate(transcript)).hasMessageContaining("success = FIELD (or append_entries_ok");
        assertThat(translate(transcript, "success = append_entries_ok")).isEqualTo(MEANING.subList(0, 5));
    }

    @Test
    void rejectsAnUnknownKeyInTheMapping() {
        assertThatThrownBy(() -> RaftVocabulary.parse("my.mapping", List.of("epoch = term")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("my.mapping", "epoch = term", "prevLogIndex");
    }

    private static List<String> translate(String transcript, String... mapping) throws IOException {
        RaftVocabulary vocabulary = RaftVocabulary.parse("mapping", List.of(mapping));
        RaftTranslator translator = new RaftTranslator(vocabulary);
        List<String> meaning = new ArrayList<>();
        for (String line : transcript.lines().toList()) {
            boolean out = line.startsWith(">");
            PeerBody body = new PeerBody(JSON.readTree(line.substring(1)), vocabulary);
            translator.sent(out ? "n0" : "n1", out ? "n1" : "n0", body).ifPresent(message -> {
                translator.delivered(message, body.text("msgid"));
                meaning.add(describe(message));
            });
        }
        return meaning;
    }

    private static String describe(RaftMessage message) {
        return message.type().id() + " " + message.term() + " at " + message.index() + "/" + message.logTerm()
                + (message.entries().isEmpty() ? "" : " +" + message.entries().size())
                + (message.commit() == 0 ? "" : " commit " + message.commit())
                + (message.rejected() ? " rejected" : "");
    }
}
