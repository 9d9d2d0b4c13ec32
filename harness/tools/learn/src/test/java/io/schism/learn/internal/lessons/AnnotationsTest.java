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
            # zh: n1 追加 A。
            #: question
            write n1 -> append to n2
            #: entry B n1
            # n1 appends B.
            #: expect n1.log=A,B
            """;

    private final Annotations annotations = new Annotations(SCHEDULE, "en");

    @Test
    void startsAtQuestionOrElseAtLastStep() {
        assertThat(annotations.start()).isOne();
        assertThat(new Annotations(SCHEDULE.replace("#: question\n", ""), "en").start())
                .isEqualTo(2);
    }

    @Test
    void dropsWhatFollowsReplacedStep() {
        Commentary valid = annotations.validFor(List.of("write n1 -> append to n2", "stop n1 -> nothing"));

        assertThat(valid.remarks()).extracting(Remark::text).containsExactly("n1 appends A.");
        assertThat(valid.marks(Mark.Kind.ENTRY)).extracting(Mark::subject).containsExactly("A");
    }

    @Test
    void savesEveryCommentThatStillHolds() {
        List<String> played = List.of("write n1 -> append to n2", "write n1 -> append to n2");

        assertThat(SCHEDULE).endsWith("voters=3\n" + annotations.annotate(played));
        assertThat(annotations.annotate(played.subList(0, 1))).endsWith("# zh: n1 追加 A。\n#: question\n");
        assertThat(annotations.annotate(List.of(played.get(0), "write n1 -> nothing")))
                .endsWith("#: question\nwrite n1 -> nothing\n#: entry B n1\n");
    }

    @Test
    void namesTheStepAtWhichServersSilenceTheSentences() {
        String first = "write n1 -> append to n2";

        assertThat(annotations.departure(List.of(first, "write n1 -> nothing"))).isEqualTo(2);
        assertThat(annotations.departure(List.of(first, first))).isZero();
        assertThat(annotations.departure(List.of(first, "stop n1 -> nothing"))).isZero();
    }

    @Test
    void dropsSentencesWhereServersReactDifferently() {
        Commentary valid = annotations.validFor(List.of("write n1 -> append to n2", "write n1 -> nothing"));

        assertThat(valid.remarks()).extracting(Remark::text).containsExactly("n1 appends A.");
    }
}
