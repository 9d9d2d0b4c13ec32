package io.schism.nightly.internal.format;

import io.schism.results.spi.format.Omissible;
import io.schism.results.spi.format.ResultFormats;
import io.schism.results.spi.format.StoredCards;
import io.schism.results.spi.format.StoredChange;
import io.schism.results.spi.format.StoredComparison;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.format.StoredVerdict;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The content of {@code summary.json}, which scripts read. Its versions must be those of {@link ResultFormats#SUMMARY}. */
public record SummaryFile(
        String verdict,
        String reason,
        String name,
        StoredVerdict.Results results,
        List<String> references,
        long episodes,
        List<String> firstCampaignOn,
        List<Change> changes,
        List<Failure> failures,
        List<Cause> old,
        List<Cause> undecided,
        List<Fixed> fixed,
        List<StaleEntry> staleEntries,
        List<Inconclusive> inconclusive,
        List<String> omitted,
        List<LeftOut> leftOut,
        List<String> lostNodes,
        @Omissible List<Item> scope,
        @Omissible List<Upgrade> upgrades,
        List<Listed> knownBugs) {
    public static final StoredFormat<SummaryFile> FORMAT = StoredFormat.of(SummaryFile.class);

    /** What the searches on one target have learned about its change. */
    public record Change(
            String target, long episodes, List<String> newFailures, boolean conclusive, StoredChange report) {}

    /** The answer about the upgrade of one target. It is go, no-go or unknown, and each outcome is held, failed, unknown or unsupported. */
    public record Upgrade(
            String target,
            String from,
            String to,
            String upgrade,
            String rollback,
            long upgrades,
            long rollbacks,
            @Omissible @Nullable Double longestOutageMs,
            List<String> failures,
            List<TargetLine.RejectedFlag> rejectedFlags,
            List<String> bugsGone,
            List<String> bugsCome,
            @Omissible String answer,
            @Omissible String noGo,
            @Omissible @Nullable Double outageWithoutFaultsMs,
            @Omissible List<String> notRehearsed) {}

    /** The failures with one id on one target. */
    public record Failure(
            String id,
            String status,
            String target,
            String checker,
            String anomaly,
            String bug,
            long runs,
            long violations,
            String message,
            String report,
            String repeat,
            String comparison,
            StoredCards.Card card,
            StoredChange.@Nullable Reactions builds) {}

    /** The failures with one cause that do not count against a tested build. */
    public record Cause(
            String id,
            String title,
            String report,
            String software,
            String advice,
            String harm,
            boolean newHarm,
            boolean accepted,
            String exposure,
            List<Symptom> symptoms) {}

    /** One anomaly of a cause. */
    public record Symptom(
            String anomaly,
            List<String> also,
            String harm,
            StoredComparison.Needs needs,
            boolean realTime,
            String rate,
            String message,
            String evidence,
            String link,
            String command) {}

    /** A known bug of the tested versions and settings, with the worst harm that its entry names, if any. */
    public record Listed(String id, String harm) {}

    /** An earlier failure whose run has passed on a new build. */
    public record Fixed(String id, String failure, String lastBad, String firstGood) {}

    /** An entry of the baseline that is expired or unused. */
    public record StaleEntry(String id, String status, String note, String reason) {}

    /** The inconclusive attempts with one reason. */
    public record Inconclusive(String reason, long count, long resolved, String target, String report) {}

    /** One thing that could be checked. Only a gap has {@code leftOut} and a {@code reason}. */
    public record Item(
            String kind,
            String id,
            String target,
            long needed,
            long checked,
            long excused,
            @Omissible String leftOut,
            @Omissible String reason) {}

    /** The faults that a target could not use. */
    public record LeftOut(String target, List<String> faults, String reason) {}
}
