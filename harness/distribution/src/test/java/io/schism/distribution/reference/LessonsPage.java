package io.schism.distribution.reference;

import io.schism.learn.internal.lessons.Lesson;
import io.schism.learn.internal.lessons.LessonCatalog;
import java.util.List;

/** Generates {@code docs/learn/README.md}, which lists the lessons. */
public final class LessonsPage {
    private LessonsPage() {}

    /** Returns the page. */
    public static String text() {
        StringBuilder page = new StringBuilder(ReferencePage.HEADER + """
                # Lessons

                In a lesson, you step through a recording of real servers, predict what happens next, and choose a fix.

                ```
                ./schism learn                 # open the lessons in your browser
                ./schism learn 5 --lang zh     # open one lesson, in Chinese
                ./schism learn --export site   # write them as static pages, which need no Java
                ```

                A lesson on Raft names the case of [the lab](../how-to/test-your-own-raft.md) that tests the same rule in a node of your own. You can also [write a lesson](../how-to/write-a-lesson.md).
                """);
        for (List<Lesson> chapter : LessonCatalog.builtIn().chapters()) {
            page.append("\n## ").append(chapter.get(0).text("chapter", "en")).append("\n\n");
            for (Lesson lesson : chapter) {
                String lab = lesson.lab()
                        .map(labCase -> " (lab: [`%s`](../%s))".formatted(labCase.name(), labCase.guide()))
                        .orElse("");
                page.append("%d. %s%s\n".formatted(lesson.number(), lesson.text("title", "en"), lab));
            }
        }
        return page.toString();
    }
}
