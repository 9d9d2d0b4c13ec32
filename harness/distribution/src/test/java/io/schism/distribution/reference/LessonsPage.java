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

                You can also [write your own](../how-to/write-a-lesson.md).
                """);
        for (List<Lesson> chapter : LessonCatalog.builtIn().chapters()) {
            page.append("\n## ").append(chapter.get(0).text("chapter", "en")).append("\n\n");
            for (Lesson lesson : chapter) {
                page.append("%d. %s\n".formatted(lesson.number(), lesson.text("title", "en")));
            }
        }
        return page.toString();
    }
}
