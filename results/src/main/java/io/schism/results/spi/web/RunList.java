package io.schism.results.spi.web;

import io.schism.checkers.Verdict;
import io.schism.results.spi.page.Page;
import io.schism.results.spi.report.OpeningText;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Opening;
import io.schism.results.spi.result.ScopeText;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunIndex.Entry;
import io.schism.results.spi.store.RunLock;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.store.RunSummary;
import io.schism.results.spi.verdict.Failure;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Renders the list of runs, newest first. The page also lists campaigns and tuning results. */
final class RunList {
    private static final int PAGE_SIZE = 100;

    /** The number of campaigns, and of tuning results, that are listed unless the user asks for all. */
    private static final int RECENT = 5;

    private static final DateTimeFormatter CLOCK =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private RunList() {}

    static String html(List<Entry> runs, Path root, RequestTarget query) {
        List<Entry> matching = matching(runs, query);
        int from = Math.min((query.page() - 1) * PAGE_SIZE, matching.size());
        int to = Math.min(from + PAGE_SIZE, matching.size());
        int limit = query.first("all").isEmpty() ? RECENT : Integer.MAX_VALUE - 1;
        Set<Path> directories = runs.stream().map(run -> run.directory().path()).collect(Collectors.toSet());
        List<CampaignRow> campaigns = CampaignRow.newest(root, directories, limit + 1);
        List<TuningRow> tunings = TuningRow.newest(root, limit + 1);
        Model model = new Model(
                campaigns.stream().limit(limit).toList(),
                tunings.stream().limit(limit).toList(),
                campaigns.size() > limit || tunings.size() > limit,
                query.first("text"),
                choices(List.of("valid", "invalid", "unknown", "none"), query.first("verdict")),
                choices(names(runs, Entry::workload), query.first("workload")),
                choices(names(runs, Entry::system), query.first("system")),
                matching.subList(from, to).stream().map(RunList::line).toList(),
                matching.isEmpty() ? "" : (from + 1) + " to " + to + " of " + matching.size(),
                from > 0 ? page(query, query.page() - 1) : "",
                to < matching.size() ? page(query, query.page() + 1) : "",
                runs.isEmpty());
        return Page.plain("runs", "runs", model);
    }

    private static List<Entry> matching(List<Entry> runs, RequestTarget query) {
        String text = query.first("text").toLowerCase(Locale.ROOT);
        String verdict = query.first("verdict");
        String workload = query.first("workload");
        String system = query.first("system");
        // Only a search by verdict or text needs the summaries of runs that are not on the page.
        return runs.stream()
                .filter(run -> matches(workload, run.workload()) && matches(system, run.system()))
                .filter(run -> verdict.isEmpty() || verdict.equals(verdictId(run.summary())))
                .filter(run -> text.isEmpty() || searchText(run.summary()).contains(text))
                .toList();
    }

    private static boolean matches(String filter, String value) {
        return filter.isEmpty() || filter.equals(value);
    }

    /** Returns the text that the search field matches: id, reason, version and command line. */
    private static String searchText(RunSummary run) {
        RunInfo info = run.info();
        String command = info == null ? "" : info.software() + " " + String.join(" ", info.commandLine());
        return (run.id() + " " + run.reason() + " " + command).toLowerCase(Locale.ROOT);
    }

    private static String verdictId(RunSummary run) {
        Verdict verdict = run.verdict();
        return verdict == null ? "none" : verdict.id();
    }

    private static List<String> names(List<Entry> runs, Function<Entry, String> part) {
        return runs.stream()
                .map(part)
                .filter(name -> !name.isEmpty())
                .distinct()
                .sorted()
                .toList();
    }

    private static List<Choice> choices(List<String> names, String selected) {
        return names.stream()
                .map(name -> new Choice(name, name.equals(selected)))
                .toList();
    }

    private static Line line(Entry entry) {
        RunSummary run = entry.summary();
        RunInfo info = run.info();
        Ending ending = ending(run);
        return new Line(
                run.id(),
                CLOCK.format(entry.started()),
                info == null ? "?" : info.workload(),
                info == null ? "?" : info.software() + ", " + info.environment(),
                info == null ? "" : info.describeSettings(),
                info == null ? "?" : String.valueOf(info.seed()),
                ending.color().id(),
                ending.chip(),
                ending.qualifier(),
                ending.reason(),
                Files.isRegularFile(run.directory().reportFile()));
    }

    private static String whyNoVerdict(RunSummary run) {
        return switch (RunLock.stateOf(run.directory().path())) {
            case ALIVE -> "running";
            case DEAD -> "no verdict: failed to start, or killed";
            case UNKNOWN -> "no verdict: still running, or killed";
        };
    }

    /** Returns how a run ended, as it is stored. */
    private static Ending ending(RunSummary run) {
        Verdict verdict = run.verdict();
        if (verdict == null) {
            return new Ending(Verdict.UNKNOWN, "… none", "", whyNoVerdict(run));
        }
        if (verdict == Verdict.INVALID) {
            return Ending.bare(verdict, run.reason()); // its evidence is large, and would not change its line
        }
        try {
            RunDirectory directory = run.directory();
            Observed observed = directory.readObserved().orElse(null);
            if (observed == null) {
                return new Ending(Verdict.UNKNOWN, "… none", "", whyNoVerdict(run));
            }
            Verdict color = Opening.color(verdict, observed.failures().stream().map(Failure::harm));
            String status = verdict == Verdict.VALID ? directory.readStatus().orElse("") : verdict.id();
            return new Ending(
                    color,
                    OpeningText.glyph(verdict, color) + " " + status,
                    ScopeText.without(observed.scope()),
                    run.reason());
        } catch (RunStoreException damaged) {
            return Ending.bare(Verdict.UNKNOWN, verdict == Verdict.VALID ? "verdict.json is damaged" : run.reason());
        }
    }

    private record Ending(Verdict color, String chip, String qualifier, String reason) {
        static Ending bare(Verdict verdict, String reason) {
            return new Ending(verdict, OpeningText.glyph(verdict, verdict) + " " + verdict.id(), "", reason);
        }
    }

    private static String page(RequestTarget query, int page) {
        StringBuilder address = new StringBuilder("/?page=" + page);
        for (String name : List.of("text", "verdict", "workload", "system")) {
            if (!query.first(name).isEmpty()) {
                address.append('&')
                        .append(name)
                        .append('=')
                        .append(URLEncoder.encode(query.first(name), StandardCharsets.UTF_8));
            }
        }
        return address.toString();
    }

    private record Choice(String name, boolean selected) {}

    private record Line(
            String id,
            String started,
            String workload,
            String system,
            String settings,
            String seed,
            String verdict,
            String chip,
            String qualifier,
            String reason,
            boolean report) {}

    private record Model(
            List<CampaignRow> campaigns,
            List<TuningRow> tunings,
            boolean truncated,
            String text,
            List<Choice> verdicts,
            List<Choice> workloads,
            List<Choice> systems,
            List<Line> runs,
            String range,
            String newer,
            String older,
            boolean none) {}
}
