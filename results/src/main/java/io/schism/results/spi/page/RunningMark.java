package io.schism.results.spi.page;

import io.schism.results.spi.store.RunStoreException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The time until which the writer of a page vouches that its work goes on. Before that time, {@code running.js} says
 * "running" in the banner. A writer that is killed cannot renew the mark, so its page falls back to the stored verdict,
 * also in a copy that no server shows. Stateless.
 */
public final class RunningMark {
    private static final Pattern MARKED_BODY = Pattern.compile("<body data-running-until=\"(\\d{1,18})\">");

    private RunningMark() {}

    /** Returns a page of {@link Page#withSections} with the mark. */
    public static String add(String html, Instant until) {
        return html.replaceFirst("\n<body>\n", "\n<body data-running-until=\"" + until.toEpochMilli() + "\">\n");
    }

    /**
     * Returns whether a file is a page whose mark has not expired.
     *
     * @throws RunStoreException if it is unreadable
     */
    public static boolean isCurrent(Path page, Instant now) {
        if (!Files.isRegularFile(page, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        try (var reader =
                new BufferedReader(new InputStreamReader(Files.newInputStream(page), StandardCharsets.UTF_8))) {
            String line = reader.readLine();
            while (line != null && !line.startsWith("<body")) {
                line = reader.readLine();
            }
            Matcher mark = MARKED_BODY.matcher(String.valueOf(line));
            return mark.matches() && now.toEpochMilli() < Long.parseLong(mark.group(1));
        } catch (IOException e) {
            throw new RunStoreException("cannot read", page, e);
        }
    }
}
