package io.schism.results.spi.page;

import io.schism.base.spi.file.ResourceText;
import io.schism.base.spi.file.Sha256;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.Texts;
import io.schism.checkers.Verdict;
import io.schism.results.spi.store.StoredJson;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import shaded.schism.com.samskivert.mustache.Escapers;
import shaded.schism.com.samskivert.mustache.Mustache;
import shaded.schism.com.samskivert.mustache.Template;

/**
 * Builds a self-contained HTML page from a template, styles, scripts and data. Its content security policy allows only
 * its own styles and scripts, by hash, so text from the system under test cannot load or run anything.
 */
public final class Page {
    private static final String D3 = "/shaded/schism/webjars/d3/7.9.2/dist/d3.min.js";

    // A campaign renders many pages from the same resources. A template also remembers how to read its models.
    private static final Map<String, String> RESOURCES = new ConcurrentHashMap<>();
    private static final Map<String, String> HASHES = new ConcurrentHashMap<>();
    private static final Map<String, Template> COMPILED = new ConcurrentHashMap<>();

    private static final String STYLE = readResource("page.css");
    private static final List<String> SECTIONS = List.of("link.js", "sections.js");
    private static final List<String> CHARTS =
            List.of("cluster.js", "timeline.js", "charts.js", "resources.js", "logs.js", "issue.js");
    private static final List<String> VIEWER =
            List.of("texts.js", "dom.js", "topology.js", "raft.js", "recording.js", "narration.js", "viewer.js");
    private static final Mustache.Compiler TEMPLATES = Mustache.compiler()
            .escapeHTML(true)
            .strictSections(true)
            .emptyStringIsFalse(true)
            .withLoader(name -> new StringReader(readResource(name + ".mustache")));

    private Page() {}

    /** Escapes a text as the templates do. */
    public static String escape(String text) {
        return Escapers.HTML.escape(text);
    }

    /**
     * Renders a page with run charts.
     *
     * @param title the window title
     * @param template the template name, without {@code .mustache}
     * @param model the template's model; every value is escaped, and a missing name is an error
     * @param data the data for the scripts, which is embedded as JSON
     */
    public static String withCharts(String title, String template, Object model, Object data) {
        return withData(title, template, model, data, CHARTS, STYLE);
    }

    /** Like {@link #withCharts}, with a viewer for the member {@code recording} of the data. */
    public static String withViewer(String title, String template, Object model, Object data) {
        List<String> scripts = new ArrayList<>(CHARTS);
        scripts.addAll(VIEWER);
        scripts.add("report.js");
        return withData(title, template, model, data, scripts, STYLE + readResource("viewer.css"));
    }

    /** Renders a page with timeout-tuning charts. The parameters are those of {@link #withCharts}. */
    public static String withTimeouts(String title, String template, Object model, Object data) {
        return withData(title, template, model, data, List.of("tune.js"), STYLE);
    }

    /**
     * Renders a page with scripts of its own, which can use D3, the helpers of {@code page.js} and the viewer. They may
     * fetch data from the server that serves the page.
     *
     * @param body trusted HTML
     * @param style rules in addition to those of all pages
     * @param ownScripts the source code of the page's scripts
     * @param data the data for the scripts, which is embedded as JSON
     */
    public static String withScripts(String title, String body, String style, List<String> ownScripts, Object data) {
        List<String> scripts = new ArrayList<>(List.of(read(D3)));
        List.of("link.js", "page.js", "cluster.js").forEach(script -> scripts.add(readResource(script)));
        VIEWER.forEach(script -> scripts.add(readResource(script)));
        scripts.addAll(ownScripts);
        return assemble(
                title,
                body + dataElement(data),
                scripts,
                STYLE + readResource("viewer.css") + style,
                "; connect-src 'self'");
    }

