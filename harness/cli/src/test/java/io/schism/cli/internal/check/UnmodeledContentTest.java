package io.schism.cli.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@code check} models each field and operation of an imported history, or is unknown and names it. */
class UnmodeledContentTest {
    @TempDir
    Path directory;

    private static void assertCheck(Path path, String options, int exit, String text) {
        List<String> arguments = new ArrayList<>(List.of("check", path.toString()));
        if (options != null) {
            arguments.addAll(List.of(options.split(" ")));
        }
        CommandRun run = CommandRun.of(arguments.toArray(new String[0]));
        assertThat(run.exit()).as(run.out() + run.err()).isEqualTo(exit);
        assertThat(run.out() + run.err()).contains(text);
    }

    private Path file(String name, CharSequence text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        return Files.writeString(directory.resolve(name), text);
    }

    /** Converts sequential calls, each written as {@code process f argument -> type result}, to EDN. */
    private Path edn(String calls) throws IOException {
        StringBuilder history = new StringBuilder();
        for (String call : calls.split("; ")) {
            String[] request = call.split(" -> ")[0].split(" ", 3);
            String[] response = call.split(" -> ")[1].split(" ", 2);
            String line = "{:process " + request[0] + " :f :" + request[1] + " :type :%s :value %s}\n";
            history.append(line.formatted("invoke", request[2]))
                    .append(line.formatted(response[0], response.length > 1 ? response[1] : request[2]));
        }
        return file("history.edn", history);
    }

    /** Converts sequential calls, each written as {@code input -> output} with unquoted field names, to rows. */
    private static String rows(String calls) {
        StringBuilder rows = new StringBuilder();
        int client = 0;
        for (String call : calls.split("; ")) {
            String[] parts = call.replaceAll("(\\w+):(?! )", "\"$1\":").split(" -> ");
            client++;
            rows.append("{\"ClientId\":%d,\"Input\":{%s},\"Call\":%d,\"Output\":%s,\"Return\":%d}\n"
                    .formatted(client, parts[0], client * 10, parts[1], client * 10 + 5));
        }
        return rows.toString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            porcupine/two-puts-at-version-0.json           | 1 | MIT 6.5840
            porcupine/rejected-put-is-read.json            | 1 | MIT 6.5840
            porcupine/versioned-puts.json                  | 0 | MIT 6.5840
            consumer-subscribes-again.edn                  | 0 | kafka
            etcd-robustness/compacted-without-a-compaction | 1 | no request had compacted revision 2
            """)
    void agreesWithTheToolThatDefinesTheFormat(String name, int exit, String text) {
        assertCheck(Path.of("src/test/resources/histories", name), null, exit, text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Op:1,Value:"b",Version:0 -> {Err:"ErrVersion"}; Op:0 -> {Value:"a",Version:1,Err:"OK"} | 0
            Op:1,Value:"b",Version:1 -> {Err:"ErrVersion"}; Op:0 -> {Value:"a",Version:1,Err:"OK"} | 1
            Op:1,Value:"b",Version:5 -> {Err:"ErrNoKey"}; Op:0 -> {Value:"a",Version:1,Err:"OK"} | 1
            Op:1,Key:"x",Value:"b",Version:5 -> {Err:"ErrNoKey"}; Op:0,Key:"x" -> {Value:"",Version:0,Err:"ErrNoKey"} | 0
            Op:1,Value:"b",Version:1 -> {Err:"ErrMaybe"}; Op:0 -> {Value:"b",Version:2,Err:"OK"} | 0
            Op:1,Value:"b",Version:0 -> {Err:"ErrMaybe"}; Op:0 -> {Value:"a",Version:1,Err:"OK"} | 0
            Op:1,Value:"b",Version:0 -> {Err:"ErrMaybe"}; Op:0 -> {Value:"b",Version:2,Err:"OK"} | 1
            Op:1,Value:"b",Version:1 -> {Err:"ErrMaybe"}; Op:0 -> {Value:"a",Version:1,Err:"OK"} | 1
            Op:1,Value:"b",Version:1 -> {Err:"timeout"}; Op:0 -> {Value:"a",Version:1}; Op:0 -> {Value:"b",Version:2} | 0
            Op:0 -> {Value:"a",Version:7,Err:"OK"} | 1
            Op:0 -> {Value:"",Version:0,Err:"ErrNoKey"} | 1
            """)
    void modelsVersionedPuts(String calls, int exit) throws IOException {
        String history = rows("Op:1,Value:\"a\",Version:0 -> {Err:\"OK\"}; " + calls);
        history = history.replaceAll("(\"Op\":\\d)(?!,\"Key\")", "$1,\"Key\":\"k\"");
        assertCheck(file("rows.json", history), null, exit, "versioned-register");
    }

