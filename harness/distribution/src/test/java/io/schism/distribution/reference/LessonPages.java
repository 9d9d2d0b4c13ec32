package io.schism.distribution.reference;

import io.schism.learn.internal.lessons.ChoiceOrder;
import io.schism.learn.internal.lessons.Experiment;
import io.schism.learn.internal.lessons.Experiment.ClusterRun;
import io.schism.learn.internal.lessons.Experiment.ExperimentOutcome;
import io.schism.learn.internal.lessons.Lesson;
import io.schism.learn.internal.lessons.Lesson.Prediction;
import io.schism.learn.internal.lessons.Lesson.Remedy;
import io.schism.learn.internal.lessons.Lesson.Scene;
import io.schism.learn.internal.lessons.LessonCatalog;
import io.schism.learn.internal.lessons.Phrases;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;

/** Generates {@code docs/learn} from the lesson texts: one page per lesson, and an index. */
public final class LessonPages {
    private LessonPages() {}

    /**
     * Returns the pages by file name.
     *
     * @param directory the output directory; a page embeds {@code NUMBER.svg} if that file exists there
     */
    public static Map<String, String> all(Path directory) {
        Map<String, String> pages = new LinkedHashMap<>();
        StringBuilder list = new StringBuilder(ReferencePage.HEADER + """
                # Lessons

                `./schism learn --web` opens the lessons in your browser: you predict what will happen, step through a recording of real servers, and choose the fix. `./schism learn --export DIR` writes the same pages as files, which need no Java. `./schism learn NUMBER` plays a lesson in the terminal, and `--lang zh` switches to Chinese. You can also [write your own](../how-to/write-a-lesson.md).

                These pages contain the answers, so play first.
                """);
        LessonCatalog.builtIn().chapters(Phrases.in("en")).forEach((chapter, lessons) -> {
            list.append("\n## ").append(chapter).append("\n\n");
            for (Lesson lesson : lessons) {
                Phrases phrases = Phrases.in("en").of(lesson);
                String file = lesson.number() + ".md";
                pages.put(file, page(lesson, phrases, Files.exists(directory.resolve(lesson.number() + ".svg"))));
                list.append("- [%d. %s](%s)\n".formatted(lesson.number(), phrases.format("title"), file));
            }
        });
        pages.put("README.md", list.toString());
        return pages;
    }

    private static String page(Lesson lesson, Phrases phrases, boolean hasTimeline) {
        StringBuilder page = new StringBuilder(ReferencePage.HEADER)
                .append("# Lesson %d: %s\n\n".formatted(lesson.number(), phrases.format("title")))
                .append("To play this lesson: `./schism learn %d`\n\n".formatted(lesson.number()))
                .append(phrases.format("introduction"))
                .append('\n');
        Random random = lesson.random();
        for (Scene scene : lesson.scenes()) {
            ChoiceOrder order = ChoiceOrder.of(scene, phrases).shuffled(random);
            page.append("\n## ")
                    .append(phrases.format(scene.name() + ".question"))
                    .append("\n\n");
            for (char letter : order.keys()) {
                page.append(
                        "- **%s** %s\n".formatted(order.label(letter), phrases.format(scene.name() + "." + letter)));
            }
            page.append("\n<details><summary>What happens</summary>\n");
            if (scene instanceof Prediction prediction) {
                page.append("\nThe answer is **%s**. ".formatted(order.label(scene.correctChoice())))
                        .append(phrases.format(scene.name() + ".why"))
                        .append('\n')
                        .append(command(prediction.experiment()));
                if (hasTimeline && invalidRun(prediction.experiment())) {
                    page.append("\n![Timeline of one run: ✗ marks the violation](%d.svg)\n".formatted(lesson.number()));
                }
            } else {
                Remedy remedy = (Remedy) scene;
                for (char letter : order.keys()) {
                    page.append("\n**%s**%s: "
                                    .formatted(order.label(letter), letter == scene.correctChoice() ? " is right" : ""))
                            .append(phrases.format(scene.name() + "." + letter + ".why"))
                            .append('\n')
                            .append(
                                    letter == scene.correctChoice()
                                            ? command(remedy.changes().get(letter - 'a'))
                                            : "");
                }
            }
            page.append("\n</details>\n");
        }
        return page.append('\n').append(phrases.format("summary")).append('\n').toString();
    }

    private static boolean invalidRun(Experiment experiment) {
        return experiment instanceof ClusterRun && experiment.expected() == ExperimentOutcome.INVALID;
    }

    private static String command(Experiment experiment) {
        if (experiment instanceof Experiment.Stepped stepped) {
            return "\n```\n" + stepped.command() + "\n```\n";
        }
        return experiment instanceof ClusterRun run ? "\n```\n" + run.command() + "\n```\n" : "";
    }
}
