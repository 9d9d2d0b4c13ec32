package io.schism.kraft.internal.compose;

import io.schism.api.environment.ContainerImages;
import io.schism.checkers.UsageException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The Kafka in a container image. Only the names of its jars are read, so that no code of an image runs outside its
 * container.
 *
 * @param version as the image has it, such as {@code 4.4.0} or {@code 8.1.2-ccs}
 * @param release the release of Apache Kafka whose messages it speaks
 * @param official whether the image is the published one of its version
 */
public record ImageVersion(String image, String version, String release, boolean official) {
    /** Needs no program but a shell, which the start script of every Kafka image needs too. */
    private static final List<String> LIST_JARS = List.of(
            "sh",
            "-c",
            "for directory in /*/libs /*/*/libs /opt/*/*/libs /usr/share/java/kafka;"
                    + " do echo \"$directory\"/kafka_2.*.jar; done");

    private static final String VERSION = "((\\d{1,3})\\.(\\d{1,3})\\.\\d{1,3})";
    private static final Pattern SERVER_JAR = Pattern.compile("/kafka_2\\.\\d+-" + VERSION + "(\\S*)\\.jar");
    private static final Pattern TAG = Pattern.compile(":" + VERSION + "([\\w.-]*)(?=@|$)");

    /** Confluent Platform 7.9 has Kafka 3.9, and 8.0 has Kafka 4.0. */
    private static final int CONFLUENT_MAJOR_OFFSET = 4;

    /**
     * Reads the version from the name of the server's jar or, for a native image, which has none, from the tag.
     *
     * @throws UsageException if neither shows it
     */
    public static ImageVersion of(ContainerImages engine, String image) {
        return first(SERVER_JAR, engine.run(image, LIST_JARS))
                .or(() -> first(TAG, image))
                .map(match -> parse(engine, image, match))
                .orElseThrow(() -> new UsageException("cannot tell the version of Kafka in image " + image
                        + ", which has no libs/kafka_2.13-VERSION.jar; give it a tag such as :4.4.0"));
    }

    /** Takes the shortest, because jars of tests and sources have a suffix. */
    private static Optional<MatchResult> first(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .min(Comparator.comparingInt(match -> match.group(4).length()));
    }

    private static ImageVersion parse(ContainerImages engine, String image, MatchResult match) {
        String suffix = match.group(4);
        String version = match.group(1) + suffix;
        return new ImageVersion(
                image,
                version,
                suffix.matches("(-\\d+)?-(ccs|ce)")
                        ? (Integer.parseInt(match.group(2)) - CONFLUENT_MAJOR_OFFSET) + "." + match.group(3) + ".0"
                        : match.group(1),
                image.equals("apache/kafka:" + version) && engine.isFromRegistry(image));
    }
}
