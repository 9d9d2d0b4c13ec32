package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Guarantee;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreChecker;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.CheckedRun;
import io.schism.etcd.spi.settings.EtcdIssue;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.verdict.Failure;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that each bug of kine and of the gRPC proxy gets its own label, and that similar violations get none. */
class ServerRecognitionTest {
    private static final String CREATED = """
            0 invoke put {"key":"a","value":"x"}
            0 ok put {"at":2}
            9 invoke changes {"from":1}
            9 ok changes {"at":2,"changes":[["a",2,"x",1,2]]}
            """;
    private static final String UPDATED = """
            9 invoke changes {"from":3}
            9 ok changes {"at":3,"changes":[["a",3,"y",2,2]]}
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    put | {"key":"a","value":"z"} | {"at":2} | false | ''
                    txn | {"if":[["a","modified","=",2]],"then":[["put",{"key":"b","value":"y"}]]} | {"at":3,"succeeded":true,"responses":[{}]} | true | kine-txn-wrong-key
                    txn | {"if":[["a","modified","=",2]],"then":[["put",{"key":"a","value":"y","previous":true}]]} | {"at":3,"succeeded":true,"responses":[{}]} | true | kine-txn-prev-kv
                    txn | {"if":[["b","modified","=",0]],"then":[["delete",{"key":"b"}]]} | {"at":2,"succeeded":false} | false | kine-delete-missing-key
                    txn | {"if":[["a","modified","=",2]],"then":[["delete",{"key":"a"}]]} | {"at":2,"succeeded":false} | false | ''
                    txn | {"if":[["a","modified","=",1]],"then":[["put",{"key":"a","value":"y"}]]} | {"at":3,"succeeded":true,"responses":[{}]} | true | ''
                    txn | {"then":[["get",{"key":"a"}],["delete",{"key":"a"}]]} | {"at":2,"succeeded":false} | false | kine-unguarded-delete
                    txn | {"then":[["get",{"key":"a"}]]} | {"at":2,"succeeded":false} | false | ''
                    txn | {"if":[["b","modified","=",0]],"then":[["put",{"key":"b","value":"y"}]]} | {"at":2,"succeeded":false} | false | kine-stale-revision
                    txn | {"if":[["a","modified","=",2]],"then":[["put",{"key":"a","value":"y"}]]} | {"at":2,"succeeded":false} | false | ''
                    changes | {"key":"a","from":2,"only":"deletes"} | {"at":2,"changes":[["a",2,"x",1,2]]} | false | kine-watch-filters-ignored
            changes | {"key":"a","from":2,"only":"puts"} | {"at":2,"changes":[["a",2,"z",1,2]]} | false | ''
            changes | {"key":"b","from":2,"only":"deletes"} | {"at":2,"changes":[["a",2,"x",1,2]]} | false | ''
                    changes | {"key":"b","from":2} | {"at":2,"changes":[["a",2,"x",1,2]]} | false | ''
                    get | {"key":"a"} | {"at":2,"count":0} | false | ''
                    changes | {"key":"a","from":2} | {"at":2} | false | ''
            """)
    void labelsOnlyTheViolationsThatABugOfKineExplains(
            String f, String request, String response, boolean writes, String bug) {
        String call = "1 invoke " + f + " " + request + "\n1 ok " + f + " " + response + "\n";

        assertThat(bugs("kine", Map.of("version", "0.17.8"), CREATED + call + (writes ? UPDATED : "")))
                .containsOnly(bug);
    }

    @ParameterizedTest
    @CsvSource({"a, y, kine-txn-wrong-key", "a, z, ''", "c, y, ''"})
    void blamesAnIndeterminateTransactionOnlyForItsOwnKeysAndValue(String guarded, String value, String bug) {
        String txn = """
                txn {"if":[["%s","modified","=",2]],"then":[["put",{"key":"b","value":"%s"}]]}
                """.formatted(guarded, value);

        assertThat(bugs("kine", Map.of("version", "0.17.8"), CREATED + "1 invoke " + txn + "1 info " + txn + UPDATED))
                .containsOnly(bug);
    }

    @ParameterizedTest
    @CsvSource({
        "0.17.8, a, kine-lost-put",
        "0.17.8, b, ''",
        "0.17.7, a, ''",
        "0.17.9, a, kine-lost-put",
        "0.17.9, b, ''"
    })
    void labelsALostPutOnlyInAnAffectedReleaseAndIfItRacedOnItsKey(String version, String key, String bug) {
        String lostPut = "1 invoke put {\"key\":\"" + key + "\",\"value\":\"z\"}\n";

        assertThat(bugs("kine", Map.of("version", version), lostPut + CREATED + "1 ok put {\"at\":2}\n"))
                .containsOnly(bug);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            txn | {"if":[["a","modified","=",2]]} | ok | {"at":1,"succeeded":false} | etcd-stale-empty-txn
            txn | {"if":[["a","modified","=",2]],"then":[["get",{"key":"a"}]]} | ok | {"at":1,"succeeded":false} | ''
            txn | {"if":[["a","modified","=",2]]} | ok | {"at":2,"succeeded":false} | ''
            changes | {"key":"a","from":2} | info | {"misshapen":"x","defect":"progress-before-confirmation"} | etcd-early-progress
            changes | {"key":"a","from":2} | info | {"misshapen":"x"} | ''
            """)
    void labelsOnlyTheViolationsThatABugOfEtcdExplains(
            String f, String request, String type, String response, String bug) {
        String call = "1 invoke " + f + " " + request + "\n1 " + type + " " + f + " " + response + "\n";
        assertThat(bugs("etcd", Map.of("version", "3.7.5"), CREATED + call)).containsOnly(bug);
    }

    @ParameterizedTest
    @CsvSource({"3.7.5", "3.8.0-alpha.0"})
    void doesNotListADetectedBugAsNotTested(String version) {
        String call = """
                1 invoke txn {"if":[["a","modified","=",2]]}
                1 ok txn {"at":1,"succeeded":false}
                """;
        List<Guarantee> avoided = EtcdIssue.avoided("store", Set.of());

        assertThat(verdict("etcd", Map.of("version", version), CREATED + call, avoided)
                        .observed()
                        .avoided())
                .filteredOn(Guarantee::skippedThroughout)
                .map(Guarantee::id)
                .contains("etcd-early-progress")
                .doesNotContain("etcd-stale-empty-txn");
    }

    private static List<String> bugs(String system, Map<String, String> settings, String lines) {
        return verdict(system, settings, lines, List.of()).attribution().failures().stream()
                .map(Failure::bug)
                .toList();
    }

    private static Result verdict(
            String system, Map<String, String> settings, String lines, List<Guarantee> notTested) {
        List<Operation> operations = new ArrayList<>();
        for (String line : lines.strip().split("\n")) {
            String[] fields = line.split(" ", 4);
            operations.add(new Operation(
                    operations.size(),
                    operations.size(),
                    Integer.parseInt(fields[0]),
                    Operation.Type.valueOf(fields[1].toUpperCase(Locale.ROOT)),
                    fields[2],
                    null,
                    parse(fields[3]),
                    null));
        }
        History history = History.of(operations);
        Checker checker = new StoreChecker();
        CheckResult result = CheckResult.compose("run", List.of(checker.check(history, Budget.ofDefaults())));
        RunInfo info = new RunInfo(
                "store",
                system,
                "local",
                List.of("n1"),
                10,
                1,
                Instant.EPOCH,
                null,
                null,
                List.of(),
                Map.of(),
                settings);
        return new CheckedRun(
                        new RunRecord(info, history, List.of(), result, List.of(), List.of()),
                        HistoryArchive.of(history),
                        Optional.of(RecognitionFixture.PLUGINS.system(system)),
                        Optional.of(RecognitionFixture.PLUGINS.system(system)),
                        List.of(checker),
                        Budget.ofDefaults(),
                        Observed.of(result).withAvoided(notTested),
                        Failure::comparison)
                .decide(Baseline.EMPTY, Assertions::fail);
    }

    private static Object parse(String json) {
        return Json.mapper().readValue(json, Object.class);
    }
}
