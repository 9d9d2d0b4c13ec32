package io.schism.cli.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code check} on histories written by other tools. */
class ForeignHistoriesTest {
    private static final Path CASES = Path.of("src/test/resources/histories");

    private static final String REGISTER = """
            {:process 0, :type :invoke, :f :write, :value 1}
            {:process 0, :type :ok, :f :write, :value 1}
            {:process 1, :type :invoke, :f :read, :value nil}
            {:process 1, :type :ok, :f :read, :value 1}
            """;

    @TempDir
    Path directory;

    private String file(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text).toString();
    }

    private static String operations(String... lines) {
        StringBuilder text = new StringBuilder();
        for (String line : lines) {
            String[] parts = line.strip().split(" ", 4);
            text.append(String.format(
                    "{:process %s, :type :%s, :f :%s, %s}%n",
                    parts[0], parts[1], parts[2], parts.length > 3 ? parts[3] : ""));
        }
        return text.toString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            register     | 0 write 1~0 read 1
            cas-register | 0 write 1~0 cas [1 2]~0 read 2
            list-append  | 0 txn [[:append 1 1]]~0 txn [[:r 1 [1]]]
            list-append  | 0 write [[:append 1 1]]~0 read [[:r 1 [1]]]
            rw-register  | 0 txn [[:w 1 1]]~0 txn [[:r 1 1]]
            multi-register | 0 txn [[:write :x 1] [:read :x 1]]
            long-fork    | 0 read [[:r 1 5] [:r 2 nil]]
            set-full     | 0 add 1~0 read #{1}
            counter      | 0 add 1~0 read 1
            bank         | 0 read {0 5, 1 5}~0 transfer {:from 0, :to 1, :amount 2}~0 read {0 3, 1 7}
            total-queue  | 0 enqueue 1~0 dequeue 1
            mutex        | 0 acquire nil~0 release nil
            unique-ids   | 0 generate 1~0 generate 2
            echo         | 0 echo "a"
            kafka        | 0 send [[:send 1 [0 7]]]~0 poll [[:poll {1 [[0 7]]}]]
            broadcast    | 0 broadcast 1~0 read [1]
            """)
    void infersModelFromOperations(String model, String steps) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String step : steps.split("~")) {
            String[] parts = step.split(" ", 3);
            String invokedValue = parts[2].replace("[[:send 1 [0 7]]]", "[[:send 1 7]]");
            boolean read = List.of("read", "dequeue", "generate").contains(parts[1]) && !parts[2].startsWith("[[");
            text.append(operations(
                    "0 invoke " + parts[1] + " :value " + (read ? "nil" : invokedValue),
                    "0 ok " + parts[1] + " :value " + parts[2]));
        }

        CommandRun run = CommandRun.of("check", file("h.edn", text.toString()));

        assertThat(run.exit()).as(run.out() + run.err()).isZero();
        assertThat(run.out()).contains("Assumed --model " + model + ": ");
    }

    @Test
    void splitsValuesWhenReadsAreInvokedWithKey() throws IOException {
        String keyed = REGISTER.replace(":value 1", ":value [7 1]").replace(":value nil", ":value [7 nil]");

        assertThat(CommandRun.of("check", file("h.edn", keyed)).out())
                .startsWith("valid ")
                .contains("as with --independent", "Assumed --model register");
    }

    @Test
    void asksForModelWhenNoneCanBeInferred() throws IOException {
        CommandRun run = CommandRun.of("check", file("h.edn", operations("0 invoke dance", "0 ok dance")));

        assertThat(run.exit()).isEqualTo(2);
        assertThat(run.out())
                .contains("specify --model or --workload", "--rename dance=NAME")
                .hasLineCount(2);
    }

    @ParameterizedTest
    @CsvSource({"regsiter, register", "cas-registre, cas-register", "kafkaa, kafka", "listappend, list-append"})
    void suggestsModelWhenNameIsMisspelled(String misspelling, String suggestion) throws IOException {
        String path = file("h.edn", REGISTER);

        for (String option : List.of("--model", "--workload")) {
            assertThat(CommandRun.of("check", path, option, misspelling).err())
                    .endsWith("did you mean " + suggestion + "?\n")
                    .hasLineCount(1);
        }
        assertThat(CommandRun.of("test", "--workload", "regsiter").err()).contains("did you mean register?");
    }

    @Test
    void readsStandardInput() throws IOException {
        InputStream originalIn = System.in;
        try {
            System.setIn(new ByteArrayInputStream(REGISTER.getBytes(StandardCharsets.UTF_8)));

            assertThat(CommandRun.of("check", "-", "--model", "register").out()).matches("valid  [\\d.]+ m?s  -\\R");
        } finally {
            System.setIn(originalIn);
        }
    }

    @Test
    void readsJepsenStoreDirectories() throws IOException {
        file("store/etcd/20240101/history.edn", REGISTER);
        file("store/etcd/20240101/results.edn", "{:valid? true}");
        file("store/etcd/20240102/test.jepsen", "JEPSEN\0\0");
        Path store = directory.resolve("store");

        CommandRun run = CommandRun.of("check", store.resolve("etcd/20240101").toString(), "--model", "register");
        CommandRun parentCheck = CommandRun.of("check", store.toString());
        CommandRun binary = CommandRun.of(
                "check", store.resolve("etcd/20240102/test.jepsen").toString());
        CommandRun results = CommandRun.of(
                "check", store.resolve("etcd/20240101/results.edn").toString());

        assertThat(run.out()).startsWith("valid ");
        assertThat(parentCheck.exit()).isEqualTo(64);
        assertThat(parentCheck.err())
                .contains("20240102/test.jepsen is a binary Jepsen test file")
                .hasLineCount(1);
        assertThat(parentCheck.out()).contains("etcd/20240101", "Overall unknown: 1 valid, 1 unreadable");
        assertThat(binary.exit()).isEqualTo(64);
        assertThat(binary.err())
                .contains("a binary Jepsen test file", "history.edn")
                .hasLineCount(1);
        assertThat(results.err()).contains("check that the file is a history").hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            g-set      | add       | [1 2]   | 0
            g-set      | add       | [1]     | 2
            broadcast  | broadcast | [1 2]   | 0
            g-counter  | add       | 3       | 0
            pn-counter | add       | 4       | 2
            """)
    void doesNotTreatUnmarkedReadAsFinal(String workload, String f, String read, int exit) throws IOException {
        String text = operations(
                "0 invoke " + f + " :value 1",
                "0 ok " + f + " :value 1",
                "0 invoke " + f + " :value 2",
                "0 ok " + f + " :value 2",
                "1 invoke read :value nil",
                "1 ok read :value " + read);

        CommandRun unmarked = CommandRun.of("check", file("a.edn", text), "--workload", workload);
        CommandRun marked = CommandRun.of(
                "check", file("b.edn", text.replace(":value nil", ":value nil, :final? true")), "--workload", workload);

        assertThat(unmarked.exit()).as(unmarked.out()).isEqualTo(exit);
        assertThat(marked.exit()).as(marked.out()).isEqualTo(exit == 0 ? 0 : 1);
    }

    @Test
    void checksKafkaTransactions() throws IOException {
        String text = operations(
                "0 invoke txn :value [[:send 1 7] [:poll] [:send 1 8]]",
                "0 ok txn :value [[:send 1 [0 7]] [:poll {}] [:send 1 [1 8]]]",
                "1 invoke poll :value [[:poll]]",
                "1 ok poll :value [[:poll {1 [[0 7] [1 8]]}]]");

        assertThat(CommandRun.of("check", file("a.edn", text), "--workload", "kafka")
                        .exit())
                .isZero();
        assertThat(CommandRun.of("check", file("b.edn", text.replace("[1 8]]}", "[1 9]]}")), "--workload", "kafka")
                        .out())
                .startsWith("invalid ")
                .contains("inconsistent-offsets");
    }

    @Test
    void requiresOneCompleteEtcdRobustnessReport() throws IOException {
        String request =
                "{\"ClientId\":0,\"Input\":{\"Type\":\"range\",\"Range\":{\"Start\":\"k\"}},\"Call\":1,\"Output\":{\"Range\":{},\"Revision\":1},\"Return\":2}";
        file("a/client-1/operations.json", request);
        String part = file("a/client-2/operations.json", request.replace("\"ClientId\":0", "\"ClientId\":1"));
        file("b/client-1/operations.json", request);

        assertThat(CommandRun.of("check", directory.resolve("a").toString()).out())
                .startsWith("valid ");
        assertThat(CommandRun.of("check", directory.toString()).out())
                .contains(directory.resolve("a") + "\n", directory.resolve("b") + "\n", "Overall valid: 2 valid");
        assertThat(CommandRun.of("check", part).err())
                .contains("specify the whole report: " + directory.resolve("a"))
                .hasLineCount(1);

        String stranger = file("a/more/other.jsonl", "");
        assertThat(CommandRun.of("check", directory.resolve("a").toString()).out())
                .contains("passed over 1 other path: " + stranger);
        file("a/more/c/client-1/operations.json", request);
        assertThat(CommandRun.of("check", directory.resolve("a").toString()).err())
                .contains("contains another", "a/more/c/client-1/operations.json")
                .hasLineCount(1);
    }

    @Test
    @Tag("slow")
    void matchesExpectedVerdictsOfExternalHistories() {
        for (String[] row : new String[][] {
            {"packet-nemesis.edn", "register", "0"},
            {"unsigned-number-in-extra-field.jsonl", "register", "0"},
            {"no-process.edn", "list-append", "0"},
            {"jepsen-text-format.edn", "register", "0"},
            {"jepsen-store", "register", "0"},
            {"etcd-robustness/stale-read.json", "store", "1"},
            {"kafka.edn", "kafka", "0"},
            {"etcd-robustness/leases-valid.tar.gz", "store", "0"},
            {"etcd-robustness/kubernetes-valid.tar.gz", "store", "0"},
            {"etcd-robustness/stale-reads-invalid.tar.gz", "store", "1"},
            {"etcd-robustness/watch-out-of-order-invalid.tar.gz", "store", "1"},
        }) {
            String path = CASES.resolve(row[0]).toString();

            CommandRun withWorkload = CommandRun.of("check", path, "--workload", row[1]);
            CommandRun withoutWorkload = CommandRun.of("check", path);

            assertThat(withWorkload.exit())
                    .as(row[0] + ": " + withWorkload.out() + withWorkload.err())
                    .isEqualTo(Integer.parseInt(row[2]));
            assertThat(withoutWorkload.exit()).as(row[0]).isEqualTo(withWorkload.exit());
        }
    }
}
