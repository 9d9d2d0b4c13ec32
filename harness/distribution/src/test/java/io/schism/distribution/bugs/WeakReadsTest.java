package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.catalog.CheckerOptions;
import io.schism.workloads.spi.catalog.Workloads;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that {@code read=serializable} explains the stale reads of any workload, and nothing else. */
class WeakReadsTest extends RecognitionFixture {
    private static final String ID = "etcd-serializable-reads";
    private static final Map<String, String> SERIALIZABLE = Map.of("version", "3.7.5", "read", "serializable");

    enum Kind {
        REGISTER,
        APPEND,
        SET,
        COUNTER
    }

    @ParameterizedTest
    @EnumSource
    void explainsAStaleReadOnlyWithTheSetting(Kind kind) {
        readStaleDuringPartition(kind);
        read(kind, 2, 23, 3);

        assertThat(outcome("etcd", SERIALIZABLE)).isEqualTo(ID);
        assertThat(failures("etcd", ETCD)).noneMatch(failure -> failure.endsWith(ID));
    }

    @ParameterizedTest
    @EnumSource
    void reportsAValueThatWasNeverWritten(Kind kind) {
        readStaleDuringPartition(kind);
        read(kind, 2, 21.5, 4);
        read(kind, 2, 23, 3);

        assertNewFailure();
    }

    @ParameterizedTest
    @EnumSource
    void reportsAWriteThatTheFinalReadLacks(Kind kind) {
        readStaleDuringPartition(kind);
        read(kind, 2, 23, 2);

        assertNewFailure();
    }

    @ParameterizedTest
    @EnumSource
    void reportsAMemberThatForgetsWhatItAcknowledged(Kind kind) {
        readStaleDuringPartition(kind);
        read(kind, 0, 21.5, 1);
        read(kind, 2, 23, 3);

        assertNewFailure();
    }

    @Test
    void givesAMemberLimitedTimeToCatchUp() {
        readStaleDuringPartition(Kind.REGISTER);
        write(Kind.REGISTER, 23, 4);
        read(Kind.REGISTER, 2, 31, 1);
        read(Kind.REGISTER, 0, 31.5, 4);
        assertThat(outcome("etcd", SERIALIZABLE)).isEqualTo(ID);

        read(Kind.REGISTER, 2, 33, 1);

        assertNewFailure();
    }

    @Test
    void countsEveryKeyThatItExplains() {
        readStaleDuringPartition(Kind.REGISTER);
        staleRead("b", 2);
        read(Kind.REGISTER, 2, 23, 3);

        assertThat(failures("etcd", SERIALIZABLE)).containsExactly("2 nonlinearizable " + ID);
    }

    @Test
    void explainsAQueueThatAppearsEmpty() {
        use("queue");
        call("a", 0, 18, "enqueue", 1L, 1L);
        call("a", 2, 19, "dequeue", null, null);
        call("a", 2, 23, "dequeue", null, 1L);
        call("a", 2, 24, "dequeue", null, null);

        assertThat(outcome("etcd", SERIALIZABLE)).isEqualTo(ID);
    }

    @Test
    void checksTheWholeHistoryOfALongRun() {
        excerpt = true;
        readStaleDuringPartition(Kind.REGISTER);
        for (int i = 0; i < 4_000; i++) {
            read(Kind.REGISTER, 0, 23, 3);
        }
        assertThat(outcome("etcd", SERIALIZABLE)).isEqualTo(ID);

        read(Kind.REGISTER, 0, 24, 9);

        assertNewFailure();
    }

    @Test
    void countsTheViolationsThatDisappear() {
        readStaleDuringPartition(Kind.COUNTER);
        read(Kind.COUNTER, 2, 21.2, 2);
        read(Kind.COUNTER, 2, 21.5, 9);
        read(Kind.COUNTER, 2, 23, 2);

        assertThat(classify("etcd", SERIALIZABLE).failures().stream()
                        .flatMap(failure -> Collections.nCopies((int) failure.count(), failure.bug()).stream()))
                .containsExactlyInAnyOrder(ID, ID, "", "");
        assertThat(classify("etcd", SERIALIZABLE).failures()).allMatch(failure -> failure.count() > 0);
    }

    private void assertNewFailure() {
        assertThat(failures("etcd", SERIALIZABLE)).anyMatch(failure -> !failure.contains("etcd-"));
    }

    private void use(String name) {
        workload = name;
        checker = Workloads.named(name)
                .checkers(CheckerOptions.ofDefaults().withOwnRun(true))
                .get(0);
        fault("partition", "");
    }

    private void readStaleDuringPartition(Kind kind) {
        use(kind.name().toLowerCase(Locale.ROOT));
        write(kind, 10, 1);
        write(kind, 19.5, 2);
        write(kind, 20, 3);
        read(kind, 2, 21, 1);
    }

    /** Adds the write with this number, which n1 acknowledges. */
    private void write(Kind kind, double second, long number) {
        Object append = List.of(List.of("append", 1L, number));
        switch (kind) {
            case REGISTER -> call("a", 0, second, "write", number, number);
            case APPEND -> call(null, 0, second, "txn", append, append);
            case SET -> call(null, 0, second, "add", number, number);
            case COUNTER -> call(null, 0, second, "add", 1L, 1L);
        }
    }

    /** Adds a read that returns the state after this many writes. */
    private void read(Kind kind, int process, double second, long writes) {
        List<Long> all = LongStream.rangeClosed(1, writes).boxed().toList();
        switch (kind) {
            case REGISTER -> call("a", process, second, "read", null, writes);
            case APPEND ->
                call(
                        null,
                        process,
                        second,
                        "txn",
                        List.of(Arrays.asList("r", 1L, null)),
                        List.of(List.of("r", 1L, all)));
            case SET -> call(null, process, second, "read", null, all);
            case COUNTER -> call(null, process, second, "read", null, writes);
        }
    }
}
