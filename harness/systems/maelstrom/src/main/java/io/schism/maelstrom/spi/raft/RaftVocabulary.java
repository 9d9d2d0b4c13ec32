package io.schism.maelstrom.spi.raft;

import static java.util.stream.Collectors.joining;

import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.UsageException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The names that a node may give to Raft's messages and fields: the common ones, and those of a mapping file. Case and
 * punctuation do not matter, so {@code prevLogIndex} also stands for {@code prev_log_index}. Immutable.
 */
public final class RaftVocabulary {
    /** The common names alone. */
    public static final RaftVocabulary COMMON = new RaftVocabulary(Map.of());

    private static final Pattern PUNCTUATION = Pattern.compile("[^\\p{L}\\p{N}]");

    private final Map<MappingKey, List<String>> mapped;

    /** A key of the mapping file: a message type, or a field as figure 2 of the Raft paper calls it. */
    enum MappingKey {
        REQUEST_VOTE("RequestVote", ""),
        REQUEST_VOTE_RESPONSE("RequestVoteResponse", ""),
        APPEND_ENTRIES("AppendEntries", ""),
        APPEND_ENTRIES_RESPONSE("AppendEntriesResponse", ""),
        IGNORE("Ignore", ""),
        TERM(
                "term",
                "{current,cur,curr,c,cand,candidate,l,leader,follower,voter,sender,node,my}term term{id,number,num}"),
        LAST_LOG_INDEX(
                "lastLogIndex", "{,c,cand,candidate}{lastlog,last,log,lastentry}{index,idx,length,len,size} last"),
        LAST_LOG_TERM("lastLogTerm", "{,c,cand,candidate}{lastlog,last,log,lastentry}term"),
        VOTE_GRANTED("voteGranted", "{,is}granted grant grantvote grantedvote voted vote"),
        PREV_LOG_INDEX("prevLogIndex", "{prev,previous,prefix}{log,,entry}{index,idx,length,len,size} prev"),
        PREV_LOG_TERM("prevLogTerm", "{prev,previous,prefix}{log,,entry}term"),
        ENTRIES("entries", "logentries newentries {,log}suffix logs log entry"),
        LEADER_COMMIT("leaderCommit", "{leader,}{commit,committed}{index,idx,length,len,}"),
        SUCCESS("success", "ok succeeded successful succ accepted accept result"),
        MATCH_INDEX("matchIndex", "{match,matched,ack,acked}{index,idx,length,len,}");

        final String id;

        @SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
        private final List<String> common;

        MappingKey(String id, String synonyms) {
            this.id = id;
            this.common = synonyms.isEmpty()
                    ? List.of()
                    : Stream.of((normalize(id) + " " + synonyms).split(" "))
                            .flatMap(MappingKey::expand)
                            .distinct()
                            .toList();
        }

        /** Expands braces as a shell does: {@code {,c}term} stands for {@code term} and {@code cterm}. */
        private static Stream<String> expand(String name) {
            int open = name.indexOf('{');
            int close = name.indexOf('}');
            return open < 0
                    ? Stream.of(name)
                    : Stream.of(name.substring(open + 1, close).split(",", -1))
                            .flatMap(part -> expand(name.substring(0, open) + part + name.substring(close + 1)));
        }
    }

    private RaftVocabulary(Map<MappingKey, List<String>> mapped) {
        this.mapped = mapped;
    }

    /**
     * Reads a mapping file.
     *
     * @throws io.schism.base.InputException if it cannot be read or has a mistake
     */
    public static RaftVocabulary read(Path file) {
        return parse(file.toString(), TextFiles.read(file).lines().toList());
    }

    /** Parses lines such as {@code term = epoch, era}. A {@code #} starts a comment. */
    static RaftVocabulary parse(String source, List<String> lines) {
        Map<MappingKey, List<String>> mapped = new EnumMap<>(MappingKey.class);
        for (String line : lines) {
            String text = line.replaceFirst("#.*", "").strip();
            if (text.isEmpty()) {
                continue;
            }
            String[] sides = text.split("[=:]", 2);
            MappingKey key = Stream.of(MappingKey.values())
                    .filter(known -> normalize(known.id).equals(normalize(sides[0])))
                    .filter(known -> sides.length == 2 && !sides[1].isBlank())
                    .findFirst()
                    .orElseThrow(() -> new UsageException(source + ": \"" + text
                            + "\" must be KEY = YOUR_NAME, where KEY is one of "
                            + Stream.of(MappingKey.values())
                                    .map(known -> known.id)
                                    .collect(joining(", "))));
            Stream.of(sides[1].split(","))
                    .map(RaftVocabulary::normalize)
                    .forEach(mapped.computeIfAbsent(key, first -> new ArrayList<>())::add);
        }
        return new RaftVocabulary(mapped);
    }

    static String normalize(String name) {
        return PUNCTUATION.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
    }

    /** Returns the normalized names of a key, the likeliest first. A mapping replaces the common ones. */
    List<String> names(MappingKey key) {
        return mapped.getOrDefault(key, key.common);
    }

    boolean maps(MappingKey key) {
        return mapped.containsKey(key);
    }

    boolean hasMapping() {
        return !mapped.isEmpty();
    }
}
