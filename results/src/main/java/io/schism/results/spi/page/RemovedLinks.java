package io.schism.results.spi.page;

import io.schism.base.spi.text.Formats;
import io.schism.results.spi.store.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces the links of a page to files that have been deleted with their text and the reason. It edits the finished
 * page, because the files from which that was rendered are gone. Stateless.
 */
public final class RemovedLinks {
    /** Matches a link to a relative path. A template escapes all other text, so every match is one of its own. */
    private static final Pattern LINK = Pattern.compile("<a href=\"([^\"#/:][^\"#:]*)(?:#[^\"]*)?\">(.*?)</a>");

    private static final Pattern ENTITY = Pattern.compile("&(?:amp|#39|#x3D|#x60);");

    private RemovedLinks() {}

    /**
     * Edits a stored page, if there is one and it has such links. Idempotent.
     *
     * @param reason follows the text of each link, such as {@code removed by --keep}
     */
    public static void mark(Path page, String reason) throws IOException {
        if (Files.isRegularFile(page, LinkOption.NOFOLLOW_LINKS)) {
            String html = new String(Files.readAllBytes(page), StandardCharsets.UTF_8);
            String marked = marked(html, page, reason);
            if (!marked.equals(html)) {
                AtomicFile.write(page, marked);
            }
        }
    }

    /** Like {@link #mark}, for the text of a page that is about to be stored. */
    public static String marked(String html, Path page, String reason) {
        // The scripts follow the body, and the page's policy allows them by their hash.
        int scripts = html.indexOf("<script");
        int end = scripts < 0 ? html.length() : scripts;
        String note = " <span class=\"muted\">(" + Formats.xml(reason) + ")</span>";
        return LINK.matcher(html.substring(0, end))
                        .replaceAll(link -> Matcher.quoteReplacement(
                                exists(page, link.group(1)) ? link.group() : link.group(2) + note))
                + html.substring(end);
    }

    private static boolean exists(Path page, String address) {
        String path = ENTITY.matcher(address).replaceAll(entity -> switch (entity.group()) {
            case "&#39;" -> "'";
            case "&#x3D;" -> "=";
            case "&#x60;" -> "`";
            default -> "&";
        });
        try {
            return Files.exists(page.resolveSibling(path));
        } catch (InvalidPathException e) {
            return false;
        }
    }
}