    /** The calls follow a put of "a". */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Op:0 -> {}                                                   | 2 | the get (row 2) has no result
            Op:0 -> {Value:"a"}; Op:0 -> {}                              | 2 | an absent field is zero
            Op:0,Key:"x" -> {Value:""}; Op:0 -> {}                       | 2 | the get (row 3) has no result
            Op:0 -> {}; Op:0 -> {Value:""}                               | 1 | invalid
            Op:0 -> ABSENT                                               | 2 | the get (row 2) has no result
            Op:1 -> {}; Op:0 -> {Value:""}                               | 2 | the put (row 2) has no value
            Op:1 -> {}; Op:0,Value:"" -> {Value:"b"}                     | 2 | the put (row 2) has no value
            Op:"cas",Old:"x",New:"b" -> ABSENT                           | 2 | the cas (row 2) has no result
            Op:1 -> {}; Op:0 -> {Value:"b"}                              | 2 | the put (operation 2) has no value
            Op:0 -> {}; Op:1,Value:"b" -> {}; Op:0 -> {Value:"a"}        | 1 | Stale read
            Op:"cas",Old:"a",New:"b" -> {Ok:true}; Op:"cas",Old:"a",New:"c" -> {}  | 0 | valid
            Op:"cas",Old:"a",New:"b" -> {Ok:true}; Op:"cas",Old:"b",New:"c" -> {}  | 2 | the cas (operation 5) has no value
            Op:"cas",Old:"x",New:"b" -> {Ok:false}; Op:"cas",Old:"x",New:"c" -> {} | 2 | the cas (row 3) has no result
            """)
    void absentFieldOfARowIsZeroOnlyIfTheFileOmitsZeros(String calls, int exit, String text) throws IOException {
        String history = rows("Op:1,Value:\"a\" -> {}; " + calls).replace("\"Output\":ABSENT,", "");
        assertCheck(file("rows.json", history), null, exit, text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Op:1,Key:"x",Value:"a" -> {Value:""}; Op:0,Key:"x" -> {}                             | the get (row 2) has no result
            Op:1,Value:"a" -> {Value:""}; Op:0,Key:"x" -> {Value:"a"}                            | the put (row 1) has no key
            Op:1,Value:"a" -> {Value:""}; Op:"cas",New:"b" -> {Ok:true}                          | the cas (row 2) has no expected
            Op:1,Value:"a",Version:0 -> {Err:"OK"}; Op:1,Value:"b",Version:0 -> {}               | the put (row 2) has no result
            Op:1,Value:"a",Version:0 -> {Err:"OK"}; Op:1,Value:"b" -> {Err:"OK"}                 | the put (row 2) has no version
            Op:1,Value:"a",Version:0 -> {Err:"OK"}; Op:0 -> {Version:1,Err:"OK"}                 | the get (row 2) has no result
            """)
    void absentFieldOfARowIsUnknownIfAnyRowSpellsAZero(String calls, String text) throws IOException {
        assertCheck(file("rows.json", rows(calls)), null, 2, text);
    }

    @Test
    void readWithAResultButNoReturnTimeIsNotPending() throws IOException {
        String history = rows("Op:1,Value:\"a\" -> {}; Op:0 -> {Value:\"b\"}").replace(",\"Return\":25", "");

        assertCheck(file("rows.json", history), null, 2, "the get (row 2) has no return");
    }

    @ParameterizedTest
    @ValueSource(strings = {":ok\t:read\t2", "0\t:read\t2", "0\t:ok\t[1 2]"})
    void incompleteLineOfATextHistoryIsNotSkipped(String line) throws IOException {
        String history = "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n0\t:invoke\t:read\tnil\n" + line + "\n";

        assertCheck(file("history.txt", history), null, 64, "the operation is incomplete");
    }

    @Test
    void returnEventWithoutAValueHasNoResult() throws IOException {
        String events = """
                {"ClientId":0,"Kind":false,"Id":0,"Value":{"Op":1,"Value":"a"}}
                {"ClientId":0,"Kind":true,"Id":0}
                {"ClientId":0,"Kind":false,"Id":1,"Value":{"Op":0}}
                {"ClientId":0,"Kind":true,"Id":1%s}
                """;

        assertCheck(file("events.json", events.formatted("")), null, 2, "the get (row 2) has no result");
        assertCheck(file("events.json", events.formatted(",\"Value\":null")), null, 1, "Stale read");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 enqueue 1 -> ok; 0 drain nil -> ok ABSENT                                | 2 | the drain (operation 3) has no value
            0 enqueue 1 -> ok; 0 enqueue 2 -> ok; 0 dequeue 1 -> ok 1; 0 drain ABSENT -> ok ABSENT | 2 | the drain (operation 7) has no value
            0 add 1 -> ok; 0 read ABSENT -> ok [1]; 0 read ABSENT -> ok ABSENT          | 2 | the read (operation 5) has no value
            0 txn [[:append,:x,1]] -> ok; 0 txn [[:r,:x,nil]] -> ok ABSENT              | 2 | the txn (operation 3) has no value
            0 txn [[:append,:x,1]] -> ok ABSENT; 0 txn [[:r,:x,nil]] -> ok [[:r,:x,[]]] | 1 | invalid
            """)
    void absentCollectionIsUnknown(String calls, int exit, String text) throws IOException {
        String history = Files.readString(edn(calls)).replace(" :value ABSENT", "");

        assertCheck(file("history.edn", history), null, exit, text);
    }

    @Test
    void invocationWithoutAKeyHasThatOfItsCompletion() throws IOException {
        assertCheck(file("history.jsonl", """
                {"process":0,"type":"invoke","f":"write","value":1}
                {"process":0,"type":"ok","f":"write","key":"x","value":1}
                {"process":0,"type":"invoke","f":"read","key":"x","value":null}
                {"process":0,"type":"ok","f":"read","key":"x","value":1}
                """), null, 0, "valid");
    }

    /** The calls follow a write of 1. A file that omits nulls has no other way to record that a read returned null. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 read nil -> ok ABSENT                                | 2 | the read (operation 3) has no value
            0 read nil -> ok ABSENT; 0 read nil -> ok 1            | 2 | add --ignore read.value
            0 read nil -> ok ABSENT; 0 read nil -> ok nil          | 1 | invalid
            0 read ABSENT -> ok ABSENT                             | 2 | has no value
            0 read ABSENT -> ok ABSENT; 0 read ABSENT -> ok 1      | 2 | Assumed that an absent result is null
            """)
    void absentResultIsNullOnlyIfTheFileOmitsNulls(String calls, int exit, String text) throws IOException {
        String edn = Files.readString(edn("0 write 1 -> ok; " + calls)).replace(" :value ABSENT", "");
        String json = edn.replaceAll(":(read|write|invoke|ok)\\b", "\"$1\"")
                .replaceAll(":(\\w+) ", ",\"$1\":")
                .replace("{,", "{")
                .replace("nil", "null");

        assertCheck(file("history.edn", edn), null, exit, text);
        assertCheck(file("history.jsonl", json), null, exit, text);
    }

    /** The calls lie between a put and a get of "a". */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Op:1,Value:"a",RequestId:7,Seq:1 -> {LeaderId:2} | | 0 | valid
            Op:1,Value:"a",IfRevision:0 -> {} | | 2 | the field IfRevision (row 2)
            Op:1,Value:"a",IfRevision:0 -> {} | --ignore IfRevision | 0 | Ignored on request
            Op:1,Value:"b",LeaseId:3 -> {} | | 2 | add --ignore LeaseId
            Op:1,Value:"b",LeaseId:3 -> {} | --ignore LeaseId | 1 | Stale read
            Op:1,Value:"a",Expected:"" -> {} | | 2 | the field Expected
            Op:1,Value:"b" -> {Applied:false} | | 2 | the field Applied
            Op:1,Value:"b" -> {Ok:false} | | 2 | ok=false of put
            Op:1,Value:"a" -> {Value:"z"} | | 2 | the result of put
            Op:0 -> {Value:"a",Revision:0} | | 2 | the field Revision
            Op:0 -> {Err:"ErrExpired"} | | 2 | ErrExpired
            Op:0 -> {Err:"ErrExpired"} | --ignore errors | 0 | ErrExpired
            Op:0 -> {Err:"ErrExpired"}; Op:1,Value:"b" -> {} | | 1 | Stale read
            Op:"cas",Old:"x",New:"b" -> {Ok:false} | | 0 | valid
            Op:"cas",Old:"a",New:"b" -> {Ok:false} | | 1 | invalid
            Op:"delete" -> {Found:false} | | 2 | the field Found
            Op:3,Value:"b" -> {Value:"a"} | | 2 | 3 is not an operation
            """)
    void namesWhatARowLeavesUninterpreted(String calls, String options, int exit, String text) throws IOException {
        String history = rows("Op:1,Value:\"a\" -> {}; " + calls + "; Op:0 -> {Value:\"a\"}");
        assertCheck(file("rows.json", history), options, exit, text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 write 1 :ttl 5 -> ok; 0 read nil -> ok nil | | 2 | the field ttl (operation 0)
            0 write 1 :ttl 5 -> ok; 0 read nil -> ok nil | --ignore ttl | 1 | Ignored on request
            0 write 1 -> ok 1 :position 4; 0 read nil -> ok 1 | --model register | 2 | the field position
            0 write 1 -> ok 1 :debug {:a 1}; 0 write 2 -> fail 2 :code 7; 0 read nil -> ok 1 | | 0 | valid
            0 write 1 -> ok; 0 cas [2 3] -> ok false; 0 read nil -> ok 1 | --workload lin-kv | 2 | the result of cas
            0 add 1 -> ok 7; 0 read nil -> ok 1 | | 2 | --ignore add.result
            0 add 1 -> ok 7; 0 read nil -> ok 1 | --workload counter | 2 | the result of add
            0 acquire :a -> ok; 1 acquire :b -> ok | | 2 | the argument of acquire
            0 transfer {:from 0 :to 1 :amount 1 :fee 1} -> ok; 0 read nil -> ok {0 1, 1 1} | | 2 | the field fee
            0 add 1 -> ok; 0 clear nil -> ok; 0 read nil -> ok [1] | --model set-full | 2 | clear is not an operation
            0 add 1 -> ok; 0 clear nil -> fail; 0 read nil -> ok [1] | --model set-full | 0 | valid
            0 add 1 -> ok; 0 ping nil -> ok; 0 read nil -> ok [1] | --ignore ping | 0 | the operation ping
            0 generate nil -> ok 1; 0 reset nil -> ok; 0 generate nil -> ok 1 | --model unique-ids | 2 | reset
            0 generate nil -> ok 1; 0 generate nil -> ok 1; 0 reset nil -> ok | --model unique-ids | 1 | invalid
            0 txn [[:w 1 1]] -> ok; 0 txn [[:del 1 1]] -> ok; 0 txn [[:r 1 1]] -> ok | --model long-fork | 2 | del
            0 add 1 :key 1 -> ok; 0 read :final :key 2 -> ok [] | --workload g-set | 2 | more than one key
            """)
    void namesWhatAJepsenHistoryHasBeyondTheModel(String calls, String options, int exit, String text)
            throws IOException {
        assertCheck(edn(calls), options, exit, text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            register cas-register kv monotonic monotonic-session lin-kv | 0 write 1 -> ok; 0 read nil -> ok 1
            set set-full final-set g-set broadcast cache | 0 add 1 -> ok; 0 read nil -> ok [1]
            counter counter-bounds g-counter pn-counter | 0 add 1 -> ok; 0 read nil -> ok 1
            fifo-queue unordered-queue total-queue queue | 0 enqueue 1 -> ok; 0 dequeue nil -> ok 1
            rw-register long-fork wr txn-rw-register | 0 txn [[:w 1 1]] -> ok; 0 txn [[:r 1 1]] -> ok
            list-append append txn-list-append | 0 txn [[:append 1 1]] -> ok; 0 txn [[:r 1 [1]]] -> ok
            multi-register | 0 txn [[:write 1 1] [:read 1 1]] -> ok
            versioned-register | 0 write [nil 1] -> ok [1 1]; 0 read nil -> ok [1 1]
            mutex lock | 0 acquire nil -> ok; 0 release nil -> ok; 1 acquire nil -> ok
            fencing lock-fenced | 0 acquire nil -> ok 1; 0 use {:token 1} -> ok; 0 release nil -> ok; 1 acquire nil -> ok 2
            election | 0 observe nil -> ok {:term 1 :leader :a}
            bank | 0 read nil -> ok {0 5, 1 5}
            unique-ids | 0 generate nil -> ok 1; 0 generate nil -> ok 2
            echo | 0 echo 1 -> ok
            kafka | 0 send [[:send 1 7]] -> ok [[:send 1 [0 7]]]; 0 poll [[:poll]] -> ok [[:poll {1 [[0 7]]}]]
            """)
    void noCheckerIgnoresAnOperation(String names, String calls) throws IOException {
        for (String name : names.split(" ")) {
            for (String option : List.of("--model ", "--workload ")) {
                assertCheck(edn(calls), option + name, 0, "valid");
                assertCheck(edn("5 truncate 1 -> ok; " + calls), option + name, 2, "truncate");
            }
        }
    }

    @Test
    void findsAFieldAtTheEndOfAStreamedHistory() throws IOException {
        String calls = """
                {"process":0,"type":"invoke","f":"write","value":1}
                {"process":0,"type":"ok","f":"write","value":1}
                {"process":0,"type":"invoke","f":"read"}
                {"process":0,"type":"ok","f":"read","value":1}
                """;
        Path history = file(
                "long.jsonl",
                calls.repeat(2_000)
                        + calls.replace("\"read\"}", "\"read\",\"at\":3}")
                        + calls.replace("write", "ping"));

        assertCheck(history, "--model register --ignore ping", 2, "the field at (operation 8002)");
        assertCheck(history, "--model register --ignore at,ping", 0, "the operation ping");
        assertCheck(Path.of("src/test/resources/recorded-run"), "--ignore read", 64, "is a run directory");
    }

    /** Process 1 has polled offset 0 of three. {@code <n>} is a poll that returns offset n. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 assign [1 2] -> ok; 1 poll <1> | 0 | valid
            1 assign [1 2] -> ok; 1 poll <2> | 1 | poll-skip
            1 assign [1 2] -> ok; 1 poll <0> | 1 | nonmonotonic-poll
            1 assign [2] -> fail; 1 poll <2> | 1 | poll-skip
            1 assign [2] -> info; 1 poll <2> | 0 | valid
            1 assign [1] :seek-to-beginning? true -> ok; 1 poll <0> | 0 | valid
            1 crash nil -> info; 1 debug-topic-partitions [1] -> ok; 1 poll <0> | 0 | valid
            1 subscribe [1] -> ok; 1 poll <2> | 2 | a rebalance may explain
            1 subscribe [1] -> ok; 1 poll <2> :rebalance-log [{:keys [1]}] | 0 | valid
            2 subscribe [1] -> ok; 2 poll [[:poll]] -> ok [[:poll {1 [[0 0] [2 2]]}]] | 1 | poll-skip
            1 txn [[:poll]] -> fail [[:poll {1 [[1 1]]}]]; 1 poll <1> | 0 | valid
            1 txn [[:poll]] -> fail [[:poll {1 [[2 2]]}]] | 1 | poll-skip
            1 txn [[:seek 1 2]] -> ok; 1 poll <2> | 2 | seek
            1 seek [1 2] -> ok; 1 poll <2> | 2 | seek
            2 poll <3> | 2 | no send of message 3
            2 send [[:send 1 3] [:send 1 4]] -> ok [[:send 1 [3 3]] [:send 1 [4 4]]]; 2 poll <4> | 1 | lost-write
            2 send [[:send 1 3] [:send 1 4]] -> info [[:send 1 [3 3]] [:send 1 4]]; 3 poll <4> | 1 | lost-write
            2 send [[:send 1 3]] -> info [[:send 1 [0 3]]] | 0 | valid
            2 send [[:send 1 4] [:send 1 3]] -> ok; 2 poll <3>; 2 poll <4> | 1 | nonmonotonic-send
            2 txn [[:send 1 3] [:poll]] -> ok [[:send 1 [3 3]] [:poll {1 [[3 3]]}]] | 1 | precommitted-read
            """)
    void modelsKafkaConsumers(String calls, int exit, String text) throws IOException {
        String history =
                "0 send [[:send 1 0] [:send 1 1] [:send 1 2]] -> ok; 9 poll <0>; 9 poll <1>; 9 poll <2>; 1 poll <0>; "
                        + calls;
        assertCheck(edn(history.replaceAll("<(\\d)>", "[[:poll]] -> ok [[:poll {1 [[$1 $1]]}]]")), null, exit, text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}           | 0 | valid
            {:x [[0 1]]} | 1 | [G1c]
            {:z [[0 3]]} | 1 | [G1c-realtime]
            """)
    void detectsCyclesOfKafkaTransactions(String polled, int exit, String text) throws IOException {
        String history = """
                0 :invoke :txn [[:send :x 1] [:poll]]
                1 :invoke :txn [[:send :y 2] [:poll]]
                0 :ok :txn [[:send :x [0 1]] [:poll {:y [[0 2]]}]]
                2 :invoke :send [[:send :z 3]]
                2 :ok :send [[:send :z [0 3]]]
                1 :ok :txn [[:send :y [0 2]] [:poll %s]]
                3 :invoke :poll [[:poll]]
                3 :ok :poll [[:poll {:x [[0 1]], :z [[0 3]]}]]
                """;
        assertCheck(file("history.txt", history.formatted(polled)), null, exit, text);
    }

    /** The calls follow puts at revisions 2 and 3. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            compact 2 -> DONE; compact 2 -> COMPACTED; compact 3 -> DONE; compact 4 -> FUTURE | 0 | valid
            compact 3 -> {Error:"timeout"}; compact 2 -> COMPACTED | 0 | valid
            compact 2 -> DONE; compact 3 -> COMPACTED | 1 | no request had compacted revision 3
            compact 2 -> COMPACTED; compact 3 -> DONE | 1 | no request had compacted revision 2
            compact 2 -> DONE; compact 2 -> DONE | 1 | another compaction
            compact 3 -> DONE; compact 2 -> DONE | 1 | compacted to revision 3
            compact 4 -> DONE | 1 | had not reached revision 4
            compact 3 -> FUTURE | 1 | had reached revision 3
            compact 2 -> DONE; get 2 -> FIRST | 0 | valid
            compact 3 -> DONE; get 2 -> FIRST | 1 | compacted to revision 3
            compact 3 -> DONE; get 2 -> COMPACTED | 0 | valid
            compact 2 -> DONE; get 2 -> COMPACTED | 1 | no request had compacted revision 2
            get 0 -> COMPACTED | 1 | names no revision
            get 0 -> {ClientError:"permission denied"} | 2 | permission denied
            put 3 -> {Txn:{Failure:true,Results:[{}]},Revision:4} | 1 | has no comparison
            put 3 -> {Txn:{Results:[{},{}]},Revision:4} | 1 | 2 results for 1 step
            put 3 -> {Persisted:true} | 2 | the field Persisted
            Type:"range",Range:{Start:"k",MaxModRevision:2} -> {Range:{},Revision:3} | 2 | the field MaxModRevision
            Type:"txn",Txn:{OperationsOnSuccess:[{Type:"put-operation",Put:{Key:"k",Value:{}}}]} -> {Txn:{Results:[{}]},Revision:4} | 2 | the field Value (Put
            Type:"merge" -> {} | 2 | the type merge
            Type:"defragment",Defragment:{} -> {Defragment:{},Revision:-1} | 0 | valid
            """)
    void modelsCompactionsInEtcdReports(String calls, int exit, String text) throws IOException {
        String history = ("get 0 -> {Range:{},Revision:1}; put 1 -> {Txn:{Results:[{}]},Revision:2}; "
                        + "put 2 -> {Txn:{Results:[{}]},Revision:3}; " + calls)
                .replaceAll(
                        "put (\\d)",
                        "Type:\"txn\",Txn:{OperationsOnSuccess:[{Type:\"put-operation\",Put:{Key:\"k\",Value:{Value:\"$1\"}}}]}")
                .replaceAll("get (\\d)", "Type:\"range\",Range:{Start:\"k\",Revision:$1}")
                .replaceAll("compact (\\d)", "Type:\"compact\",Compact:{Revision:$1}")
                .replace("DONE", "{Compact:{},Revision:-1}")
                .replace("FIRST", "{Range:{KVs:[{Key:\"k\",Value:{Value:\"1\"},ModRevision:2}],Count:1},Revision:3}")
                .replace("COMPACTED", "{ClientError:\"mvcc: required revision has been compacted\"}")
                .replace("FUTURE", "{ClientError:\"mvcc: required revision is a future revision\"}");
        assertCheck(file("operations.json", rows(history)), null, exit, text);
    }

    @Test
    void readsEveryClientOfAnEtcdReport() throws IOException {
        String read = rows("Type:\"range\",Range:{Start:\"k\"} -> {Range:{},Revision:1}");
        file("client-1/operations.json", read);
        file("client-2/operations.json", read.replace("\"ClientId\":1", "\"Shard\":1,\"ClientId\":2"));

        assertCheck(directory, null, 2, "the field Shard");
    }

    @Test
    void isUnknownWhenAGetReportsAMissingKeyBesideAValue() throws IOException {
        String history =
                rows("Op:1,Value:\"a\",Version:0 -> {Err:\"OK\"}; Op:0 -> {Value:\"a\",Version:1,Err:\"ErrNoKey\"}");

        assertCheck(file("rows.json", history), null, 2, "beside a result");
    }
}
