package io.schism.learn.internal.lessons;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.learn.internal.lessons.Commentary.Remark;
import java.util.List;
import org.junit.jupiter.api.Test;

class AnnotationsTest {
    private static final String SCHEDULE = """
            system etcd
            cluster voters=3
            write n1 -> append to n2
            #: entry A n1
            # n1 appends A.
            #: question
            write n1 -> append to n2
            #: entry B n1
            # n1 appends B.
            """;

    private final Annotations annotations = Annotations.of(SCHEDULE, "en");

    @Test
    void startsAtQuestionOrElseAtLastStep() {
        assertThat(annotations.start()).isOne();
        assertThat(Annotations.of(SCHEDULE.replace("#: question\n", ""), "en").start())
                .isEqualTo(2);
    }

    @Test
    void dropsWhatFollowsReplacedStep() {
        Annotations valid = annotations.validFor(List.of("write n1 -> append to n2", "stop n1 -> nothing"));

        assertThat(valid.remarks()).extracting(Remark::text).containsExactly("n1 appends A.");
        assertThat(valid.entries()).extracting(Mark::subject).containsExactly("A");
    }

    @Test
    void dropsSentencesWhereServersReactDifferently() {
        Annotations valid = annotations.validFor(List.of("write n1 -> append to n2", "write n1 -> nothing"));

        assertThat(valid.remarks()).extracting(Remark::text).containsExactly("n1 appends A.");
    }
}
