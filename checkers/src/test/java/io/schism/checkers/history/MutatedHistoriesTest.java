package io.schism.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Trials;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Mutates valid files and checks that each is either read or rejected with a one-line error that gives the location.
 */
@Tag(Trials.TAG)
@Tag("slow")
class MutatedHistoriesTest {
    private static final String MUTATION_CHARACTERS = "{}[]()\",:;#_^'\\\n\t @~/<>09aNM-.\u0000\u00ff";

    private static final String EDN = """
            [#jepsen.history.Op{:index 0, :time 10, :process 0, :type :invoke, :f :txn, :value [[:append 9 1] [:r 9 nil]]}
             {:index 1, :time -1, :process :nemesis, :type :info, :f :start, :value [:delay :50ms #{"n1" "n2"} #object[a.B$c 0x1f "x"]]}
             ; a comment
             {:index 2, :process 0, :type :ok, :f :txn, :value [[:append 9 1] [:r 9 [1 2.5 3/2 1N \\a]]], :error {:a "b \\"c\\""}}]
            """;
    private static final String JSON = """
            {"index":0,"time":10,"process":0,"type":"invoke","f":"txn","value":[["append",9,1],["r",9,null]]}
            {"index":1,"process":"nemesis","type":"info","f":"start","value":{"a":1.5e3,"b":"c"}}
            {"index":2,"process":0,"type":"ok","f":"txn","value":[["append",9,1],["r",9,[1,2.5]]]}
            """;
    private static final String TEXT = """
            0	:invoke	:txn	[[:append 9 1] [:r 9 nil]]
            :nemesis	:info	:start	{"n1" #{"n2"}}
            0	:ok	:txn	[[:append 9 1] [:r 9 [1 2]]]	an error
            """;

    @ParameterizedTest
    @ValueSource(strings = {EDN, JSON, TEXT})
    void readsOrRejectsMutatedFile(String validHistory) throws IOException {
        byte[] bytes = validHistory.getBytes(StandardCharsets.UTF_8);
        int acceptedCount = 0;
        for (int seed = 0; seed < Trials.of(20_000); seed++) {
            byte[] mutant = mutate(bytes, new Random(seed));
            try {
                HistoryReader.read(new ByteArrayInputStream(mutant), "h", HistoryOptions.ofDefaults());
                acceptedCount++;
            } catch (MalformedHistoryException e) {
                assertThat(e.getMessage()).as("seed " + seed).startsWith("h").hasLineCount(1);
            } catch (RuntimeException | StackOverflowError e) {
                throw new AssertionError("seed " + seed + ": " + new String(mutant, StandardCharsets.ISO_8859_1), e);
            }
        }
        assertThat(acceptedCount).isPositive();
    }

    /** Returns a copy with one to three ranges deleted, duplicated or overwritten. */
    private static byte[] mutate(byte[] validHistory, Random random) {
        StringBuilder text = new StringBuilder(new String(validHistory, StandardCharsets.ISO_8859_1));
        for (int i = random.nextInt(3); i >= 0; i--) {
            int from = random.nextInt(text.length());
            int to = Math.min(text.length(), from + 1 + random.nextInt(random.nextBoolean() ? 2 : 40));
            switch (random.nextInt(4)) {
                case 0 -> text.delete(from, to);
                case 1 -> text.insert(random.nextInt(text.length()), text.substring(from, to));
                case 2 ->
                    text.setCharAt(from, MUTATION_CHARACTERS.charAt(random.nextInt(MUTATION_CHARACTERS.length())));
                default -> text.insert(from, MUTATION_CHARACTERS.charAt(random.nextInt(MUTATION_CHARACTERS.length())));
            }
            if (text.isEmpty()) {
                break;
            }
        }
        return text.toString().getBytes(StandardCharsets.ISO_8859_1);
    }
}