    /** Renders a page whose only scripts keep its open sections in the URL, and show its {@link RunningMark}. */
    public static String withSections(String title, String template, Object model) {
        return assemble(
                title,
                fill(template, model),
                Stream.concat(SECTIONS.stream(), Stream.of("running.js"))
                        .map(Page::readResource)
                        .toList());
    }

    /** Renders a page without scripts. */
    public static String plain(String title, String template, Object model) {
        return assemble(title, fill(template, model), List.of());
    }

    /** Returns the verdict as a symbol. */
    public static String glyph(Verdict verdict) {
        return switch (verdict) {
            case VALID -> "✓";
            case INVALID -> "✗";
            case UNKNOWN -> "?";
        };
    }

    /** Returns an SVG image as a data URI, in which it can run no script; empty if it is malformed or too large. */
    public static Optional<String> image(String svg) {
        return SvgImage.dataUri(svg);
    }

    /** Renders only the template, without the surrounding page, for example for a standalone SVG. */
    public static String fill(String template, Object model) {
        return COMPILED.computeIfAbsent(template, name -> TEMPLATES.compile(readResource(name + ".mustache")))
                .execute(model);
    }

    private static String withData(
            String title, String template, Object model, Object data, List<String> scriptNames, String style) {
        List<String> scripts = new ArrayList<>(List.of(read(D3), readResource("page.js")));
        Stream.concat(SECTIONS.stream(), scriptNames.stream()).forEach(script -> scripts.add(readResource(script)));
        return assemble(title, fill(template, model) + dataElement(data), scripts, style, "");
    }

    private static String dataElement(Object data) {
        return "<script type=\"application/json\" id=\"data\">" + embeddableJson(data) + "</script>";
    }

    /**
     * Returns JSON that is safe inside a {@code <script>} element. In JSON, {@code <} occurs only in strings, so
     * escaping it preserves the meaning and hides {@code </script>} and {@code <!--} from the HTML parser.
     */
    private static String embeddableJson(Object data) {
        return StoredJson.line(data)
                .replace("<", "\\u003c")
                .replace("\u2028", "\\u2028")
                .replace("\u2029", "\\u2029");
    }

    private static String assemble(String title, String body, List<String> scripts) {
        return assemble(title, body, scripts, STYLE, "");
    }

    private static String assemble(String title, String body, List<String> scripts, String style, String directives) {
        List<String> hashes = new ArrayList<>();
        StringBuilder elements = new StringBuilder();
        for (String script : scripts) {
            hashes.add(HASHES.computeIfAbsent(script, Page::hash));
            elements.append("<script>").append(script).append("</script>\n");
        }
        String allowed = scripts.isEmpty() ? "'none'" : String.join(" ", hashes);
        String policy =
                "default-src 'none'; script-src " + allowed + "; style-src " + HASHES.computeIfAbsent(style, Page::hash)
                        + "; img-src data:; base-uri 'none'; form-action 'self'" + directives;
        return "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
                + "<meta http-equiv=\"Content-Security-Policy\" content=\"" + policy + "\">\n"
                + "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
                + "<meta name=\"color-scheme\" content=\"light dark\">\n"
                // Without an icon, Firefox requests /favicon.ico, and logs that the policy has blocked it.
                + "<link rel=\"icon\" href=\"data:,\">\n"
                + "<title>" + Formats.xml(title) + "</title>\n<style>" + style + "</style>\n</head>\n<body>\n"
                + Texts.encodable(body) + "\n" + elements + "</body>\n</html>\n";
    }

    private static String hash(String text) {
        byte[] digest = Sha256.newDigest().digest(text.getBytes(StandardCharsets.UTF_8));
        return "'sha256-" + Base64.getEncoder().encodeToString(digest) + "'";
    }

    /** Reads a text resource of this package. */
    private static String readResource(String name) {
        return read("/io/schism/results/spi/page/" + name);
    }

    private static String read(String path) {
        return RESOURCES.computeIfAbsent(path, name -> ResourceText.read(Page.class, name));
    }
}
